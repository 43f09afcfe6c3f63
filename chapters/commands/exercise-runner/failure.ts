/**
 * Describes a failed check, both in parts and as plain text. The text has first the reason, then a diff if the values span
 * several lines, and last the location. The location is in the reader's file if the stack trace passes through it.
 */
import type { TaskMeta, TestError } from 'vitest'
import type { Exercise } from '../contents/exercises.ts'
import { assertionOf, detailsOf } from './assertion.ts'
import type { Stub } from './check-meta.ts'
import { type Explanation, explain } from './explanation.ts'
import { type FailureParts, isFromFastCheck, partsOf } from './failure-parts.ts'
import { TIMEOUT_ERROR_NAME } from './messages.ts'
import { findMissingExports, type MissingExport } from './missing-export.ts'
import type { CheckResult } from './report.ts'

/** Access to the book's files, on disk or in a browser. */
export interface BookFiles {
  /** Removes the root folder from all paths in the text. */
  withoutRoot(text: string): string
  /** Returns the path relative to the root, with `/` on every platform. */
  fromRoot(path: string): string
  /** Returns the text of one of the reader's files, or undefined if it does not exist. */
  read(file: string): string | undefined
  /** Returns the names of the values that one of the exercise's reference solutions exports. */
  exportsOf(reference: string): readonly string[]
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

type Description = Pick<CheckResult, 'explanation' | 'assertion' | 'unwritten'> & { readonly failure: string }

type MissingFromFile = MissingExport & { readonly mine: string }

type Place = Partial<Pick<Explanation, 'thrownAt' | 'checkAt'>>

/** Returns the fields of a result that say why the check failed. */
export function describeFailure(
  book: BookFiles,
  exercise: Checked,
  { errors: [error], meta }: { readonly errors: readonly TestError[]; readonly meta: TaskMeta },
): Description {
  const unwritten = meta.unimplemented
  if (unwritten !== undefined) {
    const reason = `${unwritten.part} is not written yet: ${unwritten.what}`
    const place = placeOfStub(book, exercise, unwritten)
    return { failure: reason + formatPlace(place), explanation: { reason, ...place }, unwritten }
  }
  if (error === undefined) return { failure: 'the check failed without an error' }
  return describeThrown(book, exercise, isFromFastCheck(error) ? unwrapProperty(error) : error)
}

/** Formats an error with its location. */
export function describeError(book: BookFiles, exercise: Checked, error: TestError): string {
  return describeFailure(book, exercise, { errors: [error], meta: {} }).failure
}

function describeThrown(book: BookFiles, exercise: Checked, error: TestError): Description {
  const syntax = syntaxError(plainText(book, error.message))
  if (syntax !== undefined) return { failure: shortened(syntax) }
  const missing = exercise.modules.flatMap(({ mine, reference }) =>
    findMissingExports(book.read(mine) ?? '', book.exportsOf(reference), error.message).map((each) => ({
      ...each,
      mine,
    })),
  )
  const called = missing.find(({ wasCalled }) => wasCalled)
  if (called !== undefined) return describeMissingExport(called)
  return withUnexported(describeCause(book, exercise, error), missing)
}

function describeCause(book: BookFiles, exercise: Checked, error: TestError): Description {
  const tidy = (text = '') => shortened(plainText(book, text)).trimEnd()
  const parts = partsOf(error)
  const text = tidy(error.message)
  const message = tidy(parts.message)
  const input = tidy(parts.input)
  if (error.name === TIMEOUT_ERROR_NAME)
    return { failure: withAdvice(exercise, text), explanation: { reason: withAdvice(exercise, message), input } }
  if (message.startsWith('Hook timed out'))
    return { failure: withAdvice(exercise, 'a setup or cleanup hook of the check did not finish') }

  const named = error.name === undefined || /^(?:Assertion)?Error$/.test(error.name) ? '' : `${error.name}: `
  const diff = shortened(differences(error))
  const place = placeOf(book, exercise, error)
  const failure = `${named}${text}${diff && `\n\n${diff}`}${formatPlace(place)}`
  const { rerun = '', replay = '' } = parts
  const common = { ...place, input, figure: parts.figure ?? diff, rerun, replay }
  if (parts.actual !== undefined)
    return { failure, explanation: { ...common, rule: message, actual: tidy(parts.actual) } }
  const assertion = assertionOf(plainText(book, parts.message), error)
  if (assertion === undefined) return { failure, explanation: { ...common, reason: named + message } }

  const areValuesCut = `${assertion.actual}${assertion.expected}`.includes('…')
  const figure = parts.figure ?? (areValuesCut ? diff : '')
  const wholeInput = [detailsOf(message), input].filter((each) => each !== '').join('\n')
  return { failure, assertion, explanation: { ...common, ...assertion, input: wholeInput, figure } }
}

function describeMissingExport({ mine, name, line }: MissingFromFile): Description {
  const remedy = line === undefined ? 'Check its spelling' : 'Its declaration needs a plain "export" in front'
  const reason = `${mine} must export ${name}. ${remedy}.`
  const place = line === undefined ? {} : { thrownAt: `${mine}:${line}` }
  return { failure: reason + formatPlace(place), explanation: { reason, ...place } }
}

/** Mentions declarations without `export` after the failure. They may be its cause, or helpers that no check imports. */
function withUnexported(description: Description, missing: readonly MissingFromFile[]): Description {
  if (missing.length === 0) return description
  const also = missing
    .map(
      ({ mine, name, line }) =>
        `${name} lacks a plain "export" at ${mine}:${line}, so other files get undefined for it`,
    )
    .join('\n')
  return {
    ...description,
    failure: `${description.failure}\n\n${also}`,
    explanation: { ...explain(description), also },
  }
}

function shortened(text: string): string {
  const cut = (line: string) => `${line.slice(0, lineCharactersMax)}… (${line.length.toLocaleString('en')} characters)`
  return text
    .split('\n')
    .map((line) => (line.length <= lineCharactersMax ? line : cut(line)))
    .join('\n')
}

/** Returns the text without colours, the root path, Vitest's notes on the kind of equality, and the sign of `+0`. */
function plainText(book: BookFiles, text: string): string {
  const message = book.withoutRoot(withoutColours(text))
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
function unwrapProperty(error: TestError): TestError {
  const { cause = { message: 'the property returned false' } } = error
  const lines = withoutColours(error.message).split('\n')
  const input = lines.filter((line) => /^(?:\{ seed|Counterexample|Shrunk)/.test(line)).join('\n')
  const failureParts: FailureParts = { message: cause.message, input }
  return { ...error, ...cause, message: `${cause.message}\n${input}`, failureParts }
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
  return shown.join('\n')
}

/** Returns the location: in the reader's file, otherwise in the provided module that threw, otherwise in the check. */
function placeOf(book: BookFiles, exercise: Checked, error: TestError): Place {
  const frames = framesOf(error).map((frame) => ({ ...frame, path: book.fromRoot(frame.file) }))
  const mine = frames.find((frame) => exercise.modules.some((module) => module.mine === frame.path))
  if (mine !== undefined) return { thrownAt: `${mine.path}:${mine.line}${inMethod(mine)}` }
  const thrown = frames[0]
  if (thrown?.path.startsWith('solutions/')) return { thrownAt: `${thrown.path}:${thrown.line}${inMethod(thrown)}` }
  const check = frames.find((frame) => exercise.checks.includes(frame.path))
  return check === undefined ? {} : { checkAt: `${check.path}:${check.line}` }
}

function formatPlace({ thrownAt, checkAt }: Place): string {
  if (thrownAt !== undefined) return `\n  at ${thrownAt}`
  return checkAt === undefined ? '' : `\n  the check: ${checkAt}`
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
function placeOfStub(book: BookFiles, exercise: Checked, { part, what }: Stub): Place {
  const calls = exercise.modules.flatMap(({ mine }) => {
    const text = book.read(mine) ?? ''
    return [...text.matchAll(new RegExp(`unimplemented\\(\\s*['"]${part}['"]`, 'g'))].map(({ index }) => ({
      place: `${mine}:${text.slice(0, index).split('\n').length}`,
      call: text.slice(index, index + what.length + callLengthMax).replaceAll('\\', ''),
    }))
  })
  const call = calls.find((each) => each.call.includes(what)) ?? calls[0] // two functions may share a part
  return call === undefined ? {} : { thrownAt: call.place }
}

/** Removes ANSI colour codes. */
function withoutColours(text: string): string {
  return text.replaceAll(colours, '')
}
