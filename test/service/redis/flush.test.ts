/** What a flush deletes, and what it reports when it is interrupted. */
import { expect, test } from 'vitest'
import type { Outcome } from '#key-value-service/service'
import { ask, NOT_DONE, PERHAPS_DONE } from './conversation.ts'
import { RespClient } from './redis-client.ts'

const DELETED: Outcome = { kind: 'number', number: 1 }
const DENIED: Outcome = { kind: 'not done', reason: 'revoked', denied: 'forbidden', asRedis: 'NOPERM revoked' }

/** Stores `count` keys, starts a flush, and settles its first `rounds` round trips. */
async function startFlush(count: number, rounds: number, keyAt = (at: number) => `k${at}`): Promise<RespClient> {
  const client = new RespClient()
  await ask(client, `MSET${Array.from({ length: count }, (_, at) => ` ${keyAt(at)} 1`).join('')}`)
  client.send('FLUSHALL\r\n')
  for (let round = 0; round < rounds; round++) client.service.settleAll()
  return client
}

test.each([
  ['succeed, and then are rejected', 'UNCERTAIN', [DELETED, NOT_DONE]],
  ['are rejected, and then succeed', 'UNCERTAIN', [NOT_DONE, DELETED]],
  ['succeed, and then lose their permission', 'UNCERTAIN', [DELETED, DENIED]],
  ['get no answer, and then are rejected', 'UNCERTAIN', [PERHAPS_DONE, NOT_DONE]],
  ['succeed, and then get no answer', 'UNCERTAIN', [DELETED, PERHAPS_DONE]],
  ['are all rejected', 'NOTDONE', [NOT_DONE, NOT_DONE]],
  ['all lack permission', 'NOPERM', [DENIED, DENIED]],
])('a flush whose deletions %s returns %s', async (_, code, outcomes) => {
  const client = await startFlush(2, 2)
  for (const outcome of outcomes) {
    expect(await client.receive(), 'no reply while a deletion is open').toBe('')
    client.service.held.shift()?.settle(outcome)
  }
  expect(await ask(client)).toMatch(new RegExp(`^-${code} `))
})

test.each([
  ['list', 3],
  ['delete', 4],
])('a flush that cannot %s its second page returns UNCERTAIN', async (_, rounds) => {
  const client = await startFlush(501, rounds)
  client.service.held.shift()?.settle(NOT_DONE)
  expect(await ask(client)).toMatch(/^-UNCERTAIN /)
})

test('a flush whose permission check gets no answer deletes nothing', async () => {
  const client = await startFlush(2, 0)
  client.service.held.shift()?.settle(PERHAPS_DONE)
  expect(await ask(client, 'DBSIZE')).toBe('-NOTDONE no answer|:2')
})

test('a flush deletes 500 keys at a time, until none is left', async () => {
  const client = await startFlush(1_001, 2)
  expect(client.service.held).toHaveLength(500)
  expect(await ask(client, 'DBSIZE')).toBe('+OK|:0')
})

test("a flush continues after a whole page of the service's own keys", async () => {
  const client = await startFlush(500, 3, (at) => `quorum:users:{${at}}`)
  await ask(client, 'MSET z 1 z:quorum: 1')
  expect(await ask(client, 'FLUSHDB', 'DBSIZE')).toBe('+OK|:500')
})

test("a flush deletes an application's keys that start with quorum:", async () => {
  const client = new RespClient()
  await ask(client, 'MSET quorum:session:7 1 quorum:users:ada 1 quorum:restored 1 quorum:load:0 1 quorum:users:{0} 1')
  expect(await ask(client, 'FLUSHALL', 'KEYS *')).toBe('+OK|*1|$16|quorum:users:{0}')
})

test.each([
  ['FLUSHALL ASYNC', '+OK|:0'],
  ['FLUSHDB sync', '+OK|:0'],
  ['FLUSHALL NOW', '-ERR syntax error|:1'],
  ['FLUSHALL SYNC ASYNC', '-ERR syntax error|:1'],
])('%s followed by DBSIZE returns %s', async (line, replies) => {
  expect(await ask(new RespClient(), 'SET a 1', line, 'DBSIZE')).toBe(`+OK|${replies}`)
})
