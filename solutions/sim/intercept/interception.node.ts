/**
 * Switches Node's interfaces to the simulator for the duration of a simulation. Even then, they behave as usual for code that
 * doesn't run in a simulated process.
 */
import { createHook } from 'node:async_hooks'
import { syncBuiltinESMExports } from 'node:module'
import timers from 'node:timers'
import type { Setup } from '#sim/api'
import { currentProcess, type HostProcess } from '#sim/host-process.node'
import { patchAgents } from '#sim/intercept/agents.node'
import { patchChildProcesses } from '#sim/intercept/children.node'
import { patchClock } from '#sim/intercept/clock.node'
import { GlobalDispatchers } from '#sim/intercept/dispatchers.node'
import { patchDns, patchUdp } from '#sim/intercept/dns.node'
import { patchFileSystem } from '#sim/intercept/fs.node'
import { patchNet } from '#sim/intercept/net.node'
import { Patches } from '#sim/intercept/patches.node'
import { patchProcess } from '#sim/intercept/process.node'
import { patchCryptoRandom, patchGlobalRandom } from '#sim/intercept/random.node'
import { patchWebAssembly, RealIo } from '#sim/intercept/real-io.node'
import { type Realm, realmsOf } from '#sim/intercept/realm.node'
import { SharedTimers } from '#sim/intercept/shared-timers.node'
import { adoptImmediate, adoptTimeout, type Immediate, type Timeout } from '#sim/intercept/timers.node'
import { Compiler } from '#sim/process/compiler.node'
import { Globals } from '#sim/process/globals.node'

/** The state of libraries that all processes share, and that a run has to look after. */
export interface SharedState {
  readonly sharedTimers: SharedTimers
  readonly dispatchers: GlobalDispatchers
}

class Interception {
  readonly #patches = new Patches()
  readonly #networkPatches = new Patches()
  readonly #sharedTimers = new SharedTimers()
  readonly #dispatchers = new GlobalDispatchers()
  readonly #realIo = new RealIo()
  readonly #hook = createHook({
    init: (id, type, _, resource) => {
      if (type !== 'PROMISE' && type !== 'TickObject') this.#onResource(id, type, resource)
    },
  })
  readonly #turnHook = createHook({ before: () => this.#giveTurnTo(currentProcess.getStore()) })
  readonly #compiler = new Compiler()
  #globals: Globals | undefined
  #queue: Promise<unknown> = Promise.resolve()
  #expectsStrays = false

  /** Libraries often save the functions of `node:crypto` while they load, so those are replaced at once, and for good. */
  constructor() {
    patchCryptoRandom(new Patches())
    syncBuiltinESMExports()
  }

  /** Runs `simulation` after all earlier ones have finished, because they would share undici's timer. */
  during<T>(setup: Setup, simulation: (shared: SharedState) => Promise<T>): Promise<T> {
    const result = this.#queue.then(async () => {
      this.#install(realmsOf(setup))
      try {
        return await simulation({ sharedTimers: this.#sharedTimers, dispatchers: this.#dispatchers })
      } finally {
        await timers.promises.setImmediate() // the ended processes release their resources
        this.#uninstall()
      }
    })
    this.#queue = result.catch(() => {})
    return result
  }

  /**
   * Notes that an ended process may still be waiting for something real, and could wake up after the simulation. The network
   * and the folder of its disk then stay closed to simulated processes for good.
   */
  expectStrays(): void {
    this.#expectsStrays = true
  }

  /** What `sim.process` needs. Its patches are installed at the first use in a simulation. */
  get programs(): { readonly compiler: Compiler; readonly globals: Globals } {
    if (this.#globals === undefined) {
      this.#globals = new Globals(this.#patches)
      this.#compiler.refresh()
      this.#compiler.patchStackTraces(this.#patches)
    }
    return { compiler: this.#compiler, globals: this.#globals }
  }

  /**
   * Call it before each start or event of a host that runs a program or the test's code. An event finishes before the next
   * begins, but a start overlaps with other starts, and with the event that caused it. Until the next event, each callback
   * therefore begins a turn.
   */
  beginTurn(process: HostProcess, isStart: boolean): void {
    if (this.#globals === undefined) return
    this.#giveTurnTo(process)
    if (isStart) this.#turnHook.enable()
    else this.#turnHook.disable()
  }

  #giveTurnTo(process: HostProcess | undefined): void {
    if (process !== undefined) this.#globals?.builtIns.beginTurn(process.files === undefined ? 'test' : 'program')
  }

  /** Call it if `fetch` was first loaded during the simulation. */
  adoptDispatchers(): void {
    this.#dispatchers.patch(this.#networkPatches)
  }

  #install(realms: readonly Realm[]): void {
    this.#networkPatches.restore()
    for (const patch of [patchNet, patchAgents, patchDns, patchUdp, patchFileSystem]) patch(this.#networkPatches)
    this.#dispatchers.patch(this.#networkPatches)
    for (const patch of [patchClock, patchGlobalRandom, patchProcess, patchWebAssembly]) patch(this.#patches, realms)
    patchChildProcesses(this.#patches)
    this.#patchRefresh()
    syncBuiltinESMExports()
    this.#sharedTimers.adoptKnown()
    this.#hook.enable()
  }

  #uninstall(): void {
    this.#hook.disable()
    this.#turnHook.disable()
    this.#dispatchers.reclaim(undefined)
    this.#realIo.stop()
    this.#patches.restore()
    this.#globals = undefined
    this.#sharedTimers.release()
    if (!this.#expectsStrays) this.#networkPatches.restore()
    syncBuiltinESMExports()
  }

  /** If undici's timer was created before the simulation, a process restarts it instead of creating it. */
  #patchRefresh(): void {
    const sample = timers.setTimeout(() => {}, 0)
    timers.clearTimeout(sample)
    this.#patches.inHosts<[], Timeout>(Object.getPrototypeOf(sample), 'refresh', (_, __, timeout, real) =>
      this.#sharedTimers.adopt(timeout) ? timeout : real(),
    )
  }

  #onResource(id: number, type: string, resource: object): void {
    const process = currentProcess.getStore()
    if (process === undefined) return
    if (type === 'Immediate') return adoptImmediate(process, resource as Immediate) // Node's name for this class
    if (type !== 'Timeout') return this.#realIo.track(process, id, type, resource)
    const timeout = resource as Timeout // Node's name for this class
    if (!this.#sharedTimers.adopt(timeout)) adoptTimeout(process, timeout)
  }
}

/** There is one instance, because the objects that it changes exist once. */
export const interception = new Interception()
