/** Tests the recorder's timeouts for a worker that doesn't respond. */
import { expect, test } from 'vitest'
import type { Clock } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'
import { ALIVE } from '../../.vitepress/theme/figures/heartbeat.ts'
import { Recorder, type RunChunk } from '../../.vitepress/theme/figures/recorder.ts'

/** Starts a run on a fake worker, which sends only the messages passed to `say`. Timers fire `lateMs` late. */
function recording(lateMs = 0) {
  const failures: (string | undefined)[] = []
  const worker = { onmessage: (_event: object) => {}, postMessage: () => {}, terminate: () => {} }
  const open = () => worker as unknown as Worker // has all the members that the recorder uses
  const onChunk = ({ trouble }: RunChunk<null>) => failures.push(trouble?.sentence)
  const clock = new VirtualClock()
  const schedule: Clock['schedule'] = (delayMs, wake) => clock.schedule(delayMs + lateMs, wake)
  const recorder = new Recorder<null, null, null>(open, onChunk, { now: () => clock.now(), schedule })
  recorder.record(null, [], 1_000)
  return { clock, failures, say: (message: unknown) => worker.onmessage({ data: message }) }
}

test('a worker may load slowly, but a run that then stays silent is stopped', async () => {
  const { clock, failures, say } = recording()
  await clock.advance(50_000)
  expect(failures).toEqual([])
  say(ALIVE)
  await clock.advance(2_999)
  say(ALIVE)
  await clock.advance(2_999)
  expect(failures).toEqual([])
  await clock.advance(1)
  expect(failures).toEqual(['The code behind this figure was stopped: it ran for 3 s without yielding.'])
})

test('a run may stay silent for longer on a busy machine, whose timers are late', async () => {
  const { clock, failures, say } = recording(250)
  say(ALIVE)
  await clock.advance(11_999)
  expect(failures).toEqual([])
  await clock.advance(1)
  expect(failures).toEqual(['The code behind this figure was stopped: it ran for 3 s without yielding.'])
})

test('a finished run doesn’t time out, even if its worker keeps sending heartbeats', async () => {
  const { clock, failures, say } = recording()
  say(ALIVE)
  say({ run: 1, events: [], reachedMs: 1_000 })
  say(ALIVE)
  await clock.advance(60_000)
  expect(failures).toEqual([undefined])
})

test('a worker that never loads times out', async () => {
  const { clock, failures } = recording()
  await clock.advance(60_000)
  expect(failures).toEqual(['The code behind this figure was stopped: it ran for 60 s without yielding.'])
})
