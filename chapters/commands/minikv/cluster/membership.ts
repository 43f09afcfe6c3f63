/** Does an operator's work on a running cluster: finds the leader, and repeats a `MEMBER` command until it succeeds. */

import { randomUUID } from 'node:crypto'
import { awakeNowMs } from '#sim/awake-time.node'
import { oneLine } from '#sim/report/message'
import { request } from './connection.ts'

/** A node's ID and client port. */
export interface Endpoint {
  readonly id: string
  readonly port: number
}

/** What a leader's `INFO` says. A program before step 7d lists no members. */
export interface Leader extends Endpoint {
  readonly term: number
  readonly members: readonly string[] | undefined
}

/** Adds the node `id` with this peer address, or removes it if there is no address. */
export interface Change {
  readonly id: string
  readonly address?: string
}

/** The options of `changeMembers`. */
export interface ChangeOptions {
  /** The nodes among which to look for the leader. */
  readonly nodes: readonly Endpoint[]
  readonly signal: AbortSignal
  /** Gets each reply other than `OK`, or `undefined` if none came. Returns whether to try again. */
  onRefusal(reply: string | undefined): boolean
}

const INFO_MS_MAX = 2_000
const RETRY_MS = 100
/** How long to wait for a leader, or for a change to succeed. */
export const PATIENCE_MS = 30_000

/** Returns the node that claims to lead in the highest term, if any does. */
export async function findLeader(nodes: readonly Endpoint[]): Promise<Leader | undefined> {
  const claims = await Promise.all(
    nodes.map(async ({ id, port }) => {
      const info = (await request(port, ['INFO'], INFO_MS_MAX)) ?? ''
      const field = (name: string) => new RegExp(`^${name}:([\\w,-]*)`, 'm').exec(info)?.[1]
      const leader = { id, port, term: Number(field('term') ?? 0), members: field('members')?.split(',') }
      return field('role') === 'leader' ? [leader] : []
    }),
  )
  return claims.flat().sort((one, other) => other.term - one.term)[0]
}

/** Calls `attempt` until it returns a result. Returns `undefined` if it has none after `PATIENCE_MS`. */
export async function retry<T>(
  signal: AbortSignal,
  attempt: () => Promise<T | undefined>,
  pauseMs = RETRY_MS,
): Promise<T | undefined> {
  for (const endMs = awakeNowMs() + PATIENCE_MS; awakeNowMs() < endMs;) {
    signal.throwIfAborted()
    const result = await attempt()
    if (result !== undefined) return result
    await new Promise((resolve) => setTimeout(resolve, pauseMs))
  }
  return undefined
}

/** Throws if no node leads within `PATIENCE_MS`. */
export async function waitForLeader(nodes: readonly Endpoint[], signal: AbortSignal): Promise<Leader> {
  const leader = await retry(signal, () => findLeader(nodes))
  if (leader === undefined) throw new Error(`No node became the leader within ${PATIENCE_MS / 1_000} s.`)
  return leader
}

/** Throws if the program is too early to have members. */
export function membersOf({ id, members }: Leader): readonly string[] {
  if (members === undefined) throw new Error(`The INFO of ${id} has no line "members:", which step 7d adds.`)
  return members
}

/** Resolves once the change is committed. Otherwise, throws an error with the last reply. */
export async function changeMembers({ id, address }: Change, options: ChangeOptions): Promise<void> {
  const words = address === undefined ? ['MEMBER', 'REMOVE', id] : ['MEMBER', 'ADD', `${id}=${address}`]
  let problem = ''
  const isDone = await retry(options.signal, async () => {
    const leader = await findLeader(options.nodes)
    if (leader === undefined) {
      problem = 'no node is the leader'
    } else if (membersOf(leader).includes(id) === (address !== undefined)) {
      // An attempt with an unknown outcome is in the leader's log, so a repetition would get ERR.
      if (await commitsItsLog(leader)) return true
      problem = `${leader.id} could not commit it`
    } else {
      const reply = await request(leader.port, words)
      if (reply === 'OK') return true
      options.signal.throwIfAborted()
      problem = reply === undefined ? `${leader.id} did not reply` : `${leader.id} replied ${oneLine(reply)}`
      if (!options.onRefusal(reply)) return false
    }
    return undefined
  })
  const when = isDone === undefined ? ` within ${PATIENCE_MS / 1_000} s` : ''
  if (!isDone) throw new Error(`${words.join(' ')} did not succeed${when}: ${problem}`)
}

/** A write that commits in the leader's term also commits all earlier entries. This one changes no data. */
async function commitsItsLog(leader: Leader): Promise<boolean> {
  const reply = await request(leader.port, ['DEL', randomUUID()])
  return reply === '0' && (await findLeader([leader]))?.term === leader.term
}
