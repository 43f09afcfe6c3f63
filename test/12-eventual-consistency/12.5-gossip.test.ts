/** Checks of the member list and of a single probe, on a virtual clock. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { MemberList, type MemberState, supersedes } from '#eventual-consistency/member-list'
import { startProbe } from '#eventual-consistency/probe'
import { VirtualClock } from '#message-passing/virtual-clock'
import { expectFor } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { frozen } from './fixtures/frozen.ts'

const STATUSES = ['alive', 'suspect', 'dead'] as const
const SUSPICION_MS = 100

const claim = (node: string, status: MemberState['status'], incarnation: number) =>
  frozen({ node, status, incarnation })
const format = ({ node, status, incarnation }: MemberState) => `${node} ${status} ${incarnation}`

function newList() {
  const clock = new VirtualClock()
  const gossiped: string[] = []
  const gossip = (state: MemberState) => void gossiped.push(format(state))
  const list = new MemberList({ self: 'a', clock, suspicionMs: SUSPICION_MS, gossip })
  const claims: string[] = []
  const receive = (update: MemberState) => {
    claims.push(`"${format(update)}" at ${clock.now()} ms`)
    list.apply(update)
  }
  /** Names an observation together with the claims so far. */
  const after = (what: string) =>
    `${what} at ${clock.now()} ms, after a received ${claims.join(', ')} (suspicionMs is ${SUSPICION_MS})`
  return { clock, gossiped, list, receive, after }
}

test('the incarnation decides which state is newer, and then the status', () => {
  const oldestFirst = [0, 2, 10].flatMap((incarnation) => STATUSES.map((status) => claim('b', status, incarnation)))
  for (const [i, update] of oldestFirst.entries()) {
    for (const [j, known] of oldestFirst.entries()) {
      expectFor(supersedes({ ...update }, known), `whether "${format(update)}" is newer than "${format(known)}"`).toBe(
        i > j,
      )
    }
  }
})

test('a change is gossiped once, and old news is not', () => {
  const { receive, after, gossiped } = newList()
  for (const update of [claim('b', 'dead', 1), claim('b', 'dead', 1), claim('b', 'alive', 1)]) receive(update)
  expectFor(gossiped, after('the gossip')).toEqual(['b dead 1'])
})

test('a suspect is declared dead on time, however often the suspicion is repeated', async () => {
  const { list, receive, after, clock, gossiped } = newList()
  receive(claim('b', 'suspect', 3))
  await clock.advance(SUSPICION_MS - 1)
  receive(claim('b', 'suspect', 3))
  expectFor(list.stateOf('b').status, after('the status of b')).toBe('suspect')
  await clock.advance(1)
  expectFor(gossiped, after('the gossip')).toEqual(['b suspect 3', 'b dead 3'])
})

test('the timer of a refuted suspicion does not end a later one', async () => {
  const { list, receive, after, clock } = newList()
  receive(claim('b', 'suspect', 0))
  await clock.advance(SUSPICION_MS / 2)
  receive(claim('b', 'alive', 1))
  receive(claim('b', 'suspect', 1))
  await clock.advance(SUSPICION_MS / 2)
  expectFor(format(list.stateOf('b')), after('the state of b')).toBe('b suspect 1')
})

test('a suspicion in a higher incarnation gets a full timeout of its own', async () => {
  const { list, receive, after, clock, gossiped } = newList()
  receive(claim('b', 'suspect', 0))
  await clock.advance(SUSPICION_MS / 2)
  receive(claim('b', 'suspect', 1))
  await clock.advance(SUSPICION_MS - 1)
  expectFor(format(list.stateOf('b')), after('the state of b')).toBe('b suspect 1')
  await clock.advance(1)
  expectFor(gossiped, after('the gossip')).toEqual(['b suspect 0', 'b suspect 1', 'b dead 1'])
})

test('a restarted node adopts the incarnation in which its peers list it as alive', () => {
  const { list, receive, after, gossiped } = newList()
  receive(claim('a', 'alive', 7))
  expectFor(format(list.stateOf('a')), after('its own state')).toBe('a alive 7')
  expectFor(gossiped, after('the gossip')).toEqual(['a alive 7'])
})

