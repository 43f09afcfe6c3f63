/** Our minikv as real processes, under `npm run minikv replace` and `npm run minikv bench`. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, rmSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { bench, minikvSystem } from '../../../chapters/commands/minikv/bench/bench.ts'
import { installedEtcd } from '../../../chapters/commands/minikv/bench/etcd-servers.ts'
import { request } from '../../../chapters/commands/minikv/cluster/connection.ts'
import { ProcessGroup } from '../../../chapters/commands/minikv/cluster/process-group.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'

function replace(...args: readonly string[]) {
  const folder = temporaryFolder('nodes')
  const command = ['chapters/commands/launch.mjs', 'chapters/commands/minikv.ts', 'replace', 'ours', ...args]
  const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined, TMPDIR: folder }
  const child = spawn(process.execPath, command, { cwd: root, env })
  const closed = once(child, 'close')
  onTestFinished(async () => {
    child.kill()
    await closed
    rmSync(folder, { recursive: true })
  })
  const chunks: string[] = []
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding('utf8').on('data', (text) => chunks.push(text))
  const leftOver = () => readdirSync(folder).filter((name) => name.startsWith('minikv'))
  return { child, closed, output: () => chunks.join(''), leftOver }
}

test('no acknowledged write is lost while all nodes are replaced, and some are killed', {
  timeout: 300_000,
}, async () => {
  const { closed, output, leftOver } = replace('--kills', '3')
  expect([await closed, leftOver()], output()).toEqual([[0, null], []])
  expect(output()).toMatch(/the leader, is removed.*back from [d-g], [d-g] and [d-g].*Nothing was lost in 3 random/s)
})

test('Ctrl+C ends a replacement without an error, and deletes its folder', { tags: 'exhaustive' }, async (context) => {
  notOnWindows(context, 'has no signals')
  const { child, closed, output, leftOver } = replace()
  await vi.waitUntil(() => output().endsWith('is the leader.\n'), 60_000)
  const before = output()
  child.kill('SIGINT')
  expect([await closed, leftOver(), output()]).toEqual([[130, null], [], before])
})

test("a failure shows a server's last lines, with the place of an exception", async () => {
  const prints = `console.error('Error: no\\n    at x (node:fs:1:1)\\n    at y (log.ts:2:1)\\n    at z (main.ts:3:1)')`
  const lines = '\n  a | Error: no\n  a |     at y (log.ts:2:1)'
  const start = (group: ProcessGroup, name: string, code: string) =>
    group.start(name, [process.execPath, '-e', code], {})
  const exits = ProcessGroup.run((group) => new Promise(() => start(group, 'a', prints)))
  await expect(exits).rejects.toHaveProperty('message', `a exited with code 0.${lines}`)
  const hangs = ProcessGroup.run(async (group) => {
    const port = await group.freePort()
    start(group, 'a', `${prints}; net.createServer((socket) => socket.end('+PONG\\r\\n')).listen(${port}, '127.0.0.1')`)
    await vi.waitUntil(() => request(port, ['PING']), 30_000)
    throw new Error('No leader.')
  })
  await expect(hangs).rejects.toHaveProperty('message', `No leader.${lines}`)
})

test('the benchmark writes to and reads from our minikv and etcd', {
  tags: 'exhaustive',
  timeout: 120_000,
}, async () => {
  const log = vi.spyOn(console, 'log').mockImplementation(() => {})
  onTestFinished(() => log.mockRestore())
  const phase = { warmUpMs: 0, measuredMs: 2_000 }
  const ours = minikvSystem('our minikv', { args: ['--import', 'tsx', 'solutions/minikv/main.ts'], cwd: root })
  await bench([ours], 1, { writes: phase, reads: phase })
  const rows = log.mock.calls.flatMap(
    ([line]) => /^(our|etcd) \S+(?: +[1-9][\d,]* +[\d.]+ ms){2} +\d+ MB$/.exec(line)?.[1] ?? [],
  )
  expect(rows).toEqual(installedEtcd() === undefined ? ['our'] : ['our', 'etcd'])
})
