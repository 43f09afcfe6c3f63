/** A node for the rules in `election.ts`, which records what each call does to it. */

import type * as Election from '#minikv/election'
import type { Body } from '#minikv/messages'
import type { ElectionNode, Role } from '#minikv/raft-views'
import { TERM, type Terms } from '#minikv-checks/contracts/fake-log'
import { NOTHING, type Probe, show } from '#minikv-checks/contracts/probe.node'
import { listOf } from '#minikv-checks/contracts/wording'
import { hasReached } from '#minikv-checks/step-order'

type Handlers = Omit<typeof Election, 'chooseTimeoutMs'>

/** What has happened when `Raft` calls each function. */
const EVENTS: Readonly<Record<keyof Handlers, string>> = {
  startElection: 'It is time to campaign',
  startPreVote: 'Its timeout expires',
  acceptTerm: 'A message arrives with a term',
  onVoteRequest: 'A candidate asks for its vote',
  onVote: 'A vote arrives',
  onHeartbeat: "A leader's heartbeat arrives",
  onPreVoteRequest: 'A precandidate asks whether it would get a vote',
  onPreVote: 'A node says that it would vote for a',
}

/** How the node `a` begins. By default, it is a follower among three members, with its vote and an empty log. */
export interface Setup {
  readonly members?: readonly string[]
  readonly role?: ElectionNode['role']['name']
  readonly term?: number
  readonly leader?: string
  readonly votedFor?: string
  readonly log?: Terms
  /** Whether a snapshot has replaced all entries, so that only the last one's term is known. */
  readonly isCompacted?: boolean
  /** The time since the last message from a leader. */
  readonly silenceMs?: number
}

/** What one call has done. */
export interface Effects {
  returned?: unknown
  readonly sent: { readonly to: string; readonly term: number; readonly body: Body }[]
  hasRestartedTimer: boolean
  hasWon: boolean
  /** Whether a restart has replaced the timer that `becomeLeader` set for the first heartbeat. */
  hasDelayedHeartbeat: boolean
  /** Whether the role, the term, the vote and the timer are as before. */
  isUnchanged: boolean
}

export class FakeNode implements ElectionNode {
  readonly id = 'a'
  readonly members: readonly string[]
  readonly peers: readonly string[]
  readonly state: ElectionNode['state']
  readonly leaderHeardAt: number
  role: Role | { name: 'leader' }
  readonly #probe: Probe
  readonly #handlers: Handlers
  readonly #setup: Setup
  #effects = noEffects()

  constructor(probe: Probe, handlers: Handlers, setup: Setup = {}) {
    const { members = ['a', 'b', 'c'], role: name = 'follower', leader, votedFor = null, log = [] } = setup
    this.#probe = probe
    this.#handlers = handlers
    this.#setup = setup
    this.members = members
    this.peers = members.filter((id) => id !== this.id)
    this.leaderHeardAt = performance.now() - (setup.silenceMs ?? Infinity)
    if (name === 'follower') this.role = { name, ...(leader && { leader }) }
    else this.role = name === 'leader' ? { name } : { name, votes: new Set([this.id]) }
    const state = {
      term: setup.term ?? TERM,
      votedFor,
      lastIndex: log.length,
      termAt: (index: number) => (setup.isCompacted && index < log.length ? 0 : (log[index - 1] ?? 0)),
      setTerm: (term: number, votedFor: string | null = null): void => void Object.assign(state, { term, votedFor }),
    }
    this.state = state
  }

  becomeLeader(): void {
    this.role = { name: 'leader' }
    this.#effects.hasWon = true
    this.#effects.hasDelayedHeartbeat = false
  }

  restartTimer(): void {
    this.#effects.hasRestartedTimer = true
    this.#effects.hasDelayedHeartbeat = this.#effects.hasWon
  }

  send(to: string, body: Body): void {
    this.#effects.sent.push({ to, body, term: this.state.term })
  }

  /** Begins a case, and calls one of the reader's functions with this node. `senderLog` is only for the report. */
  handle<Name extends keyof Handlers>(
    name: Name,
    argument?: Parameters<Handlers[Name]>[1],
    senderLog?: Terms,
  ): Effects {
    const [before, effects] = [this.#describe(), noEffects()]
    this.#effects = effects
    const call = () => `${name}(node${argument === undefined ? '' : `, ${this.#showArgument(argument)}`})`
    this.#probe.begin(name, () => `Node a is ${before}${this.#circumstances()}. ${EVENTS[name]}: ${call()}`)
    const { log } = this.#setup
    if (log !== undefined)
      this.#probe.logs = () => [
        { label: "a's log", terms: log },
        ...(senderLog ? [{ label: "sender's log", terms: senderLog }] : []),
      ]
    effects.returned = this.#probe.attempt(() => Reflect.apply(this.#handlers[name], undefined, [this, argument]))
    const after = this.#describe()
    effects.isUnchanged = after === before && !effects.hasRestartedTimer && !effects.hasWon
    this.#probe.note(() => `the node is ${after === before ? 'still' : 'now'} ${after}. It ${describeEffects(effects)}`)
    if (name === 'acceptTerm')
      this.#probe.note(() => `${name} returned ${effects.returned === undefined ? NOTHING : show(effects.returned)}`)
    return effects
  }

  /** The reader's vote requests have no log position before 5b.7. */
  #showArgument(argument: unknown): string {
    const { type, from } = Object(argument)
    return show(type === 'voteRequest' && !hasReached(this.#probe.position, '5b.7') ? { type, from } : argument)
  }

  #describe(): string {
    const { role, state } = this
    const leader = 'leader' in role && role.leader !== undefined ? ` of ${role.leader}` : ''
    const basics = `a ${role.name}${leader} in term ${state.term}`
    if (!hasReached(this.#probe.position, '5a.6')) return basics
    return `${basics} (votedFor: ${state.votedFor}${'votes' in role ? `, votes: ${listOf([...role.votes])}` : ''})`
  }

  #circumstances(): string {
    const { silenceMs = Infinity, isCompacted } = this.#setup
    const compacted = isCompacted ? '. Its log is compacted, so termAt returns 0 before the last index' : ''
    const silence = silenceMs === Infinity ? '' : `. Its last message from a leader came ${silenceMs} ms ago`
    return `${compacted}${silence}. The ${this.members.length === 1 ? 'only member is' : 'members are'} ${listOf(this.members)}`
  }
}

function noEffects(): Effects {
  return { sent: [], hasRestartedTimer: false, hasWon: false, hasDelayedHeartbeat: false, isUnchanged: true }
}

function describeEffects({ sent, hasRestartedTimer, hasWon, hasDelayedHeartbeat }: Effects): string {
  const texts = sent.map(({ body, term }) => `${show(body)} in term ${term}`)
  const receiversOf = (text: string) => sent.filter((_, at) => texts[at] === text).map(({ to }) => to)
  const timer = hasRestartedTimer ? 'restarted its timer' : 'did not restart its timer'
  const win = hasWon ? ['called becomeLeader'] : []
  return listOf([
    `sent ${[...new Set(texts)].map((text) => `${text} to ${receiversOf(text).join(', ')}`).join(' and ') || 'nothing'}`,
    ...(hasDelayedHeartbeat ? [...win, `then ${timer}`] : [timer, ...win]),
  ])
}
