/** `npm run kv backup FILE`, where FILE is a named pipe. */
import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { lstat, mkdtemp, rm } from 'node:fs/promises'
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
