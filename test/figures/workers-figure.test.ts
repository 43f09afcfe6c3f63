/** Tests the workers figure: how many evenings move, and whether orders are processed out of order. */
import { describe, expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/workers/caption.ts'
import { type Choice, RULES, WorkerGroup } from '../../.vitepress/theme/figures/workers/worker-group.ts'

/** Runs three workers, the first of them slow, and adds a fourth after four seconds. */
function withFourth(choice: Choice): WorkerGroup {
  const group = new WorkerGroup(choice)
  group.pass(4_000)
  group.add()
  group.pass(6_000)
  return group
}

describe('when a fourth worker joins', () => {
  test.each([
    ['evening % workers', 9],
    ['spread', 3],
  ] as const)('with %s, %i evenings move', (rule, moved) => {
    const { change } = withFourth({ rule, isOrderly: false })
    expect(change.moved).toBe(moved)
    expect(change.overtaken, 'orders queued at the slow worker are overtaken').toBeGreaterThan(0)
  })

  test.each(RULES)('with %s, no order is overtaken if the old worker finishes first', (rule) => {
    expect(withFourth({ rule, isOrderly: true }).change.overtaken).toBe(0)
  })
})

/** Adds a fourth worker, and returns the tokens and the caption of each frame in the next six seconds. */
function framesAfterJoin(choice: Choice) {
  const group = new WorkerGroup(choice)
  group.add()
  return Array.from({ length: 30 }, () => {
    group.pass(200)
    return { tokens: group.tokens, caption: captionOf(group.change) }
  })
}

test.each(RULES)('with %s, the order that the caption names is drawn passing the earlier one', (rule) => {
  const frames = framesAfterJoin({ rule, isOrderly: false })
  const end = frames.findIndex(({ caption }) => caption.includes('overtook'))
  const [, later, earlier] =
    /Order (\w+) overtook (\w+), which was still waiting at ada/.exec(frames[end]?.caption ?? '') ?? []
  const find = (frame: number, label?: string) => frames[frame]?.tokens.find((token) => token.label === label)
  const start = frames.findIndex((_, frame) => find(frame, later) !== undefined)
  expect(find(start, later)?.at).toBeLessThan(find(start, earlier)?.at ?? 0)
  expect(find(end - 1, later)).toMatchObject({ at: 1, kind: 'warning', linkedTo: find(start, earlier)?.id })
  expect(find(end - 1, later)?.lane).not.toBe('ada')
  expect(find(end, later), 'the later order has been processed').toBeUndefined()
  expect(find(end, earlier)).toMatchObject({ lane: 'ada', kind: 'failed' })
})

test('if the old worker finishes first, a later order is drawn waiting, and never reaches its worker', () => {
  const tokens = framesAfterJoin({ rule: 'spread', isOrderly: true }).flatMap((frame) => frame.tokens)
  const held = tokens.filter(({ linkedTo }) => linkedTo !== undefined)
  expect(held.length).toBeGreaterThan(0)
  expect(held.filter(({ at }) => at === 1)).toEqual([])
})

test('a removed worker’s evenings are reassigned, and the last worker can’t be removed', () => {
  const group = new WorkerGroup({ rule: 'spread', isOrderly: false })
  for (const name of ['ada', 'ben', 'cleo']) group.kill(name)
  expect(group.summaries.map(({ name, evenings }) => [name, evenings.length])).toEqual([['cleo', 12]])
})

test('worker names stay unique after any number of additions and removals', () => {
  const group = new WorkerGroup({ rule: 'spread', isOrderly: false })
  for (let n = 0; n < 20; n++) {
    group.add()
    const names = group.summaries.map(({ name }) => name)
    expect(new Set(names).size).toBe(4)
    group.kill(names.at(-1) ?? '')
  }
})
