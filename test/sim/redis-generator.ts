/** Generates commands, transactions and scripts, with the arguments that programs pass on purpose and by mistake. */
import { Random } from '#message-passing/random'

/** A command, with one character per byte. */
export type Command = readonly string[]

/** What each capital letter in a template stands for. `S L H E Z X` are keys of one type, and `K` is any key. */
const WORDS: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries([...'SLHEZX'].map((type) => [type, [`${type}1`, `${type}1`, `${type}2`, `${type}3`]])),
  K: ['S1', 'S2', 'L1', 'H1', 'E1', 'Z1', 'X1', 'none'],
  V: ['a', 'a', 'b', 'b', 'c', 'B', '1', '10', '', '\xff\x00', '\xc3\xa9'],
  N: ['0', '0', '1', '1', '2', '3', '-1', '-1', '-2', '7', '-7', '100'],
  C: ['1', '1', '2', '3', '10', '0'],
  I: ['1', '-3', '1893456000123', '9007199254740993', '9223372036854775807', '-9223372036854775808'],
  F: '0 1 2 -1 2.5 0.1 1e3 1893456000123 7755428659200001 inf -inf +inf Infinity -Infinity'.split(' '),
  D: ['1', '-2', '0.5', '0.25', '1e3', '0.1', '0.2'],
  R: '0 1 (1 2 (2.5 5 -inf -inf +inf +inf inf Infinity -Infinity (-inf (Infinity'.split(' '),
  A: ['-', '-', '+', '+', '[a', '(a', '[b', '(c', '['],
  T: ['1000000', '1000000', '100000000', '0', '-1'],
  W: ['4000000000000', '5000000000000', '1'],
  J: '0 1 2 1-1 2-0 2-1 3-1 3-2 9-0 0-0'.split(' '),
  B: '- - + + 1 2 2-1 (1-1 (2 (3-1 9'.split(' '),
  G: ['g', 'g', 'g', 'h'],
  P: ['*', 'a*', '?1', '[a-c]', '[^a]*', '\\a', 'S*'],
}
const KEY = /^[A-Z]\d$/
/** What a careless program passes in place of an argument. */
const MISTAKES = [
  '',
  ' 1',
  '1 ',
  '1.5',
  '-1',
  '0',
  '01',
  '+1',
  '1e2',
  'NaN',
  'undefined',
  'Infinity',
  '0b1',
  'L1',
  'S1',
]

