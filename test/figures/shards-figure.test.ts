/** Tests the shards figure: how shards move when nodes join, leave and fail, and the captions. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/shards/caption.ts'
import { Nodes } from '../../.vitepress/theme/figures/shards/nodes.ts'

const copiesOn = (nodes: Nodes) =>
  Object.fromEntries(nodes.view.nodes.map(({ name, copies }) => [name, copies.map(({ shard }) => shard).length]))

test('a fifth node gets its share of shards, and a removed node ends up with none', async () => {
  const nodes = await Nodes.begin()
  expect(copiesOn(nodes)).toEqual({ a: 5, b: 5, c: 4, d: 4 })
  nodes.add()
  await nodes.pass(1_000)
  expect(captionOf(nodes.view)).toMatch(/^(?:Shard \d has|\d shards have) to move, one step at a time: in shard \d, /)
  await nodes.pass(15_000)
  expect(copiesOn(nodes)).toMatchObject({ e: 3 })
  nodes.toggle('a')
  nodes.remove('a')
  await nodes.pass(15_000)
  expect(copiesOn(nodes), 'a is removed even though it has failed').not.toHaveProperty('a')
  expect(nodes.view.moving).toEqual([])
})

test('while a shard moves, its draining replica redirects a request to the new node, and no request fails', async () => {
  const nodes = await Nodes.begin()
  nodes.add()
  for (let ms = 0; ms < 5_000 && nodes.view.redirect === null; ms += 200) await nodes.pass(200)
  const { shard, from } = nodes.view.redirect ?? expect.fail('no request was redirected')
  expect(captionOf(nodes.view)).toContain(
    `Node ${from} no longer serves shard ${shard}, and redirects its clients to e.`,
  )
  expect(nodes.view.nodes.find(({ name }) => name === from)?.copies).toContainEqual({
    shard,
    state: 'drained',
    isLeader: false,
  })

  const redirected = nodes.view.tokens.find(({ kind }) => kind === 'warning')
  const legs = new Set<string>()
  for (let ms = 0; ms < 15_000; ms += 200) {
    const token = nodes.view.tokens.find(({ id }) => id === redirected?.id)
    if (token !== undefined) legs.add(`${token.lane} ${token.direction} ${token.label}`)
    await nodes.pass(200)
  }
  expect([...legs]).toEqual([`${from} back ${shard}→e`, `e out ${shard}`, 'e back ✓'])
  expect(nodes.view.moving).toEqual([])
  expect(nodes.view.counts.retry, 'one redirect for each shard that moved').toBe(3)
  expect(nodes.view.counts.failed).toBe(0)
})

test('requests fail while a shard has lost two replicas, and succeed again once the nodes restart', async () => {
  const nodes = await Nodes.begin()
  const failing = async () => {
    for (const name of ['a', 'b']) nodes.toggle(name)
    await nodes.pass(6_000)
    return nodes.view.tokens.some(({ kind }) => kind === 'failed')
  }
  expect([await failing(), await failing()]).toEqual([true, false])
})

test('a node can be added after any number of additions and removals', async () => {
  const nodes = await Nodes.begin()
  for (let n = 0; n < 30; n++) {
    nodes.add()
    expect(nodes.view.nodes).toHaveLength(5)
    nodes.remove(nodes.view.nodes.at(-1)?.name ?? '')
  }
})

test('a hot key keeps one node busy, however many nodes there are', async () => {
  const nodes = await Nodes.begin()
  nodes.isHot = true
  nodes.add()
  await nodes.pass(15_000)
  const [most = 0] = nodes.view.nodes.map(({ percent }) => percent).sort((one, other) => other - one)
  expect(most).toBeGreaterThan(70)
  expect(captionOf(nodes.view)).toMatch(
    /^Most requests are for one key in shard 3, and its leader \w serves \d+ % of the total\./,
  )
})
