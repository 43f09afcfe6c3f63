/** What a client learns about a membership change, given what Raft reports. */
import { expect, test } from 'vitest'
import { clusterRoutes } from '#key-value-service/http/cluster-routes'
import type { HttpResponse } from '#key-value-service/http/message'
import type { HttpService, RouteContext } from '#key-value-service/http/route'
import { changeMembers } from '#key-value-service/replica/members'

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
