/** Planted mistakes in remote procedure calls, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const calls = 'solutions/03-networking/rpc/calls.ts'
const dispatch = 'solutions/03-networking/rpc/dispatch.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'reuses the id of a cancelled call',
    file: calls,
    find: '    this.#lastId += 1\n',
    replace: '    this.#lastId = this.#inFlight.size + 1\n',
    caughtBy: 'is not reused after its call was cancelled, because a late response would reach the wrong caller',
    sources: ['scylladb/python-driver#106'],
  },
  {
    name: 'gives each response to the call that has waited longest',
    file: calls,
    find: 'this.#inFlight.get(answer.id)',
    replace: 'this.#inFlight.get(this.#inFlight.ids[0] ?? 0)',
    caughtBy: 'reaches its own caller, in whatever order responses arrive',
    sources: ['redis/redis-py#2665'],
  },
  {
    name: 'notifies a caller before removing its call, and so cancels a finished call',
    file: calls,
    find: `    if (answer.kind !== 'item') this.#inFlight.delete(answer.id)
    onAnswer?.(answer)
`,
    replace: `    onAnswer?.(answer)
    if (answer.kind !== 'item') this.#inFlight.delete(answer.id)
`,
    caughtBy: 'sends no cancel if its caller is handling the final response',
  },
  {
    name: 'lets callers wait forever when the connection is lost',
    file: calls,
    find: "      this.receive({ kind: 'failure', id, code: 'UNAVAILABLE', mayHaveHappened: true, message: reason })\n",
    replace: '      this.#inFlight.delete(id)\n',
    caughtBy: 'every call in flight fails with an indefinite error',
    sources: ['iron-fish/ironfish#1591'],
  },
  {
    name: "compares a call's id only with the previous one",
    file: dispatch,
    find: 'if (id <= this.#lastId)',
    replace: 'if (id === this.#lastId)',
    caughtBy: 'is a protocol violation: after another call in between',
  },
  {
    name: 'throws a plain error for a reused id, instead of one that closes the connection',
    file: dispatch,
    find: 'new ProtocolBroken(`call',
    replace: 'new Error(`call',
    caughtBy: 'is a protocol violation: while the first call is running',
  },
  {
    name: 'sends no final response to a cancelled call',
    file: dispatch,
    find: '      this.#send(await method.run(request.value, call, this.#send))\n',
    replace: `      const answer = await method.run(request.value, call, this.#send)
      if (!call.hasStopped) this.#send(answer)
`,
    caughtBy: 'that was cancelled still gets a final response',
  },
  {
    name: 'leaves the deadline timer running after the handler has finished',
    file: dispatch,
    find: '      call.end()\n',
    replace: '',
    caughtBy: 'leaves no timer behind, however it ends',
  },
  {
    name: 'stops counting a cancelled call while its handler is still running',
    file: dispatch,
    find: "    if (request.kind === 'cancel') ",
    replace: "    if (request.kind === 'cancel') this.#running.delete(request.id)\n    if (request.kind === 'cancel') ",
    caughtBy: 'until its handler finishes, even if it was cancelled',
    sources: ['CVE-2023-44487'],
  },
  {
    name: 'passes on the definite error of a nested call, as if the handler had done nothing',
    file: dispatch,
    find: '  if (error instanceof Refusal) return error\n',
    replace: '  if (error instanceof RpcError) return error\n',
    caughtBy: 'the definite error of a nested call causes an indefinite error',
  },
  {
    name: 'treats a connection that closed with an empty reason as open',
    file: calls,
    find: 'this.#closedBy !== undefined) throw',
    replace: 'this.#closedBy) throw',
    caughtBy: 'even if the reason is an empty string',
  },
  {
    name: 'detects a reused id only if it is the latest one or still running',
    file: dispatch,
    find: 'if (id <= this.#lastId)',
    replace: 'if (id === this.#lastId || this.#running.get(id) !== undefined)',
    caughtBy: 'is a protocol violation long after its call has finished',
  },
  {
    name: 'keeps a call in flight after the server has sent a failure',
    file: calls,
    find: "if (answer.kind !== 'item') this",
    replace: "if (answer.kind === 'reply' || answer.kind === 'end' || this.#closedBy !== undefined) this",
    caughtBy: 'of kind failure ends its call',
  },
  {
    name: 'stops counting a call at its deadline while its handler is still running',
    file: dispatch,
    find: 'this.#running.set(id, call)',
    replace:
      "this.#running.set(id, call)\n    call.signal.addEventListener('abort', () => call.dueMs <= this.#clock.now() && this.#running.delete(id))",
    caughtBy: 'until its handler finishes, even after its deadline',
  },
  {
    name: 'puts the decoder’s error object into the message',
    file: dispatch,
    find: 'explain(request.error)',
    replace: 'request.error',
    caughtBy: 'with an invalid payload is rejected before the handler runs',
  },
]
