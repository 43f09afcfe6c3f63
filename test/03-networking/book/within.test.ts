/** The reader's checks don't demand this of `within`, because the page of release 0.22.0 taught a solution that lacks it. */
import { describe, expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { type CallContext, within } from '#networking/deadline'
import { observe, settle } from '../../harness/observe.ts'

describe.each(['resolves', 'rejects'])('if the work %s in its abort listener', (how) => {
  function work({ signal }: CallContext): Promise<string> {
    return new Promise((resolve, reject) => {
      signal.addEventListener('abort', () => (how === 'resolves' ? resolve('a part') : reject(new Error('stopped'))))
    })
  }

  test('within rejects with DEADLINE_EXCEEDED at the deadline', async () => {
    const clock = new VirtualClock()
    const outcome = observe(within(clock, { timeoutMs: 100 }, work))
    await clock.advance(100)
    expect(outcome).toMatchObject({ state: 'failed', error: { code: 'DEADLINE_EXCEEDED' } })
  })

  test('within rejects with the reason of a caller that aborts', async () => {
    const controller = new AbortController()
    const outcome = observe(within(new VirtualClock(), { signal: controller.signal }, work))
    controller.abort('enough')
    await settle()
    expect(outcome).toEqual({ state: 'failed', error: 'enough' })
  })
})
