/** Planted mistakes in middleware layers, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/06-resilience/layers.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'composes the layers in reverse order',
    file,
    find: 'layers.reduceRight(',
    replace: 'layers.reduce(',
    caughtBy: 'the first layer sees the request first and the response last',
  },
  {
    name: 'recreates the layers for each request, so a breaker never remembers a failure',
    file,
    find: 'return layers.reduceRight((inner, layer) => layer(inner), call)',
    replace: `return (request, context) => layers.reduceRight((inner, layer) => layer(inner), call)(request, context)`,
    caughtBy: 'layers are composed once, not per request',
  },
  {
    name: 'ignores the caller’s deadline',
    file,
    find: 'within(clock, { ...context, timeoutMs }, ',
    replace: 'within(clock, { signal: context.signal, timeoutMs }, ',
    caughtBy: 'never extends the caller’s deadline',
  },
  {
    name: 'times out without cancelling the wrapped call',
    file,
    find: '(inner) => next(request, inner)',
    replace: '() => next(request, context)',
    caughtBy: 'cancels a call that takes too long, and passes the deadline to the service',
  },
  {
    name: 'returns the fallback to a caller that has cancelled',
    file,
    find: '      if (context.signal.aborted) throw error\n',
    replace: '',
    caughtBy: 'is not used once the caller has cancelled',
  },
  {
    name: 'reverses the caller\u2019s list of layers in place',
    file,
    find: 'layers.reduceRight(',
    replace: '(layers as Layer<Request, Response>[]).reverse().reduce(',
    caughtBy: 'nests in the same order when it is used again',
  },
  {
    name: 'aborts the signal at the timeout, but waits for a service that ignores it',
    file,
    find: 'within(clock, { ...context, timeoutMs }, (inner) => next(request, inner))',
    replace: `{
    let call: Promise<Response> | undefined
    return within(clock, { ...context, timeoutMs }, (inner) => (call = next(request, inner))).finally(() => call)
  }`,
    caughtBy: 'cancels a call that takes too long, and passes the deadline to the service',
  },
  {
    name: 'passes on the new deadline with the caller’s signal, which the timeout never aborts',
    file,
    find: '(inner) => next(request, inner)',
    replace: '({ dueMs }) => next(request, { ...context, dueMs })',
    caughtBy: 'cancels a call that takes too long, and passes the deadline to the service',
  },
]