test.each(['suspect', 'dead'] as const)('a node refutes the claim that it is %s, even after a restart', (status) => {
  const { list, receive, after, gossiped } = newList()
  receive(claim('a', status, 7))
  receive(claim('a', status, 7))
  expectFor(format(list.stateOf('a')), after('its own state')).toBe('a alive 8')
  expectFor(gossiped, after('the gossip')).toEqual(['a alive 8'])
})

test('after any updates, the list has the newest state of each member', () => {
  const step = fc.tuple(
    fc.constantFrom('a', 'b', 'c'),
    fc.constantFrom(...STATUSES),
    fc.nat(3),
    fc.constantFrom(0, 1, 50, 99, 100),
  )
  return checkProperty(fc.array(step, { minLength: 1, maxLength: 15 }), 100, async (steps, log) => {
    const { list, clock, gossiped } = newList()
    const model = new Map<string, { rank: number; sinceMs: number }>() // rank: 3 × incarnation + index of status
    const textOf = (node: string, rank: number) => `${node} ${STATUSES[rank % 3]} ${Math.floor(rank / 3)}`
    const changes: string[] = []
    const change = (node: string, rank: number) => {
      model.set(node, { rank, sinceMs: clock.now() })
      changes.push(textOf(node, rank))
    }
    for (const [node, status, incarnation, waitMs] of steps) {
      log.record(`a receives "${node} ${status} ${incarnation}", and ${waitMs} ms pass`)
      list.apply(claim(node, status, incarnation))
      const rank = 3 * incarnation + STATUSES.indexOf(status)
      if (rank > (model.get(node)?.rank ?? 0)) change(node, node === 'a' ? 3 * Math.ceil(rank / 3) : rank)
      await clock.advance(waitMs)
      for (const [each, known] of model) {
        if (known.rank % 3 === 1 && clock.now() >= known.sinceMs + SUSPICION_MS) change(each, known.rank + 1)
        expectFor(
          format(list.stateOf(each)),
          `the state of ${each} at ${clock.now()} ms (suspicionMs is ${SUSPICION_MS})`,
        ).toBe(textOf(each, model.get(each)?.rank ?? 0))
      }
      expect(gossiped.toSorted(), 'each change must be gossiped exactly once').toEqual(changes.toSorted())
    }
  })
})

/** Runs a probe with a timeout of 30 ms and a period of 100 ms, and expects these actions with their times. */
async function expectProbe(
  acksAtMs: readonly number[],
  expected: string,
  relays: readonly string[] = ['x', 'y'],
): Promise<void> {
  const clock = new VirtualClock()
  await clock.advance(1_000)
  const actions: string[] = []
  const record = (action: string) => void actions.push(`${clock.now() - 1_000} ${action}`)
  const onAck = startProbe({
    ...{ clock, ackTimeoutMs: 30, periodMs: 100, relays: frozen(relays) },
    ping: () => record('ping'),
    pingVia: (relay) => record(`via ${relay}`),
    suspect: () => record('suspect'),
  })
  for (const atMs of acksAtMs) clock.schedule(atMs, onAck)
  await clock.advance(1_000)
  const acks = acksAtMs.length === 0 ? 'no ack' : `an ack at ${acksAtMs.join(' and ')} ms`
  const input = `ackTimeoutMs 30, periodMs 100, the relays [${relays.join(', ')}] and ${acks}`
  expectFor(
    actions.join(', '),
    `the times and actions of a probe with ${input}`,
    'a probe pings, asks the relays at the timeout, and suspects at the period’s end, until an ack arrives',
  ).toBe(expected)
}

test('a prompt ack ends the probe', async () => {
  await expectProbe([29], '0 ping')
  await expectProbe([0, 5], '0 ping')
})

test('an ack through a relay prevents the suspicion', async () => {
  await expectProbe([99], '0 ping, 30 via x, 30 via y')
  await expectProbe([31, 60], '0 ping, 30 via x, 30 via y')
})

test('a silent target is suspected once, at the end of the period', async () => {
  await expectProbe([], '0 ping, 30 via x, 30 via y, 100 suspect')
  await expectProbe([101], '0 ping, 100 suspect', [])
})
