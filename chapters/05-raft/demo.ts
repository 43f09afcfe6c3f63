/**
 * The demo of chapter 5: five servers elect a leader, replicate a log, lose the leader to a network partition, continue
 * without it, and repair its log when it returns.
 */
import { exponential } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { formatLog } from '#raft/core/format'
import type { Message, ServerId } from '#raft/core/messages'
import type { RaftState } from '#raft/core/state'
import type { Outcome } from '#raft/driver/driver'
import { Cluster } from '#raft/simulated/cluster'
import { runIfMain } from '../commands/run-if-main.ts'
import { type DemoContext, heading, numberWithin } from '../demo-context.ts'
import { legend, type Playback, printRow, runUntil, SceneStuck, suggest } from '../demo-scenes.ts'

/** The demo's command-line flags, with their defaults in parentheses. */
export const flags = {
  servers: 'the number of servers, from 3 to 9 (default: 5)',
  loss: 'the percentage of messages that are lost, from 0 to 40 (default: 0)',
} as const

/** How long a scene waits for an event on a network that loses nothing. */
const WAIT_MS_MAX = 2_000
/** The time between two commands. */
const COMMAND_MS = 50

/** Runs the demo's five scenes. */
export async function demo(context: DemoContext): Promise<void> {
  const show = new Show(context)
  heading(context, '1. Leader election')
  legend(
    context,
    'The servers are named by letters, and times are simulated. Each election starts a new term.',
    'A no-op is a log entry without a command.',
  )
  await show.leader()
  heading(context, '2. Three commands')
  legend(
    context,
    'In a log, each number is one entry, and shows the term in which it was created.',
    'The server knows that the entries before the | are committed: they are permanent.',
  )
  await show.propose(await show.leader(), ['x = 1', 'y = 2', 'z = 3'])
  show.logs()
  const first = await show.leader()
  const cut = show.cutOff(first)
  heading(
    context,
    `3. A partition cuts off ${cut.join(cut.length > 2 ? ', ' : ' and ')}, and ${first} receives two more commands`,
  )
  await show.propose(first, ['x = 10', 'y = 20'])
  await show.propose(await show.leader(cut), ['x = 5'])
  show.logs()
  heading(context, '4. The partition heals')
  show.repair()
  await show.until('the running servers to commit the same log', () => show.areEqual())
  show.logs()
  const second = await show.leader()
  heading(context, `5. ${second} crashes and restarts`)
  show.world.crash(second)
  await show.propose(await show.leader(), ['z = 30'])
  show.world.restart(second)
  await show.until('the running servers to commit the same log', () => show.areEqual())
  show.logs()
  show.end()
}

/** A simulated cluster that prints its events as they happen. */
class Show {
  readonly world: Simulation<Message>
  readonly #context: DemoContext
  readonly #cluster: Cluster
  readonly #playback: Playback
  readonly #servers: readonly ServerId[]
  readonly #roles = new Map<ServerId, string>()

  constructor(context: DemoContext) {
    this.#context = context
    const loss = numberWithin(context.options, 'loss', { usual: 0, least: 0, most: 40 }) / 100
    this.#playback = { stepMs: 10, slowness: 8, waitMsMax: loss === 0 ? WAIT_MS_MAX : 30 * WAIT_MS_MAX }
    this.#servers = [...'abcdefghi'].slice(0, numberWithin(context.options, 'servers', { usual: 5, least: 3, most: 9 }))
    const link = { latencyMs: exponential(5), ordered: true, loss }
    this.world = new Simulation({ seed: context.seed, copy: (message) => message, link })
    this.#cluster = new Cluster(this.world, this.#servers)
    this.#cluster.onStep = (state) => this.#report(state)
  }

