/** Edge cases of exercise 9.5, and a property test that starts a move from any state of a shard. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { newName, nextStep, type Replica } from '#streams-and-shards/move'
import { show, showOnFailure } from '../harness/input.ts'
import { checkProperty } from '../harness/property.ts'
import { canLead, ModelShard, stepFor } from './fixtures/model-shard.ts'

/** Node names that are prefixes of each other, or contain dots and digits. */
const NODES = ['a', 'ab', 'b', 'n1', 'n10', 'eu.1', 'c', 'd', 'e']

/** Fails unless `id` is the node's name, a dot and a number, and is unused in the shard. */
function expectNewId(id: string, node: string, { replicas, retired }: ModelShard): void {
  const isWellFormed = id.startsWith(`${node}.`) && /^\d+$/.test(id.slice(node.length + 1))
  if (!isWellFormed) expect.fail(`the ID ${id} must be ${node}, a dot and a number`)
  if (retired.includes(id) || replicas.some((each) => each.id === id)) expect.fail(`the ID ${id} was used before`)
}

test('newName finds an unused ID after any number of earlier replicas', () => {
  const upTo = (count: number) => Array.from({ length: count + 1 }, (_, n) => n)
  const histories = [[], [2], [3, 1], [1, 2, 4], [10, 9], upTo(10), upTo(12).reverse(), upTo(100), upTo(1_000)]
  for (const node of ['a', 'n1', 'eu.1']) {
    for (const numbers of histories) {
      const ids = numbers.map((number) => `${node}.${number}`)
      const shards = [new ModelShard('ab.1', ids), new ModelShard(ids.at(-1) ?? 'b.1', ids.slice(0, -1))]
      for (const shard of shards) {
        showOnFailure(
          () =>
            `Input: a new replica on ${node}, for the shard ${shard.description}, which has retired ${show(shard.retired)}`,
        )
        expectNewId(newName(shard, node), node, shard)
      }
    }
  }
})

test('nextStep returns undefined if a wanted replica is down and nothing else is left to do', () => {
  const step = stepFor(new ModelShard('a.1, b.1 down, c.1'), ['a', 'b', 'c'])
  expect(step, 'each wanted node has a replica, and all that are not down are serving').toBeUndefined()
})

test('nextStep does not report a move as finished while a replica is catching up', () => {
  expect(stepFor(new ModelShard('a.1, b.1, c.1 catching up'), ['a', 'b', 'c']), 'c.1 has no vote yet').toEqual({
    kind: 'wait',
  })
})

test('nextStep does nothing without wanted nodes, whatever the replicas’ states', () => {
  expect(
    stepFor(new ModelShard('a.1, b.1 drained, c.1 catching up, d.1 down'), []),
    'an empty `wanted` must not change any replica',
  ).toBeUndefined()
})

/** Returns a replica that is down, if a controller has a reason to wait for its restart. */
function awaitedReplica({ replicas }: ModelShard, wanted: readonly string[]): Replica | undefined {
  const staying = replicas.filter(({ node }) => wanted.includes(node))
  const hasNoSuccessor = staying.length === wanted.length && staying.every(({ state }) => state === 'down')
  const voters = replicas.filter(({ state }) => state !== 'catching up')
  const live = voters.filter(canLead)
  const isLiveVoterLeaving = live.some(({ node }) => !wanted.includes(node))
  const wouldLoseMajority = isLiveVoterLeaving && live.length - 1 <= (voters.length - 1) / 2
  if (!hasNoSuccessor && !wouldLoseMajority) return undefined
  return staying.find(({ state }) => state === 'down') ?? replicas.find(({ state }) => state === 'down')
}

/** Lets one replica finish catching up or draining, or as a last resort restart. Returns whether one could. */
function progress(shard: ModelShard, wanted: readonly string[]): boolean {
  const staying = shard.replicas.filter(({ node }) => wanted.includes(node))
  const replica =
    shard.replicas.find(({ state }) => state === 'draining') ??
    staying.find(({ state }) => state === 'catching up') ??
    awaitedReplica(shard, wanted)
  if (replica !== undefined) shard.change(replica.id, replica.state === 'draining' ? 'drained' : 'serving')
  return replica !== undefined
}

test('a move from any state of up to nine replicas is safe, and ends exactly when the shard is in place', () => {
  const state = fc.constantFrom<Replica['state']>('serving', 'serving', 'catching up', 'draining', 'drained', 'down')
  const example = fc.record({
    nodes: fc.uniqueArray(fc.constantFrom(...NODES), { minLength: 1, maxLength: 9 }),
    states: fc.array(state, { minLength: 9, maxLength: 9 }),
    leader: fc.nat(8),
    wanted: fc.uniqueArray(fc.constantFrom(...NODES), { minLength: 1, maxLength: 7 }),
  })
  return checkProperty(example, 300, async ({ nodes, states, leader, wanted }, story) => {
    const retired = NODES.flatMap((node) => [`${node}.1`, `${node}.3`])
    const shard = new ModelShard(nodes.map((node, n) => `${node}.2 ${states[n]}`).join(', '), retired)
    const leading = shard.replicas[leader % nodes.length] ?? expect.fail('the shard has a replica')
    shard.leader = leading.id
    if (!canLead(leading)) shard.change(leading.id, 'serving')
    story.record(`${wanted.join(', ')} are wanted`)
    for (let steps = 0; steps < 100; steps++) {
      const [before, given] = [shard.description, [...wanted]]
      const step = nextStep(shard, given)
      story.record(`${before}: ${step === undefined ? 'nothing' : Object.values(step).join(' ')}`)
      if (shard.description !== before || `${given}` !== `${wanted}`) expect.fail('the arguments must not be modified')
      const isSettled = shard.replicas.every(({ state }) => state === 'serving' || state === 'down')
      const isDone = isSettled && `${shard.nodes}` === `${wanted.toSorted()}`
      if (isDone !== (step === undefined)) expect.fail(`the move is ${isDone ? 'finished' : 'not finished yet'}`)
      if (step === undefined) return
      if (step.kind === 'add') expectNewId(step.id, step.node, shard)
      if (step.kind === 'hand over' && !shard.replicas.some((each) => each.id === step.to && canLead(each)))
        expect.fail(`${step.to} cannot become the leader: it must be a voting replica that is not down`)
      shard.take(step, wanted.length)
      // Replicas are slow: they make progress only while the controller changes nothing.
      if (shard.description === before && !progress(shard, wanted))
        expect.fail('the move is stuck: nothing will change')
    }
    expect.fail('the move does not finish within 100 steps')
  })
})
