import { describe, expect, test } from 'vitest'
import type { CallContext } from '#networking/deadline'
import { RpcError } from '#networking/rpc/status'
import { type Call, CallRefused, type Layer } from '#resilience/call'
import { behind, fallback, layered, timeout } from '#resilience/layers'
import { countListeners } from '../harness/listeners.ts'
import { observe, outcome, resolved, settle } from '../harness/observe.ts'
import { TracedClock, traceSetup, traceStep } from '../harness/traced.ts'
import { indefinite, ScriptedService, waiting } from './fixtures/scripted-service.ts'

/** Returns a layer that records each request and response in `notes`. */
function recording(name: string, notes: string[]): Layer<string, string> {
  return (next) => async (request, context) => {
    notes.push(`${name} sees ${request}`)
    const response = await next(request, context)
    notes.push(`${name} sees ${response}`)
    return response
  }
}

const shout: Call<string, string> = async (request) => `${request}!`

describe('layers', () => {
  test('the first layer sees the request first and the response last', async () => {
    const notes: string[] = []
    const call = layered([recording('a', notes), recording('b', notes), recording('c', notes)], shout)
    expect(await call('hello', waiting()), 'the response must pass through the layers a, b and c').toBe('hello!')
    expect(
      notes,
      'the first layer in the list must be the outermost, so the call is wrapped from the last layer to the first',
    ).toEqual(['a sees hello', 'b sees hello', 'c sees hello', 'c sees hello!', 'b sees hello!', 'a sees hello!'])
  })

  test('a list of layers nests in the same order when it is used again', async () => {
    const notes: string[] = []
    const layers = [recording('a', notes), recording('b', notes)]
    layered(layers, shout)
    await layered(layers, shout)('hello', waiting())
    const rule = 'the first layer must be outermost every time. Do not modify the list, as reverse() and pop() do'
    expect(notes, rule).toEqual(['a sees hello', 'b sees hello', 'b sees hello!', 'a sees hello!'])
  })

  test('an empty list of layers leaves the call unchanged', async () => {
    expect(await layered([], shout)('hello', waiting()), 'with no layers, the response is that of the call').toBe(
      'hello!',
    )
  })

  test('layers are composed once, not per request', async () => {
    let times = 0
    const layer: Layer<string, string> = (next) => {
      times += 1
      return next
    }
    const call = layered([layer], shout)
    await call('hello', waiting())
    await call('hello', waiting())
    expect(times, 'layers must be applied once, and not for each request, or they lose their state').toBe(1)
  })
})

describe('a timeout', () => {
  const REACTIONS = ['rejects when its signal is aborted', 'ignores its signal'] as const

  /** Returns a call with a timeout of 100 ms, around a service that records its context and never responds. */
  function setUp(reaction: (typeof REACTIONS)[number]) {
    const clock = new TracedClock()
    traceSetup('call', `a timeout of 100 ms, around a service that never responds, and ${reaction}`)
    const received: CallContext[] = []
    const silent: Call<string, string> = (_, { dueMs, signal }) => {
      received.push({ dueMs, signal })
      return new Promise((_resolve, reject) => {
        if (reaction !== 'ignores its signal') signal.addEventListener('abort', () => reject(signal.reason))
      })
    }
    const call = layered([timeout(clock, 100)], silent)
    const send = (context: CallContext) => {
      traceStep(`a call starts${context.dueMs === Infinity ? '' : `, due at ${context.dueMs} ms`}`)
      return observe(call('hello', context))
    }
    return { clock, received, send }
  }

  test('cancels a call that takes too long, and passes the deadline to the service', async () => {
    for (const reaction of REACTIONS) {
      const { clock, received, send } = setUp(reaction)
      await clock.advance(50)
      const answer = send(waiting())
      const rule =
        'a call without a response must fail with DEADLINE_EXCEEDED exactly timeoutMs after it starts, even if the service ignores its signal'
      await clock.advance(99)
      expect(outcome(answer), rule).toBe('waits')
      await clock.advance(1)
      expect(answer.error, rule).toMatchObject({ code: 'DEADLINE_EXCEEDED' })
      expect(
        received.map(({ dueMs, signal }) => ({ dueMs, isAborted: signal.aborted })),
        'the wrapped call must get the new context, with the timeout’s deadline and signal',
      ).toEqual([{ dueMs: 150, isAborted: true }])
      expect(clock.pending, 'a call that has ended must leave no timer or listener').toBe(0)
    }
  })

  test('never extends the caller’s deadline', async () => {
    for (const reaction of REACTIONS) {
      const { clock, received, send } = setUp(reaction)
      const answer = send(waiting({ dueMs: 30 }))
      await clock.advance(30)
      expect(answer.error, 'the timeout must keep the caller’s deadline if that is earlier, 30 ms here').toMatchObject({
        code: 'DEADLINE_EXCEEDED',
      })
      expect(
        received.map(({ dueMs }) => dueMs),
        'the service must receive the earlier of the two deadlines',
      ).toEqual([30])
    }
  })

  test('rejects immediately when the caller cancels', async () => {
    for (const reaction of REACTIONS) {
      const { send } = setUp(reaction)
      const controller = new AbortController()
      const answer = send(waiting({ signal: controller.signal }))
      await settle()
      traceStep('the caller aborts its signal')
      controller.abort('enough')
      await settle()
      expect(outcome(answer), 'the timeout must keep the caller’s signal, so that an abort rejects the call').toBe(
        'rejects: enough',
      )
    }
  })

  test('leaves no timer or listener when the response arrives in time', async () => {
    const clock = new TracedClock()
    const { signal } = new AbortController()
    const listeners = countListeners(signal)
    expect(
      await layered([timeout(clock, 100)], shout)('hello', waiting({ signal })),
      'a response that arrives in time must be returned',
    ).toBe('hello!')
    expect(clock.pending, 'a call that has ended must leave no timer or listener').toBe(0)
    expect(listeners(), 'a call that has ended must leave no timer or listener').toBe(0)
  })
})

