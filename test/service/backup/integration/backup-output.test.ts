/** `npm run kv backup FILE`, where FILE is not a regular file. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { lstat, mkdtemp, readdir, readFile, rm, stat, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Store } from '#key-value-service/store'
import { encodeBackup } from '#key-value-service/store/backup'
import { snapshotChunks } from '#key-value-service/store/snapshot'
import { backUp } from '#operations/backup/backup.node'
import { notOnWindows } from '../../../harness/windows.ts'

const backup = Buffer.concat([...encodeBackup(snapshotChunks(new Store()))])
const nodes = { ask: async () => new Response(backup) }
let directory = ''

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorum-backup-'))
  for (const stream of ['log', 'error'] as const) vi.spyOn(console, stream).mockImplementation(() => {})
})
afterEach(async () => {
  vi.restoreAllMocks()
  await rm(directory, { recursive: true })
})

test('a backup to a named pipe reaches its reader, and the pipe is not replaced', async (context) => {
  notOnWindows(context, 'has no named pipes in its file system')
  const pipe = join(directory, 'pipe')
  execFileSync('mkfifo', [pipe])
  const reader = spawn('cat', [pipe], { stdio: ['ignore', 'pipe', 'inherit'] })
  const pieces: Buffer[] = []
  reader.stdout.on('data', (piece) => pieces.push(piece))
  const ended = once(reader, 'close')
  await backUp(nodes, pipe)
  await ended
  expect(Buffer.concat(pieces)).toEqual(backup)
  expect((await lstat(pipe)).isFIFO()).toBe(true)
  expect(console.log, 'the pipe may be the standard output').not.toHaveBeenCalled()
})

test('a backup to a device is not started again, because its first bytes are already written', async (context) => {
  notOnWindows(context, 'has no /dev/null')
  const ask = vi.fn(
    async () => new Response(new ReadableStream({ pull: (body) => body.error(new Error('terminated')) })),
  )
  await expect(backUp({ ask }, '/dev/null')).rejects.toThrow(/terminated.*Discard any output/)
  expect(ask).toHaveBeenCalledOnce()
})

test('a backup through a symbolic link replaces the target, which stays private', async (context) => {
  notOnWindows(context, 'restricts who can create symbolic links')
  const at = (name: string) => join(directory, name)
  await writeFile(at('monday'), 'older', { mode: 0o600 })
  await symlink('monday', at('latest'))
  await backUp(nodes, at('latest'))
  expect(await readFile(at('monday'))).toEqual(backup)
  expect((await stat(at('monday'))).mode & 0o777).toBe(0o600)
  await rm(at('latest'))
  await symlink('tuesday', at('latest')) // a dangling link
  await backUp(nodes, at('latest'))
  expect(await readFile(at('tuesday'))).toEqual(backup)
  expect((await lstat(at('latest'))).isSymbolicLink()).toBe(true)
  expect((await readdir(directory)).sort()).toEqual(['latest', 'monday', 'tuesday'])
})
