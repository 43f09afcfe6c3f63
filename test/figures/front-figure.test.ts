/** Tests the front-end servers figure: when servers lose their shard map, and how they recover it. */
import { expect, test } from 'vitest'
import { captionOf } from '../../.vitepress/theme/figures/shard-map-gossip/caption.ts'
import { REQUESTS, Servers } from '../../.vitepress/theme/figures/shard-map-gossip/servers.ts'

const statesOf = (servers: Servers) => [...new Set(servers.view.servers.map(({ state }) => state))]

test('one more server fits within the thread limit, and two more make all servers lose their map', async () => {
  const servers = await Servers.begin()
  servers.add()
  await servers.pass(5_000)
  expect(statesOf(servers)).toEqual(['ready'])
  expect(
    servers.view.recent.every((found) => found === REQUESTS),
    'no request goes to a starting server',
  ).toBe(true)
  expect(servers.view.servers.map(({ threads }) => threads.length)).toEqual(Array(13).fill(12))

  servers.add()
  await servers.pass(2_000)
  expect(statesOf(servers).toSorted(), 'some servers have not discovered the new one yet').toEqual(['lost', 'ready'])
  await servers.pass(4_000)
  expect(statesOf(servers)).toEqual(['lost'])
  expect(servers.view.recent.at(-1)).toBe(0)
  expect(captionOf(servers.view)).toContain('None of them knows where a shard is.')
})

test('after servers are removed, the others rebuild their maps one at a time', async () => {
  const servers = await Servers.begin()
  for (let count = 0; count < 3; count++) servers.add()
  await servers.pass(8_000)
  for (let count = 0; count < 3; count++) servers.remove()
  await servers.pass(1_000)
  expect(captionOf(servers.view)).toMatch(/^10 of 12 servers have no map/)
  await servers.pass(5_000)
  expect(statesOf(servers)).toEqual(['ready'])
  expect(servers.view.recent.at(-1)).toBe(REQUESTS)
})

test('with the map in the store, the thread limit doesn’t restrict the number of servers', async () => {
  const servers = await Servers.begin()
  servers.listenTo('the store')
  for (let count = 0; count < 8; count++) servers.add()
  await servers.pass(8_000)
  expect(statesOf(servers)).toEqual(['ready'])
  expect(servers.view.servers).toHaveLength(20)
  expect(servers.view.recent.at(-1)).toBe(REQUESTS)
})
