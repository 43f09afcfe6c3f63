/**
 * Formats a failed check: first the reason, then a diff if the values span several lines, and last the location. The
 * location is in the reader's file if the stack trace passes through it.
 */
import type { TaskMeta, TestError } from 'vitest'
import type { Exercise } from '../exercises.ts'
import { assertionOf } from './assertion.ts'
import { TIMEOUT_ERROR_NAME } from './messages.ts'
import type { Assertion } from './report.ts'

/** Access to the book's files, on disk or in a browser. */
export interface BookFiles {
  /** Removes the root folder from all paths in the text. */
  withoutRoot(text: string): string
  /** Returns the path relative to the root, with `/` on every platform. */
  fromRoot(path: string): string
  /** Returns the text of one of the reader's files, or undefined if it does not exist. */
  read(file: string): string | undefined
}

/** The parts of an exercise that failure reports need. */
export type Checked = Pick<Exercise, 'number' | 'folder' | 'modules' | 'checks'>

const colours = new RegExp(`${String.fromCharCode(27)}\\[[\\d;]*m`, 'g')

const diffLinesMax = 24

/** Longer lines are truncated, because a message may contain a value of several megabytes. */
const lineCharactersMax = 600

/**
 * Matches a message that abbreviates its values, as in `{ state: 'failed', …(1) }` or `{ Object (state, value) }`, or
 * omits them, as `toThrow` does with a matcher.
 */
