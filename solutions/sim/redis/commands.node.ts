/** The engine's commands, with additions and corrections. `test/sim/redis-cases.ts` compares the result with redis-server. */
import { createHash } from 'node:crypto'
import {
  type CommandDefinition,
  CommandExecutor,
  createRedisCommandRegistry,
  createTransactionPolicy,
  defineCommand,
  RedisResult,
  RedisValue,
  t,
} from 'js-redis-server/core'

/** Hooks that run before and after each command. */
export type ExecutionPolicy = ReturnType<typeof createTransactionPolicy>

const SCAN_COUNT = 10
const STORING = ['zunionstore', 'zinterstore', 'zdiffstore', 'sunionstore', 'sinterstore', 'sdiffstore']
const RIGHT_LEFT = ['RIGHT', 'LEFT'].map((word) => Buffer.from(word))

const ADDED = [
  defineCommand({
    name: 'echo',
    schema: t.bulk(),
    flags: ['fast'],
    keys: () => [],
    execute: (text) => RedisResult.create(RedisValue.bulkString(text)),
  }),
  defineCommand({
    name: 'brpoplpush',
    schema: t.object({ from: t.key(), to: t.key(), timeout: t.bulk() }),
    flags: ['write', 'noscript'],
    keys: ({ from, to }) => [from, to],
    execute: ({ from, to, timeout }, context) => {
      const { definition, args } = context.executor.plan('blmove', [from, to, ...RIGHT_LEFT, timeout])
      return definition.execute(args, context)
    },
  }),
]

/** The engine has this policy too, but doesn't export it. */
const SUBSCRIBED_MODE: ExecutionPolicy = {
  name: 'subscribed mode',
  beforeExecute: ({ definition, flags }, { session }) => {
    if (!session.usesSubscribedReplyMode || flags.includes('subscribed')) return undefined
    const allowed = '(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET'
    return RedisResult.error(`Can't execute '${definition.name}': only ${allowed} are allowed in this context`, 'ERR')
  },
}

type Correction = (command: CommandDefinition) => Partial<CommandDefinition>

/** Any user and password are accepted, and the client ID in `HELLO` does not depend on earlier runs. */
const CORRECTIONS: Readonly<Record<string, Correction>> = {
  auth: () => ({ execute: () => RedisResult.ok() }),
  hello: ({ execute, schema }) => ({
    schema: t.custom((words, index, context) => {
      const isUser = (at: number) => /^auth$/i.test(String(words[at - 1]))
      const asDefault = words.map((word, at) => (isUser(at) ? Buffer.from('default') : word))
      return schema.parse(asDefault, index, context)
    }),
    execute: (args, context) => {
      const value = replyOf(execute(args, context))
      const fields = value.kind === 'map' ? value.entries.flat() : itemsOf(value)
      const id = fields[fields.findIndex((field) => textOf(field) === 'id') + 1]
      if (id?.kind === 'integer') id.value = Number(context.session.id)
      return RedisResult.create(value)
    },
  }),
  xpending: ({ execute }) => ({
    execute: (args, context) => {
      const value = replyOf(execute(args, context))
      const [total, , , consumers] = itemsOf(value)
      // In the summary, Redis gives each consumer's count as a string.
      for (const [, count] of total?.kind === 'integer' ? itemsOf(consumers).map(itemsOf) : [])
        if (count?.kind === 'integer') Object.assign(count, RedisValue.bulkString(Buffer.from(String(count.value))))
      return RedisResult.create(value)
    },
  }),
  xadd: acceptExactTrimming,
  xtrim: acceptExactTrimming,
  ...Object.fromEntries(STORING.map((name) => [name, replaceDestination])),
  scan: stableScan,
  hscan: stableScan,
  sscan: stableScan,
  zscan: stableScan,
}

/** Returns an executor that applies `policies` to each command, including those of scripts. */
export function createExecutor(policies: readonly ExecutionPolicy[]): CommandExecutor {
  const registry = createRedisCommandRegistry(ADDED)
  for (const command of registry.getAll()) registry.override({ ...command, ...CORRECTIONS[command.name]?.(command) })
  return new CommandExecutor({ registry, policies: [SUBSCRIBED_MODE, ...policies, createTransactionPolicy()] })
}

/** The engine rejects the optional `=` in `MAXLEN = 100`. */
function acceptExactTrimming({ schema }: CommandDefinition): Partial<CommandDefinition> {
  return {
    schema: t.custom((words, index, context) => {
      const at = index + (/^nomkstream$/i.test(String(words[index + 1])) ? 3 : 2)
      const hasSign = /^(?:maxlen|minid)$/i.test(String(words[at - 1])) && String(words[at]) === '='
      const { value, nextIndex } = schema.parse(hasSign ? words.toSpliced(at, 1) : words, index, context)
      return { value, nextIndex: nextIndex + Number(hasSign) }
    }),
  }
}

/** The engine updates the destination, which keeps its type and TTL. Redis replaces it, once it has read the sources. */
function replaceDestination({ execute }: CommandDefinition): Partial<CommandDefinition> {
  return {
    execute: (args, context) => {
      const db = Object.create(context.db)
      for (const method of ['updateSet', 'updateSortedSet'] as const) {
        db[method] = (key: Buffer, update: () => unknown) => {
          context.db.delete(key)
          return context.db[method](key, update)
        }
      }
      return execute(args, { ...context, db })
    },
  }
}

/**
 * The engine's cursor is an index, so a loop that deletes what it has scanned would skip elements. Here the elements are
 * ordered by their hashes, and the cursor is the next hash.
 */
function stableScan({ name, execute }: CommandDefinition): Partial<CommandDefinition> {
  return {
    execute: (args, context) => {
      const { cursor, count = SCAN_COUNT, noValues } = Object(args)
      const all = itemsOf(itemsOf(replyOf(execute({ ...Object(args), cursor: 0n, count: Infinity }, context)))[1])
      const width = name === 'zscan' || (name === 'hscan' && !noValues) ? 2 : 1
      const rest = all
        .flatMap((item, at) => (at % width === 0 ? [{ hash: hashOf(item), items: all.slice(at, at + width) }] : []))
        .filter(({ hash }) => hash >= cursor)
        .sort((left, right) => left.hash - right.hash)
      const next = RedisValue.bulkString(Buffer.from(String(rest[count]?.hash ?? 0)))
      const page = RedisValue.array(rest.slice(0, count).flatMap(({ items }) => items))
      return RedisResult.create(RedisValue.array([next, page]))
    },
  }
}

function hashOf(value: RedisValue): number {
  return createHash('sha1').update(textOf(value)).digest().readUIntBE(0, 6)
}

function replyOf(result: unknown): RedisValue {
  if (result instanceof RedisResult) return result.value
  throw new TypeError('js-redis-server answered a synchronous command asynchronously')
}

function itemsOf(value: RedisValue | undefined): readonly RedisValue[] {
  return value?.kind === 'array' ? value.items : []
}

function textOf(value: RedisValue): string {
  return value.kind === 'bulk-string' ? (value.value?.toString('latin1') ?? '') : ''
}
