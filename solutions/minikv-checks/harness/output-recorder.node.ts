/** Adds what the programs of one run print and throw to its recording. */
import { sep } from 'node:path'
import { inspect, stripVTControlCharacters } from 'node:util'
import { debugOutput } from '#minikv-checks/harness/debug-output.node'
import { exceptionWatch, placesIn } from '#minikv-checks/harness/exceptions.node'
import type { Manifest } from '#minikv-checks/harness/manifest'
import { type Output, withPlaces } from '#minikv-checks/harness/output'
import type { Place } from '#minikv-checks/report'
import type { World } from '#sim/world.node'

const WRITE_BYTES_MAX = 4_000
const EXCEPTIONS_KEPT = 50
/** A shorter message would occur in other output by chance. */
const MESSAGE_LENGTH_MIN = 4
const FRAME = /\n\s+at .*/g
/** The errors that JavaScript and Node raise for a mistake in the code. No program throws them on purpose. */
const MISTAKE =
  /\bReferenceError\b|Maximum call stack|\bTypeError\b.*(?:Cannot |is not (?:a |iterable|async)|Assignment to|argument must be)/

interface Thrown {
  readonly host: string
  readonly atMs: number
  readonly stack: string
  readonly message: string
  readonly places: readonly Place[]
}

export class OutputRecorder {
  /** See `Manifest`. */
  readonly hasGivenPrompt: boolean
  readonly #world: World
  readonly #folder: string
  readonly #thrown: Thrown[] = []

  constructor(world: World, { folder, hasGivenPrompt = false }: Manifest) {
    this.hasGivenPrompt = hasGivenPrompt
    debugOutput.beginSection('run')
    this.#world = world
    this.#folder = folder
    exceptionWatch.listen((stack) => this.#onThrow(stack))
  }

  /** Records a write of a reader who writes the core. */
  debug(host: string, chunk: string | Uint8Array): void {
    debugOutput.add(chunk, (bytes) => this.print(host, bytes, { isDebug: true }))
  }

  /** Records one write to standard output or standard error. */
  print(host: string, bytes: Buffer, mark: Pick<Output, 'isDebug'> = {}): Output | undefined {
    const rest = bytes.length > WRITE_BYTES_MAX ? `… (${bytes.length} bytes)` : ''
    const text = bytes.toString('utf8', 0, WRITE_BYTES_MAX).trimEnd() + rest
    if (text === '') return undefined
    const quoted = this.#thrown.findLast((each) => each.host === host && text.includes(each.message))
    const printed = text.includes(this.#folder) ? placesIn(text, this.#folder) : []
    const places = printed.length > 0 ? printed : (quoted?.places ?? [])
    return this.#record(host, text, {
      ...mark,
      origin: 'printed',
      places,
      isMistake: MISTAKE.test(quoted?.stack ?? text),
    })
  }

  /** Records the exception that ends a process. */
  crash(host: string, error: unknown): void {
    const places = placesIn(String(Object(error).stack), this.#folder)
    this.#record(host, `uncaught ${describeThrown(error)}`, { origin: 'uncaught', places, isMistake: false })
  }

  /** Notes that a process exits with an error. What it has just printed is probably the reason. */
  fail(host: string): void {
    const { recording, nowMs } = this.#world
    for (let at = recording.length - 1; recording[at]?.atMs === nowMs; at--) {
      const entry = recording[at]
      if (entry?.kind === 'log' && entry.host === host) Object.assign(entry, { isFatal: true })
    }
  }

  #onThrow(stack: string): void {
    const [host, atMs] = [this.#world.latest?.name, this.#world.nowMs]
    const places = placesIn(stack, this.#folder)
    const [headline = ''] = stack.split('\n', 1)
    const message = headline.slice(headline.indexOf(': ') + 1).trim()
    if (host === undefined || places.length === 0 || message.length < MESSAGE_LENGTH_MIN) return
    if (headline === `Error: ${host} has exited`) return // how the simulator ends `process.exit`
    const last = this.#thrown.at(-1)
    if (last?.stack === stack && last.host === host && last.atMs === atMs) return // it is passing through a caller
    if (this.#thrown.push({ host, atMs, stack, message, places }) > EXCEPTIONS_KEPT) this.#thrown.shift()
    if (MISTAKE.test(headline)) this.#record(host, headline, { origin: 'thrown', places, isMistake: true })
  }

  #record(host: string, raw: string, details: Pick<Output, 'origin' | 'places' | 'isMistake'>): Output {
    const bare = stripVTControlCharacters(raw)
      .replace(FRAME, (frame) => (frame.endsWith(' {') ? ' {' : ''))
      .replaceAll(this.#folder + sep, '')
    const text = withPlaces(details.origin === 'thrown' ? `throws ${bare}` : bare, details.places)
    const entry: Output = { atMs: this.#world.nowMs, kind: 'log', host, text, bare, ...details }
    this.#world.recording.push(entry)
    return entry
  }
}

/** Returns the first line of any thrown value. */
export function describeThrown(error: unknown): string {
  const text =
    error instanceof Error || typeof error === 'string' ? String(error) : inspect(error, { breakLength: 200 })
  return text.split('\n', 1).join('')
}
