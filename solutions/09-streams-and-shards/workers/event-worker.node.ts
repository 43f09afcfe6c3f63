/**
 * Loads and validates the module given to `npm run kv -- --worker FILE`. The module names an event log and defines how
 * its events are handled. Each node loads it at startup.
 */
import { dirname, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { BuildFailure } from 'esbuild'
import { UsageError } from '#key-value-service/address'
import { commandHint } from '#key-value-service/config/command-hint.node'
import { bundled } from '#key-value-service/process/bundler.node'
import type { KeyOf } from '#streams-and-shards/workers/dead-letter-policy'
import type { EventHandler } from '#streams-and-shards/workers/effect'
import { patchEncodeInto } from '#streams-and-shards/workers/encode-into.node'

/** The object that the module exports as `worker`. */
export interface EventWorker {
  /** The group's name and key prefix. With `billing`, a bill is stored at `billing{3}:ada`. */
  readonly group: string
  /** The log's name. If the name is `orders`, the log's partitions are streams such as `orders{3}`. */
  readonly log: string
  /** The number of partitions in the log, from 1 to 64. This number must never change. */
  readonly partitions: number
  /** Computes the effect of an event. */
  readonly decide: EventHandler
  /** Returns an event's ordering key. If an event cannot be handled, later events with the same key wait for it. */
  readonly keyOf: KeyOf
}

const PARTITIONS_MAX = 64

/** For each property of an `EventWorker`, a function that validates it and the text to use in the error message. */
const REQUIREMENTS: readonly (readonly [keyof EventWorker, isRight: (value: unknown) => boolean, demand: string])[] = [
  ['group', isName, 'must be a name of letters, digits, _ and -'],
  ['log', isName, 'must be a name of letters, digits, _ and -'],
  ['partitions', isCount, `must be an integer from 1 to ${PARTITIONS_MAX}`],
  ['decide', isFunction, 'must be a function that returns the effect of an event'],
  ['keyOf', isFunction, 'must be a function that returns the ordering key of an event'],
]

/** Loads a TypeScript or JavaScript module. Rejects with a `UsageError` that names the file and the problem. */
export async function loadEventWorker(file: string): Promise<EventWorker> {
  patchEncodeInto()
  const module = await load(resolve(file)).catch((error: unknown) => {
    throw new UsageError(`--worker ${file} can't be loaded: ${reasonOf(error)}`)
  })
  const { worker } = module
  if (typeof worker !== 'object' || worker === null)
    throw new UsageError(
      `--worker ${file} must export \`worker\`, an object with ${formatList(REQUIREMENTS.map(([name]) => name))}`,
    )
  const found = new Map<string, unknown>(Object.entries(worker))
  for (const [name, isValid, requirement] of REQUIREMENTS) {
    const value = found.get(name)
    if (isValid(value)) continue
    const what = value === undefined ? 'is missing' : `is ${JSON.stringify(value) ?? typeof value}`
    throw new UsageError(`--worker ${file}: \`worker.${name}\` ${requirement}, but ${what}`)
  }
  return worker as EventWorker // every member was validated above
}

/**
 * Matches the error codes that Node reports when a module imports TypeScript or a missing file. These errors occur
 * before any of the module's code has run, so it is safe to compile the module and load it again.
 */
const UNREADABLE = /^ERR_(?:MODULE_NOT_FOUND|UNKNOWN_FILE_EXTENSION|UNSUPPORTED_|PACKAGE_IMPORT_NOT_DEFINED)/

/**
 * Loads a worker module. Compiles the module first if it is not JavaScript, or if Node cannot load one of its imports.
 */
async function load(path: string): Promise<{ readonly worker?: unknown }> {
  if (!/\.m?js$/i.test(path)) return compiled(path)
  try {
    return await import(pathToFileURL(path).href)
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && UNREADABLE.test(`${error.code}`))) throw error
    return compiled(path).catch((other) => Promise.reject(other instanceof UsageError ? error : other))
  }
}

/** Compiles the module together with its imports, because a node runs without `tsx`. */
async function compiled(path: string): Promise<{ readonly worker?: unknown }> {
  const code = new TextDecoder().decode(bundled(path, { folder: dirname(path), isSilent: true }))
  const named = `${code}\n//# sourceURL=${encodeURI(path)}` // stack traces show the path, not the data URL
  return import(`data:text/javascript;base64,${Buffer.from(named).toString('base64')}`)
}

function isName(value: unknown): boolean {
  return typeof value === 'string' && /^[\w-]+$/.test(value)
}

function isCount(value: unknown): boolean {
  return Number.isInteger(value) && Number(value) >= 1 && Number(value) <= PARTITIONS_MAX
}

function isFunction(value: unknown): boolean {
  return typeof value === 'function'
}

function formatList(names: readonly string[]): string {
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`
}

/** Formats a load error as one line. For a compiler failure, that is the first error and its location. */
function reasonOf(error: unknown): string {
  if (error instanceof UsageError)
    return `${error.message}. In the project's folder, "${commandHint('upgrade CLUSTER', '--worker FILE')}" compiles it for each node`
  const [first] = (error as Partial<BuildFailure>).errors ?? [] // only a compiler failure has `errors`
  if (first === undefined) return `${error}`.split('\n', 1).join('')
  const place = first.location ? `line ${first.location.line}: ` : ''
  return `${place}${first.text}`
}
