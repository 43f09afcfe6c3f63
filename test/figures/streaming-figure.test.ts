/** Tests the streaming figure's simulation and captions for each of the reader's actions. */
import { expect, test } from 'vitest'
import { runStreaming } from '../../.vitepress/theme/figures/slow-put/streaming.ts'
import { captionOf } from '../../.vitepress/theme/figures/slow-put/streaming-caption.ts'
import type { UserAction } from '../../.vitepress/theme/figures/slow-put/streaming-setup.ts'

async function after(actions: readonly UserAction[]) {
  const run = await runStreaming({ actions })
  const [longest] = run.parts.toSorted((one, other) => other.untilMs - other.fromMs - (one.untilMs - one.fromMs))
  return {
    longest,
    tookMs: run.parts.at(-1)?.untilMs,
    caption: (isAsked = false) => captionOf(actions.at(-1), run, isAsked),
  }
}

test('100 subscribers do no harm, and 200 make writes slow', async () => {
  expect((await after(['follow'])).caption()).toBe(
    'The changes are live, and a write takes 119 ms. That seems to work.',
  )
  expect((await after(['follow', 'follow'])).caption()).toBe(
    'Now a write takes 1.0 s. Are the disks too slow, or the machines?',
  )
})

test('faster machines don’t help, because the response is delayed inside the leader', async () => {
  const { longest, tookMs, caption } = await after(['follow', 'follow', 'follow', 'machines'])
  expect(tookMs).toBe(2_000)
  expect(longest).toMatchObject({ what: 'answer', node: 'a' })
  expect(caption()).toBe('The new machines have faster disks, but a write still takes 2.0 s.')
  expect(caption(true)).toContain('was committed after 7 ms. Only the response was delayed')
})

test('no caption mentions the cause before the reader has asked the nodes about a slow write', async () => {
  const cause = /stream|subscri|notif/
  const actions: readonly UserAction[] = ['follow', 'follow', 'machines']
  for (let count = 0; count <= actions.length; count++) {
    const { caption } = await after(actions.slice(0, count))
    expect(caption()).not.toMatch(cause)
    expect(cause.test(caption(true))).toBe(count >= 2)
  }
})

test('writes are fast again once the stream is stopped', async () => {
  expect(await after(['follow', 'follow', 'follow', 'unfollow'])).toMatchObject({
    tookMs: 19,
    longest: { what: 'disk' },
  })
})
