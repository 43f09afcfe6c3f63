/** Lesson 2.8's proxy, between a real etcdctl and a real etcd. */
// @module-tag exhaustive
import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest'
import { EtcdServers, NO_ETCD } from '../../service/etcd/etcd-server.ts'

const PROXY = join(import.meta.dirname, '../play/etcd-proxy.ts')
const hasEtcdctl = spawnSync('etcdctl', ['version']).error === undefined

let servers: EtcdServers | undefined
let etcd = 0

beforeAll(async () => {
  servers = await EtcdServers.start()
  etcd = servers?.addresses[0]?.port ?? 0
})
afterAll(() => servers?.[Symbol.asyncDispose]())
beforeEach((context) => {
  if (servers === undefined) context.skip(NO_ETCD)
  if (!hasEtcdctl) context.skip('etcdctl is not on the PATH, so nothing was tested: install etcd-client')
})

/** Returns the command's output. A `put` without a value reads it from `input`. */
async function etcdctl(port: number, command: string, input?: string | Uint8Array): Promise<string> {
  const args = [`--endpoints=127.0.0.1:${port}`, '--command-timeout=30s', ...command.split(' ')]
  const running = promisify(execFile)('etcdctl', args)
  running.child.stdin?.end(input)
  return (await running).stdout.trim()
}

/** Starts the proxy for one test, and returns its port. */
async function startProxy(...flags: readonly string[]): Promise<number> {
  const args = ['--import', 'tsx', PROXY, '0', String(etcd), ...flags]
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] })
  onTestFinished(() => void child.kill())
  const greeting = String(await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]))
  expect(greeting).toContain('listens on port')
  return Number(/\d+/.exec(greeting))
}

const stored = (key: string): Promise<string> => etcdctl(etcd, `get ${key} --print-value-only`)

/** Holds the seat with a lease, confirms it, ends the lease, and returns what etcd then has. */
async function sellSeat(proxy: number, seat: string): Promise<string> {
  const [, lease] = (await etcdctl(etcd, 'lease grant 600')).split(' ')
  await etcdctl(proxy, `put ${seat} Łucja --lease=${lease}`)
  expect(await etcdctl(etcd, `lease timetolive ${lease} --keys`)).toContain(`globe/${seat}`)
  await etcdctl(proxy, `put ${seat} --ignore-value`)
  await etcdctl(etcd, `lease revoke ${lease}`)
  return etcdctl(etcd, `get globe/${seat}`)
}

test('a customer keeps her seat, although the proxy does not know ignore_value', async () => {
  expect(await sellSeat(await startProxy(), 'G7')).toBe('globe/G7\nŁucja')
})

test('the old proxy erases her name, as it does with the pretend etcd', async () => {
  expect(await sellSeat(await startProxy('--old'), 'G8')).toBe('globe/G8')
})

test('the proxy tells the client why a request failed, and then forwards a value of 1 MB', async () => {
  const proxy = await startProxy()
  await expect(etcdctl(proxy, 'put poster', Uint8Array.of(0xff))).rejects.toThrow('field 2 should be text')
  await expect(etcdctl(proxy, 'put poster --ignore-value')).rejects.toThrow('key not found')
  await etcdctl(proxy, 'put poster', 'x'.repeat(1_000_000))
  expect(await stored('globe/poster')).toHaveLength(1_000_000)
})
