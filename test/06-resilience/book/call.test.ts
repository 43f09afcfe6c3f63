import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { type CallContext, within } from '#networking/deadline'
import { RpcError } from '#networking/rpc/status'
import { CallRefused, type Layer, mayHaveHappened, retryAfterMsOf } from '#resilience/call'
import { layered } from '#resilience/layers'

const lengthOf = async (word: string) => word.length

function recording(name: string, notes: string[]): Layer<string, number> {
  return (next) => async (word, context) => {
    notes.push(`${name} sees ${word}`)
    const length = await next(word, context)
    notes.push(`${name} sees ${length}`)
    return length
  }
}

test('the first layer is the outermost: it sees the request first and the response last', async () => {
  const notes: string[] = []
  const send = layered([recording('a', notes), recording('b', notes)], lengthOf)
  expect(await within(new VirtualClock(), {}, (context) => send('four', context))).toBe(4)
  expect(notes).toEqual(['a sees four', 'b sees four', 'b sees 4', 'a sees 4'])
})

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
