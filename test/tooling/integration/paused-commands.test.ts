/** Pauses every process of a reader's command for longer than its limits, as a laptop's sleep does. Nothing may be blamed. */
// @module-tag exhaustive
import { once } from 'node:events'
import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { formatAddress } from '#networking/transport'
import { isInMemory } from '../../../chapters/commands/minikv/cluster/process-group.ts'
import { startPausable } from '../../harness/pausable-command.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'
import { NodeProcesses } from '../../service/node-processes.ts'

const timeout = 600_000
const WAIT = { timeout: 120_000, interval: 20 }
/** Longer than a connection's silence may last, and than any request of a challenge. */
const PAUSE_MS = 12_000

beforeEach((context) => notOnWindows(context, 'has no SIGSTOP'))

/** The folder is on a disk, because minikv's commands avoid a temporary folder that is in memory. */
function newFolder(): string {
  const folder = temporaryFolder('paused', isInMemory(tmpdir()) ? '/var/tmp' : tmpdir())
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

const minikv = (words: string, folder: string) =>
  startPausable(['chapters/commands/minikv.ts', ...words.split(' ')], folder)

test('minikv replace loses nothing, and counts a pause as no gap in the writes', { timeout }, async () => {
  const command = minikv('replace ours', newFolder())
  await vi.waitUntil(() => command.output().includes('is the leader.'), WAIT)
  await command.pause(32_000)
  const { code, output } = await command.result
  expect(code, output).toBe(0)
  expect(Number(/Nothing was lost\. The longest pause in the writes was (\S+) s/.exec(output)?.[1])).toBeLessThan(30)
})

test('minikv bench measures again after a pause', { timeout }, async () => {
  const folder = newFolder()
  const command = minikv('bench ours --rounds 1', folder)
  const clusters = () => readdirSync(folder).filter((name) => name.startsWith('minikv-nodes-'))
  const sizesIn = (data: string) =>
    existsSync(data)
      ? readdirSync(data).map((file) => statSync(join(data, file), { throwIfNoEntry: false })?.size ?? 0)
      : []
  const isLoaded = (name: string) => sizesIn(join(folder, name, 'a')).some((bytes) => bytes > 20_000)
  const first = await vi.waitUntil(() => clusters().find(isLoaded), WAIT)
  await command.pause(PAUSE_MS)
  // The next nodes are minikv's again, and not etcd's.
  const isRepeat = (name: string) => name !== first && isLoaded(name)
  await vi.waitUntil(() => clusters().some(isRepeat), WAIT)
  const { code, output } = await command.result
  expect(code, output).toBe(0)
  expect(output).toMatch(/^our minikv(?: +[1-9][\d,]* +\d{1,4}\.\d ms){2}/m)
})

test('minikv send waits for a server that was paused with it', { timeout }, async () => {
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const command = minikv(`send ${Object(server.address()).port} ping`, newFolder())
  const socket: Socket = (await once(server, 'connection'))[0].on('error', () => {})
  await once(socket, 'data')
  await command.pause(PAUSE_MS)
  socket.end('+PONG\r\n')
  expect(await command.result).toEqual({ code: 0, output: 'PONG\n' })
})

test('kv status waits for a node that was paused with it', { timeout }, async () => {
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const host = `127.0.0.1:${Object(server.address()).port}`
  const command = startPausable(['chapters/commands/kv.ts', 'status', '--host', host], newFolder())
  const socket: Socket = (await once(server, 'connection'))[0].on('error', () => {})
  await once(socket, 'data')
  await command.pause(PAUSE_MS)
  expect(socket.readableEnded || socket.destroyed, `the command gave up:\n${command.output()}`).toBe(false)
})

test('kv load counts a pause as no latency, and no user gives up in it', { timeout }, async () => {
  const nodes = await NodeProcesses.plan(['a'])
  onTestFinished(() => nodes.close())
  nodes.start('a', [])
  await nodes.untilOk('a', '/ready')
  const flags = ['--host', formatAddress(nodes.member('a').forHttp), '--seconds', '5', '--rate', '50']
  const command = startPausable(['chapters/commands/kv.ts', 'load', ...flags], newFolder())
  await vi.waitUntil(() => command.output().includes(' answered, '), WAIT)
  await command.pause(PAUSE_MS)
  const { code, output } = await command.result
  expect(code, output).toBe(0)
  expect(output).toMatch(/^from user arrival(?: +\d{1,4}(?:\.\d)? ms){3}$/m)
})

test.for(['init', 'echo'])(
  'a challenge waits for a program that was paused at its first %s',
  { timeout },
  async (type) => {
    const folder = newFolder()
    const node = `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body } = JSON.parse(line)
    const reply = { src: dest, dest: src, body: { type: body.type + '_ok', echo: body.echo, in_reply_to: body.msg_id } }
    require('fs').writeFileSync(body.type, '')
    let ticks = 0 // a pause doesn't shorten this delay
    const timer = setInterval(() => ++ticks === 10 && (clearInterval(timer), console.log(JSON.stringify(reply))), 50)
  })`
    writeFileSync(join(folder, 'node.cjs'), node)
    const flags = ['--bin', 'node node.cjs', '--node-count', '1', '--time-limit', '3']
    const command = startPausable(['chapters/commands/challenge.ts', 'echo', ...flags], folder)
    await vi.waitUntil(() => existsSync(join(folder, type)), WAIT)
    await command.pause(PAUSE_MS)
    expect(await command.result).toEqual({
      code: 0,
      output: expect.stringContaining('0 failed, 0 with an unknown outcome'),
    })
  },
)

test('npm test repeats the tests that timed out in a pause', { timeout }, async () => {
  const [folder, clone] = [newFolder(), new TemporaryClone({ without: ['docs'] })]
  onTestFinished(() => clone[Symbol.dispose]())
  const [file, marker] = ['test/smoke/slow.test.ts', join(folder, 'started')]
  const projects = [{ test: { name: 'reference', include: [file], testTimeout: 10_000 } }]
  clone.write(
    'vitest.config.ts',
    `export default ${JSON.stringify({ test: { projects, tags: [{ name: 'exhaustive' }] } })}`,
  )
  clone.write(
    file,
    `import fs from 'node:fs'\nimport { test } from 'vitest'
    test('waits', async () => {
      fs.writeFileSync(${JSON.stringify(marker)}, '')
      for (let turn = 0; turn < 20; turn++) await new Promise((done) => setTimeout(done, 100))
    })`,
  )
  const command = startPausable(['test/all.ts'], folder, clone.root)
  await vi.waitUntil(() => existsSync(marker), WAIT)
  await command.pause(PAUSE_MS)
  expect(await command.result).toEqual({ code: 0, output: expect.stringContaining('so this part runs again') })
})
