/** What a client learns about a membership change, given what Raft reports. */
import { expect, test, vi } from 'vitest'
import { clusterRoutes } from '#key-value-service/http/cluster-routes'
import type { HttpResponse } from '#key-value-service/http/message'
import type { HttpService, RouteContext } from '#key-value-service/http/route'
import { changeMembers, hasAlwaysBeenAlone } from '#key-value-service/replica/members'
import { VirtualClock } from '#message-passing/virtual-clock'
import { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { warnOfFullShards } from '#operations/membership/remove-member.node'
import { configurationOf } from '#raft/core/configuration'
import type { RaftState } from '#raft/core/state'

type Parts = Parameters<typeof changeMembers>

function send(method: 'PUT' | 'DELETE', id: string, address: string, change: HttpService['changeMembers']) {
  const service = { status: { id: 'a', role: 'leader', leader: 'a' }, changeMembers: change }
  const [key, body] = [id, address].map((text) => new TextEncoder().encode(text))
  const call = { service, key, body, headers: {} } as unknown as RouteContext // the route uses nothing else
  return new Promise<HttpResponse>((resolve) => clusterRoutes['/cluster/members/{id}']?.[method]?.(call, resolve))
}

test.each([
  ['d', 'host:4', 'committed', 204],
  ['d', 'host:4', 'declined', 503],
  ['d', 'host:4', 'replaced', 503],
  ['d', 'host:4', 'unknown', 504],
  ['b', 'host:2', 'committed', 204],
  ['d', 'host:2', 'committed', 400],
  ['d', 'host', 'committed', 400],
  ['d,e', 'host:4', 'committed', 400],
])('adding %s at %s, which Raft would report as %s, gets the status %i', async (id, address, kind, status) => {
  // A change uses only this method of the driver.
  const driver = { change: (_: unknown, settle: (outcome: object) => void) => settle({ kind }) } as unknown as Parts[0]
  // It asks the peers only who has an address.
  const peers = { ownerOf: ({ port }: { port: number }) => (port === 2 ? 'b' : undefined) } as unknown as Parts[1]
  const response = await send('PUT', id, address, (change, settle) => changeMembers(driver, peers, change, settle))
  expect(response.status).toBe(status)
})

test('a removal that is blocked gets the status 202, with the reason', async () => {
  const outcome = { kind: 'not done', reason: 'b is down', isUnderWay: true, isBlocked: true } as const
  const { status, body } = await send('DELETE', 'c', '', (_, settle) => settle(outcome))
  expect([status, JSON.parse(String(body))]).toEqual([202, { detail: 'b is down', blocked: true }])
})

test('remove-node warns of each shard that the removal would leave full', async () => {
  using warn = vi.spyOn(console, 'error').mockReturnValue()
  const fullWithout = [1, 3].map((shard) => ({ shard, usedBytes: 9, quotaBytes: 8 }))
  const ask = async (path: string) => Response.json(path === '/shards?without=c' ? { fullWithout } : {})
  await warnOfFullShards(new ClusterRequests({ ask }, new VirtualClock()), 'c')
  expect(warn.mock.calls.join()).toMatch(/^warning: without c, shard 1 .*warning: without c, shard 3 /)
})

test.each([
  [{}, true],
  [{ voters: ['a', 'b'] }, false],
  [{ learners: ['b'] }, false],
  [{ retired: ['b'] }, false],
])('with the members %j, whether a starting node skips its election timeout is %s', (members, isAlone) => {
  const state = { id: 'a', configuration: { ...configurationOf(['a']), ...members } }
  expect(hasAlwaysBeenAlone(state as unknown as RaftState)).toBe(isAlone) // it reads nothing else
})
