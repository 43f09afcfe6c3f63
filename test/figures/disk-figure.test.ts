/** Tests the disk figure: what a server remembers after a crash, and whether its replies still hold. */
import { describe, expect, test } from 'vitest'
import { captionOf, isBroken } from '../../.vitepress/theme/figures/disk/caption.ts'
import { answerMs, CRASH_MS, diskParts, nearestStep } from '../../.vitepress/theme/figures/disk/picture.ts'
import { runDisk } from '../../.vitepress/theme/figures/disk/run.ts'
import { type DiskSetup, OPENING, STEPS, SYNC_MS } from '../../.vitepress/theme/figures/disk/setups.ts'
import { readLink, writeLink } from '../../.vitepress/theme/figures/disk/url-state.ts'

async function sentence(changed: Partial<DiskSetup>): Promise<string> {
  const setup = { ...OPENING, ...changed }
  return captionOf(setup, await runDisk(setup))
}

describe('a server that loses power while saving', () => {
  test('votes twice in one term if it replied before the sync', async () => {
    expect(await sentence({})).toMatch(/Term 1 has two leaders\.$/)
    expect(await sentence({ answersAfter: 'asked' })).toMatch(/Term 1 has two leaders\.$/)
  })

  test('loses an acknowledged entry if it replied before the sync', async () => {
    expect(await sentence({ subject: 'entry' })).toMatch(/^a has acknowledged “hello” to its client.*it is lost\.$/)
  })

  test('loses only unacknowledged data if it replies after the sync', async () => {
    expect(await sentence({ answersAfter: 'synced' })).toMatch(/^b has forgotten its vote, but a never received it/)
    expect(await sentence({ answersAfter: 'synced', subject: 'entry' })).toMatch(/the client was never told/)
  })

  test('never loses acknowledged data, at any crash time, if it replies after the sync', async () => {
    for (const subject of ['vote', 'entry'] as const) {
      for (const syncMs of [SYNC_MS.min, SYNC_MS.max]) {
        for (let crashMs = CRASH_MS.min; crashMs <= CRASH_MS.max; crashMs++) {
          const setup: DiskSetup = { ...OPENING, subject, syncMs, crashMs, answersAfter: 'synced' }
          expect(isBroken(await runDisk(setup)), JSON.stringify(setup)).toBe(false)
        }
      }
    }
  })
})

test('a process crash loses no written data, even if it wasn’t synced', async () => {
  expect(await sentence({ power: false })).toMatch(/^b remembers its vote for a, and rejects c/)
  expect(await sentence({ power: false, answersAfter: 'asked', crashMs: 10 })).toMatch(/Term 1 has two leaders\.$/)
})

test('the picture shows the vote on disk only after the sync', async () => {
  const setup: DiskSetup = { ...OPENING, answersAfter: 'synced', crashMs: CRASH_MS.max }
  const parts = diskParts(setup, await runDisk(setup))
  const syncedMs = answerMs('synced', setup.syncMs)
  expect(parts.map(({ fromMs, what, work }) => [fromMs, what, work])).toEqual([
    [0, null, undefined],
    [4, 'a', 'write'],
    [13, 'a', 'sync'],
    [syncedMs, 'a', undefined],
  ])
})

test('a dragged reply snaps to the nearest step', () => {
  for (const step of STEPS) expect(nearestStep(answerMs(step, 10) + 1, 10)).toBe(step)
})

test('a link round-trips, and invalid links are rejected', () => {
  const setup: DiskSetup = { subject: 'entry', answersAfter: 'synced', syncMs: 4, crashMs: 20, power: false }
  expect(writeLink(setup)).toBe('entry.answer-synced.crash-20.sync-4.process')
  expect(readLink(writeLink(setup))).toEqual(setup)
  for (const text of [
    '',
    'entry',
    'entry.answer-synced.crash-99.sync-4.process',
    'log.answer-synced.crash-20.sync-4.power',
  ])
    expect(readLink(text), text).toBeUndefined()
})