const cutShort = /…|\b(?:Object|Array) ?\(|asymmetric matcher/

/** The maximum length of an `unimplemented` call apart from its sentence, with a margin for escape characters. */
const callLengthMax = 60

/** Returns the reason why the check failed, as plain text. */
export function describeFailure(
  book: BookFiles,
  exercise: Checked,
  { errors, meta }: { readonly errors: readonly TestError[]; readonly meta: TaskMeta },
): string {
  const error = errors[0]
  const { unimplemented } = meta
  if (unimplemented !== undefined) return `${unimplemented}${placeOfPart(book, exercise, unimplemented)}`
  if (error === undefined) return 'the check failed without an error'
  return describeError(book, exercise, error)
}

/** Returns the comparison that failed, if the error is one. fast-check wraps it in an error of its own. */
export function describeAssertion(book: BookFiles, error: TestError): Assertion | undefined {
  const origin = /^Property failed after/.test(error.message) ? (error.cause ?? error) : error
  return assertionOf(plainMessage(book, origin), origin)
}

/** Formats an error with its location. */
export function describeError(book: BookFiles, exercise: Checked, error: TestError): string {
  return inFull(book, exercise, error).split('\n').map(shortened).join('\n')
}

function shortened(line: string): string {
  if (line.length <= lineCharactersMax) return line
  return `${line.slice(0, lineCharactersMax)}… (${line.length.toLocaleString('en')} characters)`
}

function inFull(book: BookFiles, exercise: Checked, error: TestError): string {
  const message = plainMessage(book, error)
  const syntax = syntaxError(message)
  if (syntax !== undefined) return syntax
  if (error.name === TIMEOUT_ERROR_NAME) return withAdvice(exercise, message)
  if (message.startsWith('Hook timed out'))
    return withAdvice(exercise, 'a setup or cleanup hook of the check did not finish')
  const named = error.name === undefined || /^(?:Assertion)?Error$/.test(error.name) ? '' : `${error.name}: `
  const lines = message.trimEnd().split('\n')
  const reason = /^Property failed after/.test(message) ? describeProperty(error, lines) : `${named}${lines.join('\n')}`
  return withPlace(reason + differences(error), error, book, exercise)
}

/** Returns the message without colours, the root path, Vitest's notes on the kind of equality, and the sign of `+0`. */
function plainMessage(book: BookFiles, error: TestError): string {
  const message = book.withoutRoot(withoutColours(error.message))
  const withoutNotes = message.replaceAll(/ \/\/ (?:Object\.is|deep|strict)? ?equality$/gm, '')
  return withoutNotes.replaceAll(/(?<=^|[\s[(])\+0(?=$|[\s\]),])/gm, '0')
}

/** Extracts the location, the reason and the source line from the compiler's syntax error, if the message is one. */
function syntaxError(message: string): string | undefined {
  const [, reason] = /^\[PARSE_ERROR\] (.+)$/m.exec(message) ?? []
  const [, file, line, column] = /╭─\[ (.+?):(\d+):(\d+) \]/.exec(message) ?? []
  if (reason === undefined || file === undefined || line === undefined) return undefined
  const [, code = ''] = new RegExp(`^ *${line} │ (.*)$`, 'm').exec(message) ?? []
  return `a syntax error in ${file}, line ${line}, column ${column}: ${reason}\n  ${code.trim()}`
}

/** Appends the likely causes of a timeout. */
function withAdvice(exercise: Checked, reason: string): string {
  const files = exercise.modules.map((module) => module.mine).join(', ')
  return `${reason}\nLook in ${files} for a promise that is never resolved, or for data that is copied or searched again on every call.`
}

/** Reduces fast-check's report to the violated assertion, the seed and the smallest counterexample. */
function describeProperty(error: TestError, lines: readonly string[]): string {
  const kept = lines.filter((line) => /^(?:\{ seed|Counterexample|Shrunk)/.test(line))
  const cause = error.cause === undefined ? [] : withoutColours(error.cause.message).split('\n')
  return [...cause, ...kept].join('\n')
}

/** Returns a diff of the expected and the received value, if the message abbreviates them. */
function differences(error: TestError): string {
  const { expected, actual } = error
  if (typeof expected !== 'string' || typeof actual !== 'string') return ''
  if (!expected.includes('\n') && !actual.includes('\n')) return ''
  if (!cutShort.test(withoutColours(error.message))) return ''
  const diff = withoutColours(error.diff ?? '').trim()
  if (diff === '') return ''
  const lines = diff.split('\n')
  const shown = lines.slice(0, diffLinesMax)
  if (lines.length > diffLinesMax) shown.push(`… ${lines.length - diffLinesMax} more lines`)
  return `\n\n${shown.join('\n')}`
}

/** Appends the location: in the reader's file, otherwise in the provided module that threw, otherwise in the check. */
function withPlace(reason: string, error: TestError, book: BookFiles, exercise: Checked): string {
  const frames = framesOf(error).map((frame) => ({ ...frame, path: book.fromRoot(frame.file) }))
  const mine = frames.find((frame) => exercise.modules.some((module) => module.mine === frame.path))
  if (mine !== undefined) return `${reason}\n  at ${mine.path}:${mine.line}${inMethod(mine)}`
  const thrown = frames[0]
  if (thrown?.path.startsWith('solutions/')) return `${reason}\n  at ${thrown.path}:${thrown.line}${inMethod(thrown)}`
  const check = frames.find((frame) => exercise.checks.includes(frame.path))
  return check === undefined ? reason : `${reason}\n  the check: ${check.path}:${check.line}`
}

function inMethod({ method }: Frame): string {
  return method === '' ? '' : `, in ${method}`
}

interface Frame {
  readonly file: string
  readonly line: number
  readonly method: string
}

/** Returns the error's stack frames. Vitest parses the stacks of failed checks, but not those of uncaught errors. */
function framesOf({ stacks, stack = '' }: TestError): readonly Frame[] {
  if (stacks !== undefined && stacks.length > 0) return stacks
  return stack.split('\n').flatMap((text) => {
    const [, method = '', file, line] = /^\s*at (?:(?:async )?(.+?) \()?(.+?):(\d+):\d+\)?$/.exec(text) ?? []
    return file === undefined ? [] : [{ file, line: Number(line), method }]
  })
}

/** Finds the unimplemented part in the source text. The stack is of no use, because the error may have been caught. */
function placeOfPart(book: BookFiles, exercise: Checked, unimplemented: string): string {
  const [, part = '', what = ''] = /^(\S+) is not written yet: (.*)$/s.exec(unimplemented) ?? []
  const calls = exercise.modules.flatMap(({ mine }) => {
    const text = book.read(mine) ?? ''
    return [...text.matchAll(new RegExp(`unimplemented\\(\\s*['"]${part}['"]`, 'g'))].map(({ index }) => ({
      place: `${mine}:${text.slice(0, index).split('\n').length}`,
      call: text.slice(index, index + what.length + callLengthMax).replaceAll('\\', ''),
    }))
  })
  const call = calls.find((each) => each.call.includes(what)) ?? calls[0] // two functions may share a part
  return call === undefined ? '' : `\n  at ${call.place}`
}

/** Removes ANSI colour codes. */
function withoutColours(text: string): string {
  return text.replaceAll(colours, '')
}
