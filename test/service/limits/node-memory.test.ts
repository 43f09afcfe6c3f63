/** How a node derives its limits from its settings and its machine, and where it applies them. */
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import v8 from 'node:v8'
import { afterEach, expect, test, vi } from 'vitest'
import { ConfigLoader } from '#key-value-service/config/load-config.node'
import { planMemory } from '#key-value-service/config/max-memory.node'
import { compose } from '#key-value-service/node/compose'
import { NodeServers } from '#key-value-service/node/servers.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { ConnectionHandler } from '#networking/transport'
import { PromptService, RespClient } from '../redis/redis-client.ts'

const MIB = 2 ** 20

/** Simulates a machine. Sizes are in MiB, and a `cgroup` of 0 means that there is none. */
function simulate({ memory = 1_024, cgroup = 0, ulimit = 99_999, heap = 4_096, openFiles = 1_024 } = {}): void {
  vi.spyOn(os, 'totalmem').mockReturnValue(memory * MIB)
  vi.spyOn(process, 'constrainedMemory').mockReturnValue(cgroup * MIB)
  vi.spyOn(v8, 'getHeapStatistics').mockReturnValue(Object({ heap_size_limit: heap * MIB }))
  vi.spyOn(process.report, 'getReport').mockReturnValue({ userLimits: { open_files: { soft: openFiles } } })
  const { readFileSync } = fs
  vi.spyOn(fs, 'readFileSync').mockImplementation((path, options) =>
    path === '/proc/self/limits' ? `Max data size ${ulimit * MIB}` : readFileSync(path, options),
  )
  syncBuiltinESMExports()
}

afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

function configOf(...flags: readonly string[]) {
  const args = ['--id=a', '--data=a', '--cluster=c', '--members=a=127.0.0.1:1', '--listen=127.0.0.1:2', ...flags]
  return new ConfigLoader().read(args, { environment: {}, program: undefined })
}

const membersOn = (...hosts: readonly string[]) =>
  new Map(hosts.map((host, port) => ['abcd'.charAt(port), { host, port }]))

test.each([
  ['a machine of 1 GiB', 102, { cgroup: 4_096 }, {}],
  ['a container of 1 GiB', 102, { memory: 4_096, cgroup: 1_024 }, {}],
  ['a ulimit of 1 GiB', 102, { memory: 4_096, ulimit: 1_024 }, {}],
  ['three of four members on 3 GiB', 102, { memory: 3_072 }, { members: membersOn('one', 'one', '127.0.0.1', 'two') }],
  ['two shards', 83, {}, { shards: 2 }],
  ['a log of 14 MiB', 112, {}, { logBytesMin: 14 * MIB }],
  ['a heap of 100 MiB', 50, { heap: 100 }, {}],
])('the default quota with %s is %i MiB', (_, mebibytes, machine, settings) => {
  simulate(machine)
  expect(planMemory({ ...configOf(), ...settings }).preferredBytes).toBe(mebibytes * MIB)
})

test.each([
  [[], 102, 192],
  [['--max-memory=7mb'], 7, 7],
  [['--max-memory=0'], 0, 0],
])('with %j, a node prefers a quota of %i MiB, and accepts %i MiB', (flags, preferred, accepted) => {
  simulate()
  expect(planMemory(configOf(...flags))).toMatchObject({
    preferredBytes: preferred * MIB,
    maxMemoryBytes: accepted * MIB,
  })
})

test('a node needs five times its quota, 416 MiB, and 96 MiB for each shard', () => {
  simulate()
  expect(planMemory({ ...configOf(), shards: 4 }).shortfall(128 * MIB)).toBe((1_440 - 1_024) * MIB)
})

/** Opens a node's servers on a virtual clock, without sockets. Its store has a quota of 128 MiB. */
async function serve(...flags: readonly string[]) {
  const [clock, service, log] = [new VirtualClock(), new PromptService(), vi.fn()]
  const listen = vi.fn((address: unknown, _: ConnectionHandler) => ({ address }))
  const servers = new NodeServers(configOf(...flags), Object({ clients: { listen }, atTurnEnd: queueMicrotask }), log)
  servers.clock.schedule = (delayMs, wake) => clock.schedule(delayMs, wake)
  if (process.send !== undefined) vi.spyOn(process, 'send').mockReturnValue(true) // a node reports to its parent
  const storage = [{ usedBytes: 0, quotaBytes: 128 * MIB }]
  Object.defineProperty(service, 'status', { value: { ...service.status, storage } })
  await servers.open(Object({ backend: { service, start() {} }, composition: compose([]) }))
  log.mockClear()
  const connect = (line: string) => {
    const client = new RespClient()
    listen.mock.lastCall?.[1](client).onBytes(Buffer.from(`${line}\r\n`))
    return client.receive()
  }
  return { clock, log, connect, memory: servers.context.clientMemory }
}

test.each([
  [['--max-memory=400mb'], 100],
  [['--max-memory=0'], 112],
  [[], 112],
])('with %j on a machine of 2 GiB, the memory for clients is %i MiB', async (flags, mebibytes) => {
  simulate({ memory: 2_048 })
  const { memory, log, connect } = await serve(...flags)
  memory.open({ remote: 'ada', outputBytes: () => 0, stateBytes: () => 99 * MIB, evict() {} }).update()
  expect(log.mock.lastCall?.[0]).toMatch(new RegExp(`ada: .*\\(${mebibytes * MIB} bytes\\).* ${99 * MIB} bytes`))
  expect(await connect('INFO stats')).toContain('evicted_clients:1')
})

test('a node checks its quota once a second, and warns if it lacks the memory for it', async () => {
  simulate()
  const { clock, log } = await serve()
  await clock.advance(999)
  expect(log).not.toHaveBeenCalled()
  await clock.advance(1_001)
  expect(log.mock.calls).toEqual([
    [expect.stringMatching(/^the storage quota of the store on a is 128/), { level: 'info' }],
    [expect.stringMatching(/^a needs 128.* more memory/), { level: 'warn' }],
  ])
})

test('a node accepts as many connections as its open file limit minus 100', async () => {
  simulate({ openFiles: 210 })
  const { connect } = await serve()
  const replies = await Promise.all(Array.from({ length: 111 }, () => connect('PING')))
  expect(replies.slice(109)).toEqual(['+PONG\r\n', '-ERR max number of clients reached\r\n'])
})

test('TIME and used_memory come from the machine’s clock and the whole process', async () => {
  simulate()
  vi.spyOn(Date, 'now').mockReturnValue(1_700_000_000_000)
  vi.spyOn(process, 'memoryUsage').mockReturnValue(Object({ rss: 777 }))
  const { connect } = await serve()
  expect(await connect('TIME')).toContain('\r\n1700000000\r\n')
  expect(await connect('INFO memory')).toContain('used_memory:777\r\n')
})
