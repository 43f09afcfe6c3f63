/** Words what a program has thrown, and finds the line in the reader's files that it came from. */
import type { Linker, LinkerHost } from '../checks/linker.ts'
import { inspect } from '../console/format.ts'
import type { Problem } from './messages.ts'

const CAUSES_MAX = 4
const MESSAGE_LENGTH_MAX = 2_000

/** `files` are those that the reader can see. `stackOf` returns an error's stack trace with the modules' paths. */
export function describeError(error: unknown, files: readonly string[], stackOf: (error: Error) => string): Problem {
  if (!(error instanceof Error)) {
    return { message: `The program threw ${shorten(inspect(error))}. Throw an Error instead, to see its line here.` }
  }
  const [, file, line, reason] = /^a syntax error in (.*?), line (\d+), column \d+: (.*)/.exec(error.message) ?? []
  if (file !== undefined) return { message: `Syntax error: ${reason}`, place: { file, line: Number(line) } }
  const chain = causeChain(error)
  const frames = chain.toReversed().flatMap((each) => [...stackOf(each).matchAll(/([\w./-]+\.ts):(\d+):\d+/g)])
  const places = frames.map(([, path = '', number]) => ({ file: path, line: Number(number) }))
  const message = shorten(chain.join('\nCaused by '))
  return { message, place: places.find((place) => files.includes(place.file)) }
}

function shorten(text: string): string {
  return text.length > MESSAGE_LENGTH_MAX ? `${text.slice(0, MESSAGE_LENGTH_MAX)}… (the rest is cut)` : text
}

function causeChain(error: Error): readonly Error[] {
  const chain = [error]
  for (const each of chain) {
    const cause: unknown = each instanceof AggregateError ? each.errors[0] : each.cause
    if (cause instanceof Error && chain.length <= CAUSES_MAX) chain.push(cause)
  }
  return chain
}

/** Returns the message for an import that the page cannot provide. */
export function explainImport(name: string): string {
  if (name.startsWith('#')) return `cannot import '${name}': the book has no module with this name`
  return `cannot import '${name}': in the page, you can add only the book's modules, such as '#message-passing/channel'`
}

/**
 * Finds the first use of an imported name that its module lacks. Node rejects such an import, but in transpiled code
 * the name is only undefined, and the error for calling it doesn't mention it. `find` returns a module without a
 * scene's probes.
 */
export async function findMissingExport(
  file: string,
  find: LinkerHost['find'],
  linker: Linker,
): Promise<Problem | undefined> {
  const module = find(file)
  if (module === undefined) return undefined
  for (const [, variable, specifier = ''] of module.code.matchAll(/var (_\w+) = require\('([^']+)'\)/g)) {
    const path = module.resolve(specifier)
    if (path === undefined || !linker.evaluated.has(path)) continue
    const exported = await linker.import(path)
    for (const { 1: name = '', index } of module.code.matchAll(new RegExp(`\\b${variable}\\.([\\w$]+)`, 'g'))) {
      if (name in exported) continue
      const message = `'${specifier}' has no export '${name}'. It exports ${Object.keys(exported).join(', ')}.`
      return { message, place: { file, line: module.code.slice(0, index).split('\n').length } }
    }
  }
  return undefined
}
