/** Moves data into etcd and out of it with a backup. */
import { writeFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import type { Update } from '#key-value-service/operation'
import { Store } from '#key-value-service/store'
import { encodeBackup } from '#key-value-service/store/backup'
import { snapshotChunks } from '#key-value-service/store/snapshot'
import { restoreFromFile } from '#operations/backup/backup.node'
import { fromText, inText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { increment, set } from '../../../07-key-value-service/fixtures/store-fixture.ts'
import { readBackup } from '../../backup/read-backup.ts'
import { captureOutput, newFolder } from '../../deployment/cluster-folders.ts'
import { FakeEtcd, START_MS } from '../fake-etcd.ts'

/** Saves a backup of the built-in engine after these updates, and returns its path. */
function backupAfter(...updates: Update[]): string {
  const [store, file] = [new Store(), newFolder()]
  for (const update of updates) store.apply(START_MS, update)
  writeFileSync(file, Buffer.concat([...encodeBackup(snapshotChunks(store))]))
  return file
}

test('keys move into etcd and back with their expiry times, and a backup shows one revision', async () => {
  captureOutput()
  const etcd = new FakeEtcd()
  const { http } = await etcd.startNode()
  const keys = Array.from({ length: 130 }, (_, at) => `${100 + at}`)
  const expiring = [set('brief', 'x', { expiresAfterMs: 500 }), set('long', 'y', { expiresAfterMs: 9_000 })]
  const file = backupAfter(...keys.map((key) => set(key, key)), ...expiring)
  await restoreFromFile(http, file)
  await expect(restoreFromFile(http, file)).rejects.toThrow('etcd still holds keys')
  await etcd.clock.advance(500)
  etcd.calls.length = 0
  etcd.onCall = () => etcd.calls.length === 2 && etcd.write('blue/k/229', 'during the backup')
  const store = await readBackup(new Uint8Array(await (await http.ask('/backup')).arrayBuffer()))
  expect(store.entries().map(({ key, value, expiresAtMs }) => [inText(key), inText(value), expiresAtMs])).toEqual([
    ...keys.map((key) => [key, key, undefined]),
    ['long', 'y', START_MS + 9_000],
  ])
  expect(store.revision).toBeGreaterThan(START_MS * 1_000)
})

test.each([
  [7, START_MS * 1_000],
  [2e15, 2e15 + 1e9],
])('after a restore of revision %i, every node continues from %i', async (above, first) => {
  const etcd = new FakeEtcd()
  const [a, b] = [await etcd.startNode(), await etcd.startNode()]
  const old = b.watch()
  const begin = () =>
    a.http.ask('/restore', {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: `{"above":${above}}`,
    })
  expect(await (await begin()).json()).toEqual({ revision: first })
  const write = { kind: 'transaction', guards: [], steps: [increment('n')], otherwise: [] } as const
  for (const revision of [first + 2, first + 3]) expect(await a.update(write)).toMatchObject({ revision })
  const entry = { created: first + 2, modified: first + 3 }
  for (const node of [a, b, await etcd.startNode()]) {
    expect(await node.read({ kind: 'entry', key: fromText('n') })).toMatchObject({ revision: first + 3, entry })
  }
  const seen = b.watch(first + 2)
  await etcd.clock.advance(0)
  expect([old, seen]).toEqual([['compacted'], [`n=2@${first + 3}`]])
  await expect(begin()).rejects.toThrow('the cluster is not empty')
})

test.each([
  [1, 1_499_995, false],
  [8_000, 1_490_000, false],
  [1, 1_499_994, true],
])('a key of %i bytes with a value of %i is restored completely or not at all', async (keyBytes, valueBytes, fits) => {
  captureOutput()
  const etcd = new FakeEtcd()
  const { http } = await etcd.startNode()
  const large = {
    kind: 'set',
    key: new Uint8Array(keyBytes),
    value: new Uint8Array(valueBytes),
    expiresAfterMs: 9_000,
  } as const
  const restoring = restoreFromFile(http, backupAfter(set('a', 'x'), large))
  if (fits) await restoring
  else await expect(restoring).rejects.toThrow("but this cluster's limit is")
  expect(etcd.revision > 1).toBe(fits)
})

test('the largest value that a client can build in etcd is restored into etcd', async () => {
  captureOutput()
  const node = await new FakeEtcd().startNode()
  const key = fromText('k')
  const append = (bytes: number) => node.update({ kind: 'append', key, value: new Uint8Array(bytes) })
  await append(1_000_000)
  await append(499_994)
  expect(await append(1)).toMatchObject({ kind: 'not done' })
  const file = newFolder()
  writeFileSync(file, new Uint8Array(await (await node.http.ask('/backup')).arrayBuffer()))
  await node.update({ kind: 'delete', keys: [key] })
  await restoreFromFile(node.http, file)
  expect(await node.read({ kind: 'get', key })).toHaveProperty('value.length', 1_499_994)
})
