/** The engine's Lua 5.1 interpreter, corrected where it differs from Redis's. All runs share it: its globals are read-only. */
import { createHash } from 'node:crypto'
import {
  createRedisLuaRuntime,
  type RedisLuaRuntime,
  resolveCompatibilityProfile,
  setLuaWasmLoadOptions,
} from 'js-redis-server/core'

/**
 * The engine passes a number to a command with 14 significant digits, and Redis with 17. The score of a delayed job in BullMQ
 * has 16. This code precedes each script on its first line, so that errors keep their line numbers.
 */
const EXACT_NUMBERS = Buffer.from(
  `local redis = redis do
    local function exact(call) return function(...)
      local words, count = {...}, select('#', ...)
      for i = 1, count do if type(words[i]) == 'number' then words[i] = string.format('%.17g', words[i]) end end
      return call(unpack(words, 1, count))
    end end
    redis = setmetatable({call = exact(redis.call), pcall = exact(redis.pcall)}, {__index = redis})
  end `.replace(/\s+/g, ' '),
)
/** Restores the state that a script can change. */
const RESET = Buffer.from(`math.randomseed(0)
  cjson.encode_number_precision(14) cjson.encode_sparse_array(false, 2, 10) cjson.encode_keep_buffer(true)
  cjson.encode_max_depth(1000) cjson.encode_invalid_numbers(false)
  cjson.decode_max_depth(1000) cjson.decode_invalid_numbers(true)`)
const INSTRUCTIONS_MAX = 10_000_000
const COMMENT = Buffer.from('--')

setLuaWasmLoadOptions({
  limits: { maxFuel: INSTRUCTIONS_MAX },
  redisProps: { replicate_commands: { returns: true }, set_repl: { returns: null } },
})
const runtime = await createRedisLuaRuntime(resolveCompatibilityProfile())

/** Returns the interpreter for a server that has just started. Its settings and random numbers don't depend on earlier runs. */
export function luaForNewServer(): RedisLuaRuntime {
  let isReset = false
  const evaluate: RedisLuaRuntime['eval'] = (script, keys, args, context, options) => {
    if (!isReset) runtime.eval(RESET, [], [], context)
    isReset = true
    const [shebang] = /^#!lua.*/.exec(script.toString('latin1')) ?? []
    const readOnly = options?.readOnly === true || shebang?.includes('no-writes') === true
    const source = Buffer.concat([EXACT_NUMBERS, ...(shebang === undefined ? [] : [COMMENT]), script])
    const { selectedDatabase } = context.session
    const reply = runtime.eval(source, keys, args, context, { readOnly })
    context.session.selectDatabase(selectedDatabase)
    const { meta } = Object(reply) // an error names the script that the client sent
    if (meta !== undefined) meta.sha = createHash('sha1').update(script).digest('hex')
    return reply
  }
  return Object.assign(Object.create(runtime), { eval: evaluate })
}
