/** How each operating system identifies the holder of a lock. The system's responses are scripted. */
import childProcess from 'node:child_process'
import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { Server } from 'node:net'
import { join } from 'node:path'
import { afterEach, expect, onTestFinished, test, vi } from 'vitest'
import { lock, pidOfHolder } from '#key-value-service/process/data-directory-lock.node'
import { isPaused, processIdentity } from '#key-value-service/process/data-directory-process.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { onlyOnLinux } from '../../harness/windows.ts'
import { stubProcess } from '../node/fake-process.ts'

afterEach(() => {
  vi.restoreAllMocks()
  syncBuiltinESMExports()
})

test.each([
  [7, 'S', 1, '7-4242-0123abcd'],
  [7, 'T', 1, '7-4242-0123abcd'],
  [7, 'Z', 2, '7-4242-0123abcd'],
  [7, 'Z', 1, undefined],
  [8, 'absent', 0, undefined],
])('on Linux, process %i in the state %s with %i threads has the name %s', async (pid, state, threads, name) => {
  const files: Record<string, string> = {
    '/proc/7/stat': `7 (a) b) ${state} ${'0 '.repeat(16)}${threads} 0 4242 0`,
    '/proc/sys/kernel/random/boot_id': '0123abcd-ef01',
  }
  vi.spyOn(fs.promises, 'readFile').mockImplementation(
    async (path) => files[`${path}`] ?? Promise.reject(new Error('ENOENT')),
  )
  syncBuiltinESMExports()
  expect(await processIdentity(pid, 'linux')).toBe(name)
  expect(await isPaused(pid, 'linux')).toBe(state === 'T')
})

test.each([
  ['Ss+  Thu Jan  1 00:01:02 1970  \n', '7-62'],
  ['T    Thu Jan  1 00:01:02 1970  \n', '7-62'],
  ['Z    Thu Jan  1 00:01:02 1970  \n', undefined],
  ['', undefined],
])('on macOS, a process for which ps prints %j has the name %s', async (output, name) => {
  vi.spyOn(childProcess, 'execFile').mockImplementation((...args) =>
    Reflect.apply(Object(args.at(-1)), undefined, [output === '' ? { code: 1 } : null, output]),
  )
  syncBuiltinESMExports()
  expect(await processIdentity(7, 'darwin')).toBe(name)
  expect(await isPaused(7, 'darwin')).toBe(output.startsWith('T'))
})

test('on a file system without sockets, the link alone locks the directory, and the holder logs that once', async (context) => {
  onlyOnLinux(context, 'has a socket in its lock')
  const folder = temporaryFolder('no-sockets')
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    process.nextTick(() => this.emit('error', Object.assign(new Error('not supported'), { code: 'ENOTSUP' })))
    return this
  })
  const onWarning = vi.fn()
  const unlock = await lock(folder, { onWarning })
  expect(fs.readdirSync(folder)).toEqual(['lock'])
  await expect(lock(folder, { onWarning })).rejects.toThrow(`is used by process ${process.pid}`)
  expect(onWarning.mock.calls).toEqual([[expect.stringMatching(/ENOTSUP.* only within one container/)]])
  await unlock()
})

test('any user who can enter the directory can check the socket, even if root has left it behind', async (context) => {
  onlyOnLinux(context, 'has a socket in its lock')
  const folder = temporaryFolder('socket-mode')
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  const unlock = await lock(folder)
  const { mode } = fs.statSync(join(folder, `lock.${await processIdentity(process.pid)}.socket`))
  await unlock()
  expect(mode & 0o222, 'connecting requires write permission').toBe(0o222)
})

test('on Windows, a process keeps lock.open open for exclusive access, and lock.pid names it', async () => {
  const folder = temporaryFolder('windows-lock')
  onTestFinished(() => fs.rmSync(folder, { recursive: true }))
  const [{ openSync }, exclusive] = [fs, 0x1000_0000] // libuv's UV_FS_O_EXLOCK
  let held: number | undefined
  vi.spyOn(fs, 'openSync').mockImplementation((path, flags) => {
    if ((Number(flags) & exclusive) === 0) return openSync(path, flags)
    if (held !== undefined && fs.fstatSync(held).isFile()) throw Object.assign(new Error('busy'), { code: 'EBUSY' })
    held = openSync(path, Number(flags) & ~exclusive)
    return held
  })
  syncBuiltinESMExports()
  stubProcess('platform', 'win32')
  const unlock = await lock(folder)
  expect(await pidOfHolder(folder)).toBe(process.pid)
  expect(fs.readdirSync(folder).sort()).toEqual(['lock.open', 'lock.pid'])
  expect(fs.readFileSync(join(folder, 'lock.pid'), 'utf8')).toBe(`${process.pid}`)
  await expect(lock(folder)).rejects.toThrow(`is used by process ${process.pid}`)
  await unlock()
  expect(fs.readdirSync(folder)).toEqual([])
})
