/** Corrections of the commands for connections, keys, and all types but streams. */
import { createHash } from 'node:crypto'
import { RedisCommandError, RedisResult, RedisValue } from 'js-redis-server/core'
import {
  type Call,
  type Correction,
  encodeWord,
  forAll,
  integerReply,
  isMissing,
  itemsOf,
  numberOf,
  replyOf,
  textOf,
} from '#sim/redis/correction.node'
import { formatSum, parseLongDouble } from '#sim/redis/long-double'

const SCAN_COUNT = 10
/** A pattern of `SORT` that names no key of a real program. */
const NO_KEY_PATTERN = encodeWord('\0no key\0*')

/** The corrections by the name of their command. */
export const COMMAND_CORRECTIONS: Readonly<Record<string, Correction>> = {
  auth: () => RedisResult.ok(),
  hello,
  // Redis looks for the key before it reads the number.
  lindex: (call) => (isMissing(call) ? RedisResult.nil() : undefined),
  getex: (call) =>
    isMissing(call) && /^[ep]x(?:at)?$/i.test(call.words.slice(1, -1).join()) ? RedisResult.nil() : undefined,
  // An end before the start of the string means its first byte.
  ...forAll('getrange substr', ({ words, run }) => {
    const isBefore =
      /^-[1-9]\d*$/.test(words[2] ?? '') && !(Number(words[1]) < 0 && Number(words[1]) > Number(words[2]))
    return isBefore && -Number(words[2]) > numberOf(run(words.slice(0, 1), 'strlen'))
      ? run(words.with(2, '0'))
      : undefined
  }),
  // A write that changes nothing doesn't abort a transaction that watches the key.
  smove: ({ words: [from = '', to, member = ''], run }) => (from === to ? run([from, member], 'sismember') : undefined),
  setbit: ({ words: [key = '', offset = '', bit], run }) => {
    const old = numberOf(run([key, offset], 'getbit'))
    return String(old) === bit && Number(offset) < 8 * numberOf(run([key], 'strlen')) ? integerReply(old) : undefined
  },
  // Without a `*`, a pattern finds nothing. The engine would read the key of that name.
  ...forAll('sort sort_ro', ({ parse, context }) => {
    const { args, execute } = parse()
    const get = Object(args).get.map((pattern: Buffer) => (/^#$|\*/.test(String(pattern)) ? pattern : NO_KEY_PATTERN))
    return execute({ ...Object(args), get }, context)
  }),
  ...forAll('incrbyfloat hincrbyfloat', addLongDoubles),
  ...forAll('rpoplpush lmove blmove', keepTtlOfRotatedList),
  ...forAll('sunionstore sinterstore sdiffstore zunionstore zinterstore zdiffstore', replaceDestination),
  ...forAll('scan hscan sscan zscan', stableScan),
}

/** Any user and password are accepted, and the client ID does not depend on earlier runs. */
function hello({ words, context, run }: Call): RedisResult {
  const value = replyOf(run(words.map((word, at) => (/^auth$/i.test(words[at - 1] ?? '') ? 'default' : word))))
  const fields = value.kind === 'map' ? value.entries.flat() : itemsOf(value)
  const id = fields[fields.findIndex((field) => textOf(field) === 'id') + 1]
  if (id?.kind === 'integer') id.value = Number(context.session.id)
  return RedisResult.create(value)
}

/** The engine adds doubles, which have fewer digits and a smaller range. */
function addLongDoubles({ name, words, context: { db }, run }: Call): RedisResult {
  const [key, field, isHash] = [encodeWord(words[0]), encodeWord(words[1]), name === 'hincrbyfloat']
  const old = replyOf(run(words.slice(0, -1), isHash ? 'hget' : 'get'))
  const texts = [old.kind === 'bulk-string' && old.value !== null ? textOf(old) : '0', words.at(-1) ?? '']
  const [value, increment] = texts.map(parseLongDouble)
  const sum = value && increment && formatSum(value, increment)
  if (sum === undefined) {
    if ((value && increment) || texts.some((text) => /^[+-]?inf(?:inity)?$/i.test(text)))
      throw new RedisCommandError('increment would produce NaN or Infinity')
    throw new RedisCommandError(isHash && increment ? 'hash value is not a float' : 'value is not a valid float')
  }
  const bytes = encodeWord(sum)
  if (isHash) db.updateHash(key, (hash) => hash.setField(field, bytes, { forceDirty: true, keepTtl: true }))
  else db.setString(key, bytes, { keepTtl: true })
  return RedisResult.create(RedisValue.bulkString(bytes))
}

/** When a list's only element moves to the same list, the engine deletes the key and creates it again. */
function keepTtlOfRotatedList({ words: [from, to], context: { db }, run }: Call): ReturnType<Correction> {
  const ttl = from === to ? db.getExpiration(encodeWord(from)) : undefined
  if (ttl?.kind !== 'expires') return undefined
  const result = run()
  if (db.getExpiration(encodeWord(from)).kind === 'persistent') db.expire(encodeWord(from), ttl.expiresAt)
  return result
}

/** The engine updates the destination, which keeps its type and TTL. Redis replaces it, once it has read the sources. */
export function replaceDestination({ context, parse }: Call): ReturnType<Correction> {
  const { args, execute } = parse()
  const db = Object.create(context.db)
  for (const method of ['updateSet', 'updateSortedSet'] as const) {
    db[method] = (key: Buffer, update: () => unknown) => {
      context.db.delete(key)
      return context.db[method](key, update)
    }
  }
  return execute(args, { ...context, db })
}

/**
 * The engine's cursor is an index, so a loop that deletes what it has scanned would skip elements. Here the elements are
 * ordered by their hashes, and the cursor is the next hash.
 */
function stableScan({ name, parse, context }: Call): RedisResult {
  const { args, execute } = parse()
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
}

function hashOf(value: RedisValue): number {
  return createHash('sha1').update(textOf(value)).digest().readUIntBE(0, 6)
}
