/**
 * Finds the words that npm took from our command line. Before `--`, npm reads every word that begins with a dash as a
 * setting. It exports most settings, but the environment doesn't say which were typed or where, and `sh` drops a name such
 * as `npm_config_1.5`. So the typed line comes from npm's log. npm 12 rejects an unknown flag itself.
 *
 * This file is JavaScript because `launch.mjs` imports it before the TypeScript loader.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'

/** By default, npm keeps ten logs. */
const LOGS_MAX = 20
/** What npm logs in place of a word, or a part of one, that looks like a secret. */
const REDACTED = '***'
/** Settings that npm doesn't list: those of a scope or a registry, and a former one that WebStorm adds to `npm run`. */
const UNLISTED_SETTING = /^(?:@[^:]+:|\/\/|_authToken$|_password$|scripts-prepend-node-path$)/

/**
 * Returns the error message if npm took a word that is neither its own setting, nor one of the command's `flags` that
 * the environment still has. That message ends with the line that works. `--dry-run` is npm's own setting, but is
 * refused too, because npm runs a script in spite of it.
 */
export function describeLostWords(flags = {}, environment = process.env) {
  const args = argumentsFromNpm(environment)
  if (args === undefined) return undefined
  const typed = findTypedWords(args, environment)
  const mayBeTyped = typed?.some(({ name }) => name === 'dry-run') ?? true
  if (mayBeTyped && exported('dry-run', environment) === 'true')
    return 'This command has no dry run, so nothing was done. To run it for real, leave out --dry-run.'
  if (typed === undefined) return describeLostNumber(args, environment)
  const isOurs = ({ name }) => Object.hasOwn(flags, name)
  const isLost = (word) => (isOurs(word) ? !isRecoverable(word, flags[word.name].type, environment) : !word.isSetting)
  const lost = typed.filter((word) => word.name !== undefined && isLost(word))
  if (lost.length === 0) return undefined
  const settings = typed.filter((word) => word.isSetting && !isOurs(word))
  const others = typed.filter((word) => !settings.includes(word))
  const firstFlag = others.findIndex(({ name }) => name !== undefined)
  const textOf = (words) => words.flatMap(({ text }) => text)
  const before = textOf([...settings, ...others.slice(0, firstFlag)])
  const after = textOf(others.slice(firstFlag))
  return refusal(textOf(lost), 'Put -- first:', [...before, '--', ...after], environment)
}

/** Without a log, only a negative number is known to be typed, because no setting has such a name. */
function describeLostNumber(args, environment) {
  const numbers = Object.keys(environment).flatMap((key) => /^npm_config_(\d[\d.]*)$/.exec(key)?.[1] ?? [])
  if (numbers.length === 0) return undefined
  const lost = numbers.map((number) => `-${number}`)
  return refusal(lost, 'Put -- first, and the number in its place:', ['--', ...args], environment)
}

function refusal(lost, advice, words, environment) {
  const script = environment.npm_lifecycle_event
  const line = ['npm', ...(isRun(environment) ? ['run'] : []), script, ...words.map(quote)].join(' ')
  return `npm took ${lost.map(quote).join(' ')} for itself, so nothing was done. ${advice}\n  ${line}`
}

