/**
 * Keeps one program running. If the program is killed or stops without being asked to, it is restarted after a second.
 * If it exited because its disk was full, the delay is slightly longer. After any other error the program is not
 * restarted, because the error would recur.
 *
 * The program runs as an actor's task. When it exits, the actor fails, and chapter 4's supervision rules apply.
 */
import type { ActorRef } from '#actors/actor-ref'
import type { ActorContext, Receive, Recipient } from '#actors/behaviour'
import type { Strategy } from '#actors/supervision'
import { ActorSystem } from '#actors/system'
import { type Clock, sleep } from '#message-passing/clock'
import { errorMessage } from '#message-passing/error-message'

/** How a program ended. */
export type ProgramExit =
  /** It exited without an error. */
  | { readonly kind: 'stopped' }
  /** The program was killed by a signal, as with `kill -9`. Windows has no signals, and reports only an exit code. */
  | { readonly kind: 'killed'; readonly signal: string }
  /** The program's disk is full. `reason` is its error output. The program can continue once there is free space. */
  | { readonly kind: 'full'; readonly reason: string }
  /** The program exited with an error. `reason` is its error output. */
  | { readonly kind: 'failed'; readonly code: number; readonly reason: string }

/** A running program. */
export interface Running {
  /** Asks the program to stop. */
  stop(): void
  /** Kills the program immediately. */
  kill(): void
}

/** The program to supervise. */
export interface SupervisorOptions {
  readonly clock: Clock
  /** Starts the program. `onEnd` is called exactly once, and never synchronously. */
  start(onEnd: (end: ProgramExit) => void): Running
  /** Called when the program exits without having been asked to. */
  onEnd(end: ProgramExit): void
}

/** The delay before restarting a killed program. It limits the restart rate of a program that keeps being killed. */
export const RESTART_MS = 1_000

/** The delay before restarting a program whose disk was full. The program then checks for free space again. */
export const FULL_MS = 3_000

/** How long a program may take to stop before it is killed. */
export const STOP_MS_MAX = 9_000

/** The error with which the actor fails when the program exits. */
class ProgramEnded extends Error {
  readonly end: ProgramExit

  constructor(end: ProgramExit) {
    super(`the program has ended: ${end.kind}`)
    this.end = end
  }
}

/** Converts the actor's error to a `ProgramExit`. A program that could not be started counts as failed. */
function toProgramExit(error: unknown): ProgramExit {
  if (error instanceof ProgramEnded) return error.end
  return { kind: 'failed', code: 1, reason: errorMessage(error) }
}

const STRATEGY: Partial<Strategy> = {
  decide: (error) => (toProgramExit(error).kind === 'failed' ? 'stop' : 'restart'),
  restartsMax: Infinity,
  windowMs: RESTART_MS,
  backoffMs: RESTART_MS,
  backoffMsMax: RESTART_MS,
}

/** Starts the program on construction, and keeps it running. */
export class Supervisor {
  readonly #options: SupervisorOptions
  readonly #system: ActorSystem
  /**
   * The actor that runs the program. Sending the actor a message asks it to stop the program. The actor replies once
   * the program has stopped.
   */
  readonly #actor: ActorRef<Recipient<void>>
  /** The running program. Absent while the program is not running. */
  #program: Running | undefined
  #wasFull = false
  #stopped: Promise<void> | undefined

  constructor(options: SupervisorOptions) {
    const { clock, onEnd } = options
    this.#options = options
    this.#system = new ActorSystem({
      clock,
      supervision: STRATEGY,
      onFailure: ({ error }) => onEnd(toProgramExit(error)),
    })
    this.#actor = this.#system.spawn('keeper', (context) => this.#keep(context))
  }

  /** Asks the program to stop, and disables further restarts. Resolves when the program has exited. */
  stop(): Promise<void> {
    this.#stopped ??= this.#stop()
    return this.#stopped
  }

  /** Like `stop`, but kills the program immediately. */
  kill(): Promise<void> {
    const stopped = this.stop()
    this.#program?.kill()
    return stopped
  }

  async #stop(): Promise<void> {
    if (this.#program !== undefined)
      await this.#actor.ask<void>((reply) => reply, STOP_MS_MAX).catch(() => this.#program?.kill())
    await this.#system.stop()
  }

  /** Runs one incarnation of the actor. Each incarnation runs the program once. */
  #keep({ run }: ActorContext<Recipient<void>>): Receive<Recipient<void>> {
    const { promise: gone, resolve: onGone } = Promise.withResolvers<void>()
    run('program', (signal) => this.#run(signal).finally(onGone))
    return async (reply) => {
      this.#program?.stop()
      await gone
      reply.tell()
    }
  }

  async #run(signal: AbortSignal): Promise<void> {
    if (this.#wasFull) await sleep(this.#options.clock, FULL_MS - RESTART_MS, signal)
    if (this.#stopped !== undefined) return
    const end = await new Promise<ProgramExit>((resolve) => {
      this.#program = this.#options.start((end) => {
        this.#program = undefined
        resolve(end)
      })
    })
    this.#wasFull = end.kind === 'full'
    if (this.#stopped === undefined) throw new ProgramEnded(end)
  }
}
