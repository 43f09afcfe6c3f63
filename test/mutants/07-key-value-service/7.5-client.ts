/** Planted mistakes in the client, and the check that catches each. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/07-key-value-service/client/attempts.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'trusts the first node that claims to be the leader',
    file,
    find: 'report.term > (latest?.term ?? 0)',
    replace: 'latest === undefined',
    caughtBy: 'is the node with the higher term if two claim the role',
  },
  {
    name: 'reports only the outcome of the last attempt',
    file,
    find: 'if (!mayHave || mayHaveHappened(error)) throw error',
    replace: 'throw error',
    caughtBy: 'may have taken effect if any attempt may have, not only the last',
    sources: ['etcd-io/jetcd#1444'],
  },
  {
    name: 'forgets an uncertain attempt when the next one definitely fails',
    file,
    find: 'mayHave ||= mayHaveHappened(error)',
    replace: 'mayHave = mayHaveHappened(error)',
    caughtBy: 'may have taken effect if any attempt may have, not only the last',
  },
  {
    name: 'shares the record of attempts between all calls',
    file,
    find: `  return (next) => async (request, context) => {
    let mayHave = false
`,
    replace: `  let mayHave = false
  return (next) => async (request, context) => {
`,
    caughtBy: 'is not affected by the attempts of an earlier call',
  },
  {
    name: 'acknowledges all earlier commands, even those that are still open',
    file,
    find: 'const [firstOpen = serial] = this.#open',
    replace: 'const firstOpen = serial',
    caughtBy: 'sets `firstOpen` to the oldest unfinished command',
  },
  {
    name: 'keeps a failed command open forever',
    file,
    find: `    try {
      return await send({ session: this.#id, serial, firstOpen })
    } finally {
      this.#open.delete(serial)
    }
`,
    replace: `    const answer = await send({ session: this.#id, serial, firstOpen })
    this.#open.delete(serial)
    return answer
`,
    caughtBy: 'no longer counts a failed command as open',
  },
  {
    name: 'keeps a command open forever if sending it throws synchronously',
    file,
    find: `    try {
      return await send({ session: this.#id, serial, firstOpen })
    } finally {
      this.#open.delete(serial)
    }
`,
    replace: `    return send({ session: this.#id, serial, firstOpen }).finally(() => this.#open.delete(serial))
`,
    caughtBy: 'after `send` throws synchronously',
  },
  {
    name: 'sorts the open sequence numbers as strings, so 10 comes before 9',
    file,
    find: 'const [firstOpen = serial] = this.#open',
    replace: 'const [firstOpen = serial] = [...this.#open].sort()',
    caughtBy: 'tracks the oldest of many commands',
  },
  {
    name: 'clears one shared record of attempts at the start of each call',
    file,
    find: `  return (next) => async (request, context) => {
    let mayHave = false
`,
    replace: `  let mayHave: boolean
  return (next) => async (request, context) => {
    mayHave = false
`,
    caughtBy: 'is not affected by a call that runs between two of its attempts',
  },
  {
    name: 'treats an attempt as definite unless it fails with an indefinite RpcError',
    file,
    find: 'mayHave ||= mayHaveHappened(error)',
    replace: 'mayHave ||= error instanceof RpcError && error.mayHaveHappened',
    caughtBy: 'may have taken effect if any attempt may have, not only the last',
  },
]
