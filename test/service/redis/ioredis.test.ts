import { Redis } from 'ioredis'
import { expect, test } from 'vitest'
import { respApi } from '#key-value-service/redis/connection'
import { RealClock } from '#message-passing/clock.node'
import { TcpTransport } from '#networking/transport/tcp.node'
import { PromptService } from './redis-client.ts'

const SURROUNDINGS = { clock: new RealClock(), memoryBytes: () => process.memoryUsage().rss }

test('the ioredis client can read, write, scan and run transactions', async () => {
  const listener = await new TcpTransport().listen(
    { host: '127.0.0.1', port: 0 },
    respApi(new PromptService(), SURROUNDINGS),
  )
  const client = new Redis({ host: '127.0.0.1', port: listener.address.port, connectionName: 'reader' })
  try {
    expect(await client.set('a', '1', 'EX', 100, 'NX')).toBe('OK')
    expect(await client.set('a', '2', 'KEEPTTL')).toBe('OK')
    expect([await client.ttl('a'), await client.getdel('a'), await client.get('a')]).toEqual([100, '2', null])
    expect(await client.mset({ 'user:1': 'ada', 'user:2': 'ben', other: 'x' })).toBe('OK')
    expect(await client.mget('user:1', 'none')).toEqual(['ada', null])
    const bytes = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte))
    await client.set(bytes, bytes)
    expect(await client.getBuffer(bytes)).toEqual(bytes)
    expect([await client.set('', ''), await client.get('')], 'an empty key, and an empty value').toEqual(['OK', ''])
    const mebibyte = Buffer.alloc(2 ** 20, 0xff)
    await client.set('long', mebibyte)
    expect(mebibyte.equals((await client.getBuffer('long')) ?? bytes)).toBe(true)
    await expect(client.append('long', Buffer.alloc(2 ** 20 + 1))).rejects.toThrow(
      'the value is too large: 1048577 bytes',
    )
    expect(await client.strlen('long'), 'the connection stays open').toBe(2 ** 20)
    expect(await client.multi().incr('n').get('n').ping().exec()).toEqual([
      [null, 1],
      [null, '1'],
      [null, 'PONG'],
    ])
    await client.watch('n')
    await client.incr('n')
    expect(await client.multi().incr('n').exec()).toBe(null)
    const scanned: string[] = []
    for await (const keys of client.scanStream({ match: 'user:*', count: 1 })) scanned.push(...keys)
    expect(scanned.toSorted()).toEqual(['user:1', 'user:2'])
    await expect(client.call('LPUSH', 'a', '1')).rejects.toThrow("ERR unknown command 'LPUSH'")
    expect(await client.quit()).toBe('OK')
  } finally {
    client.disconnect()
    await listener.close()
  }
})