/** `[…]` is optional, `a/b` is a choice, and `_` joins the words of a choice. */
const COMMANDS = `get S|set K V [nx/xx] [get] [ex_T/px_T/pxat_W/keepttl]|setnx K V|setex K T V|psetex K T V|getset S V|getdel S
  getex S [ex_T/pxat_W/persist]|mget K K|mset K V [K_V]|msetnx S V S V|append S V|strlen S|getrange S C N|setrange S C V
  incr S|decr S|incrby S I|decrby S I|incrbyfloat S D|set S I|setbit S C 0/1|getbit S C|bitcount S [C_N]|bitpos S 0/1 [C]
  del K [K]|unlink K|exists K K|type K|touch K|rename K K|renamenx K K|copy K K [replace]|keys P|dbsize|persist K|move K 1
  expire/pexpire K T [nx/xx]|expireat/pexpireat K W [nx/xx/gt/lt]|ttl/pttl/expiretime/pexpiretime none|ping [V]|echo V
  lpush/rpush/lpushx/rpushx L V [V]|lpop/rpop L [C]|llen L|lrange L N N|lindex L N|lset L N V|lrem L N V|ltrim L N N
  linsert L before/after V V|lpos L V [rank_N] [count_C] [maxlen_C]|rpoplpush L L/K|lmove L L/K left/right left/right
  lmpop 2 L L left/right [count_C]|sort L/E/Z [limit_N_N] [desc] alpha [store_K]|sort L2/E2 [by_nosort/desc] [get_#]
  hset/hmset H V V/I [V_V]|hsetnx H V V|hget/hexists/hstrlen H V|hmget/hdel H V V|hgetall/hkeys/hvals/hlen H|hincrby H V I
  hincrbyfloat H V D|sadd/srem E V [V]|smembers/scard E|sismember E V|smismember E V V|smove E E/K V|spop/srandmember E3 [C]
  sinter/sunion/sdiff E E/K|sinterstore/sunionstore/sdiffstore K E E|sintercard 2 E E [limit_C]|hrandfield/zrandmember none [N]
  zadd Z [nx/xx] [gt/lt] [ch] F V [F_V]|zadd Z [nx/xx/gt] incr F V|zincrby Z F V|zrem/zmscore Z V V|zscore/zrank/zrevrank Z V
  zcard Z|zcount/zremrangebyscore Z R R|zrange Z N N [rev] [withscores]|zrevrange Z N N [withscores]|zremrangebyrank Z N N
  zrangebyscore/zrevrangebyscore Z R R [withscores] [limit_N_N]|zrange Z R R byscore [rev] [limit_N_N] [withscores]
  zrangebylex/zrevrangebylex Z2 A A [limit_N_N]|zlexcount/zremrangebylex Z2 A A|zpopmin/zpopmax Z [C]|zmpop 2 Z Z min/max [count_C]
  zrangestore K Z N_N/R_R_byscore|zunionstore/zinterstore K 2 Z Z/E [weights_F_N] [aggregate_min/aggregate_max]|zdiffstore K 2 Z Z
  zunion/zinter/zdiff 2 Z Z/E [withscores]|zintercard 2 Z Z|hscan H 0 [match_P]|zscan Z2 0 [match_P]|publish V V
  xadd X [nomkstream] [maxlen_C/maxlen_=_C/maxlen_~_C/minid_J] J/3-*/9-* V V|xlen X|xrange/xrevrange X B B [count_C]|xdel X J [J]
  xtrim X maxlen_C/maxlen_~_C/minid_J/minid_~_J|xread [count_C] streams X_J/X_$/X_X_J_J|xsetid X J|xack X G J [J]
  xgroup create X G J/$ [mkstream]|xgroup setid X G J/$|xgroup destroy X G|xgroup createconsumer/delconsumer X G V|xpending X G
  xreadgroup group G V [count_C] [noack] streams X >/>/J|xclaim X G V 0/1000000 J [J] [force] [justid]
  xautoclaim X G V 0/1000000 J/- [count_C] [justid]|pfadd loglog V V|pfcount loglog`
/** These don't block in a transaction. */
const BLOCKING = `blpop/brpop L L 0/0.5|brpoplpush L L 0|blmove L L left right 0|bzpopmin/bzpopmax Z Z 0|blmpop 0 1 L left
  bzmpop 0 1 Z min`

/** What `<name>` stands for in a Lua expression. */
const LUA: Readonly<Record<string, string>> = {
  number: `0|1|-1|255|3.7|-3.7|0.1|1e15|1e100|2^31|-2^31-1|2^32+5|2^53|1893456000123|-1893456000123|7755428659200001
    1893456000123.5|1/3|ARGV[1] + 30000`,
  text: `''|'a'|'12'|' 12 '|'1e3'|'0x1F'|'ff'|'1893456000123'|'1b8dac5b47b'|'a,b:c'|'a/"b"\\n'|'\\195\\169'|'a\\0\\255'|ARGV[1]`,
  value: `<number>|<number>|<text>|<text>|true|false|nil|{}|{<value>, <value>}|{<value>, <value>, <value>}|{a = <value>}`,
  format: `%d|%d|%i|%5d|%-16d.|%016d|%+d|% d|%.15d|%x|%X|%#x|%012x|%o|%u|%s|%.0f|%.3f|%g|%.17g|%e|%q|%%d %d|id:%d`,
  json: `{"a":1893456000123}|[1,null,2.5e3]|{"a":{"b":[]}}|"\\u00e9\\ud83d\\ude00"|9007199254740993|[1,]|{a:1}|null| true |-0|1e999`,
  layout: `>I2|<i4|>I4|>d|b|>I8|<i8|>l|>L|>i6`,
  expression: `<value>|<value>, <value>|tostring(<number>)|<number> .. ''|tostring(tonumber(<text>))|tostring(tonumber(<text>, 16))
    string.format('<format>', <number>)|string.format('<format>', <number>)|('<format>'):format(<number>)
    string.format('%s <format> %d', <text>, <number>, <text>)|('<format>'):format(#('%d'):format(<number>)):upper()
    math.floor(<number> / 1000)|math.ceil(<number>)|tostring(<number> % 4096)|tostring(math.fmod(<number>, 7))|math.max(<number>, <text>)
    bit.band(<number>, 0xfff)|bit.tohex(<number>)|bit.lshift(<number>, 12)|string.sub(<text>, -2)|string.gsub(<text>, '%w', '%0%0')
    string.find(<text>, '%d+')|{string.match(<text>, '(.*):(.*)')}|string.byte(<text>, 1, -1)|table.concat({<number>, <text>}, ':')
    <text> < <text>|unpack({<value>, <value>})|cjson.encode(<value>)|cjson.encode(cjson.decode([==[<json>]==]))|cjson.decode([==[<json>]==])
    cmsgpack.pack(<value>)|cmsgpack.unpack(cmsgpack.pack(<value>))|cjson.encode({cmsgpack.unpack(cmsgpack.pack(<value>, <number>))})
    struct.pack('<layout>', <number>)|struct.unpack('<layout>', '\\0\\0\\1\\184\\218\\197\\180\\123')|redis.sha1hex(<text>)
    redis.call('echo', <value>) + 0|redis.call('incrby', 'n', <number>)|redis.pcall('set', 'n', <value>) and redis.call('exists', 'n')
    redis.status_reply('FINE')|redis.error_reply('MINE no')|redis.error_reply('no seats')|{err = 'MINE no'}|{ok = 'FINE'}|{1, {err = 'MINE no'}}
    error('MINE no')|error({err = 'MINE no'})|error(redis.pcall('incr', 'L1'))|assert(<value>)|{pcall(redis.call, 'incr', 'L1')}
    {double = <number>}|{map = {a = <number>}}|{set = {a = true}}|redis.setresp(3) or redis.call('hgetall', 'H1')|tostring|cjson.null
    {1, cjson.null, 2}|type(redis.REPL_ALL)|type(redis.REDIS_VERSION_NUM)|redis.log(redis.LOG_DEBUG, <text>)|<value> +|missing`,
}
/** Shows the Lua types of a reply, which the conversion back to RESP would hide. */
const CALL = `local function show(x) if type(x) ~= 'table' then return type(x) == 'string' and x or {type(x), x} end
  if x.err then return x end local all = {x.ok} for i, item in ipairs(x) do all[i] = show(item) end return all end
  return show(redis.METHOD(unpack(ARGV)))`
