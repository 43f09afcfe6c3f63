import { describe, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { Shutdown, type Step } from '#resilience/shutdown'
import { observe, outcome } from '../harness/observe.ts'
import { TracedClock, traceSetup } from '../harness/traced.ts'

/** Creates shutdown steps that log when they start and when they are cancelled. */
class StepRecorder {
  readonly clock = new TracedClock()
  readonly log: string[] = []

  /** Returns a step that takes `takesMs`, unless its signal is aborted first. */
  step(name: string, takesMs: number, msMax = 100): Step {
    traceSetup(name, `'${name}' takes ${takesMs} ms and may take ${msMax}`)
    return {
      name,
      msMax,
      run: async (signal) => {
        this.#note(name)
        await sleep(this.clock, takesMs, signal).catch((reason) => {
          this.#note(`${name} is cancelled`)
          throw reason
        })
      },
    }
  }

  #note(text: string): void {
    this.log.push(`${this.clock.now()} ms: ${text}`)
  }
}

describe('a shutdown', () => {
  test('runs its steps sequentially, in order', async () => {
    const stop = new StepRecorder()
    const steps = [stop.step('drain', 30), stop.step('hand over', 10), stop.step('close', 5)]
    const ends = observe(new Shutdown(stop.clock, steps).begin())
    await stop.clock.advance(45)
    const rule = 'each step must wait for the previous one'
    expect(stop.log, rule).toEqual(['0 ms: drain', '30 ms: hand over', '40 ms: close'])
    expect(
      ends.value?.map(({ name, tookMs }) => `${name}: ${tookMs} ms`),
      'each step must report its own duration',
    ).toEqual(['drain: 30 ms', 'hand over: 10 ms', 'close: 5 ms'])
  })

  test('continues after a step fails, and reports the error', async () => {
    const stop = new StepRecorder()
    const fails: Step = { name: 'hand over', msMax: 100, run: () => Promise.reject(new Error('no successor')) }
    const throws: Step = {
      name: 'say goodbye',
      msMax: 100,
      run: () => {
        throw new Error('a bug')
      },
    }
    const ends = observe(new Shutdown(stop.clock, [fails, throws, stop.step('close', 0)]).begin())
    await stop.clock.advance(0)
    expect(stop.log, 'a step that rejects or throws must not keep the later steps from running').toEqual([
      '0 ms: close',
    ])
    expect(
      ends.value?.map(({ failure }) => failure),
      'each step must report its own error as `failure`, or undefined if it succeeded',
    ).toEqual([new Error('no successor'), new Error('a bug'), undefined])
  })

  test('cancels a step that times out, and continues', async () => {
    const stop = new StepRecorder()
    const ends = observe(new Shutdown(stop.clock, [stop.step('drain', 500, 50), stop.step('close', 5)]).begin())
    await stop.clock.advance(55)
    expect(
      stop.log,
      'each step must get a signal that is aborted after its msMax, and the next step must start then',
    ).toEqual(['0 ms: drain', '50 ms: drain is cancelled', '50 ms: close'])
    expect(ends.value?.[0]?.failure, 'a step that exceeds its msMax must report DEADLINE_EXCEEDED').toMatchObject({
      code: 'DEADLINE_EXCEEDED',
    })
  })

  test('finishes within msMax, even if no step ever finishes', async () => {
    const clock = new TracedClock()
    const stuck: Step = { name: 'wait forever', msMax: 50, run: () => new Promise(() => {}) }
    const shutdown = new Shutdown(clock, [stuck, stuck, stuck])
    expect(shutdown.msMax, 'three steps of 50 ms').toBe(150)
    const ends = observe(shutdown.begin())
    await clock.advance(149)
    expect(outcome(ends), 'each step must be given exactly its own msMax, even if it ignores its signal').toBe('waits')
    await clock.advance(1)
    expect(ends.state, 'each step must be given exactly its own msMax, even if it ignores its signal').toBe('done')
  })

  test('leaves no timer', async () => {
    const stop = new StepRecorder()
    const ends = observe(new Shutdown(stop.clock, [stop.step('drain', 10), stop.step('close', 0)]).begin())
    await stop.clock.advance(10)
    expect(ends.state, 'both steps have finished').toBe('done')
    expect(
      stop.clock.pending,
      'a step that finishes must cancel its timer, which would keep the process from exiting',
    ).toBe(0)
  })
})
