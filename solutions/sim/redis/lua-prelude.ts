/**
 * Lua code that precedes a script, and corrects the interpreter's libraries. Globals are read-only, so it declares locals with
 * the same names. All of it is put into the script's first line, so that errors keep their line numbers.
 */

const COMMON = `
  local function __unsupported(what) error('ERR ' .. what .. ' is not supported here', 0) end
  local function __extend(library, own)
    for name, value in pairs(library) do own[name] = own[name] or value end
    return own
  end
  local __isResp3 = false`

/** A script that matches this gets each reply as a pair: in RESP2, and with the name of each RESP3 type before its contents. */
export const USES_RESP3: RegExp = /setresp/

/** Whatever `setresp` says, the engine gives a script its replies in RESP2. */
const RESP3 = `
  local redis = redis do
    local send, setresp = redis.pcall, redis.setresp
    local function decode(reply)
      if type(reply) ~= 'table' or not reply[1] then return reply or nil end
      local kind, items = reply[1].ok, {}
      if kind == 'double' then return {double = tonumber(reply[2])} end
      for i = 2, #reply, kind == 'map' and 2 or 1 do
        if kind == 'map' then items[decode(reply[i])] = decode(reply[i + 1])
        elseif kind == 'set' then items[decode(reply[i])] = true
        else items[i - 1] = decode(reply[i]) end
      end
      return kind == 'array' and items or {[kind] = items}
    end
    redis = __extend(redis, {
      setresp = function(version) setresp(version) __isResp3 = tonumber(version) == 3 end,
      pcall = function(...)
        local reply = send(...)
        if reply.err then return reply elseif __isResp3 then return decode(reply[2]) else return reply[1] end
      end,
    })
  end`

/** The engine passes a number to a command with 14 significant digits, and Redis with 17. BullMQ's scores have 16. */
const REDIS = `
  local redis = redis do
    local send = redis.pcall
    local function attempt(...)
      local words, count = {...}, select('#', ...)
      for i = 1, count do
        local kind = type(words[i])
        if kind == 'number' then words[i] = string.format('%.17g', words[i])
        elseif kind ~= 'string' then return {err = 'ERR Lua redis lib command arguments must be strings or integers'} end
      end
      return send(unpack(words, 1, count))
    end
    redis = __extend(redis, {
      pcall = attempt,
      call = function(...)
        local reply = attempt(...)
        if type(reply) == 'table' and reply.err then error(reply.err, 0) end
        return reply
      end,
      error_reply = function(text)
        text = string.gsub(text, '^%-', '')
        return {err = string.find(text, ' ') and text or 'ERR ' .. text}
      end,
    })
  end`

/**
 * Runs the script. Redis replies with its first result, and the engine with its last. The engine can't convert `cjson.null` or
 * an error that is a table. An error gets a last line with the script's line number, because the engine would name the prelude's.
 */
const RUN = `
  local function __run(script)
    local function convert(value)
      if type(value) == 'userdata' or type(value) == 'function' then return false end
      if type(value) ~= 'table' then return value end
      if type(value.double) == 'number' or type(value.map) == 'table' or type(value.set) == 'table'
        or type(value.big_number) == 'string' or type(value.verbatim_string) == 'table'
      then return __isResp3 and value or __unsupported('a RESP3 type as a result without redis.setresp(3)') end
      local copy = {err = value.err, ok = value.ok}
      for i, item in ipairs(value) do copy[i] = convert(item) end
      return copy
    end
    local ok, result = xpcall(script, function(cause)
      local line = '1'
      for level = 3, 8 do
        if line == '1' then line = string.match(select(2, pcall(error, '', level)), ':(%d+):') or line end
      end
      return tostring(type(cause) == 'table' and (cause.err or 'ERR unknown error') or cause) .. '\\n' .. line
    end)
    if not ok then error(result, 0) end
    return convert(result)
  end`

