/**
 * The commands by their arity, as `COMMAND INFO` reports it: the number of words, including the name. A negative arity is a
 * minimum. Commands for which the engine declares an arity, or that may have no arguments, are left out.
 */
const COMMANDS = {
  1: 'dbsize discard exec lastsave multi randomkey reset time unwatch',
  2: 'decr echo expiretime getdel hgetall hkeys hlen hvals incr keys llen persist pexpiretime pttl scard select smembers strlen ttl type xlen zcard',
  3: 'append decrby getbit getset hexists hget hstrlen incrby incrbyfloat lindex move rename renamenx rpoplpush setnx sismember zscore',
  4: 'brpoplpush getrange hincrby hincrbyfloat hsetnx lrange lrem lset ltrim psetex setbit setex setrange smove substr zcount zincrby zlexcount zremrangebylex zremrangebyrank zremrangebyscore xgroup|destroy',
  5: 'linsert lmove xgroup|createconsumer xgroup|delconsumer',
  6: 'blmove',
  '-2': 'auth bitcount bitfield bitfield_ro del exists geohash geopos getex hrandfield lpop pfadd pfcount pfmerge rpop scan sdiff sinter sort sort_ro spop srandmember sunion touch unlink watch xgroup xinfo zpopmax zpopmin zrandmember',
  '-3': 'bitpos blpop brpop bzpopmax bzpopmin copy expire expireat hdel hmget hscan lpos lpush lpushx mset msetnx pexpire pexpireat rpush rpushx sadd sdiffstore sintercard sinterstore smismember srem sscan sunionstore xdel xpending xsetid zdiff zinter zintercard zmscore zrank zrem zrevrank zscan zunion',
  '-4': 'bitop geodist hmset hset lmpop xack xrange xread xrevrange xtrim zadd zdiffstore zinterstore zmpop zrange zrangebylex zrangebyscore zrevrange zrevrangebylex zrevrangebyscore zunionstore',
  '-5': 'blmpop bzmpop geoadd georadiusbymember georadiusbymember_ro hgetdel hgetex hpersist hpttl httl xadd zrangestore xgroup|create xgroup|setid',
  '-6': 'georadius georadius_ro hexpire hexpireat hpexpire hpexpireat hsetex xautoclaim xclaim',
  '-7': 'geosearch xreadgroup',
  '-8': 'geosearchstore',
}

/** The arities by the name of their command. A subcommand's name has the form `xgroup|create`. */
export const ARITIES: ReadonlyMap<string, number> = new Map(
  Object.entries(COMMANDS).flatMap(([arity, names]) => names.split(' ').map((name) => [name, Number(arity)])),
)
