/** `backup` and `restore` keep no more than a few pieces of a backup in memory. */
import { execFileSync } from 'node:child_process'
import { createWriteStream, rmSync } from 'node:fs'
import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Store } from '#key-value-service/store'
import { encodeBackup } from '#key-value-service/store/backup'
import { snapshotChunks } from '#key-value-service/store/snapshot'
import { backUp, restoreFromFile } from '#operations/backup/backup.node'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { notOnWindows } from '../../../harness/windows.ts'

const [KEYS, VALUE_BYTES] = [100, 300_000]

let folder = ''
beforeEach(() => {
  folder = temporaryFolder('backup-memory')
  vi.spyOn(console, 'log').mockReturnValue()
  vi.spyOn(process.stderr, 'write').mockReturnValue(true) // progress
})
afterEach(() => {
  vi.restoreAllMocks()
  rmSync(folder, { recursive: true })
})

function liveBytes(): number {
  setFlagsFromString('--expose-gc')
  for (let round = 0; round < 2; round++) runInNewContext('gc')() // the second waits until buffers are freed
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

function* chunksOf(keys: number) {
  for (let key = 0; key < keys; key++) {
    const store = new Store()
    store.apply(1, { kind: 'set', key: Buffer.from(`${key}`), value: new Uint8Array(VALUE_BYTES) })
    yield* snapshotChunks(store)
  }
}

/** An empty cluster that accepts every write. `onSet` gets the number of each value that it receives. */
function emptyCluster(onSet: (count: number) => unknown) {
  let count = 0
  const ask = async (_: string, { body }: RequestInit = {}) => {
    if (`${body}`.length > VALUE_BYTES) onSet(++count)
    return Response.json({ keys: [], revision: 1, session: 1, held: true, answers: [] })
  }
  return { ask }
}

test('neither command’s memory grows with the data', { tags: 'exhaustive', timeout: 60_000 }, async () => {
  const [file, pieces, before] = [join(folder, 'backup'), encodeBackup(chunksOf(KEYS)), liveBytes()]
  const grownBytes: number[] = []
  const measure = (count: number) => count === KEYS && grownBytes.push(liveBytes() - before)
  let sent = 0
  const pull = (body: ReadableStreamDefaultController) => {
    measure(++sent)
    const { done, value } = pieces.next()
    done ? body.close() : body.enqueue(value)
  }
  await backUp({ ask: async () => new Response(new ReadableStream({ pull })) }, file)
  await restoreFromFile(emptyCluster(measure), file)
  expect(grownBytes).toHaveLength(2)
  for (const bytes of grownBytes) expect(bytes).toBeLessThan((KEYS * VALUE_BYTES) / 3)
})

test('a restore reads from a pipe, although a pipe can be read only once', async (context) => {
  notOnWindows(context, 'has no named pipes in its file system')
  const [pipe, onSet] = [join(folder, 'pipe'), vi.fn()]
  execFileSync('mkfifo', [pipe])
  createWriteStream(pipe).end(Buffer.concat([...encodeBackup(chunksOf(3))]))
  await restoreFromFile(emptyCluster(onSet), pipe)
  expect(onSet).toHaveBeenCalledTimes(3)
})
