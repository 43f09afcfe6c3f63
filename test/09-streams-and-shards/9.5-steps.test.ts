import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type NodeId, newName, nextStep, type Step } from '#streams-and-shards/move'
import { Steps } from '../harness/input.ts'
import { type CaseLog, checkProperty } from '../harness/property.ts'
import { canLead, ModelShard, stepFor } from './fixtures/model-shard.ts'

const STEPS_MAX = 60

/** Formats a step, as in `drain a.1`. */
function formatStep(step: Step | undefined): string {
  if (step === undefined) return 'nothing'
  const { kind, ...details } = step
  return [kind, ...Object.values(details)].join(' ')
}

/** Executes steps until `nextStep` returns `undefined`, and returns them. */
function moveTo(shard: ModelShard, wanted: readonly NodeId[], story?: CaseLog): readonly Step[] {
  const steps: Step[] = []
  const shown = new Steps(() => `A move to ${wanted.join(', ')}, with the shard’s state before each step:`)
  const seen = new Set<string>()
  while (steps.length < STEPS_MAX && !seen.has(shard.description + shard.retired)) {
    seen.add(shard.description + shard.retired) // a repeated state means an endless loop
    const step = nextStep(shard, wanted)
    if (step === undefined) return steps
    const line = `${shard.description}: ${formatStep(step)}`
    story?.record(line)
    shown.add(() => line)
    shard.take(step, wanted.length)
    shard.advance()
    steps.push(step)
  }
  const last = steps.slice(-3).map(formatStep).join(', ')
  const rule = `the move to ${wanted.join(', ')} does not finish: after ${steps.length} steps the shard is ${shard.description}, and the last steps were ${last}`
  return expect.fail(rule)
}

describe('newName', () => {
  test('starts with the node’s name', () => {
    expect(
      newName(new ModelShard('a.1, b.1'), 'c'),
      'the ID for a replica on c, in the shard a.1, b.1, must be c, a dot and a number',
    ).toMatch(/^c\.\d+$/)
  })

  test('differs from the IDs of all current and removed replicas', () => {
    const shard = new ModelShard('a.2, b.1, d.7', ['a.1', 'c.2', 'c.1', 'd.1'])
    const taken = [...shard.retired, 'a.2', 'b.1', 'd.7']
    for (const node of ['a', 'b', 'c', 'd'])
      expect(
        taken,
        `a new replica on ${node} must not reuse an ID of a current or removed replica, which has already voted`,
      ).not.toContain(newName(shard, node))
  })
})

describe('a shard', () => {
  test('that is on the wanted nodes needs no step', () => {
    const rule = 'a, b and c are wanted, and each has a serving replica'
    expect(stepFor(new ModelShard('a.1, b.1, c.1'), ['c', 'a', 'b']), rule).toBeUndefined()
  })

  test('with no wanted nodes is left unchanged', () => {
    const rule = 'an empty `wanted` must not remove any replica'
    expect(stepFor(new ModelShard('a.1, b.1, c.1'), []), rule).toBeUndefined()
  })

  test.each([
    ['replaces one replica', 'b.1, a.1, c.1', ['b', 'c', 'd']],
    ['moves away from its leader’s node', 'a.1, b.1, c.1', ['b', 'c', 'd']],
    ['moves all of its replicas', 'a.1, b.1, c.1', ['d', 'e', 'f']],
    ['gains replicas', 'a.1', ['a', 'b', 'c']],
    ['loses replicas', 'a.1, b.1, c.1', ['b']],
    ['moves its only replica', 'a.1', ['b']],
  ])('%s', (_, before, wanted) => {
    const shard = new ModelShard(before)
    moveTo(shard, wanted)
    expect(shard.nodes, `the nodes after the move from ${before}`).toEqual(wanted)
  })
})

