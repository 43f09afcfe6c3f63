/** Corrections of the commands for streams. */
import {
  InvalidStreamIdError,
  RedisCommandError,
  RedisResult,
  RedisValue,
  StreamIdNotGreaterThanZeroError,
} from 'js-redis-server/core'
import {
  type Call,
  type Correction,
  encodeWord,
  forAll,
  integerReply,
  isMissing,
  itemsOf,
  replyOf,
  textOf,
} from '#sim/redis/correction.node'

/** Redis's default for `stream-node-max-entries`. */
const NODE_ENTRIES = 100
const BOUND = /^(?:[-+]|\(?\d+(?:-\d+)?)$/
/** With `NOMKSTREAM`, the engine doesn't look at the ID if the stream is missing. */
const ZERO_ID = /^nomkstream (?:(?:maxlen|minid) (?:[=~] )?[\d-]+ )?0(?:-0)? /i
const NO_KEY =
  'The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.'

/** The corrections by the name of their command. */
export const STREAM_CORRECTIONS: Readonly<Record<string, Correction>> = {
  xadd: (call) => {
    if (ZERO_ID.test(call.words.slice(1, 8).join(' '))) throw new StreamIdNotGreaterThanZeroError()
    return trim(call)
  },
  xtrim: trim,
  xinfo: sortByName,
  xack: (call) => (groupOf(call, call.words[0], call.words[1]) === undefined ? integerReply(0) : undefined),
  xgroup: ({ words: [action = '', key], context, parse }) => {
    parse()
    if (!/^create$/i.test(action) && context.db.getType(encodeWord(key)) === null) throw new RedisCommandError(NO_KEY)
    return undefined
  },
  xdel: (call) => (isMissing(call) ? integerReply(0) : undefined),
  ...forAll('xrange xrevrange', range),
  // A negative count means no limit.
  xread: ({ words, run }) => run(/^count$/i.test(words[0] ?? '') && Number(words[1]) < 0 ? words.with(1, '0') : words),
  xreadgroup: countRedeliveries,
  xclaim: forceClaim,
  xautoclaim: ({ words, run }) => {
    if (words.some((word, at) => at > 5 && word === '0')) throw new RedisCommandError('COUNT must be > 0')
    return run(words[4] === '-' ? words.with(4, '0') : words)
  },
  xpending: ({ run }) => {
    const value = replyOf(run())
    const [total, , , consumers] = itemsOf(value)
    if (total?.kind !== 'integer' || consumers?.kind !== 'array') return RedisResult.create(value)
    // In the summary, Redis sorts the consumers, and gives their counts as strings.
    consumers.items.sort((left, right) => (textOf(itemsOf(left)[0]) < textOf(itemsOf(right)[0]) ? -1 : 1))
    for (const [, count] of consumers.items.map(itemsOf))
      if (count?.kind === 'integer') Object.assign(count, RedisValue.bulkString(Buffer.from(String(count.value))))
    return RedisResult.create(value)
  },
}

/** Returns the stream itself, which `getStream` would copy. A missing key counts as an empty stream. */
function streamOf({ context }: Call, key: string | undefined) {
  return context.db.updateStream(encodeWord(key), ({ value }) => value)
}

function groupOf(call: Call, key: string | undefined, name: string | undefined) {
  return streamOf(call, key).groups.get(encodeWord(name).toString('hex'))
}

/** Redis lists groups and consumers in the order of their names. The engine's maps have the names in hexadecimal as keys. */
function sortByName(call: Call): undefined {
  const sort = <T>(map: Map<string, T>) => {
    for (const [name, value] of [...map].sort(([left], [right]) => (left < right ? -1 : 1)))
      if (map.delete(name)) map.set(name, value)
  }
  if (call.words.length < 2) return
  const { groups } = streamOf(call, call.words[1])
  sort(groups)
  for (const { consumers } of groups.values()) sort(consumers)
}

/** The engine ignores the bounds of a missing stream, and a count that isn't positive. */
function range(call: Call): ReturnType<Correction> {
  const { words, run } = call
  const result = run()
  if (!words.slice(1, 3).every((word) => BOUND.test(word))) throw new InvalidStreamIdError()
  return Number(words[4]) <= 0 && !isMissing(call) ? RedisResult.create(RedisValue.nullArray()) : result
}

/** When a consumer reads its pending entries again, Redis counts a delivery, and resets their idle time. */
function countRedeliveries(call: Call): ReturnType<Correction> {
  const { group, streams }: { group: Buffer; streams: { key: Buffer; id: unknown }[] } = Object(call.parse().args).args
  const reread = streams.filter(({ id }) => id !== '>').map(({ key }) => key.toString('latin1'))
  if (reread.length === 0) return undefined
  const value = replyOf(call.run())
  for (const [key, entries] of value.kind === 'map-pairs' ? value.entries : []) {
    if (!reread.includes(textOf(key))) continue
    for (const [id, fields] of itemsOf(entries).map(itemsOf)) {
      const pending = groupOf(call, textOf(key), group.toString('latin1'))?.pending.get(textOf(id))
      if (pending === undefined || fields?.kind !== 'array') continue // the entry has been deleted
      pending.deliveryCount++
      pending.deliveredAt = Date.now()
    }
  }
  return RedisResult.create(value)
}

/** In Redis, an entry that `FORCE` makes pending has been delivered once, and is claimed whatever the minimum idle time. */
function forceClaim(call: Call): undefined {
  const [key, groupName] = call.words
  const [stream, group] = [streamOf(call, key), groupOf(call, key, groupName)]
  if (group === undefined)
    throw new RedisCommandError(`No such key '${key}' or consumer group '${groupName}'`, 'NOGROUP')
  const { force, ids }: { force: boolean; ids: { ms: bigint; seq: bigint }[] } = Object(call.parse().args).args
  for (const id of force ? ids : []) {
    const name = `${id.ms}-${id.seq}`
    if (!group.pending.has(name) && stream.entries.some((each) => each.id.ms === id.ms && each.id.seq === id.seq))
      group.pending.set(name, { id, consumerId: '', deliveredAt: Number.NEGATIVE_INFINITY, deliveryCount: 1 })
  }
}

/** The engine rejects the `=` in `MAXLEN = 100`. With `~`, Redis removes only whole nodes, and the engine single entries. */
function trim(call: Call): ReturnType<Correction> {
  const { name, words, run } = call
  const at = /^nomkstream$/i.test(words[1] ?? '') ? 2 : 1
  const [key = '', strategy = '', sign, threshold = '', option = '', limit] = [words[0], ...words.slice(at)]
  if (!/^(?:maxlen|minid)$/i.test(strategy)) return undefined
  if (sign === '=') return run(words.toSpliced(at + 1, 1))
  if (sign !== '~') return undefined
  call.parse()
  const hasLimit = /^limit$/i.test(option)
  const added = name === 'xadd' ? run(words.toSpliced(at, hasLimit ? 5 : 3)) : undefined
  const { length } = streamOf(call, key).entries
  const kept = /^maxlen$/i.test(strategy)
    ? Number(threshold)
    : itemsOf(replyOf(run([key, threshold, '+'], 'xrange'))).length
  const excess = Math.min(Math.max(0, length - kept), hasLimit ? Number(limit) || Infinity : 100 * NODE_ENTRIES)
  const removed = excess === length ? length : excess - (excess % NODE_ENTRIES)
  if (removed > 0) run([key, 'maxlen', String(length - removed)], 'xtrim')
  return added ?? integerReply(removed)
}