/** C's `long` has 32 bits in WebAssembly, so `%d` would print a timestamp as 2147483647. */
const FORMAT = `
  local string = string do
    local format = string.format
    local function digitsOf(value, kind)
      local base, digits = ({o = 8, x = 16, X = 16})[kind], ''
      if not base then return format('%.0f', value) end
      while value > 0 do digits, value = format('%' .. kind, value % base) .. digits, math.floor(value / base) end
      return digits
    end
    string = __extend(string, {format = function(template, ...)
      local args, at, isSmall = {...}, 0, true
      for i = 1, #args do
        local value = tonumber(args[i])
        if value and not (value < 2^31 and value >= 0) then isSmall = false end
      end
      if isSmall then return format(template, ...) end
      template = string.gsub(template, '%%([-+ #0]*)(%d*)(%.?%d*)(.)', function(flags, width, precision, kind)
        if kind == '%' then return end
        at = at + 1
        local value, isSigned = kind:find('[diouxX]') and tonumber(args[at]), kind:find('[di]')
        if not value or value < 2^31 and value > (isSigned and -2^31 or -1) then return end
        if not (math.abs(value) < 2^63) or value < 0 and not isSigned then __unsupported(format('formatting %.17g with %%%s', value, kind)) end
        local digits = digitsOf(math.floor(math.abs(value)), kind)
        local prefix = value < 0 and '-' or isSigned and (flags:match('+') or flags:match(' '))
          or flags:find('#') and ({o = '0', x = '0x', X = '0X'})[kind] or ''
        local padded = precision == '' and flags:find('0') and not flags:find('-', 1, true) and (tonumber(width) or 0) - #prefix
        args[at] = prefix .. string.rep('0', (padded or tonumber(precision:sub(2)) or 0) - #digits) .. digits
        return '%' .. (flags:match('%-') or '') .. width .. 's'
      end)
      return format(template, unpack(args, 1, select('#', ...)))
    end})
  end
  local function __format(...)
    local args, count = {...}, select('#', ...)
    return function(template) return string.format(template, unpack(args, 1, count)) end
  end`

/** With a base, `tonumber` stops at 32 bits too. */
const TO_NUMBER = `
  local tonumber = function(text, base)
    local value = tonumber(text, base)
    base = base and tonumber(base)
    if not base or base == 10 or not value then return value end
    if string.find(text, '-', 1, true) then __unsupported('tonumber with a base and a negative number') end
    value = 0
    for digit in string.gmatch(base == 16 and string.gsub(text, '^%s*0[xX]', '') or text, '%w') do value = value * base + tonumber(digit, base) end
    if value > 2^53 then __unsupported('tonumber with a base and more than 53 bits') end
    return value
  end`

/** The engine would pack these numbers as the largest integer. */
const MESSAGE_PACK = `
  local cmsgpack = cmsgpack do
    local pack = cmsgpack.pack
    local function check(value, depth)
      if type(value) == 'number' and math.abs(value) >= 2^63 and math.abs(value) < math.huge
      then __unsupported('a number of more than 63 bits in cmsgpack.pack') end
      if type(value) == 'table' and depth <= 16 then for _, item in pairs(value) do check(item, depth + 1) end end
    end
    cmsgpack = __extend(cmsgpack, {pack = function(...) check({...}, 0) return pack(...) end})
  end`

