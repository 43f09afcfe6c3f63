/**
 * What the HTTP port of a real node exposes: probes during startup, no peer routes, and metrics of its own shards only.
 */
// @module-tag exhaustive
import { expect, onTestFinished, test } from 'vitest'
import { formatAddress } from '#networking/transport'
import { askUntil, NodeProcesses } from '../../node-processes.ts'
import { PEER_ROUTES } from '../peer-routes.ts'

const JSON_TYPE = { 'content-type': 'application/json' }

async function planned(ids: readonly string[]): Promise<NodeProcesses> {
  const nodes = await NodeProcesses.plan(ids)
  onTestFinished(() => nodes.close())
  return nodes
}

async function expectStartupStep(nodes: NodeProcesses, id: string, step: string): Promise<void> {
  await askUntil(async () => {
    const response = await nodes.fetch(id, '/ready')
    expect([response.status, (await response.json()).detail]).toEqual([503, `this node is starting: ${step}`])
  })
  expect((await nodes.fetch(id, '/health')).status).toBe(200)
}

test('a joining node is alive, moved shards leave the metrics, and clients cannot act as peers', async () => {
  const nodes = await planned(['a', 'b'])
  const flags = ['--shards', '4', '--copies', '1']
  nodes.start('a', flags, ['a'])
  nodes.start('b', [...flags, '--founders', 'a'])
  const keys = Array.from({ length: 12 }, (_, n) => `key${n}`).sort()
  for (const key of keys) await nodes.untilOk('a', `/keys/${key}`, { method: 'PUT', body: 'v' })
  await expectStartupStep(nodes, 'b', 'waiting to be added to the cluster')

  const shardsInMetrics = async (id: string) => {
    const metrics = await (await nodes.fetch(id, '/metrics')).text()
    return [...new Set(metrics.match(/(?<=\bshard=")\d+/g))].sort()
  }
  expect(await shardsInMetrics('a')).toEqual(['0', '1', '2', '3'])
  nodes.setExisting()
  await nodes.untilOk('a', '/cluster/members/b', { method: 'PUT', body: formatAddress(nodes.member('b').forPeers) })
  await askUntil(async () => {
    const [onA, onB] = [await shardsInMetrics('a'), await shardsInMetrics('b')]
    expect(onA).toHaveLength(2)
    expect([...onA, ...onB].sort()).toEqual(['0', '1', '2', '3'])
  })

  for (const [method, path, status] of PEER_ROUTES)
    expect((await nodes.fetch('a', path, { method, headers: JSON_TYPE })).status, `${method} ${path}`).toBe(status)
  for (const headers of [{ shards: '0' }, { 'handed-on': 'yes' }, { 'handed-on': 'yes', shards: '0' }]) {
    const page = await (await nodes.untilOk('a', '/keys', { headers })).json()
    expect(page.keys.map(({ key }: { readonly key: string }) => key)).toEqual(keys)
  }
  const { session } = await (await nodes.untilOk('a', '/sessions', { method: 'POST', headers: JSON_TYPE })).json()
  expect((await nodes.fetch('b', `/sessions/${session}`, { method: 'DELETE' })).status).toBe(204)
}, 240_000)
