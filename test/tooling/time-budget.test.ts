/** When a page gives up on a check: a slow browser must not look like a hang, and a hang must still end. */
import { expect, test } from 'vitest'
import { type Activity, TimeBudget } from '../../.vitepress/theme/checks/watchdog.ts'

const POLL_MS = 50
const nothing: Activity = { timersFired: 0, messagesPosted: 0, messagesDelivered: 0 }

/** Polls on time for `durationMs`. Returns when and why the check was ended, or nothing if it was not. */
function watch(durationMs: number, activityAt: (ms: number) => Partial<Activity>) {
  const budget = new TimeBudget(nothing)
  for (let atMs = POLL_MS; atMs <= durationMs; atMs += POLL_MS) {
    const reason = budget.charge(POLL_MS, { ...nothing, ...activityAt(atMs) })
    if (reason !== undefined) return { atMs, reason }
  }
  return undefined
}

/** The activity of a check that posts its next message as soon as the previous one arrives. */
function turnsOf(delayMs: number): (ms: number) => Partial<Activity> {
  return (ms) => ({ messagesPosted: Math.floor(ms / delayMs) + 1, messagesDelivered: Math.floor(ms / delayMs) })
}

test.each([20, 150, 3_000])('a check continues while the browser takes %i ms to deliver each message', (delayMs) => {
  expect(watch(60_000, turnsOf(delayMs))).toBeUndefined()
})

test('short pauses between messages do not add up to a hang', () => {
  const activityAt = (ms: number) => ({ messagesPosted: Math.floor(ms / 300), messagesDelivered: Math.floor(ms / 300) })
  expect(watch(10_000, activityAt)).toBeUndefined()
})

test.each([
  ['waits after its last message arrived', () => ({ messagesPosted: 3, messagesDelivered: 3 }), 600, 'never settles'],
  ['polls with a real timer', (ms: number) => ({ timersFired: Math.floor(ms / 100) }), 1_050, 'never settles'],
  ['loops through fast event-loop turns', turnsOf(0.1), 10_050, 'did not finish'],
  ['loops through slow event-loop turns', turnsOf(150), 121_000, 'still exchanging messages'],
])('a check that %s is ended', (_, activityAt, withinMs, reason) => {
  expect(watch(withinMs, activityAt)?.reason).toContain(reason)
})

test('an hour in which the machine slept does not end a check, but a dozen polls that are as late do', () => {
  const budget = new TimeBudget(nothing)
  const reasons = Array.from({ length: 12 }, () => budget.charge(3_600_000, nothing))
  expect(reasons[0]).toBeUndefined()
  expect(reasons.at(-1)).toContain('did not finish')
})
