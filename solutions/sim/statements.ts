/** How the statements and commands fared in the stores. A service may hide their errors behind a status of 200. */
import type { Topology } from '#sim/faults/fault'
import type { Sent } from '#sim/report/timeline'

/** A statement or command that failed without faults, and succeeded in no run. */
export interface FailingStatement {
  readonly host: string
  readonly store: string
  /** Its short form, such as `INSERT orders`. */
  readonly statement: string
  readonly error: string
  /** Whether it is a write that the schema rules out, whatever the data. */
  readonly isBroken: boolean
}

/** The group is PostgreSQL's SQLSTATE. */
const SQL_ERROR = /^#\d+ (?:ERROR|FATAL) (\w{5}): /
const REDIS_ERROR = /^(?:ERR|WRONGTYPE|EXECABORT|NOGROUP|CROSSSLOT) /
/** A conflict, a timeout, the consequence of an earlier error, or an object that exists already. */
const EXPECTED_STATE = /^(?:40...|55P03|57...|25P02|42P0[467]|42701|42710|42723)$/
/** A constraint or a trigger has refused the data, which may be what the test is about. */
const REFUSAL_STATE = /^(?:23(?!502)...|P0001)$/
/** Libraries send these to find out what a server can do. Unknown commands have a rule of their own. */
const PROBE = /^(?:CONFIG|CLUSTER|MODULE|ROLE|READONLY|READWRITE|MEMORY|SCRIPT)\b/
const UNSUPPORTED =
  /^ERR (?:unknown (?:sub)?command '|Unknown Redis command called from script|Malformed function registration|.* is not supported here)/
const SQL_WRITE = /^(?:INSERT|UPDATE|DELETE|MERGE)\b/

/** A store that lacks such a command also lacks those that read its data, and a host that tried one would fail the test. */
export const WRITE_ONLY_COMMAND: RegExp = /^(?:S?PUBLISH|PFADD|[LR]PUSHX?|LTRIM|SADD|ZADD|ZINCRBY|GEOADD|SETBIT)$/i

/** Returns the command that a store's reply rejects as unknown, unless it is only a probe. */
export function unsupportedCommand({ text, answers = '' }: Sent): string | undefined {
  if (!UNSUPPORTED.test(text) || PROBE.test(answers)) return undefined
  return (
    /^ERR (.*) is not supported here$/.exec(text)?.[1] ??
    (/subcommand|from script/.test(text) ? answers : answers.split(' ')[0])
  )
}

export class Statements {
  readonly #topology: Topology
  readonly #failing = new Map<string, FailingStatement & { readonly isRefusal: boolean }>()
  #hasWritten = false
  #isUsed = false

  /** Takes the errors from messages that no fault has disturbed. Call `add` for their run too. */
  constructor(undisturbed: readonly Sent[], topology: Topology, clientsStartMs: number) {
    this.#topology = topology
    for (const reply of this.#repliesOf(undisturbed)) {
      const { from: store, to: host, text, answers: statement = '', atMs } = reply
      const state = SQL_ERROR.exec(text)?.[1] ?? ''
      const isWrite = SQL_WRITE.test(statement)
      const isRefusal = REFUSAL_STATE.test(state)
      // While it starts, a service may look for a table that it has yet to create, or insert rows that exist.
      const isStartUp = atMs < clientsStartMs && (!isWrite || isRefusal)
      const isExpected = EXPECTED_STATE.test(state) || PROBE.test(statement) || UNSUPPORTED.test(text)
      if (!isError(text) || isStartUp || isExpected || !topology.servers.includes(host)) continue
      const [error, isBroken] = [text.replace(/^#\d+ /, ''), isWrite && state.startsWith('42')]
      if (!this.#failing.has(keyOf(reply)))
        this.#failing.set(keyOf(reply), { host, store, statement, error, isBroken, isRefusal })
    }
  }

  /** Clears the statements that succeed in a run. */
  add(messages: readonly Sent[]): void {
    const { nodes, servers, clients } = this.#topology
    this.#isUsed ||= messages.some(
      ({ from, to }) => nodes.includes(to) && (servers.includes(from) || clients.includes(from)),
    )
    if (this.#failing.size === 0) return
    for (const reply of this.#repliesOf(messages)) {
      if (isError(reply.text) || !servers.includes(reply.to)) continue
      this.#failing.delete(keyOf(reply))
      this.#hasWritten ||= SQL_WRITE.test(reply.answers ?? '')
    }
  }

  /** Whether a server or a client has sent any store a request. */
  get isUsed(): boolean {
    return this.#isUsed
  }

  get failing(): readonly FailingStatement[] {
    return [...this.#failing.values()].filter(({ isRefusal }) => !(isRefusal && this.#hasWritten))
  }

  #repliesOf(messages: readonly Sent[]): readonly Sent[] {
    return messages.filter(({ from, answers }) => answers !== undefined && this.#topology.nodes.includes(from))
  }
}

function isError(text: string): boolean {
  return SQL_ERROR.test(text) || REDIS_ERROR.test(text)
}

/** A Redis command is identified by its name and its key's prefix, and a script by its title. */
function keyOf({ shape, answers = '' }: Sent): string {
  return shape ?? (answers.startsWith('EVAL') ? answers.replace(/^\S+/, '') : answers.replace(/[:\d].*/, ''))
}