  /** Runs the cluster until the condition holds. */
  until(awaited: string, condition: () => boolean): Promise<void> {
    return runUntil(this.#context, this.world, this.#playback, awaited, condition)
  }

  /** Waits for a leader, ignoring the servers in `without`. Returns the leader of the latest term. */
  async leader(without: readonly ServerId[] = []): Promise<ServerId> {
    const eligible = this.#servers.filter((id) => !without.includes(id))
    const count = this.#servers.length
    const awaited = `a leader, which needs the votes of ${Math.floor(count / 2) + 1} of the ${count} servers`
    await this.until(awaited, () => this.#cluster.leaders(eligible).length > 0)
    return this.#cluster.leaders(eligible)[0] ?? ''
  }

  get #running(): readonly ServerId[] {
    return this.#servers.filter((id) => this.world.isUp(id))
  }

  /** Proposes commands, and waits briefly for their outcomes. */
  async propose(leader: ServerId, commands: readonly string[]): Promise<void> {
    for (const command of commands) {
      if (!this.world.isUp(leader)) throw new SceneStuck(`${leader} is down, and can't receive "${command}"`)
      const settle = (outcome: Outcome) => this.#say(`"${command}" ${describeOutcome(outcome)}`)
      this.#cluster.propose(leader, new TextEncoder().encode(command), settle)
      this.#say(`${leader} receives the command "${command}"`)
      const nextMs = this.world.nowMs + COMMAND_MS
      await this.until('the next command', () => this.world.nowMs >= nextMs)
    }
  }

  /** Partitions the leader into the largest possible minority, and returns the servers in that minority. */
  cutOff(leader: ServerId): readonly ServerId[] {
    const others = this.#servers.filter((id) => id !== leader)
    const cut = [leader, ...others.slice(0, Math.floor((this.#servers.length - 1) / 2) - 1)]
    this.world.network.partition(
      cut,
      this.#servers.filter((id) => !cut.includes(id)),
    )
    return cut
  }

  repair(): void {
    this.world.network.repair()
  }

  /** Returns whether there is exactly one leader, and the running servers' logs are identical and fully committed. */
  areEqual(): boolean {
    if (this.#cluster.leaders().length !== 1) return false
    const logs = this.#running.map((id) => formatLog(this.#cluster.state(id)))
    return new Set(logs).size === 1 && logs.every((log) => log.endsWith('|'))
  }

  /** Prints the terms of each server's entries. */
  logs(): void {
    for (const id of this.#servers) {
      const state = this.#cluster.state(id)
      const status = `${state.role.kind.padEnd(9)} of term ${state.term}   log: ${formatLog(state)}`
      printRow(this.#context, `            ${id}  `, this.world.isUp(id) ? status : 'down')
    }
  }

  end(): void {
    const { committedCount } = this.#cluster.invariants
    this.#context.print('')
    this.#context.print(`${committedCount} entries committed, and every Raft invariant held after every step.`)
    suggest(this.#context, '05-raft', {
      'npm run chapter 5 -- --seed 7': 'other timeouts, another leader',
      'npm run chapter 5 -- --loss 20': 'one message in five is lost',
    })
  }

  #report({ id, role, term }: RaftState): void {
    const current = `${role.kind} ${term}`
    if (this.#roles.get(id) === current) return
    const before = this.#roles.get(id)
    this.#roles.set(id, current)
    if (role.kind === 'candidate') this.#say(`${id} times out, and becomes a candidate in term ${term}`)
    if (role.kind === 'leader') this.#say(`${id} becomes leader in term ${term}, and appends a no-op entry`)
    if (role.kind !== 'follower' || !before?.startsWith('leader')) return
    this.#say(before === `leader ${term}` ? `${id} restarts` : `${id} sees term ${term}, and steps down`)
  }

  #say(text: string): void {
    this.#context.print(`   ${(this.world.nowMs / 1_000).toFixed(3)} s  ${text}`)
  }
}

function describeOutcome(outcome: Outcome): string {
  switch (outcome.kind) {
    case 'committed':
      return `is committed at index ${outcome.index}`
    case 'replaced':
      return 'is lost: another entry replaced it'
    case 'declined':
      return 'was declined'
    case 'unknown':
      return 'may be committed or lost'
  }
}

runIfMain(5, import.meta.url)
