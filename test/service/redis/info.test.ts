/** The fields of INFO and CLIENT INFO that clients rely on. */

import { beforeEach, expect, test } from 'vitest'
import { ClientMemory } from '#key-value-service/limits/client-memory'
import { respApi } from '#key-value-service/redis/connection'
import { HeldService, RespClient } from './redis-client.ts'

let client: RespClient

beforeEach(() => {
  client = new RespClient()
})

/** Sends a command, and parses its reply. `between` separates fields, and `mark` separates a name from its value. */
async function fields(command: string, between: RegExp, mark: string): Promise<Readonly<Record<string, string>>> {
  const reply = await client.ask(`${command}\r\n`)
  return Object.fromEntries(reply.split(between).map((field) => field.split(mark) as [string, string])) // a name and a value
}

test('INFO has the numbers that redis-cli --stat shows', async () => {
  await client.ask('SET a 1\r\nSET b 1 EX 100\r\n')
  await client.clock.advance(90_000)
  expect(await fields('INFO', /\r\n/, ':')).toMatchObject({
    connected_clients: '1',
    blocked_clients: '0',
    total_connections_received: '1',
    total_commands_processed: '3',
    used_memory: '50000000',
    uptime_in_seconds: '90',
    db0: 'keys=2,expires=1,avg_ttl=0',
  })
  expect(await client.ask('INFO replication\r\n')).toBe('$28\r\n# Replication\r\nrole:master\r\n\r\n')
})

test('INFO counts a client until it disconnects', async () => {
  const accept = respApi(new HeldService(), { clock: client.clock, memoryBytes: () => 0 })
  const [staying, leaving] = [accept(client), accept(new RespClient())]
  const info = async () => {
    staying.onBytes(new TextEncoder().encode('INFO\r\n'))
    return client.receive()
  }
  expect(await info()).toContain('\r\nconnected_clients:2\r\n')
  leaving.onClose(undefined)
  expect(await info()).toMatch(/\r\nconnected_clients:1\r\n.*\r\ntotal_connections_received:2\r\n/s)
})

/** The fields that redis-py parses as numbers. */
const NUMBERS = [
  'age',
  'idle',
  'sub',
  'psub',
  'multi',
  'qbuf',
  'qbuf-free',
  'obl',
  'argv-mem',
  'oll',
  'omem',
  'tot-mem',
]

test('CLIENT INFO has the numbers that libraries read', async () => {
  await client.clock.advance(5_500)
  const info = await fields('CLIENT INFO', /\s/, '=')
  for (const name of NUMBERS) expect(info[name], name).toMatch(/^-?\d+$/)
  expect(info).toMatchObject({ addr: '127.0.0.1:50000', age: '5', multi: '-1', 'argv-mem': '10' })
})

test('CLIENT INFO reports the transaction that it is part of', async () => {
  expect(await client.ask('MULTI\r\nSET a 1\r\nCLIENT INFO\r\nEXEC\r\n')).toMatch(/ flags=x .* multi=2 /)
})

test('CLIENT INFO reports what SETNAME and SETINFO have set', async () => {
  await client.ask('CLIENT SETNAME me\r\nCLIENT SETINFO LIB-NAME shop\r\nCLIENT SETINFO LIB-VER 1.2\r\n')
  expect(await fields('CLIENT INFO', /\s/, '=')).toMatchObject({ name: 'me', 'lib-name': 'shop', 'lib-ver': '1.2' })
})

test('INFO returns each of the sections that it is asked for', async () => {
  expect((await client.ask('INFO raft MEMORY\r\n')).match(/# \w+/g)).toEqual(['# Memory', '# Raft'])
})

test('INFO sums the usage and the quota over the shards, and reports no quota on a node that stores nothing', async () => {
  expect(await fields('INFO memory', /\r\n/, ':')).toMatchObject({ maxmemory: '0' })
  const storage = [1, 2].map((shard) => ({ shard, usedBytes: shard, quotaBytes: 10 * shard }))
  Object.defineProperty(client.service, 'status', { value: { ...client.service.status, storage } })
  expect(await fields('INFO memory', /\r\n/, ':')).toMatchObject({ used_memory_dataset: '3', maxmemory: '30' })
})

test('INFO counts the evicted clients', async () => {
  const memory = new ClientMemory({ clock: client.clock })
  memory.open({ remote: 'other', outputBytes: () => 0, stateBytes: () => 2 ** 30, evict() {} }).update()
  client = new RespClient({}, undefined, { memory })
  expect(await fields('INFO stats', /\r\n/, ':')).toMatchObject({ evicted_clients: '1' })
})
