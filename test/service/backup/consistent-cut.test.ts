/** The two checks that make a backup show all shards at one point in time. */

import { expect, test, vi } from 'vitest'
import { captureAt } from '#key-value-service/replica/capture-at'
import type { ObservedMachine } from '#key-value-service/replica/state-machine'
import { WritePause, type WritePauseOptions } from '#key-value-service/replica/write-pause'
import { Store } from '#key-value-service/store'
import { OPEN_BACKUPS_MAX, OpenBackups } from '#key-value-service/store/open-backups'
import { VirtualClock } from '#message-passing/virtual-clock'

/** Each applied entry is written as `term.index`. The backup's position is 2.5. */
test.each([
  ['2.4 2.5 2.6', '2.5'],
  ['2.5 2.6', '2.5'],
  ['2.4 2.5', 'its pending writes were not committed in time'],
  ['2.4 2.5 3.6', 'its leader has changed'],
  ['2.4 3.5 3.6', 'its leader has changed'],
  ['2.4 2.6', 'its replica is already past the point of the backup'],
])('a replica that applies the entries %s captures: %s', async (entries, expected) => {
  const [first, ...later] = entries.split(' ').map((entry) => ({ term: Number(entry[0]), index: Number(entry[2]) }))
  let applied = first ?? expect.fail('no entry')
  const machine: ObservedMachine = {
    appliedTerm: applied.term,
    appliedIndex: applied.index,
    observers: new Set(),
    store: new Store(),
    capture: () => [Uint8Array.of(applied.term, applied.index)],
  }
  const timeout = new AbortController()
  const capturing = captureAt(machine, { term: 2, index: 5 }, timeout.signal)
  for (applied of later) for (const observe of machine.observers) observe(applied)
  timeout.abort()
  const result = await capturing
  expect(typeof result === 'string' ? result : [...result.chunks][0]?.join('.')).toBe(expected)
})

function leader() {
  const clock = new VirtualClock()
  const state = { role: { kind: 'leader' }, term: 2, start: { index: 4 }, log: { entries: [{}] } }
  const [update, flush] = [vi.fn(), vi.fn()]
  const options = { clock, driver: { state }, service: { update }, flush }
  return { clock, state, flush, update, pause: new WritePause(options as unknown as WritePauseOptions) } // it uses nothing else
}

test.each([
  [{}, true],
  [{ term: 4 }, false],
  [{ role: { kind: 'follower' } }, false],
  [{ log: { entries: [{}, {}] } }, false],
  [{ start: { index: 5 }, log: { entries: [] } }, true],
])('if the leader’s state changes by %j during a pause, whether the pause counts is %s', (change, isValid) => {
  const { state, pause } = leader()
  const paused = pause.begin()
  Object.assign(state, change)
  expect([paused?.end, paused?.resume(), pause.isActive]).toEqual([{ term: 2, index: 5 }, isValid, false])
})

test('a pause ends after one second, and other backups neither extend nor end it', async () => {
  const { clock, pause, flush } = leader()
  pause.begin()
  await clock.advance(999)
  pause.begin()?.cancel()
  pause.begin()
  expect(flush).not.toHaveBeenCalled()
  await clock.advance(1)
  expect([pause.isActive, flush.mock.calls.length]).toEqual([false, 1])
})

test('a pause that counts is followed by an entry, and its time limit does not end the next pause', async () => {
  const { clock, pause, update } = leader()
  pause.begin()?.resume()
  expect(update).toHaveBeenCalledOnce()
  await clock.advance(500)
  pause.begin()
  await clock.advance(999)
  expect(pause.isActive).toBe(true)
})

test.each<[string, (machine: ObservedMachine, timeout: AbortController) => void]>([
  ['its pending writes were not committed in time', (_, timeout) => timeout.abort()],
  ['its replica has stopped', ({ observers }) => [...observers][0]?.(undefined)],
  ['its leader has changed', ({ observers }) => [...observers][0]?.({ term: 3, index: 6 })],
])('a capture that fails because %s frees its slot', async (reason, fail) => {
  const [backups, store, timeout] = [new OpenBackups(), new Store(), new AbortController()]
  for (let count = 1; count < OPEN_BACKUPS_MAX; count++) backups.begin(store)
  const capture = () => backups.begin(store)
  const machine: ObservedMachine = { appliedTerm: 2, appliedIndex: 5, observers: new Set(), store, capture }
  const start = () => captureAt(machine, { term: 2, index: 5 }, timeout.signal)
  const capturing = start()
  expect(await start()).toBe('too many backups are in progress')
  fail(machine, timeout)
  timeout.abort()
  expect(await capturing).toBe(reason)
  void start() // too late, so it takes no slot
  expect([machine.observers.size, capture() !== undefined, capture()]).toEqual([0, true, undefined])
})
