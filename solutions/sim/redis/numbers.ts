/**
 * The engine reads many arguments with JavaScript's `Number`, so it disagrees with Redis about words such as `Infinity`, `01`
 * and the empty string. This module rewrites those arguments into words that the engine reads as Redis reads the original.
 */

type Words = readonly string[]
type Rewrite = (words: Words) => Words

/** Neither Redis nor the engine accepts this as a number. */
const INVALID = 'nan'
const INTEGER = /^(?:0|-?[1-9]\d*)$/
const FINITE = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$|^0x[\da-f]+$/i
const INFINITE = /^[+-]?inf(?:inity)?$/i
const ZADD_OPTION = /^(?:nx|xx|gt|lt|ch|incr)$/i

const REWRITES: Readonly<Record<string, Rewrite>> = {
  zadd: (words) => {
    const first = words.findIndex((word, at) => at > 0 && !ZADD_OPTION.test(word))
    return words.map((word, at) => (first > 0 && at >= first && (at - first) % 2 === 0 ? score(word) : word))
  },
  zincrby: (words) => rewrite(words, 1, 1, score),
  'zcount zremrangebyscore zrangebyscore zrevrangebyscore': (words) => limit(rewrite(words, 1, 2, bound)),
  'zrangebylex zrevrangebylex': limit,
  zrange: range,
  zrangestore: ([destination = '', ...words]) => [destination, ...range(words)],
  'zunion zinter': weights,
  'zunionstore zinterstore': ([destination = '', ...words]) => [destination, ...weights(words)],
  'zpopmin zpopmax zrandmember': (words) => rewrite(words, 1, 1, integer),
  'sintercard zintercard': (words) => option(rewrite(words, 0, 1, integer), 'limit', Number(words[0]) + 1, 1, integer),
  'xrange xrevrange': (words) => option(words, 'count', 3, 1, integer),
  'xclaim xautoclaim': (words) => rewrite(words, 3, 1, integer),
  xread: (words) => {
    const end = indexOf(words, 'streams', 0)
    return words.map((word, at) => (at < end && at % 2 === 1 ? integer(word) : word))
  },
  'blpop brpop bzpopmin bzpopmax blmove': (words) => rewrite(words, words.length - 1, 1, timeout),
  'blmpop bzmpop': (words) => rewrite(words, 0, 1, timeout),
}

/** The rewrites by the name of their command. */
export const NUMBER_REWRITES: ReadonlyMap<string, Rewrite> = new Map(
  Object.entries(REWRITES).flatMap(([names, each]) => names.split(' ').map((name) => [name, each])),
)

function integer(word: string): string {
  return INTEGER.test(word) ? word : INVALID
}

function timeout(word: string): string {
  return FINITE.test(word) ? word : INVALID
}

function score(word: string): string {
  if (INFINITE.test(word)) return word.startsWith('-') ? '-inf' : '+inf'
  return FINITE.test(word) ? word : INVALID
}

/** In the bound of a range, Redis also skips leading spaces, and reads an empty string as 0. */
function bound(word: string): string {
  const mark = word.startsWith('(') ? '(' : ''
  return mark + (word === mark ? '0' : score(word.slice(mark.length).trimStart()))
}

function range(words: Words): Words {
  if (indexOf(words, 'bylex', 3) >= 0) return limit(words)
  return limit(rewrite(words, 1, 2, indexOf(words, 'byscore', 3) < 0 ? integer : bound))
}

function limit(words: Words): Words {
  return option(words, 'limit', 3, 2, integer)
}

function weights(words: Words): Words {
  const keys = Number(words[0])
  return option(words, 'weights', keys + 1, keys, score)
}

/** Rewrites the `count` values of an option, whose name is at the position `from` or later. */
function option(words: Words, name: string, from: number, count: number, change: (word: string) => string): Words {
  const at = indexOf(words, name, from)
  return at < 0 ? words : rewrite(words, at + 1, count, change)
}

function rewrite(words: Words, from: number, count: number, change: (word: string) => string): Words {
  return words.map((word, at) => (at >= from && at < from + count ? change(word) : word))
}

function indexOf(words: Words, name: string, from: number): number {
  return words.findIndex((word, at) => at >= from && word.toLowerCase() === name)
}
