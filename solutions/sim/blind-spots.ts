/**
 * Notes what a run can't test. No crash falls inside an event, so none falls between synchronous file calls. And no event runs
 * while a process awaits real work, so no request overtakes another there. Noting either changes nothing in the run.
 */

/** The functions of `node:fs` that a crash can leave half done, or that end a change of several steps. */
const WRITE = /^(?:writev?|writeFile|appendFile|copyFile|cp|rename)$/
/** On its own, each of these is atomic. A start-up uses them to tidy and sync its folder. */
const STEP = /^(?:f?truncate|unlink|rm|rmdir|link|fsync|fdatasync)$/

/** What a report calls the asynchronous calls on real files. */
export const FILE_SYSTEM = 'the file system'

/** The first blind spot of one kind on one host. */
export interface BlindSpot {
  readonly host: string
  readonly kind: 'crash' | 'race'
  /** The function that the host called, or the work that it awaited. */
  readonly what: string
}

/** Watches one process. Its start-up lasts until it accepts a connection, or, if its host never listens, until it opens one. */
export class BlindSpotWatcher {
  hasAccepted = false
  hasConnected = false
  readonly #host: string
  /** The first of each kind, both for a host that listens and for one that doesn't. Only the run's end tells which it is. */
  readonly #found: Record<'server' | 'worker', Partial<Record<BlindSpot['kind'], BlindSpot>>> = {
    server: {},
    worker: {},
  }

  constructor(host: string) {
    this.#host = host
  }

  /** `method` is the name of the call's callback form, and `target` its first argument. */
  onSynchronousFileCall(method: string, target: unknown): void {
    const isWrite = WRITE.test(method)
    if (!isWrite && !STEP.test(method)) return
    if (target === 1 || target === 2 || (typeof target === 'string' && target.startsWith('/dev/std'))) return
    const spot: BlindSpot = { host: this.#host, kind: 'crash', what: `${method}Sync` }
    if (isWrite || this.hasAccepted) this.#found.server.crash ??= spot
    if (isWrite || this.hasConnected) this.#found.worker.crash ??= spot
  }

  onRealWork(what: string): void {
    const spot: BlindSpot = { host: this.#host, kind: 'race', what }
    if (this.hasAccepted) this.#found.server.race ??= spot
    // A worker may well connect first, and then read its configuration.
    if (this.hasConnected && what !== FILE_SYSTEM) this.#found.worker.race ??= spot
  }

  list(hasListened: boolean): readonly BlindSpot[] {
    return Object.values(this.#found[hasListened ? 'server' : 'worker'])
  }
}

/** Returns the summary's warning. */
export function describeBlindSpot({ host, kind, what }: BlindSpot): string {
  return kind === 'crash'
    ? `${host} called ${what}. No crash falls inside or between synchronous file calls, so a half-finished change is not tested. Use node:fs/promises on a simulated disk to test it`
    : `${host} awaited ${what}. No other request runs during that wait, so a race across it is tested only if you also await a timer there`
}