describe('a fallback', () => {
  const replaces =
    'a failed call must get the fallback response. A `catch` sees a rejection only if the call is awaited inside the `try`'

  test('replaces a failure, but not a successful response', async () => {
    const service = new ScriptedService(new TracedClock(), 'news', indefinite('UNAVAILABLE'))
    const call = layered([fallback((request) => `old ${request}`)], service.call)
    expect(await call('news', waiting()), 'the service responded, so the fallback must not be used').toBe('news')
    expect(await resolved(call('news', waiting()), replaces), replaces).toBe('old news')
  })

  test('receives the call’s error', async () => {
    const error = indefinite('UNAVAILABLE')
    const service = new ScriptedService(new TracedClock(), error)
    const received: unknown[] = []
    const call = layered(
      [
        fallback((_, reason) => {
          received.push(reason)
          return 'old news'
        }),
      ],
      service.call,
    )
    await resolved(call('news', waiting()), replaces)
    expect(received, 'the fallback must be called once, with the error of the service').toEqual([error])
  })

  test('is not used once the caller has cancelled', async () => {
    const service = new ScriptedService(new TracedClock(), new Error('stopped'))
    const call = layered([fallback(() => 'old news')], service.call)
    const answer = observe(call('news', waiting({ signal: AbortSignal.abort('enough') })))
    await settle()
    expect(
      answer.state,
      'if the caller’s signal is aborted, the error must be rethrown, and the fallback must not be used',
    ).toBe('failed')
  })
})

describe('a handler behind layers', () => {
  const refuse: Layer<string, string> = () => async () => {
    throw new CallRefused('RESOURCE_EXHAUSTED', 'too busy')
  }

  test('responds with the handler’s result', async () => {
    const handler = behind([], (request: string) => `${request}!`)
    expect(await handler('hello', waiting()), 'with no layers, the response is that of the handler').toBe('hello!')
  })

  test('returns a definite error when a layer rejects the call', async () => {
    let begun = 0
    const answer = observe(
      behind([refuse], (request: string) => {
        begun += 1
        return request
      })('hello', waiting()),
    )
    await settle()
    expect(begun, 'calls of the handler, behind a layer that rejects every call').toBe(0)
    expect(answer.error, 'the handler never ran, so the error must be definite').toMatchObject({
      name: 'Refusal',
      code: 'RESOURCE_EXHAUSTED',
      mayHaveHappened: false,
    })
  })

  test('returns an indefinite error when one of the handler’s own calls is rejected', async () => {
    const store = refuse(shout)
    const handler = behind([], async (request: string, context) => {
      // A real handler could already have paid a bill at this point.
      return store(request, context)
    })
    const answer = observe(handler('hello', waiting()))
    await settle()
    expect(
      answer.error,
      'the handler ran before its own call was rejected, so the error must be an indefinite RpcError',
    ).toBeInstanceOf(RpcError)
    expect(
      answer.error,
      'the handler ran before its own call was rejected, so the error must be an indefinite RpcError',
    ).toMatchObject({ code: 'RESOURCE_EXHAUSTED', mayHaveHappened: true })
  })
})
