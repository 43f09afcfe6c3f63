/** The engine's Lua 5.1 interpreter, corrected where it differs from Redis's. All runs share it: its globals are read-only. */
import { createHash } from 'node:crypto'
import {
  createRedisLuaRuntime,
  type RedisLuaRuntime,
  RedisResult,
  RedisValue,
  resolveCompatibilityProfile,
  setLuaWasmLoadOptions,
} from 'js-redis-server/core'
import type { Context } from '#sim/redis/correction.node'
import { USES_RESP3, withPrelude } from '#sim/redis/lua-prelude'

type LuaReply = ReturnType<RedisLuaRuntime['eval']>

/** Restores the state that a script can change. */
const RESET = Buffer.from(`math.randomseed(0)
  cjson.encode_number_precision(14) cjson.encode_sparse_array(false, 2, 10) cjson.encode_keep_buffer(true)
  cjson.encode_max_depth(1000) cjson.encode_invalid_numbers(false)
  cjson.decode_max_depth(1000) cjson.decode_invalid_numbers(true)`)
/** The prelude's instructions count too, and can be ten times those of the script. */
const INSTRUCTIONS_MAX = 100_000_000
/** The engine replies to these with an array, and Redis with a set. */
const SET_COMMAND = /^(?:smembers|sinter|sunion|sdiff|spop)$/
const CONSTANTS = {
  REPL_NONE: 0,
  REPL_AOF: 1,
  REPL_SLAVE: 2,
  REPL_REPLICA: 2,
  REPL_ALL: 3,
  REDIS_VERSION: '8.0.0',
  REDIS_VERSION_NUM: 0x08_00_00,
}

setLuaWasmLoadOptions({
  limits: { maxFuel: INSTRUCTIONS_MAX },
  redisProps: {
    replicate_commands: { returns: true },
    set_repl: { returns: null },
    ...Object.fromEntries(Object.entries(CONSTANTS).map(([name, value]) => [name, { value }])),
  },
})
const runtime = await createRedisLuaRuntime(resolveCompatibilityProfile())

/** Returns the interpreter for a server that has just started. Its settings and random numbers don't depend on earlier runs. */
export function luaForNewServer(): RedisLuaRuntime {
  let isReset = false
  const evaluate: RedisLuaRuntime['eval'] = (script, keys, args, context, options) => {
    if (!isReset) runtime.eval(RESET, [], [], context)
    isReset = true
    const text = script.toString('latin1')
    const [shebang = ''] = /^#!lua.*/.exec(text) ?? []
    const readOnly = options?.readOnly === true || shebang.includes('no-writes')
    const source = Buffer.from(withPrelude(text.slice(shebang.length)), 'latin1')
    const { selectedDatabase } = context.session
    const reply = runtime.eval(source, keys, args, USES_RESP3.test(text) ? withBothProtocols(context) : context, {
      readOnly,
    })
    context.session.selectDatabase(selectedDatabase)
    return withSourceOfError(reply, script)
  }
  return Object.assign(Object.create(runtime), { eval: evaluate })
}

/** Makes each command reply with the pair that the prelude expects. */
function withBothProtocols(context: Context): Context {
  const { executor } = context
  const executePlanSync: typeof executor.executePlanSync = (plan, ...rest) => {
    const { value } = executor.executePlanSync(plan, ...rest)
    const typed = value.kind === 'array' && SET_COMMAND.test(plan.definition.name) ? RedisValue.set(value.items) : value
    return RedisResult.create(value.kind === 'error' ? value : RedisValue.array([value, withTypeNames(typed)]))
  }
  return Object.create(context, { executor: { value: { plan: executor.plan.bind(executor), executePlanSync } } })
}

function withTypeNames(value: RedisValue): RedisValue {
  const named = (name: string, items: readonly RedisValue[]) =>
    RedisValue.array([RedisValue.simpleString(name), ...items])
  switch (value.kind) {
    case 'double':
      return named('double', [value])
    case 'array':
    case 'set':
      return named(value.kind, value.items.map(withTypeNames))
    case 'map':
    case 'map-pairs':
      return named('map', value.entries.flat().map(withTypeNames))
    case 'flat-pairs':
      return withTypeNames(RedisValue.array(value.entries.map((pair) => RedisValue.array(pair))))
    default:
      return value
  }
}

/** Makes an error name the script that the client sent, and the line that the prelude has appended. */
function withSourceOfError(reply: LuaReply, script: Buffer): LuaReply {
  if (typeof reply !== 'object' || reply === null || !('err' in reply) || reply.meta === undefined) return reply
  const { err, code, meta } = reply
  const [, text = '', line = meta.line] = /^(.*?)(?:\n(\d+))?$/s.exec(meta.name ?? err.toString('latin1')) ?? []
  const error = { err: Buffer.from(text, 'latin1'), ...(code && { code }) }
  if (text.endsWith(' is not supported here')) return error // the check for unsupported commands quotes this text
  const sha = createHash('sha1').update(script).digest('hex')
  return { ...error, meta: { ...meta, name: text, line: Number(line), sha } }
}