/** Redis promises no order for these replies, so they are compared only outside transactions and scripts. */
export const UNORDERED = /^(?:keys|smembers|sinter|sunion|sdiff|hscan|zscan)$/

/** Returns `count` cases. Each is a few commands for one connection. */
export function generateCases(seed: number, count: number): Command[][] {
  const random = new Random(seed)
  const pick = <T>(choices: readonly T[]) => choices[random.integer(0, choices.length)] as T // the index is in range
  const oneOf = (templates: string) => pick(templates.split(/\||\n */))
  const some = <T>(make: () => T) => Array.from({ length: random.integer(1, 4) }, make)

  const command = (templates = COMMANDS): Command => {
    const words = oneOf(templates)
      .replace(/ \[(.*?)\]/g, (_, optional) => pick(['', ` ${optional}`]))
      .split(' ')
      .flatMap((choice) => pick(choice.split('/')).split('_'))
      .map((word) => pick(WORDS[word] ?? [word]))
    if (random.chance(0.8)) return words
    // Replaces, adds or drops one argument.
    const [removed, added] = pick([
      [1, 1],
      [1, 1],
      [1, 1],
      [0, 1],
      [1, 0],
    ] as const)
    return words.toSpliced(random.integer(1, words.length + 1), removed, ...[pick(MISTAKES)].slice(0, added))
  }
  const nested = (): Command => {
    const words = command()
    return UNORDERED.test(words[0] ?? '') ? nested() : words
  }
  const queued = () => (random.chance(0.1) ? command(BLOCKING) : nested())
  const watched = (words: Command) => [
    ['watch', pick([words[1] ?? 'none', ...words.filter((word) => KEY.test(word))])],
    words,
    ['multi'],
    ['exec'],
  ]
  const lua = (name: string): string => oneOf(LUA[name] ?? '').replace(/<(\w+)>/g, (_, inner) => lua(inner))

  const kinds: (() => Command[])[] = [
    () => some(command),
    () => some(command),
    () => [['multi'], ...some(queued), [pick(['exec', 'exec', 'exec', 'discard'])]],
    () => watched(command()),
    () => some(() => ['eval', CALL.replace('METHOD', pick(['call', 'pcall'])), '0', ...nested()]),
    () => [['eval', `return ${lua('expression')}`, '0', '1893456000123']],
  ]
  return Array.from({ length: count }, () => pick(kinds)())
}
