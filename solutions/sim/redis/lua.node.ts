/** The engine's Lua 5.1 interpreter, corrected where it differs from Redis's. All runs share it: its globals are read-only. */
import { createHash } from 'node:crypto'
import {
  createRedisLuaRuntime,
  type RedisLuaRuntime,
  resolveCompatibilityProfile,
  setLuaWasmLoadOptions,
} from 'js-redis-server/core'
import { withPrelude } from '#sim/redis/lua-prelude'

type LuaReply = ReturnType<RedisLuaRuntime['eval']>

/** Restores the state that a script can change. */
const RESET = Buffer.from(`math.randomseed(0)
  cjson.encode_number_precision(14) cjson.encode_sparse_array(false, 2, 10) cjson.encode_keep_buffer(true)
  cjson.encode_max_depth(1000) cjson.encode_invalid_numbers(false)
  cjson.decode_max_depth(1000) cjson.decode_invalid_numbers(true)`)
const INSTRUCTIONS_MAX = 10_000_000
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
    const reply = runtime.eval(source, keys, args, context, { readOnly })
    context.session.selectDatabase(selectedDatabase)
    return withSourceOfError(reply, script)
  }
  return Object.assign(Object.create(runtime), { eval: evaluate })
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
