/** Only one process can use a data directory. Tested with real processes, some of which are killed. */
import { type ChildProcessByStdio, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync } from 'node:fs'
import { mkdir, mkdtemp, readdir, readlink, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { openDataDirectory } from '#key-value-service/process/data-directory.node'
import { pidOfHolder } from '#key-value-service/process/data-directory-lock.node'
import { processIdentity } from '#key-value-service/process/data-directory-process.node'
import { argumentsToRun } from '../../../harness/bundled-script.ts'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { notOnWindows, onlyOnLinux } from '../../../harness/windows.ts'

const STARTERS = 3
const ROUNDS = 30
const options = { cluster: 'blue', id: 'a', members: ['a'] }

let parent = ''
let holders: Holder[] = []
beforeEach(async () => {
  parent = await mkdtemp(join(tmpdir(), 'quorum-lock-'))
})
afterEach(async () => {
  await Promise.all(holders.map((holder) => holder.kill()))
  holders = []
  await rm(parent, { recursive: true })
})

/** A separate process that opens directories on request. */
class Holder {
  readonly #child: ChildProcessByStdio<Writable, Readable, null>
  readonly #lines: AsyncIterator<string>

  constructor() {
    const script = join(import.meta.dirname, '../lock-holder.ts')
    this.#child = spawn(process.execPath, argumentsToRun(script), { stdio: ['pipe', 'pipe', 'inherit'] })
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]()
    holders.push(this)
  }

  get pid(): number | undefined {
    return this.#child.pid
  }

  async line(): Promise<unknown> {
    return (await this.#lines.next()).value
  }

  open(path: string): Promise<unknown> {
    this.#child.stdin.write(`${path}\n`)
    return this.line()
  }

  /** Lets the process exit without releasing its locks, as a node does. */
  async exit(): Promise<void> {
    this.#child.stdin.end()
    await once(this.#child, 'exit')
  }

  /** Kills the process like `kill -9`, and resolves when it has exited. */
  async kill(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return
    this.#child.kill('SIGKILL')
    await once(this.#child, 'exit')
  }
}

test('a second process learns which process holds the directory, and gets it once the holder is killed', async () => {
  const holder = new Holder()
  await holder.line()
  expect(await holder.open(parent)).toBe('open')
  await expect(openDataDirectory(parent, options)).rejects.toMatchObject({
    code: 'IN_USE',
    message: `${parent} is used by process ${holder.pid}`,
  })
  await holder.kill()
  const directory = await openDataDirectory(parent, options)
  await expect(openDataDirectory(parent, options), 'the same process twice').rejects.toMatchObject({ code: 'IN_USE' })
  await directory.close()
  expect((await readdir(parent)).toSorted()).toEqual(['cluster.json', 'log'])
})

test('a holder in another container keeps a directory with a long path, even while paused, until it is killed', async (context) => {
  onlyOnLinux(context, 'has containers')
  const path = join(parent, 'long-'.repeat(40))
  const holder = new Holder()
  await holder.line()
  expect(await holder.open(path)).toBe('open')
  // From another PID namespace, the holder's name matches no process.
  const [link, foreign] = [join(path, 'lock'), '1-1-elsewhere']
  await rename(`${link}.${await readlink(link)}.socket`, `${link}.${foreign}.socket`)
  await rm(link)
  await symlink(foreign, link)
  const before = await readdir(path)
  process.kill(holder.pid ?? expect.unreachable(), 'SIGSTOP')
  await expect(openDataDirectory(path, options)).rejects.toThrow('is used by process 1 of another container')
  expect(await readdir(path)).toEqual(before)
  await holder.kill()
  await (await openDataDirectory(path, options)).close()
  expect((await readdir(path)).toSorted(), 'the stale socket is deleted').toEqual(['cluster.json', 'log'])
})

test('a holder that exits leaves no socket, which fs.cpSync would reject', async (context) => {
  onlyOnLinux(context, 'has a socket in its lock')
  const holder = new Holder()
  await holder.line()
  expect(await holder.open(join(parent, 'a'))).toBe('open')
  await holder.exit()
  cpSync(join(parent, 'a'), join(parent, 'copy'), { recursive: true, filter: (path) => !path.endsWith('lock') })
  expect((await readdir(join(parent, 'copy'))).toSorted()).toEqual(['cluster.json', 'log'])
})

gateRuns().for<[how: string, nameOf: () => Promise<string>]>([
  ['another program has reused its pid', async () => `${process.ppid}-1-00000000`],
  ['the new process has reused its pid', async () => `${process.pid}-1-00000000`],
  ['the machine has rebooted since', async () => `${await processIdentity(process.ppid)}`.replace(/.$/, 'x')],
  ['a copy has made its target absolute, as fs.cpSync does', async () => '/original/1-1-dead'],
  ['the lock is unreadable', async () => 'somebody'],
])('the stale lock of a dead process is taken over: %s', async ([, nameOf], context) => {
  notOnWindows(context, 'releases a lock when its process exits')
  await symlink(await nameOf(), join(parent, 'lock'))
  const directory = await openDataDirectory(parent, options)
  expect(await readlink(join(parent, 'lock'))).toBe(await processIdentity(process.pid))
  const names = (await readdir(parent)).filter((name) => !name.endsWith('.socket')) // only Linux has one
  expect(names.toSorted(), 'nothing else is left').toEqual(['cluster.json', 'lock', 'log'])
  await directory.close()
})

/** Leaves stale locks: the first from a killed process, the second from one that was killed while removing it. */
async function leaveLocks(path: string, count: number): Promise<void> {
  if (process.platform === 'win32') {
    if (count > 0) await Promise.all(['lock.open', 'lock.pid'].map((name) => writeFile(join(path, name), '1')))
    return
  }
  if (count > 0) await symlink('1-1-dead', join(path, 'lock'))
  if (count > 1) await symlink('2-1-dead', join(path, 'lock.1-1-dead'))
}

test('of several processes that start at once, exactly one gets the directory', async () => {
  const starters = Array.from({ length: STARTERS }, () => new Holder())
  for (const starter of starters) expect(await starter.line()).toBe('ready')
  for (let round = 0; round < ROUNDS; round++) {
    const path = join(parent, `${round}`)
    await mkdir(path)
    await leaveLocks(path, round % 3)
    const lines = await Promise.all(starters.map((starter) => starter.open(path)))
    const winner = starters[lines.indexOf('open')]
    const others = lines.filter((line) => line !== 'open')
    expect(others, `round ${round}: ${lines.join('; ')}`).toHaveLength(STARTERS - 1)
    expect(await pidOfHolder(path)).toBe(winner?.pid)
    for (const line of others) expect(line).toMatch(/^it is used by process \d+$/)
  }
}, 60_000)

test('a killed process counts as dead even while it is a zombie', async (context) => {
  notOnWindows(context, 'has no zombie processes')
  const parent = spawn('sh', ['-c', 'sleep 60 & echo $!; exec cat'], { stdio: ['pipe', 'pipe', 'inherit'] })
  const [output] = await once(parent.stdout, 'data')
  const pid = Number(output)
  parent.stdin.write('now it is cat')
  await once(parent.stdout, 'data')
  process.kill(pid, 'SIGKILL')
  while ((await processIdentity(pid)) !== undefined); // until the process has died
  expect(process.kill(pid, 0), 'the system still has its pid').toBe(true)
  parent.stdin.end()
  await once(parent, 'exit')
})
