import { beforeEach, expect, test } from 'vitest'
import { AdmissionController } from '#key-value-service/limits/admission-control'
import type { Outcome, OutcomeCallback } from '#key-value-service/service'
import { NOT_DONE, PERHAPS_DONE } from '../redis/conversation.ts'
import { HttpClient, summarizeResponse, textOf } from './http-client.ts'

let client: HttpClient

beforeEach(() => {
  client = new HttpClient()
})

test('a node is healthy if it responds, and ready if it can serve a read', () => {
  expect(client.ask('GET /health').status).toBe(200)
  expect(summarizeResponse(client.ask('GET /ready'))).toEqual([200, { status: 'ready', leader: 'b' }])
  const sent = client.send('GET /ready')
  client.service.held.pop()?.settle({ kind: 'not done', reason: 'no majority' })
  expect(sent.response?.status).toBe(503)
})

test('a node that is catching up reports at once that it is not ready, with Retry-After', () => {
  const room = new AdmissionController()
  Object.assign(client.service, { room })
  room.isClosed = true
  const { response } = client.send('GET /ready')
  expect([response?.status, response?.headers['retry-after']]).toEqual([503, '1'])
  room.isClosed = false
  expect(client.ask('GET /ready').status).toBe(200)
})

test('/cluster reports the leader and the node’s progress', () => {
  expect(summarizeResponse(client.ask('GET /cluster'))).toEqual([
    200,
    {
      id: 'a',
      pid: 4_101,
      role: 'follower',
      leader: 'b',
      term: 3,
      commitIndex: 17,
      appliedIndex: 16,
      members: [{ id: 'a' }, { id: 'b' }, { id: 'c' }],
    },
  ])
})

test('the type URL of a problem leads to its description', () => {
  const response = client.send('GET /nothing').response
  const { type, title } = JSON.parse(response === undefined ? '' : textOf(response))
  expect(textOf(client.ask(`GET ${type}`))).toContain(title)
  expect(client.ask('GET /problems/none').status).toBe(404)
})

test.each<[Outcome, number]>([
  [{ kind: 'done' }, 204],
  [{ kind: 'not done', reason: 'shards are moving', isUnderWay: true }, 202],
  [NOT_DONE, 503],
  [PERHAPS_DONE, 504],
])('a membership change with the outcome %j gets %i', (outcome, status) => {
  Object.defineProperties(client.service, {
    status: { value: { ...client.service.status, role: 'leader', leader: 'a' } },
    changeMembers: { value: (_: unknown, settle: OutcomeCallback) => settle(outcome) },
  })
  for (const method of ['PUT', 'DELETE']) expect(client.ask(`${method} /cluster/members/d`).status, method).toBe(status)
})

test('a backup is rejected if the node cannot confirm that it is current, or has too many open', () => {
  const sent = client.send('GET /backup')
  client.service.held.pop()?.settle(NOT_DONE)
  Object.assign(client.service, { capture: () => undefined })
  expect([sent.response, client.ask('GET /backup')].map((each) => each && summarizeResponse(each))).toMatchObject([
    [503, { type: '/problems/not-done' }],
    [503, { type: '/problems/busy' }],
  ])
})
