import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'
import { test } from 'vitest'
import { Random } from '#message-passing/random'
import { startLockers } from '#serialization/lockers.node'
import { expectToPass } from '../harness/incident.ts'
import { ADA, atWall, BEN, type Label, type LockerWall, theIncident } from './fixtures/locker-wall.ts'

const run = (name: string, script: (wall: LockerWall) => Promise<void>) =>
  expectToPass(atWall(startLockers, name, script))

/** Drops the parcels behind doors 1, 2 and so on, and then collects them. */
async function deliver(wall: LockerWall, labels: readonly Label[]): Promise<void> {
  const codes: string[] = []
  for (const [index, label] of labels.entries()) codes.push(await wall.drop(label, index + 1))
  for (const [index, label] of labels.entries()) await wall.pickUp(label, codes[index] ?? '', index + 1)
}

test('the morning of the complaint', () => expectToPass(theIncident(startLockers)))

test('Ada gets two parcels on one day', () =>
  run('two-parcels', (wall) => deliver(wall, [ADA, { ...ADA, barcode: 'JD4411', id: ADA.id + 1n }])))

test('a parcel is moved, with its old label or a new one', async () => {
  for (const label of [ADA, { ...ADA, barcode: 'JD9001', note: 'repacked' }]) {
    await run('moved', async (wall) => {
      const first = await wall.drop(ADA, 14)
      wall.circumstances = `The courier had moved it from door 14 to door 8, and scanned it as ${label.barcode}.`
      const second = await wall.drop(label, 8)
      await wall.pickUp(ADA, first, 8)
      await wall.tryAgain(ADA, first)
      await wall.tryAgain(ADA, second)
    })
  }
})

test('a parcel is moved twice', async () => {
  for (const scan of [1, 2, 3]) {
    await run('moved-twice', async (wall) => {
      const codes = [await wall.drop(ADA, 14), await wall.drop(ADA, 8), await wall.drop(ADA, 23)]
      wall.circumstances = `The courier had scanned it at doors 14, 8 and 23, and Ada first typed the code of scan ${scan}.`
      await wall.pickUp(ADA, codes[scan - 1] ?? '', 23)
      for (const code of codes) await wall.tryAgain(ADA, code)
    })
  }
})

test('senders write what they like on their labels', async () => {
  for (const note of ['order:4029183746550192837, fragile', 'copy of {"id":1893456120774377473} \\']) {
    await run('notes', (wall) =>
      deliver(wall, [
        { ...ADA, note },
        { ...BEN, note },
      ]),
    )
  }
})

test('the service restarts between two parcels', () =>
  run('restart', async (wall) => {
    const adas = await wall.drop(ADA, 14)
    wall.sim.restart('lockers')
    wall.circumstances = 'The service had restarted after Ada’s parcel was first scanned, at door 14.'
    await sleep(1_000)
    const bens = await wall.drop(BEN, 31)
    await wall.drop({ ...ADA, barcode: 'JD9001' }, 8)
    await wall.pickUp(ADA, adas, 8)
    await wall.pickUp(BEN, bens, 31)
  }))

test('a parcel was already in the wall before your fix', () =>
  run('before-the-fix', async (wall) => {
    const key = `parcel:${Number(ADA.id)}` // as the old service wrote it
    await new Redis(wall.redisUrl).mset('code:482913', key, key, 14)
    wall.circumstances = `The old service had stored Ada’s parcel, in the keys code:482913 and ${key}.`
    const bens = await wall.drop(BEN, 31)
    await wall.pickUp(ADA, '482913', 14)
    await wall.tryAgain(ADA, '482913')
    await wall.pickUp(BEN, bens, 31)
  }))

test('a new parcel’s exact ID equals an old parcel’s rounded one', () =>
  run('same-key', async (wall) => {
    const rounded = String(Number(ADA.id))
    await new Redis(wall.redisUrl).mset('code:482913', `parcel:${rounded}`, `parcel:${rounded}`, 14)
    wall.circumstances = `The old service had stored Ada’s parcel under parcel:${rounded}, and that number is the exact ID of Ben’s.`
    const ben = { ...BEN, id: BigInt(rounded) }
    const bens = await wall.drop(ben, 31)
    await wall.pickUp(ADA, '482913', 14)
    await wall.pickUp(ben, bens, 31)
  }))

test('a delivery of many parcels, with IDs of every length', () => {
  const random = new Random(1)
  const ids = [16n, 54n, 60n, 64n].flatMap((bits) => {
    const id = 2n ** bits - BigInt(4 * random.integer(1, 1_000))
    return id > 10n ** 16n ? [id, id + 1n, id - 10n ** 16n] : [id]
  })
  const labels = ids.map((id, index) => ({ ...ADA, barcode: `JD${100 + index}`, id }))
  return run('many-parcels', (wall) => deliver(wall, labels))
})