/** The engine's `struct` computes with 32 bits, and its `long` has 4 bytes. So it gets one option at a time, and no integer. */
const STRUCT = `
  local struct = struct do
    local pack, read, measure = struct.pack, struct.unpack, struct.size
    local SIZES = {b = 1, h = 2, i = 4, l = 8, t = 8, x = 1, f = 4, d = 8, c = 1}
    local function each(layout, at, visit)
      local order, alignment = '<', 1
      for kind, digits in string.gmatch(layout, '(%S)(%d*)') do
        if kind == '<' or kind == '>' then order = kind
        elseif kind == '!' then alignment = tonumber(digits) or 8
        else
          local size = tonumber(digits) or SIZES[string.lower(kind)] or 0
          local unit = (size == 0 or kind == 'c') and 1 or math.min(size, alignment)
          at = at + bit.band(unit - bit.band(at, unit - 1), unit - 1)
          at = visit(at, order .. kind .. digits, size, string.find(kind, '[bBhHiIlLT]'))
        end
      end
      return at
    end
    local function inOrder(option, bytes) return string.find(option, '>') and string.reverse(bytes) or bytes end
    local function encode(value, size)
      if not (value >= -2^63 and value < 2^64) then __unsupported('packing a number of more than 64 bits') end
      local bytes, rest = '', math.modf(value)
      for i = 1, size do bytes, rest = bytes .. string.char(i <= 8 and rest % 256 or 0), math.floor(rest / 256) end
      return bytes
    end
    local function decode(bytes, isSigned)
      local low, high, size = 0, 0, math.min(#bytes, 8)
      for i = 1, size do
        local byte = string.byte(bytes, i)
        if isSigned and i == size and byte >= 128 then byte = byte - 256 end
        if i <= 4 then low = low + byte * 256^(i - 1) else high = high + byte * 256^(i - 1) end
      end
      return high + low
    end
    struct = {
      size = function(layout)
        return each(layout, 0, function(at, option, size) return at + (size > 0 and size or measure(option)) end)
      end,
      pack = function(layout, ...)
        local args, used, packed = {...}, 0, ''
        each(layout, 0, function(at, option, size, isInteger)
          if not string.find(option, 'x') then used = used + 1 end
          local bytes = isInteger and tonumber(args[used]) and inOrder(option, encode(tonumber(args[used]), size))
          packed = packed .. string.rep('\\0', at - #packed) .. (bytes or pack(option, args[used]))
          return #packed
        end)
        return packed
      end,
      unpack = function(layout, data, from)
        local values = {}
        local last = each(layout, (from or 1) - 1, function(at, option, size, isInteger)
          if string.find(option, 'c0+$') then
            size = assert(tonumber(table.remove(values)), "format 'c0' needs a previous size")
            if size == 0 then table.insert(values, '') return at end
            option = 'c' .. size
          end
          local value, following = read(isInteger and 'c' .. size or option, data, at + 1)
          if isInteger then value = decode(inOrder(option, value), string.find(option, '%l')) end
          if following then table.insert(values, value) end
          return (following or value) - 1
        end)
        table.insert(values, last + 1)
        return unpack(values)
      end,
    }
  end`

/** Each part is compiled with every call of a script, so a script gets only those whose pattern it matches. */
const PARTS = (
  [
    [/^/, COMMON],
    [USES_RESP3, RESP3],
    [/^/, REDIS + RUN],
    [/format/, FORMAT],
    [/tonumber/, TO_NUMBER],
    [/cmsgpack\.pack/, MESSAGE_PACK],
    [/struct\./, STRUCT],
  ] as const
).map(([pattern, code]) => ({ pattern, code: code.replace(/\n\s*/g, ' ') }))

/** Comments, strings, parentheses, and the start of a call of the method `format`. */
const TOKEN =
  /(?:--)?\[(=*)\[[\s\S]*?(?:\]\1\]|$)|--.*|"(?:\\[\s\S]|[^"\\])*"?|'(?:\\[\s\S]|[^'\\])*'?|:\s*format\s*\(|[()]/g
const OWN_FORMAT_METHOD = /function\s+[\w.]+[.:]format\b|(?:[.{,]\s*format|['"]format['"]\s*\])\s*=\s*[a-z_]/i

/** Returns the code to run in place of `script`. Both have one character per byte. */
export function withPrelude(script: string): string {
  const prelude = PARTS.filter(({ pattern }) => pattern.test(script)).map(({ code }) => code)
  return `${prelude.join('')} return __run(function(...) ${redirectFormatMethod(script)}\nend)`
}

/**
 * A local can't replace a method of strings. So `text:format(…)` becomes `text:gsub('.+', __format(…)):sub(1)`, in which `gsub`
 * passes the whole text to the corrected function, and `sub` drops the second result of `gsub`.
 */
function redirectFormatMethod(script: string): string {
  if (!/:\s*format/.test(script) || OWN_FORMAT_METHOD.test(script)) return script
  const closers: string[] = []
  return script.replace(TOKEN, (token) => {
    if (token === ')') return closers.pop() ?? token
    if (token === '(') closers.push(')')
    if (!token.startsWith(':')) return token
    closers.push(')):sub(1)')
    return token.replace('format', "gsub('.+', __format")
  })
}
