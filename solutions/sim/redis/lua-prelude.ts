/**
 * Lua code that precedes a script, and corrects the interpreter's libraries. Globals are read-only, so it declares locals with
 * the same names. All of it is put into the script's first line, so that errors keep their line numbers.
 */

/** The engine passes a number to a command with 14 significant digits, and Redis with 17. BullMQ's scores have 16. */
const REDIS = `
  local function __unsupported(what) error('ERR ' .. what .. ' is not supported here', 0) end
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
    redis = setmetatable({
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
      setresp = function(version) if tonumber(version) ~= 2 then __unsupported('redis.setresp(3)') end end,
    }, {__index = redis})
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
      then __unsupported('a RESP3 type as the result of a script') end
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
    string = setmetatable({format = function(template, ...)
      local args, at = {...}, 0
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
    end}, {__index = string})
  end
  local function __format(...)
    local args, count = {...}, select('#', ...)
    return function(template) return string.format(template, unpack(args, 1, count)) end
  end`

/** With a base, `tonumber` stops at 32 bits too. */
const TO_NUMBER = `
  local tonumber = function(text, base)
    local value = tonumber(text, base)
    if not base or base == 10 or not value then return value end
    if string.find(text, '-', 1, true) then __unsupported('tonumber with a base and a negative number') end
    value = 0
    for digit in string.gmatch(string.gsub(text, '^%s*0[xX]', ''), '%w') do value = value * base + tonumber(digit, base) end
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
    cmsgpack = setmetatable({pack = function(...) check({...}, 0) return pack(...) end}, {__index = cmsgpack})
  end`

/** In `struct`, a `long` has 4 bytes, and a larger value is capped where Redis keeps its low bits. */
const STRUCT = `
  local struct = struct do
    local pack, read = struct.pack, struct.unpack
    local function narrow(layout)
      if string.find(layout, '[lLT]') or string.find(layout, '[iI][5-9]') or string.find(layout, '[iI]%d%d')
      then __unsupported('an integer of more than 4 bytes in struct') end
      return layout
    end
    struct = setmetatable({
      unpack = function(layout, ...) return read(narrow(layout), ...) end,
      pack = function(layout, ...)
        local args, at = {...}, 0
        for option in string.gmatch(narrow(layout), '[bBhHiIfdcs]') do
          at = at + 1
          local value = option:find('[bBhHiI]') and tonumber(args[at])
          if value and not (math.abs(value) < 2^63) then __unsupported('packing a number of more than 64 bits') end
          if value then args[at] = math.modf(value) % 2^32 end
        end
        return pack(layout, unpack(args, 1, select('#', ...)))
      end,
    }, {__index = struct})
  end`

/** Each part is compiled with every call of a script, so a script gets only those whose pattern it matches. */
const PARTS = (
  [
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
const OWN_FORMAT_METHOD = /function\s+[\w.]+[.:]format\b|[.{,]\s*format\s*=\s*function/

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