describe('a replica', () => {
  test('that is down is removed without draining', () => {
    const shard = new ModelShard('b.1, c.1, a.1 down')
    moveTo(shard, ['b', 'c', 'd'])
    expect(shard.nodes, 'd must replace a, which is down').toEqual(['b', 'c', 'd'])
  })

  test('that is down is not chosen as the next leader', () => {
    const shard = new ModelShard('a.1, b.1 down, c.1, d.1')
    moveTo(shard, ['b', 'c', 'd'])
    expect(shard.nodes, 'b.1 is down, so leadership must go to a serving replica').toEqual(['b', 'c', 'd'])
  })

  test('transfers leadership again if it is re-elected after draining', () => {
    const step = stepFor(new ModelShard('a.1 drained, b.1, c.1, d.1'), ['b', 'c', 'd'])
    const rule = 'a.1 was elected again, and the leader must not be removed'
    expect(step?.kind, rule).toBe('hand over')
  })

  test.each(['draining', 'drained'])('that is %s serves again if its move is cancelled', (state) => {
    const shard = new ModelShard(`b.1, c.1, d.1, a.1 ${state}`)
    moveTo(shard, ['a', 'b', 'c'])
    const rule = 'a.1 is wanted again, and only a `serve` step makes it accept clients'
    expect(shard.description.split(', ').toSorted(), rule).toEqual(['a.1', 'b.1 (leader)', 'c.1'])
  })

  test('that is no longer wanted is removed without waiting for it to catch up', () => {
    const shard = new ModelShard('a.1, b.1, c.1, d.1 catching up')
    const step = stepFor(shard, ['a', 'b', 'c'])
    const rule = 'd is no longer wanted. Its node may have failed, and then d.1 never catches up'
    expect(formatStep(step), rule).toBe('remove d.1')
  })
})

describe('with crashes, elections and reassignments between steps', () => {
  const nodes = fc.constantFrom('a', 'b', 'c', 'd', 'e')
  const wanted = fc.uniqueArray(nodes, { minLength: 3, maxLength: 3 })
  const event = fc.oneof(
    { weight: 6, arbitrary: fc.record({ kind: fc.constant('step') }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('time') }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('wanted'), wanted }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constantFrom('crash', 'restart', 'elect'), at: fc.nat(7) }) },
  )

  test('the shard keeps enough voters, no request is lost, and every move finishes', () =>
    checkProperty(fc.array(event, { maxLength: 40, size: 'max' }), 300, async (events, story) => {
      const shard = new ModelShard('a.1, b.1, c.1')
      let wanted: readonly NodeId[] = ['a', 'b', 'c']
      for (const event of events) {
        if ('wanted' in event) {
          wanted = event.wanted
          story.record(`${wanted.join(', ')} are wanted`)
        } else if ('at' in event) injectFault(shard, event.kind, event.at, story)
        else if (event.kind === 'time') shard.advance()
        else {
          const step = nextStep(shard, wanted)
          story.record(`${shard.description}: ${formatStep(step)}`)
          if (step !== undefined) shard.take(step, wanted.length)
        }
      }
      for (const { id, node, state } of shard.replicas)
        if (state === 'down' && wanted.includes(node)) shard.change(id, 'serving')
      story.record(`failures stop, and ${wanted.join(', ')} are wanted`)
      moveTo(shard, wanted, story)
      expect(shard.nodes, 'the shard must end on the wanted nodes').toEqual(wanted.toSorted())
      const notServing = shard.replicas.filter(({ state }) => state !== 'serving').map(({ id }) => id)
      expect(notServing, 'every replica must be serving at the end').toEqual([])
    }))

  /** Injects a crash, restart or election. At most one replica is down at a time, so a majority remains. */
  function injectFault(shard: ModelShard, kind: string, at: number, story: CaseLog): void {
    const able = shard.replicas.filter(canLead)
    const down = shard.replicas.find(({ state }) => state === 'down')
    const chosen = able[at % able.length]
    if (kind === 'restart' && down !== undefined) {
      shard.change(down.id, 'serving')
      story.record(`${down.id} restarts and is serving`)
    } else if (kind === 'crash' && down === undefined && chosen !== undefined && able.length > 2) {
      shard.crash(chosen.id)
      story.record(`${chosen.id} is down`)
    } else if (kind === 'elect' && chosen !== undefined) {
      shard.leader = chosen.id
      story.record(`${chosen.id} is elected`)
    }
  }
})
