/** Our minikv as three real processes, with a real Redis client. `KILLS=100` makes the run longer. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Redis } from 'ioredis'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Random } from '#message-passing/random'
import { root } from '../../../chapters/commands/root.ts'

const KILLS = Number(process.env.KILLS ?? 5)
const IDS = ['a', 'b', 'c']

async function freePorts(count: number) {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'))
  await Promise.all(servers.map((server) => once(server, 'listening')))
  const ports = servers.map((server) => (server.address() as { port: number }).port) // they listen on TCP
  await Promise.all(servers.map((server) => once(server.close(), 'close')))
  return ports
}

test('three nodes lose no acknowledged write when they are killed under load', {
  timeout: KILLS * 30_000,
}, async () => {
  const [folder, ports] = [mkdtempSync(join(tmpdir(), 'minikv-')), await freePorts(6)]
  const peers = IDS.map((id, node) => `${id}=127.0.0.1:${ports[3 + node]}`).join(',')
  const start = (node: number) => {
    const flags = [
      '--port',
      `${ports[node]}`,
      '--dir',
      join(folder, `${node}`),
      '--id',
      `${IDS[node]}`,
      '--peers',
      peers,
    ]
    return spawn(process.execPath, ['--import', 'tsx', 'solutions/minikv/main.ts', ...flags], {
      cwd: root,
      stdio: 'ignore',
    })
  }
  const nodes = IDS.map((_, node) => start(node))
  const kill = async (node: number) => {
    const child = nodes[node]
    if (child?.kill('SIGKILL')) await once(child, 'exit')
  }
  const options = { host: '127.0.0.1', retryStrategy: () => 50, maxRetriesPerRequest: 0 }
  const clients = IDS.map((_, node) => new Redis({ ...options, port: ports[node] ?? 0 }).on('error', () => {}))
  let isRunning = true
  onTestFinished(async () => {
    isRunning = false
    await Promise.all(IDS.map((_, node) => kill(node)))
    for (const client of clients) client.disconnect()
    rmSync(folder, { recursive: true })
  })

  const acknowledged: string[][] = IDS.map(() => [])
  const load = clients.map(async (client, node) => {
    for (let serial = 0; isRunning; serial++) {
      const key = `${node}:${serial}`
      if (await client.set(key, key).catch(() => false)) acknowledged[node]?.push(key)
    }
  })
  const everyNodeWrites = () => {
    const before = acknowledged.map((keys) => keys.length)
    return vi.waitUntil(() => acknowledged.every((keys, node) => keys.length > (before[node] ?? 0) + 5), 25_000)
  }
  const random = new Random(1)
  for (let kills = 0; kills < KILLS; kills++) {
    await everyNodeWrites()
    const node = random.integer(0, IDS.length)
    await kill(node)
    nodes[node] = start(node)
  }
  await everyNodeWrites()
  isRunning = false
  await Promise.all(load)

  const keys = acknowledged.flat()
  for (const client of clients) {
    await expect.poll(() => Promise.all(keys.map((key) => client.get(key))), { timeout: 25_000 }).toEqual(keys)
  }
})
