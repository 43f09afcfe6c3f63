/**
 * Flags the promises that a program breaks, and lets the run continue. The reader may cause faults that the step doesn't yet
 * promise to survive, and what follows from those is not flagged.
 */
import { type Cluster, clusterIn, peerOf, RECOVERY_MS } from '#minikv-checks/cluster/cluster.node'
import { list } from '#minikv-checks/cluster/network.node'
import type { BrokenRule } from '#minikv-checks/harness/broken-rule'
import { firstViolation } from '#minikv-checks/harness/first-violation'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { isTaught, TAUGHT_AT } from '#minikv-checks/harness/lessons'
import { isDataCommand } from '#minikv-checks/harness/model'
import { bulkOf, type Command, errorCode, isSuccess, showCommand, showReply } from '#minikv-checks/harness/reply'
import { Broken } from '#minikv-checks/harness/story'
import { type Breach, breachOf } from '#minikv-checks/playground/flags.node'
import { keptConflictOf } from '#minikv-checks/playground/kept-conflict'
import { modeOf } from '#minikv-checks/playground/protocol'
import { hasReached } from '#minikv-checks/step-order'
import type { Id } from '#minikv-checks/steps'

const POLL_MS = 100
/** The checkpoint from which a program executes all data commands. */
const COMMANDS_WORK_AT = { prompt: '1a.3', server: '3a.2', cluster: '5b.3' } as const

export class PromiseChecker {
  readonly #lab: Lab
  readonly #step: string
  readonly #nodes: readonly string[]
  readonly #flags = new Map<string, Breach>()
  #isChecking = true
  #checksReplies = true
  #hasFaultyDisk = false
  /** After a flipped bit, this is all that is demanded of replies. */
  #checksValues = false
  /** How many `MEMBER ADD` commands may have added a node that runs nowhere. The majority is then unknown. */
  #strangers = 0
  /** Why a wrong reply gets no flag, as a sentence. */
  #excuse: string | undefined
  #hasUnknownCommand = false

  constructor(lab: Lab, step: string, nodes: readonly string[]) {
    this.#lab = lab
    this.#step = step
    this.#nodes = nodes
    this.#checksReplies = this.expectsReplies
    if (!this.expectsReplies) this.#excuse = `Correct replies come with checkpoint ${COMMANDS_WORK_AT[modeOf(step)]}.`
    lab.record = (broken) => this.#flag(broken)
  }

