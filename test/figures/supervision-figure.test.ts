/** Tests the supervision figure: which actors keep their state, and the captions. */
import { describe, expect, test } from 'vitest'
import { ActorTree, type Name, type Rules } from '../../.vitepress/theme/figures/supervision/actor-tree.ts'
import { captionOf } from '../../.vitepress/theme/figures/supervision/caption.ts'

const OPENING: Rules = { scope: 'one-for-one', directive: 'restart' }
const OPENING_MS = 2_600

/** Makes the named actors fail in turn, waiting `restMs` after each, and returns the final state. */
async function played(changed: Partial<Rules>, names: readonly Name[], restMs = 1_000) {
  const rules = { ...OPENING, ...changed }
  const tree = new ActorTree(rules)
  await tree.clock.advance(OPENING_MS)
  for (const name of names) {
    tree.fail(name)
    await tree.clock.advance(restMs)
  }
  const counts = Object.fromEntries(
    tree.summaries.map(({ name, state, count }) => [name, state === 'running' ? count : state]),
  )
  return { counts, sentence: captionOf(tree.failures, rules) }
}

describe('a tree of actors', () => {
  test('one-for-one: only the failed actor restarts', async () => {
    const { counts, sentence } = await played({}, ['packer 1'])
    expect(counts).toMatchObject({ 'packer 1': 1, 'packer 2': 7, orders: 7, writer: 7 })
    expect(sentence).toBe('packer 1 has failed, and orders restarts it: its count resets to 0.')
  })

  test('all-for-one: its siblings restart too', async () => {
    const { counts, sentence } = await played({ scope: 'all-for-one' }, ['packer 1'])
    expect(counts).toMatchObject({ 'packer 1': 1, 'packer 2': 1, orders: 7, writer: 7 })
    expect(sentence).toContain('orders restarts all of its children')
  })

  test('an actor waits before it is restarted', async () => {
    const { counts } = await played({}, ['packer 1'], 100)
    expect(counts['packer 1']).toBe('waiting')
  })

  test('the fourth failure within ten seconds escalates', async () => {
    const { counts, sentence } = await played({}, ['packer 1', 'packer 1', 'packer 1', 'packer 1'], 2_100)
    expect(sentence).toBe(
      'packer 1 has failed after 3 restarts within 10 seconds, and so orders has failed too. ' +
        'orders has failed, and shop restarts it: its count resets to 0.',
    )
    expect(counts).toMatchObject({ 'packer 2': 3, writer: 22 })
  })

  test('stop: the actor and its children stop, and the others keep running', async () => {
    const { counts, sentence } = await played({ directive: 'stop' }, ['orders'])
    expect(counts).toMatchObject({ orders: 'stopped', 'packer 1': 'stopped', stock: 7 })
    expect(sentence).toBe('orders has failed, and shop stops it.')
  })

  test('resume: the actor keeps its state', async () => {
    expect((await played({ directive: 'resume' }, ['packer 1'])).counts).toMatchObject({ 'packer 1': 7 })
  })

  test('escalate: the failure reaches the root, and the whole tree restarts', async () => {
    const { counts, sentence } = await played({ directive: 'escalate' }, ['writer'])
    expect(sentence).toContain(
      'writer has failed, and so stock has failed too. stock has failed, and so shop has failed too.',
    )
    expect(counts).toMatchObject({ shop: 1, 'packer 1': 1, writer: 1 })
  })
})
