/** `SET key value` with all its options. */
import type { Answer, Lifetime, Precondition, Step } from '#key-value-service/operation'
import { nameOf, type Plan, replyTo } from '#key-value-service/redis/handler'
import { isTimeUnit, parsePositiveTtl, type TimeUnit } from '#key-value-service/redis/ttl-arguments'
import type { Command } from '#networking/resp/command-reader'
import { errorReply, NULL, OK, type Reply } from '#networking/resp/reply'

const NONE = new Uint8Array(0)

/** Handles `SET`. The `IFEQ` option is compare-and-set, as in Valkey 8.1 and Redis 8.4. */
export function set(command: Command): Plan {
  const [, key = NONE, value = NONE] = command
  if (command.length === 3) return { kind: 'update', update: { kind: 'set', key, value } }
  const options = setOptionsOf(command)
  if (typeof options === 'string') return { kind: 'reply', reply: errorReply(options) }
  const { condition, unit, amount } = options
  const lifetime = unit === undefined || unit === 'keepttl' ? FOREVER : parsePositiveTtl(unit, amount ?? NONE, 'set')
  if (typeof lifetime === 'string') return { kind: 'reply', reply: errorReply(lifetime) }
  const isPlain = options.returnsOld === undefined && unit !== 'keepttl' && lifetime.kind !== 'until'
  if (!isPlain) return setInTransaction(key, value, options, lifetime)
  const more = {
    ...(condition === undefined ? {} : { condition }),
    ...(lifetime.kind === 'lasting' ? { expiresAfterMs: lifetime.ms } : {}),
  }
  return { kind: 'update', update: { kind: 'set', key, value, ...more } }
}

const FOREVER: Lifetime = { kind: 'forever' }

/** Plans a `SET` that needs several steps as a transaction: read the old value, write the new one, set the TTL. */
function setInTransaction(key: Uint8Array, value: Uint8Array, options: SetOptions, lifetime: Lifetime): Plan {
  const { condition, returnsOld, unit } = options
  const readOld: readonly Step[] = returnsOld ? [{ kind: 'get', key }] : []
  const steps: Step[] = [...readOld, { kind: unit === 'keepttl' ? 'replace' : 'set', key, value }]
  if (lifetime.kind !== 'forever') steps.push({ kind: 'expire', key, lifetime, only: [] })
  const guards = condition === undefined ? [] : [{ key, condition }]
  return {
    kind: 'update',
    update: { kind: 'transaction', guards, steps, otherwise: readOld },
    reply: returnsOld ? firstReply : doneReply,
  }
}

/** The reply to the first step of a transaction. */
export function firstReply(answer: Answer): Reply {
  const first = answer.kind === 'transaction' ? answer.answers[0] : undefined
  return first === undefined ? NULL : replyTo(first)
}

function doneReply(answer: Answer): Reply {
  return answer.kind === 'transaction' && answer.isHeld ? OK : firstReply(answer) // nil, or the guard's refusal
}

/**
 * The options after the key and value of `SET`:
 * `[NX | XX | IFEQ value] [GET] [EX seconds | PX ms | EXAT seconds | PXAT ms | KEEPTTL]`.
 */
interface SetOptions {
  readonly condition?: Precondition
  /** The `GET` option: reply with the previous value. */
  readonly returnsOld?: true
  readonly unit?: TimeUnit | 'keepttl'
  /** The unparsed argument of the TTL option. */
  readonly amount?: Uint8Array
}

/** Redis options that this service does not support. */
const UNSUPPORTED: ReadonlySet<string> = new Set(['ifne', 'ifdeq', 'ifdne'])

/**
 * Parses the options of `SET`, or returns an error message. As in Redis, an option may be repeated, but not combined
 * with a conflicting one.
 */
function setOptionsOf(command: Command): SetOptions | string {
  let options: SetOptions = {}
  for (let at = 3; at < command.length; at++) {
    const name = nameOf(command[at])
    const argument = command[at + 1]
    const { condition, unit = name } = options
    if (name === 'nx' && (condition ?? ABSENT) === ABSENT) options = { ...options, condition: ABSENT }
    else if (name === 'xx' && (condition ?? PRESENT) === PRESENT) options = { ...options, condition: PRESENT }
    else if (name === 'get') options = { ...options, returnsOld: true }
    else if (name === 'keepttl' && unit === name) options = { ...options, unit: name }
    else if (name === 'ifeq' && condition === undefined && argument !== undefined) {
      options = { ...options, condition: { kind: 'equal', value: argument } }
      at++
    } else if (isTimeUnit(name) && unit === name && argument !== undefined) {
      options = { ...options, unit: name, amount: argument }
      at++
    } else return UNSUPPORTED.has(name) ? `SET ${name.toUpperCase()} is not supported here` : 'syntax error'
  }
  return options
}

const ABSENT: Precondition = { kind: 'absent' }
const PRESENT: Precondition = { kind: 'present' }
