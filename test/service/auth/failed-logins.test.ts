import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { ENTRIES_MAX, FailedLogins, WINDOW_MS } from '#production/auth/failed-logins'

test('a flood of failed logins is counted in full, and adds a bounded number of lines to the log', async () => {
  const clock = new VirtualClock()
  const entries: unknown[] = []
  const logins = new FailedLogins(clock, (_, fields) => entries.push(fields))
  const fail = (from: string) => logins.record({ protocol: 'redis', reason: 'wrong_token', from, user: undefined })
  for (let n = 0; n < 500; n++) fail('one')
  expect(entries).toHaveLength(1)
  for (let n = 0; n < 500; n++) fail(`host ${n}`)
  expect(entries.splice(0)).toHaveLength(ENTRIES_MAX)
  expect([...logins.series()].map(([, count]) => count)).toEqual([1_000, 0, 0, 0])

  await clock.advance(WINDOW_MS)
  fail('one')
  await clock.advance(WINDOW_MS)
  expect(entries).toMatchObject([{ leftOut: 1_000 - ENTRIES_MAX }, { from: 'one' }])
  expect([...logins.series()].map(([, count]) => count)).toEqual([1_001, 0, 0, 0])
})

test('failures that differ in any field are logged separately, up to 20 in a minute', async () => {
  const clock = new VirtualClock()
  const entries: unknown[] = []
  const logins = new FailedLogins(clock, (_, fields) => entries.push(fields))
  const first = { protocol: 'redis', reason: 'wrong_token', from: 'one', user: 'ada' } as const
  const changes = [{}, { protocol: 'http' }, { reason: 'rate_limited' }, { from: 'other' }, { user: 'ben' }] as const
  for (const change of changes) logins.record({ ...first, ...change })
  expect(entries.splice(0)).toMatchObject(changes.map((change) => ({ audit: 'login.failed', ...first, ...change })))
  expect([...logins.series()].map(([, count]) => count)).toEqual([3, 1, 1, 0])
  await clock.advance(59_999)
  for (let n = 0; n < 16; n++) logins.record({ ...first, from: `host ${n}` })
  expect(entries.splice(0)).toHaveLength(15)
  await clock.advance(1)
  expect(entries).toMatchObject([{ leftOut: 1 }])
})
