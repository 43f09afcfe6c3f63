/** Tests what the dashboard's page concludes about the cluster and its own load. No browser is needed. */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test, vi } from 'vitest'
import { sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'

const page = join(import.meta.dirname, '../../../solutions/operations/dashboard/page')
const { clusterState } = await import(pathToFileURL(join(page, 'cluster-state.js')).href)
const { Load } = await import(pathToFileURL(join(page, 'load.js')).href)

const UP = {}
const CUT_OFF = { isCut: true }
const PAUSED = null

/** Returns node a's overview. Each node has the given fields in its report, or has no report. */
function overviewOf(reports: Readonly<Record<string, object | null>>) {
  const usual = { role: 'follower', leader: null, isCut: false, cutFrom: [], connectedTo: [] }
  const nodes = Object.entries(reports).map(([id, fields]) => ({
    id,
    ...(fields && { report: { ...usual, ...fields } }),
  }))
  return { from: 'a', nodes }
}

test.each([
  ['one of three is paused', true, { a: UP, b: PAUSED, c: UP }],
  ['two of three are paused', false, { a: UP, b: PAUSED, c: PAUSED }],
  ['one of three is paused, and one is cut off', false, { a: UP, b: PAUSED, c: CUT_OFF }],
  ['one of three is paused, and the last link is cut', false, { a: { cutFrom: ['c'] }, b: PAUSED, c: UP }],
  ['one of three can still reach both others', true, { a: { cutFrom: ['c'] }, b: UP, c: UP }],
  ['two of four are cut off', false, { a: UP, b: UP, c: CUT_OFF, d: CUT_OFF }],
  ['one of five is paused, and one is cut off', true, { a: UP, b: PAUSED, c: CUT_OFF, d: UP, e: UP }],
  ['a voter and a learner are missing', true, { a: { learners: ['d'] }, b: UP, c: CUT_OFF, d: PAUSED }],
  ['a voter and a removed node are missing', true, { a: { retired: ['d'] }, b: UP, c: CUT_OFF, d: PAUSED }],
  ['the keys are in etcd', true, { a: { leader: 'etcd' }, b: PAUSED, c: PAUSED }],
])('if %s, hasMajority is %s', (_, hasMajority, reports) => {
  expect(clusterState(overviewOf(reports)).hasMajority).toBe(hasMajority)
})

test('each shard needs a majority of its own nodes', () => {
  const overview = overviewOf({ a: UP, b: PAUSED, c: CUT_OFF, d: UP, e: UP })
  const hasMajority = (...placements: readonly string[]) => {
    const shards = placements.map((ids, shard) => ({ shard, nodes: [...ids], wanted: [...ids] }))
    return clusterState({ ...overview, shards }).hasMajority
  }
  expect([hasMajority('abd', 'cde'), hasMajority('abd', 'abc')]).toEqual([true, false])
})

test('a load that continues after a reload reports no slowest write, because it has not timed them all', async () => {
  const clock = new VirtualClock()
  vi.spyOn(Date, 'now').mockImplementation(() => clock.now())
  vi.stubGlobal('setTimeout', (callback: () => void, delayMs: number) => clock.schedule(delayMs, callback))
  onTestFinished(() => {
    vi.restoreAllMocks()
    vi.unstubAllGlobals()
  })
  const writeBriefly = async (tookMs: number, saved?: string) => {
    const fetch = () => sleep(clock, tookMs).then(() => ({ ok: true }))
    const load = new Load({ fetch }, saved)
    load.start()
    load.stop()
    await clock.runUntilIdle()
    return load
  }
  const before = await writeBriefly(30_000)
  const after = await writeBriefly(10, String(before))
  expect(before.slowestMs).toBe(30_000)
  expect(after.confirmed).toBeGreaterThan(before.confirmed)
  expect(after.slowestMs).toBeUndefined()
})
