/**
 * Records the calls that a check makes, so that its failure shows them as the input:
 *
 *     const window = traced('window', TimeWindow, 1_000)
 *
 *     Input: window = new TimeWindow(1000)
 *       1. window.add(true, 50), 3 times
 *       2. window.tally(950) → { calls: 2, failures: 2 }
 *
 * Each call is formatted when it is made, because its arguments may change later. So don't trace an object in a
 * property check, or in a check that measures time or memory.
 */
import { TestRunner } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { Steps, show } from './input.ts'

/** The objects that one check has created, and the calls on all of them. */
class Trace {
  readonly objects = new Map<string, string>()
  readonly #steps = new Steps(() => `Input: ${[...this.objects.values()].join('; ')}`.trimEnd())
  #last = { text: '', count: 0 }

  add(text: string): void {
    if (text === this.#last.text) {
      this.#last.count++
      return
    }
    const step = { text, count: 1 }
    this.#last = step
    this.#steps.add(() => (step.count === 1 ? text : `${text}, ${step.count} times`))
  }
}

declare module 'vitest' {
  interface TestContext {
    trace?: Trace
  }
}

/** Returns the running check's trace. A new one starts if the trace already has an object named `name`. */
function currentTrace(name = ''): Trace {
  const context = TestRunner.getCurrentTest()?.context
  const known = context?.trace
  const trace = known === undefined || known.objects.has(name) ? new Trace() : known
  if (context !== undefined) context.trace = trace
  return trace
}

/** Adds a step that is not a call on a traced object, such as `b fails`. */
export function traceStep(text: string): void {
  currentTrace().add(text)
}

/** Adds a part of the setup. Using `name` again, as a loop does, starts a new trace. */
export function traceSetup(name: string, text: string): void {
  currentTrace(name).objects.set(name, text)
}

/** Constructs an object, and records each call of its methods with the result. */
export function traced<A extends readonly unknown[], T extends object>(
  name: string,
  type: new (...args: A) => T,
  ...args: NoInfer<A>
): T {
  if (type === undefined) throw new TypeError('undefined is not a constructor') // the reader's class lacks `export`
  traceSetup(name, `${name} = new ${type.name}(${args.map(show).join(', ')})`)
  return traceCalls(name, new type(...args))
}

/** Records each call of an existing object's methods, with the result. */
export function traceCalls<T extends object>(name: string, object: T): T {
  const trace = currentTrace()
  return new Proxy(object, {
    set: (target, key, value) => Reflect.set(target, key, value),
    get(target, key) {
      const member: unknown = Reflect.get(target, key)
      if (typeof member !== 'function' || key === 'constructor') return member
      if (typeof key === 'symbol') return member.bind(target)
      return (...given: unknown[]) =>
        record(trace, `${name}.${key}(${given.map(show).join(', ')})`, () => member.apply(target, given))
    },
  })
}

function record(trace: Trace, call: string, run: () => unknown): unknown {
  try {
    const result = run()
    trace.add(result === undefined || result instanceof Promise ? call : `${call} → ${show(result)}`)
    return result
  } catch (error) {
    trace.add(`${call} throws ${show(error)}`)
    throw error
  }
}

/** A virtual clock that adds each `advance` to the check's trace, once the trace has begun. */
export class TracedClock extends VirtualClock {
  override advance(durationMs: number, wakeUpsMax?: number): Promise<void> {
    TestRunner.getCurrentTest()?.context.trace?.add(`${durationMs} ms pass`)
    return super.advance(durationMs, wakeUpsMax)
  }
}
