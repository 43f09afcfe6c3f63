import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import type { CallContext, CallLimits } from '#networking/deadline'
import { scatter } from '#resilience/scatter'
import { show } from '../harness/input.ts'
import { observe, settle } from '../harness/observe.ts'
import { TracedClock, traceSetup } from '../harness/traced.ts'

/** The behaviour of a node: it responds after that many milliseconds, fails immediately or after a delay, or hangs. */
type Answer = number | Error | readonly [afterMs: number, error: Error] | 'hangs'

function describeAnswer(answer: Answer): string {
  if (answer === 'hangs') return 'never responds, and ignores its signal'
  if (typeof answer === 'number') return `responds after ${answer} ms`
  return answer instanceof Error ? 'fails immediately' : `fails after ${answer[0]} ms`
}

/** Scatters a request to scripted nodes. Returns the result, and records which calls started and were cancelled. */
function send(answers: Readonly<Record<string, Answer>>, limits: CallLimits = { timeoutMs: 100 }) {
  const clock = new TracedClock()
  const began: string[] = []
  const stopped: string[] = []
  const call = async (node: string, { signal }: CallContext): Promise<string> => {
    began.push(`${node} at ${clock.now()} ms`)
    const answer = answers[node] ?? 0
    if (answer === 'hangs') return new Promise(() => {})
    if (answer instanceof Error) throw answer
    const [takesMs, error] = typeof answer === 'number' ? [answer, undefined] : answer
    await sleep(clock, takesMs, signal).catch((reason) => {
      stopped.push(node)
      throw reason
    })
    if (error !== undefined) throw error
    return `${node}'s part`
  }
  const script = Object.entries(answers).map(([node, answer]) => `${node} ${describeAnswer(answer)}`)
  traceSetup('nodes', `${script.join(', ') || 'no nodes'}; the limits are ${show(limits)}`)
  const gathered = observe(scatter(clock, Object.keys(answers), call, limits))
  return { clock, began, stopped, gathered }
}

describe('a request to several nodes', () => {
  test('is complete when all nodes respond', async () => {
    const { clock, began, gathered } = send({ a: 30, b: 10, c: 20 })
    await clock.advance(30)
    expect(began, 'all calls must start concurrently').toEqual(['a at 0 ms', 'b at 0 ms', 'c at 0 ms'])
    const parts = new Map([
      ['a', "a's part"],
      ['b', "b's part"],
      ['c', "c's part"],
    ])
    expect(gathered.value, 'if every node responds, the result must be complete, with each node’s part').toEqual({
      kind: 'complete',
      parts,
    })
  })

  test('lists parts and failures in node order, not in arrival order', async () => {
    const [noDisk, noMemory] = [new Error('no disk'), new Error('no memory')]
    const { clock, gathered } = send({ a: 30, b: [40, noDisk], c: 10, d: [5, noMemory], e: 20 })
    await clock.advance(40)
    const { value } = gathered
    if (value?.kind !== 'partial')
      return expect.fail(
        `scatter must wait for every node and never reject, and a result with both parts and failures must be partial, not ${value?.kind}`,
      )
    const rule = 'parts must be listed in the order of the nodes, and not in the order of arrival'
    expect([...value.parts], rule).toEqual([
      ['a', "a's part"],
      ['c', "c's part"],
      ['e', "e's part"],
    ])
    expect(
      [...value.failures],
      'failures must be listed in the order of the nodes, and not in the order of arrival',
    ).toEqual([
      ['b', noDisk],
      ['d', noMemory],
    ])
  })

  test('is partial when one node fails, and reports that node’s error', async () => {
    const broken = new Error('b has lost its disk')
    const { clock, gathered } = send({ a: 10, b: broken, c: 20 })
    await clock.advance(20)
    const { value } = gathered
    if (value?.kind !== 'partial')
      return expect.fail(`two of three nodes responded, so the result must be partial, not ${value?.kind}`)
    expect([...value.parts.keys()], 'b failed immediately, but a and c responded').toEqual(['a', 'c'])
    expect(value.failures, 'the error of b must be reported unchanged').toEqual(new Map([['b', broken]]))
  })

  test('fails when no node responds, and reports every error', async () => {
    const { gathered } = send({ a: new Error('no disk'), b: new Error('no memory') })
    await settle()
    expect(gathered.value, 'if there are failures and no parts, the result must have the kind failed').toMatchObject({
      kind: 'failed',
    })
    const reasons = gathered.value?.kind === 'failed' ? [...gathered.value.failures.values()].map(String) : []
    expect(reasons, 'each node’s error must be reported').toEqual(['Error: no disk', 'Error: no memory'])
  })

  test('cancels a node’s call when it times out', async () => {
    const { clock, stopped, gathered } = send({ a: 10, b: 5_000, c: 'hangs' })
    await clock.advance(99)
    expect(
      gathered.state,
      'each call must run within the limits, and one that times out must be listed with DEADLINE_EXCEEDED',
    ).toBe('waiting')
    await clock.advance(1)
    const { value } = gathered
    if (value?.kind !== 'partial')
      return expect.fail(
        `a node that has not responded within the limits must count as failed, so the result must be partial, not ${value?.kind}`,
      )
    expect(
      value.failures.get('b'),
      'each call must run within the limits, and one that times out must be listed with DEADLINE_EXCEEDED',
    ).toMatchObject({ code: 'DEADLINE_EXCEEDED' })
    expect(
      stopped,
      'each call must get the context that `within` provides, so that its signal cancels the call',
    ).toEqual(['b'])
    expect(clock.pending, 'a finished request must leave no timer').toBe(0)
  })

  test('returns the parts received so far when the caller cancels', async () => {
    const controller = new AbortController()
    const { clock, stopped, gathered } = send({ a: 10, b: 50 }, { signal: controller.signal })
    await clock.advance(20)
    controller.abort('enough')
    await settle()
    const rule =
      'the caller’s signal must cancel the calls in flight, and the result must keep the parts that have arrived'
    expect(gathered.value, rule).toMatchObject({ kind: 'partial', failures: new Map([['b', 'enough']]) })
    expect(
      stopped,
      'each call must get the context that `within` provides, so that its signal cancels the call',
    ).toEqual(['b'])
  })

  test('counts undefined and other falsy values as responses', async () => {
    const responses = [undefined, null, 0, '', false]
    const gathered = await scatter(new TracedClock(), [0, 1, 2, 3, 4], async (n) => responses[n], { timeoutMs: 100 })
    const rule = 'every call resolved. Classify a node by how its promise settled, not by the value'
    expect(gathered, rule).toEqual({ kind: 'complete', parts: new Map(responses.entries()) })
  })

  test('is complete, with no parts, if the node list is empty', async () => {
    const { gathered } = send({})
    await settle()
    expect(gathered.value, 'a result without failures must be complete, even if it has no parts').toEqual({
      kind: 'complete',
      parts: new Map(),
    })
  })
})
