import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { Store } from '#key-value-service/store'
import { encodeBackup } from '#key-value-service/store/backup'
import { restore } from '#key-value-service/store/snapshot'
import type { AdminClient } from '#operations/admin/admin-client.node'
import { restoreFromFile } from '#operations/backup/backup.node'
import { HttpClient, textOf } from '../../http/http-client.ts'
import { StreamingNode } from '../../streams/streaming-client.ts'

const QUESTIONS = [
  'GET text',
  'TYPE orders',
  'TTL orders',
  'TTL text',
  'XINFO STREAM orders FULL COUNT 0',
  'XINFO STREAM big',
  'XRANGE big 240 +',
  'XPENDING orders billing - + 10',
  'DBSIZE',
].map((line) => `${line}\r\n`)

/** Returns a node with one key of each type, and one key that is too large for a single request. */
async function filled(): Promise<StreamingNode> {
  const node = new StreamingNode()
  const client = node.client()
  const long = 'x'.repeat(10_000)
  const lines = [
    'SET text \\x00 EX 100',
    'XADD orders 1 seat 5 customer ada',
    'XADD orders 2 seat 6',
    'XADD orders 3 seat 7',
    'XGROUP CREATE orders billing 0',
    'XREADGROUP GROUP billing one COUNT 2 STREAMS orders >',
    'XDEL orders 1',
    'XACK orders billing 2',
    'EXPIRE orders 1000',
    ...Array.from({ length: 250 }, (_, place) => `XADD big ${place + 1} text ${long}`),
  ]
  for (const line of lines) await client.ask(`${line}\r\n`)
  return node
}

test('a restore recovers values of each type, with their TTLs, consumer groups and pending entries', async () => {
  const [before, after] = [await filled(), new StreamingNode()]
  const folder = await mkdtemp(join(tmpdir(), 'quorum-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  vi.spyOn(console, 'log').mockReturnValue()
  onTestFinished(() => void vi.restoreAllMocks())
  const file = join(folder, 'backup')
  await writeFile(file, Buffer.concat([...encodeBackup(before.service.capture())]))

  const client = new HttpClient(after.service)
  const ask = async (path: string, { method = 'GET', headers = {}, body = '' }: RequestInit = {}) => {
    if (path === '/restore') return Response.json({ revision: 1 }) // only a replica can reset, not a bare store
    if (path === '/cluster') return Response.json({})
    // The shapes that `restoreFromFile` sends.
    const given = { headers: headers as Record<string, string>, body: String(body) }
    return new Response(textOf(client.ask(`${method} ${path}`, given)))
  }
  await restoreFromFile({ ask } as unknown as AdminClient, file) // `restoreFromFile` calls only `ask`
  const [asked, answering] = [before.client(), after.client()]
  for (const question of QUESTIONS) expect(await answering.ask(question), question).toBe(await asked.ask(question))
})

test('a snapshot with streams has its own format version, which older releases reject', async () => {
  const pieces = [...(await filled()).service.capture()]
  expect(pieces[0]).toEqual(Uint8Array.of(3))
  const store = new Store() // supports the format, but not the stream type
  await restore(
    store,
    (async function* () {
      yield* pieces
    })(),
  )
  const types = Array.from(store.capture(), ({ type, changes = [] }) => [type, [...changes].length > 0])
  expect(types.sort(), 'values of an unknown type are preserved').toEqual([
    [undefined, false],
    ['stream', true],
    ['stream', true],
  ])
})
