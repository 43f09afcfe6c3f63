/** What a snapshot of our minikv does to the log's file. */
import { chmodSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import fs from 'node:fs/promises'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Command } from '#minikv/command'
import { Compactor } from '#minikv/compactor'
import { Log } from '#minikv/log'
import { encodeRecord } from '#minikv/record'
import { Store } from '#minikv/store'
import { temporaryFolder } from '../harness/temporary-folder.ts'

async function openLog() {
  const folder = temporaryFolder('minikv')
  const { log } = await Log.open<unknown>(folder, 'store')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return { log, folder, path: join(folder, 'store.wal') }
}

test('a file that is cut inside its snapshot is refused and left unchanged, but a torn append is dropped', async () => {
  const { log, folder, path } = await openLog()
  await log.replace(['one', 'two'])
  const snapshotBytes = statSync(path).size
  await log.append(['three'])
  await log.close()
  const whole = readFileSync(path)
  // A program exits after a refusal, which closes the file. This test continues.
  const open = vi.spyOn(fs, 'open')
  onTestFinished(async () => {
    for (const { value } of open.mock.results) await (await value).close()
    open.mockRestore()
  })
  for (let length = encodeRecord({ snapshotRecords: 2 }).length; length < snapshotBytes; length++) {
    writeFileSync(path, whole.subarray(0, length))
    const cause = { message: expect.stringMatching(/ends after [01] of its 2 records/) }
    await expect(Log.open(folder, 'store'), `${length} bytes`).rejects.toMatchObject({ cause })
    expect(statSync(path).size).toBe(length)
  }
  writeFileSync(path, whole.subarray(0, -1))
  const reopened = await Log.open(folder, 'store')
  await reopened.log.close()
  expect(reopened.records).toEqual(['one', 'two'])
})

test.for([0o600, 0o660])('a snapshot keeps the mode %i of the log', async (mode) => {
  const { log, path } = await openLog()
  chmodSync(path, mode)
  const before = statSync(path).mode
  await log.replace(['one'])
  await log.close()
  expect(statSync(path).mode).toBe(before)
})

test('the file shrinks when the data is deleted, without any further write', async () => {
  const { log, path } = await openLog()
  const [store, compactor] = [new Store(), new Compactor(log, 10_000)]
  const keys = Array.from({ length: 20 }, (_, number) => `key${number}`)
  const commands = [
    ...keys.map((key): Command => ({ name: 'SET', key, value: 'x'.repeat(50_000) })),
    ...keys.map((key): Command => ({ name: 'DEL', key })),
  ]
  for (const command of commands) {
    await log.append([command])
    store.apply(command)
    await compactor.compactIfDue(store.bytes, () => store.snapshot())
    expect(statSync(path).size).toBeLessThan(2 * store.bytes + 10_000)
  }
  await log.close()
  expect(store.bytes).toBe(0)
})
