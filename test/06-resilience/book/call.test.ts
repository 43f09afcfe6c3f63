import { expect, test } from 'vitest'
import type { CallContext } from '#networking/deadline'
import { RpcError } from '#networking/rpc/status'
import { CallRefused, type Layer, mayHaveHappened, retryAfterMsOf } from '#resilience/call'
import { layered } from '#resilience/layers'

const lengthOf = async (word: string) => word.length

test('a generic layer can wrap any call', async () => {
  const generic =
    <Request, Response>(): Layer<Request, Response> =>
    (next) =>
    (request, context) =>
      next(request, context)
  const context: CallContext = { dueMs: Infinity, signal: new AbortController().signal }
  expect(await layered([generic(), generic()], lengthOf)('four', context)).toBe(4)
})

test('an error is indefinite unless it states otherwise', () => {
  expect(mayHaveHappened(new CallRefused('UNAVAILABLE', 'quota exceeded'))).toBe(false)
  expect(mayHaveHappened(new RpcError('DEADLINE_EXCEEDED', 'no response', { mayHaveHappened: true }))).toBe(true)
  expect(mayHaveHappened(new Error('a plain error'))).toBe(true)
  expect(mayHaveHappened(undefined)).toBe(true)
})

test('an error can specify a retry delay', () => {
  expect(retryAfterMsOf(new CallRefused('UNAVAILABLE', 'quota exceeded', { retryAfterMs: 500 }))).toBe(500)
  expect(retryAfterMsOf(new Error('a plain error'))).toBe(0)
})
