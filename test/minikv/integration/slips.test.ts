/** Our minikv survives an operator's ordinary mistakes, as real processes. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { Server } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { lockDirectory } from '#minikv/directory-lock'
import { root } from '../../../chapters/commands/files/root.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const PROGRAM = ['--import', 'tsx', 'solutions/minikv/main.ts']
const SLOW = { timeout: 60_000 }

function newDirectory(): string {
  const folder = temporaryFolder('minikv-slips')
  onTestFinished(() => rmSync(folder, { recursive: true, maxRetries: 5 }))
  return join(folder, 'data')
}

function runPrompt(directory: string, input: string | Buffer, nodeFlags: readonly string[] = []) {
  const args = [...nodeFlags, ...PROGRAM, '--dir', directory]
  return spawnSync(process.execPath, args, { cwd: root, input, encoding: 'utf8' })
}

test('a second process is refused by any path to the directory, until the first is killed', SLOW, async () => {
  const directory = newDirectory()
  const first = spawn(process.execPath, [...PROGRAM, '--dir', directory], { cwd: root })
  onTestFinished(() => void first.kill('SIGKILL'))
  first.stdin.write('INCR sold\n')
  await once(first.stdout, 'data')
  symlinkSync(directory, `${directory}-link`, 'junction')
  const { status, stderr } = runPrompt(`${directory}-link`, 'INCR sold\n')
  expect([status, stderr]).toEqual([1, expect.stringContaining(`another process is using ${directory}-link`)])
  first.kill('SIGKILL')
  await once(first, 'exit')
  expect(runPrompt(directory, 'GET sold\n')).toMatchObject({ status: 0, stdout: '"1"\n' })
})

test('a second worker of node:cluster is refused, although workers normally share their ports', {
  ...SLOW,
  tags: 'exhaustive',
}, () => {
  const directory = newDirectory()
  const primary = `${directory}-primary.mjs`
  writeFileSync(
    primary,
    `import cluster from 'node:cluster'
    import { once } from 'node:events'
    cluster.setupPrimary({ exec: 'solutions/minikv/main.ts', silent: true })
    for (let count = 0; count < 2; count++) {
      const { stdin, stdout, stderr } = cluster.fork().process
      stdin.write('INCR sold\\n')
      console.log(String(await Promise.race([once(stdout, 'data'), once(stderr, 'data')])))
    }
    for (const worker of Object.values(cluster.workers)) worker.process.kill()`,
  )
  const args = ['--no-warnings', '--import', 'tsx', primary, '--dir', directory]
  const { stdout } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8', ...SLOW })
  expect(stdout).toMatch(/^\(integer\) 1\s+minikv: Error: another process is using/)
})

test('a program that has one of the lock’s ports neither blocks the lock nor disables it', async () => {
  const directory = newDirectory()
  const listen = vi.spyOn(Server.prototype, 'listen')
  const listeners = listen.mock.contexts as Server[] // the spy is on their prototype
  onTestFinished(() => {
    for (const listener of listeners) listener.close()
    listen.mockRestore()
  })
  await lockDirectory(directory)
  const held = listeners.filter(({ listening }) => listening)
  for (const listener of held.slice(0, 2)) await once(listener.close(), 'close')
  await lockDirectory(directory)
  await expect(lockDirectory(directory)).rejects.toThrow('another process')
})

test('where listening is forbidden, the lock warns, and blames no other process', async () => {
  onTestFinished(() => void vi.restoreAllMocks())
  const report = vi.spyOn(console, 'error').mockImplementation(() => {})
  vi.spyOn(Server.prototype, 'listen').mockImplementation(() => {
    throw Object.assign(new Error('listen EPERM'), { code: 'EPERM' })
  })
  await lockDirectory(newDirectory())
  expect(report.mock.calls).toEqual([['minikv: running unlocked: Error: listen EPERM']])
})

test('the prompt skips the byte order mark of UTF-8, and names UTF-16 in its error', {
  ...SLOW,
  tags: 'exhaustive',
}, () => {
  const input = '\ufeffSET x 1\r\nGET x\r\n'
  expect(runPrompt(newDirectory(), input).stdout).toBe('OK\n"1"\n')
  const { status, stderr } = runPrompt(newDirectory(), Buffer.from(input, 'utf16le'))
  expect([status, stderr]).toEqual([1, expect.stringContaining('the input is in UTF-16')])
})

test('a failed write to standard error does not end the process', SLOW, () => {
  const fault = "process.stdin.once('end', () => process.stderr.emit('error', new Error('ENOSPC')))"
  const result = runPrompt(newDirectory(), 'INCR sold', ['--import', `data:text/javascript,${fault}`])
  expect(result).toMatchObject({ status: 0, stdout: '(integer) 1\n' })
})
