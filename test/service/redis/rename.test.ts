/** The commands that a node builds from several operations: `RENAME`, `RENAMENX`, `SETRANGE` and the flushes. */
import { beforeEach, describe, expect, test } from 'vitest'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { RespClient } from './redis-client.ts'

let client: RespClient

beforeEach(() => {
  client = new RespClient()
})

const joined = (replies: string) => replies.replace(/\r\n$/, '').replaceAll('\r\n', '|')

/** Sends lines, and returns the replies with `|` between their lines. */
async function ask(...lines: readonly string[]): Promise<string> {
  return joined(await client.ask(lines.map((line) => `${line}\r\n`).join('')))
}

/** Writes a key as another client would, while the operations of `client` stay unsettled. */
function interfere(key: string, value: string): void {
  client.service.update({ kind: 'set', key: fromBinaryString(key), value: fromBinaryString(value) }, () => {})
}

describe('RENAME and SETRANGE', () => {
  test('run in order with pipelined commands, and keep the TTL', async () => {
    await ask('SET b old', 'SET c 1 EX 5')
    expect(await ask('SET a abc EX 100', 'SETRANGE a 1 X', 'RENAME a b', 'GET b', 'TTL b', 'EXISTS a')).toBe(
      '+OK|:3|+OK|$3|aXc|:100|:0',
    )
    expect(await ask('SET d 2', 'RENAMENX d c', 'RENAME d c', 'TTL c', 'RENAME d c')).toBe(
      '+OK|:0|+OK|:-1|-ERR no such key',
    )
  })

  test('start over if another client writes the key after the node has read it', async () => {
    await ask('SET a old')
    client.send('RENAME a b\r\n')
    interfere('a', 'new')
    expect(joined(await client.settle())).toBe('+OK')
    client.send('SETRANGE c 0 X\r\n')
    interfere('c', 'abc')
    expect(joined(await client.settle())).toBe(':3')
    expect(await ask('MGET a b c')).toBe('*3|$-1|$3|new|$3|Xbc')
  })

  test('fail with NOTDONE if each of 100 attempts meets a conflict', async () => {
    client.send('RENAME a b\r\n')
    for (let attempt = 0; attempt < 100; attempt++) {
      interfere('a', 'x')
      client.service.settleAll() // the read
      client.service.settleAll() // the write
    }
    expect(await client.settle()).toMatch(/^-NOTDONE other clients changed the key/)
    expect(await ask('EXISTS b')).toBe(':0')
  })

  test.each([
    [16_384, ['entry', 'batch', 'entry', 'batch']],
    [16_385, ['entry', 'look', 'batch']],
  ])('meet a concurrent write to a string of %i bytes with the requests %j', async (length, requests) => {
    const { service } = client
    await ask(`SET a ${'x'.repeat(length)}`)
    client.send('RENAME a b\r\n')
    interfere('a', 'new')
    service.held.pop()
    const sent: string[] = []
    for (const { operation, settle } of service.held) {
      sent.push(operation.kind)
      settle(operation.kind === 'look' ? { kind: 'done' } : undefined) // as from a replica that can move values
    }
    expect(sent).toEqual(requests)
  })

  test('finish even if the client has stopped sending', async () => {
    client.send('SET a 1\r\nRENAME a b\r\nGET b\r\nFLUSHALL\r\n')
    client.sendEnd()
    expect(joined(await client.settle())).toBe('+OK|+OK|$1|1|+OK')
  })

  test('reject an oversized key or result, and change nothing', async () => {
    await ask('SET a 1')
    expect(await ask(`RENAME a ${'k'.repeat(16_384)}`)).toMatch(/^-ERR the key is too large/)
    expect(await ask(`SETRANGE a ${4 * 2 ** 20} x`)).toMatch(/^-ERR string exceeds maximum allowed size/)
    expect(await ask('MULTI', 'RENAME a b', `SET ${'k'.repeat(16_384)} 1`, 'EXEC')).toMatch(/-ERR the key is too large/)
    expect(await ask('GET a')).toBe('$1|1')
  })
})

describe('inside MULTI', () => {
  test('RENAME and SETRANGE take effect together with the other commands', async () => {
    await ask('MSET a 1 c abc', 'MULTI', 'GET a', 'SET b 0', 'RENAME a b', 'INCR b', 'SETRANGE c 1 X', 'RENAME x y')
    expect(await ask('EXEC')).toBe('*6|$1|1|+OK|+OK|:2|:3|-ERR no such key')
  })

  test.each([
    ['a', '*1|+OK', '$3|new'],
    ['watched', '*-1', '$-1'],
  ])('a concurrent write of %s makes EXEC return %s', async (key, result, renamed) => {
    await ask('SET a old', 'WATCH watched', 'MULTI', 'RENAME a b')
    client.send('EXEC\r\n')
    interfere(key, 'new')
    expect([joined(await client.settle()), await ask('GET b')]).toEqual([result, renamed])
  })

  test.each(['SET b 2', 'RENAME a b', 'SETRANGE b 0 2'])('RENAME of a key that %s wrote aborts EXEC', async (write) => {
    await ask('SET a 1', 'MULTI', write, 'RENAME b c')
    expect(await ask('EXEC')).toMatch(/^-EXECABORT Transaction discarded: RENAME cannot read 'b' after/)
    expect(await ask('KEYS *')).toBe('*1|$1|a')
  })

  test('a flush is rejected, and aborts EXEC', async () => {
    expect(await ask('SET a 1', 'MULTI', 'FLUSHDB', 'EXEC', 'DBSIZE')).toMatch(
      /^\+OK\|\+OK\|-ERR Command not allowed inside a transaction\|-EXECABORT .*\|:1$/,
    )
  })
})

describe('a flush', () => {
  test("keeps the service's own keys, and aborts a transaction that watches a deleted key", async () => {
    await ask('MSET a 1 quorum 2 quorum:restore 3 z 4', 'WATCH a')
    expect(await ask('FLUSHALL', 'KEYS *', 'MULTI', 'EXEC')).toBe('+OK|*1|$14|quorum:restore|+OK|*-1')
  })

  test.each([
    [0, /^-NOTDONE no leader/],
    [1, /^-NOTDONE no leader/],
    [2, /^-UNCERTAIN the flush stopped, and may have deleted only some keys; run it again: no leader/],
  ])('that fails after %i round trips says whether it has deleted keys', async (rounds, error) => {
    await ask('MSET a 1 b 2')
    client.send('FLUSHALL\r\n')
    for (let round = 0; round < rounds; round++) client.service.settleAll()
    client.service.held.pop()?.settle({ kind: 'not done', reason: 'no leader' })
    expect(await client.settle()).toMatch(error)
  })
})

test('TIME returns the seconds and microseconds of the wall clock', async () => {
  client = new RespClient({}, undefined, { wallClockMs: () => 1_700_000_000_042 })
  expect(await ask('TIME')).toBe('*2|$10|1700000000|$5|42000')
})