  /** Whether the run's step includes a step or checkpoint. A step's first checkpoint counts as that step. */
  hasReached(step: Id): boolean {
    return hasReached(this.#step, step)
  }

  /** Whether the program is expected to execute commands. */
  get expectsReplies(): boolean {
    return this.hasReached(COMMANDS_WORK_AT[modeOf(this.#step)])
  }

  /** Checks the replies, and returns all that is flagged. */
  finish(): Breach[] {
    this.stopCheckingReplies()
    const cause = this.#untaughtCause()?.turn
    if (cause !== undefined && isTaught(cause.lesson, this.#step)) this.#flag(Broken.byTurn(cause))
    return [...this.#flags.values()]
  }

  /** Describes what went wrong without a flag, and names the step that repairs it, if the run shows that. */
  caveat(): string | undefined {
    const isExcused = this.#excuse !== undefined && !this.#hasUnknownCommand && this.#flags.size === 0
    const wrongReply = isExcused ? firstViolation(this.#lab.history.operations) : undefined
    if (wrongReply !== undefined) return `${wrongReply.seen} ${this.#excuse}`
    const cause = this.#untaughtCause()
    if (cause === undefined || isTaught(cause.turn.lesson, this.#step)) return undefined
    const { seen, lesson, rule } = cause.turn
    return cause.isCertain ? `${seen} Checkpoint ${TAUGHT_AT[lesson]} repairs that, with the rule that ${rule}.` : seen
  }

  /** Announces a fault that a program survives only from `step` on. */
  beforeFault(step: Id, fault: string): void {
    if (this.hasReached(step) || !this.#isChecking) return
    this.stopCheckingReplies()
    this.#isChecking = false
    this.#excuse = `Checkpoint ${step} makes the program survive ${fault}.`
    this.#lab.note(`only step ${step} promises to survive ${fault}, so nothing is flagged from here on`)
  }

  /** From now on, a program may exit, or keep a command waiting. */
  beforeDiskFault(): void {
    this.#hasFaultyDisk = true
  }

  /** A damaged last record looks like a torn write, so a program may drop it. But it must not serve the damage. */
  beforeFlip(): void {
    const wasChecking = this.#checksReplies || this.#checksValues
    this.beforeDiskFault()
    this.stopCheckingReplies()
    this.#checksValues = wasChecking && this.hasReached('2a.2')
    this.#excuse ??= this.hasReached('2a.2')
      ? 'Only a damaged last record may be dropped, because it can look like a torn write.'
      : 'Checkpoint 2a.2 makes the program detect damage.'
  }

  /** Follows the cluster's members. Call the result with the command's reply. */
  beforeCommand([name = '', verb = '', argument = '']: Command): (reply: string) => void {
    const cluster = clusterIn(this.#lab)
    if (cluster === undefined || !/^MEMBER$/i.test(name)) return () => {}
    if (/^REMOVE$/i.test(verb)) return cluster.membership.begin(['REMOVE', argument])
    const added = cluster.nodes.find((node) => peerOf(node) === argument)
    if (added !== undefined) return cluster.membership.begin(['ADD', added])
    this.#strangers++
    return (reply) => {
      if (errorCode(reply) === 'ERR' || errorCode(reply) === 'NOTDONE') this.#strangers--
    }
  }

  afterReply(command: Command, reply: string): void {
    const [name = '', key] = command
    // A command that the reader has added to their program may change the data in any way.
    if (isSuccess(reply) && !isDataCommand(command) && !/^(?:PING|INFO|MEMBER)$/i.test(name)) {
      this.#hasUnknownCommand = true
      this.stopCheckingReplies()
    }
    const value = this.#checksValues && /^GET$/i.test(name) ? bulkOf(reply) : undefined
    const explains = ({ input }: { readonly input: Command }) =>
      input[1] === key && (input[2] === value || /^INCR$/i.test(input[0] ?? ''))
    if (value === undefined || this.#lab.history.operations.some(explains)) return
    const seen = `${showCommand(command)} returned ${showReply(reply)}, which no command has written to that key.`
    this.#flag(new Broken('after damage, the program has all its data or refuses to start', seen))
  }

  /** Checks the replies so far, because something happens that the model of the store doesn't cover. */
  stopCheckingReplies(): void {
    this.#checksValues = false
    if (!this.#checksReplies) return
    this.#checksReplies = false
    try {
      this.#lab.requireLinearizable(`the ${this.#nodes.length > 1 ? 'cluster' : 'program'} behaves like one store`)
    } catch (error) {
      if (!(error instanceof Broken)) throw error
    }
  }

  /** Flags a majority that can communicate, and has no leader for too long. */
  watchElections(cluster: Cluster): void {
    const { world } = this.#lab
    let [previous, sinceMs] = ['', 0]
    const poll = () => {
      const majority = (this.#strangers === 0 ? cluster.majority : undefined) ?? []
      const leaderless = cluster.leaderAmong(majority) === undefined ? list(majority) : ''
      if (leaderless !== previous) [previous, sinceMs] = [leaderless, world.nowMs]
      const seen = `${leaderless} could communicate for 5 s, and elected no leader.`
      if (leaderless !== '' && world.nowMs - sinceMs >= RECOVERY_MS)
        this.#flag(new Broken('a majority has a leader within 5 s', seen))
      world.at(world.nowMs + POLL_MS, poll)
    }
    poll()
  }

  /** The inspector stops at a later checkpoint's rule. The rest of the run may show that another one is missing. */
  #untaughtCause(): { readonly turn: BrokenRule; readonly isCertain: boolean } | undefined {
    const { untaught, history = [] } = clusterIn(this.#lab)?.inspector ?? {}
    if (untaught === undefined) return undefined
    const conflict = keptConflictOf(untaught, history)
    if (conflict === undefined) return { turn: untaught, isCertain: !untaught.isConsequence }
    if (conflict.broken !== undefined) return { turn: conflict.broken, isCertain: true }
    return { turn: { ...untaught, seen: `${untaught.seen} ${conflict.seen}` }, isCertain: false }
  }

  #flag(broken: Broken): void {
    if (this.#flags.has(broken.promise) || this.#isExcused(broken)) return
    this.#flags.set(broken.promise, breachOf(broken, this.#lab.world))
  }

  #isExcused({ topic, cause }: Broken): boolean {
    const programs = this.#nodes.map((node) => this.#lab.program(node))
    if (topic === 'running') return this.#hasFaultyDisk && cause === undefined
    // A program that has ended or is paused can't listen or reply, and its end has its own flag or line.
    const isStopped = programs.some(({ name, isRunning }) => !isRunning || this.#lab.world.isPaused(name))
    if (topic === 'responding') return isStopped || this.#hasFaultyDisk
    return !this.#isChecking
  }
}
