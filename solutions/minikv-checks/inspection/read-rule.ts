/**
 * The rule for reads, which needs no published state. Whatever its messages look like, a node can know that a majority
 * followed the leader after a GET arrived only if news has gone from that node to the majority since then, and come back.
 *
 * A read that is confirmed too early almost always returns the right value. This rule sees it without a second leader.
 */
import type { Call } from '#minikv-checks/harness/call'
import { LESSONS } from '#minikv-checks/harness/lessons'
import { isSuccess, isUnanswered, showCommand } from '#minikv-checks/harness/reply'
import type { Causality } from '#minikv-checks/inspection/causality'
import type { Moment, Snapshot } from '#minikv-checks/inspection/node-state'
import { hasMajority, type Members, type Suspicion } from '#minikv-checks/inspection/observations'

/** The lists that a run extends as it goes. */
export interface Run {
  readonly calls: readonly Call[]
  readonly history: readonly Snapshot[]
}

export class ReadRule {
  readonly #firstMembers: Members
  readonly #causality: Causality
  readonly #waiting = new Set<Call>()
  readonly #changes: Call[] = []
  #callCount = 0

  constructor(causality: Causality, firstMembers: Members) {
    this.#firstMembers = firstMembers
    this.#causality = causality
  }

  /** Call it after every event. Returns a GET that has just got its result too early. */
  check(run: Run): { readonly suspicion: Suspicion; readonly moment: Moment } | undefined {
    for (; this.#callCount < run.calls.length; this.#callCount++) this.#note(run.calls[this.#callCount])
    for (const read of this.#waiting) {
      if (read.reply === undefined) continue
      this.#waiting.delete(read)
      const suspicion = isSuccess(read.reply.text) ? this.#judge(read, run) : undefined
      if (suspicion === undefined) continue
      // The story ends with the note about the reply, which follows it.
      return { suspicion, moment: { node: read.host, atMs: read.reply.atMs, position: read.reply.position + 1 } }
    }
    return undefined
  }

  #note(call: Call | undefined): void {
    const name = call?.command[0]?.toUpperCase()
    if (call !== undefined && name === 'GET') this.#waiting.add(call)
    if (call !== undefined && name === 'MEMBER') this.#changes.push(call)
  }

  #judge(read: Call, { history }: Run): Suspicion | undefined {
    const { host, sentPosition, sentMs, command } = read
    const reached = this.#causality.roundTrips(host, sentPosition)
    const groups = this.#possibleMembers(read, reached, history)
    const [members] = groups
    if (members === undefined || hasMajority(groups, (node) => reached.includes(node))) return undefined
    const others = reached.filter((node) => node !== host)
    const replies = others.length === 0 ? 'No node had' : `Only ${others.join(' and ')} had`
    const advice = others.every((node) => members.includes(node))
      ? 'A reply to an earlier message proves nothing about this read.'
      : `Only the members count, which are ${members.join(', ')}.`
    return {
      rule: 'a GET waits until a majority has confirmed the leader',
      seen: `${host} got ${showCommand(command)} at ${Math.round(sentMs)} ms, and has answered it. ${replies} replied to a message that was sent since then. ${advice}`,
      lesson: LESSONS.readIndex,
    }
  }

  /** Returns the sets that the leader, which is among the `reached` nodes, may have counted. None if they are unknown. */
  #possibleMembers({ sentPosition }: Call, reached: Members, history: readonly Snapshot[]): readonly Members[] {
    if (this.#changes.length === 0) return [this.#firstMembers]
    const sets: Members[] = []
    const unseen = new Set(reached)
    for (let at = history.length - 1; unseen.size > 0; at--) {
      const snapshot = history[at]
      if (snapshot === undefined) return []
      if (!unseen.has(snapshot.node)) continue
      if (snapshot.state.members === undefined) return []
      sets.push(snapshot.state.members)
      if (snapshot.position < sentPosition) unseen.delete(snapshot.node)
    }
    // A leader may act on a change before it publishes it.
    const open = this.#changes.filter(
      ({ reply }) => reply === undefined || reply.position >= sentPosition || isUnanswered(reply.text),
    )
    return [...sets, ...open.flatMap((change) => sets.map((set) => membersAfter(change, set)))]
  }
}

function membersAfter({ command: [, verb = '', peer = ''] }: Call, members: Members): Members {
  const [id = ''] = peer.split('=')
  const others = members.filter((member) => member !== id)
  return verb.toUpperCase() === 'ADD' ? [...others, id] : others
}
