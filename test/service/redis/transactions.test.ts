import { beforeEach, describe, expect, test } from 'vitest'
import { RespClient } from './redis-client.ts'

let client: RespClient

beforeEach(() => {
  client = new RespClient()
})

/** Sends lines, and returns the replies with `|` between their lines. */
async function ask(...lines: readonly string[]): Promise<string> {
  const replies = await client.ask(lines.map((line) => `${line}\r\n`).join(''))
  return replies.replace(/\r\n$/, '').replaceAll('\r\n', '|')
}

describe('EXEC', () => {
  test('executes the commands since MULTI as one update', async () => {
    client.send('MULTI\r\nSET a 1\r\nINCR a\r\nGET a\r\nPING\r\n')
    expect(client.service.held, 'nothing reaches the service before EXEC').toEqual([])
    client.send('EXEC\r\n')
    expect(client.service.held.length).toBe(1)
    const queued = '+QUEUED\r\n'.repeat(4)
    expect(await client.settle()).toBe(`+OK\r\n${queued}*4\r\n+OK\r\n:2\r\n$1\r\n2\r\n+PONG\r\n`)
  })

  test('formats each reply as the command would on its own', async () => {
    await ask('MULTI', 'MSET a 1 b 2', 'SETNX a 2', 'GETDEL a', 'SET b 3 XX GET', 'TTL b', 'MSETNX b 1 c 1', 'KEYS *')
    expect(await ask('EXEC')).toBe('*7|+OK|:0|$1|1|$1|2|:-1|:0|*1|$1|b')
  })

  test('reports a failed command, and executes the others', async () => {
    await ask('MULTI', 'SET a x', 'INCR a', 'SET b 1 EX 0', 'INCR c')
    expect(await ask('EXEC')).toBe(
      "*4|+OK|-ERR value is not an integer or out of range|-ERR invalid expire time in 'set' command|:1",
    )
  })

  test('does nothing if a command was unknown or had too few arguments', async () => {
    expect(await ask('MULTI', 'INCR a', 'GET', 'EXEC', 'GET a')).toBe(
      "+OK|+QUEUED|-ERR wrong number of arguments for 'get' command|-EXECABORT Transaction discarded because of previous errors.|$-1",
    )
  })

  test('of an empty transaction returns an empty array', async () => {
    expect(await ask('MULTI', 'EXEC')).toBe('+OK|*0')
  })
})

test('DISCARD drops the queued commands and the watched keys', async () => {
  expect(await ask('WATCH a', 'MULTI', 'SET a 1', 'DISCARD', 'SET a 2', 'MULTI', 'GET a', 'EXEC')).toBe(
    '+OK|+OK|+QUEUED|+OK|+OK|+OK|+QUEUED|*1|$1|2',
  )
})

describe('WATCH', () => {
  test('aborts EXEC if a watched key has changed', async () => {
    const other = new RespClient({}, client.service)
    await ask('SET a 1', 'WATCH a b')
    await other.ask('INCR a\r\n')
    expect(await ask('MULTI', 'SET a 5', 'EXEC', 'GET a')).toBe('+OK|+QUEUED|*-1|$1|2')
    expect(await ask('MULTI', 'SET a 5', 'EXEC'), 'no key is watched any more').toBe('+OK|+QUEUED|*1|+OK')
  })

  test('allows EXEC if no watched key has changed, even in a pipeline', async () => {
    expect(await ask('SET a 1', 'WATCH a b', 'MULTI', 'INCR a', 'EXEC')).toBe('+OK|+OK|+OK|+QUEUED|*1|:2')
  })

  test('that fails aborts EXEC, because changes can no longer be detected', async () => {
    client.send('WATCH a\r\nMULTI\r\nSET a 1\r\nEXEC\r\n')
    client.service.held.shift()?.settle({ kind: 'not done', reason: 'no leader' })
    expect(await client.settle()).toMatch(/^-NOTDONE no leader\r\n\+OK\r\n\+QUEUED\r\n-EXECABORT /)
  })

  test('that failed aborts EXEC, even after a successful WATCH', async () => {
    client.send('WATCH a\r\n')
    client.service.held.shift()?.settle({ kind: 'not done', reason: 'no leader' })
    expect(await ask('WATCH b', 'MULTI', 'SET a 1', 'EXEC')).toBe(
      '-NOTDONE no leader|+OK|+OK|+QUEUED|-EXECABORT Transaction discarded because of previous errors.',
    )
    expect(await ask('WATCH b', 'MULTI', 'SET a 1', 'EXEC')).toBe('+OK|+OK|+QUEUED|*1|+OK')
  })

  test('is rejected after MULTI, and UNWATCH clears all watched keys', async () => {
    expect(await ask('MULTI', 'WATCH a', 'MULTI', 'EXEC')).toBe(
      '+OK|-ERR WATCH inside MULTI is not allowed|-ERR MULTI calls can not be nested|*0',
    )
    expect(await ask('WATCH a', 'SET a 1', 'UNWATCH', 'MULTI', 'GET a', 'EXEC')).toBe('+OK|+OK|+OK|+OK|+QUEUED|*1|$1|1')
  })
})

test('a reply that exceeds the output limit is replaced by an error, and the connection stays open', async () => {
  client = new RespClient({ unsentBytesMax: 5_000 })
  await ask(`SET a ${'x'.repeat(2_000)}`)
  expect(await ask('MGET a a', 'PING')).toBe(
    '-ERR the command was executed, but its reply is too large: 4024 bytes (limit: 2500)|+PONG',
  )
})

test.each(['WATCH a b', 'WATCH b'])('%s does not forget a change since an earlier WATCH', async (again) => {
  await ask('WATCH a', 'SET a 1', again)
  expect(await ask('MULTI', 'SET a 2', 'EXEC', 'GET a')).toBe('+OK|+QUEUED|*-1|$1|1')
})

test('the limit on queued arguments applies to each transaction by itself', async () => {
  const command = `EXISTS${' k'.repeat(9_000)}`
  const queue = () => ask('MULTI', ...Array<string>(14).fill(command), 'DISCARD')
  expect(await queue()).not.toContain('-ERR')
  expect(await queue(), 'both together have more than 250,000 arguments').not.toContain('-ERR')
})