/** Unlike `quoteForShell`, this leaves `--seed=7` as it was typed. PowerShell would remove a bare `--`. */
function quote(word) {
  if (process.platform === 'win32') return word !== '--' && /^[\w./\\:=-]+$/.test(word) ? word : `"${word}"`
  return /^[\w./,:@+-][\w./,:@+=-]*$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`
}

function isRun(environment) {
  return ['run', 'run-script'].includes(environment.npm_command)
}

/** Returns the arguments that npm added to its script, or `undefined` if this process is not that script. */
function argumentsFromNpm({ npm_config_user_agent: agent = '', npm_lifecycle_script: script = '' }) {
  const [, program = '', ...args] = process.argv
  const words = script.split(' && ')[0].split(' ')
  const at = words.findIndex((word) => program.replaceAll('\\', '/').endsWith(`/${word}`))
  const fixed = words.slice(at + 1)
  if (!agent.startsWith('npm/') || at < 0 || fixed.some((word, index) => word !== args[index])) return undefined
  return args.slice(fixed.length)
}

/** Reads the newest log of a running npm that has passed these arguments to this script. */
function findTypedWords(args, environment) {
  const folder = environment.npm_config_logs_dir ?? join(environment.npm_config_cache ?? '', '_logs')
  if (environment.npm_config_logs_max === '0') return undefined
  const names = attempt(() => readdirSync(folder)) ?? []
  const newest = names.filter((name) => name.endsWith('-debug-0.log')).sort()
  for (const name of newest.reverse().slice(0, LOGS_MAX)) {
    const words = attempt(() => wordsInLog(readFileSync(join(folder, name), 'utf8'), args, environment))
    if (words !== undefined) return words
  }
  return undefined
}

/** Another npm may have deleted a log, and a later version may have moved the module that lists its settings. */
function attempt(read) {
  try {
    return read()
  } catch {
    return undefined
  }
}

/** Returns the words after the script's name, or `undefined` if the log is another command's. */
function wordsInLog(log, args, environment) {
  const [, command, script] = /^\d+ verbose title npm (\S+)(?: (\S+))?/m.exec(log) ?? []
  const isSameScript = isRun(environment)
    ? script === environment.npm_lifecycle_event
    : environment.npm_command.startsWith(command === 'tst' ? 'test' : command)
  if (!isSameScript || /^\d+ verbose exit /m.test(log)) return undefined
  const [logged] = /(?<=^\d+ verbose argv ).*/m.exec(log)
  const tokens = logged.match(/"(?:[^"\\]|\\.)*"/g).map((token) => JSON.parse(token))
  const head = isRun(environment) ? [command, script] : [command]
  const words = align(tokens, [...head, ...args], environment)
  if (words === undefined) return undefined
  const naming = words.filter(({ name }) => name === undefined).slice(0, head.length)
  const typed = words.filter((word) => !naming.includes(word))
  if (typed.every(({ name }) => name === undefined)) return typed
  const { definitions } = createRequire(environment.npm_execpath)('@npmcli/config/lib/definitions')
  // npm exports an unknown flag under its own name, unless that abbreviates a setting.
  const isForeign = ({ name = '' }) =>
    /^[a-z][\w-]*$/i.test(name) &&
    exported(name, environment) === undefined &&
    !Object.keys(definitions).some((setting) => setting.startsWith(name))
  if (typed.some(isForeign)) return undefined
  const isSetting = (name = '') => Object.hasOwn(definitions, name) || UNLISTED_SETTING.test(name)
  return typed.map((word) => ({ ...word, isSetting: isSetting(word.name) }))
}

/**
 * Divides the logged tokens into the `positionals` and the flags, which have a `name`. npm logs `--seed=7` as two
 * tokens, so a token after a flag is its value if the positionals don't need it.
 */
function align(tokens, positionals, environment) {
  const end = tokens.includes('--') ? tokens.indexOf('--') : tokens.length
  const isFlag = (at) => at < end && /^-./.test(tokens[at])
  const left = [...positionals]
  const words = []
  for (let at = 0; at < tokens.length; at++) {
    if (isFlag(at)) {
      const [flag, next] = [tokens[at], tokens[at + 1]]
      const name = flag.replace(/^-+(?:no-)*/, '')
      const isValue = isFlag(at + 1)
        ? exported(name, environment)?.split('\n\n').includes(next)
        : at + 1 < end && contains(tokens.slice(at + 2), left)
      const isApart = /^-[^-]/.test(flag) && ['true', 'false'].includes(next) // npm takes both words of `-1 true`
      words.push({ name, text: !isValue ? flag : isApart ? [flag, next] : `${flag}=${next}` })
      if (isValue) at++
    } else if (at !== end) {
      if (!isSame(tokens[at], left[0])) return undefined
      words.push({ text: left.shift() })
    }
  }
  return left.length === 0 ? words : undefined
}

/** Whether the tokens have all these words, in this order. */
function contains(tokens, words) {
  return tokens.reduce((found, token) => found + Number(isSame(token, words[found])), 0) === words.length
}

function isSame(token, word) {
  return word !== undefined && (token === word || token.includes(REDACTED))
}

/**
 * npm exports a flag that it separated from its value as `true`, and doesn't export a setting that has its default. The
 * default of `save` is true, so our `--save` is lost.
 */
function isRecoverable({ name, isSetting }, type, environment) {
  const kept = exported(name, environment)
  return type === 'boolean' ? kept !== undefined || (isSetting && name !== 'save') : Boolean(kept) && kept !== 'true'
}

function exported(name, environment) {
  return environment[`npm_config_${name.replaceAll('-', '_').toLowerCase()}`]
}
