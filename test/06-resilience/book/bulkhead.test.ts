/** Tests what our bulkhead does beyond the checks of 6.3, which a reader's copy of an earlier solution must pass. */
import { expect, test, vi } from 'vitest'
import { Bulkhead } from '#resilience/bulkhead'

test('a call whose signal is already aborted rejects with its reason, even if a slot is free', async () => {
  const bulkhead = new Bulkhead({ callsMax: 1 }, { waitingMax: 0 })
  const work = vi.fn(async () => 'done')
  await expect(bulkhead.run(work, { signal: AbortSignal.abort('enough') })).rejects.toBe('enough')
  expect(work).not.toHaveBeenCalled()
  expect(bulkhead.underWay).toBe(0)
})
