/**
 * Loads a node's settings from its flags, its environment and its settings file, in this order of precedence.
 *
 *     --listen 10.0.0.1:6380   QUORUM_LISTEN=10.0.0.1:6380   { "listen": "10.0.0.1:6380" }
 *
 * `--settings` or `QUORUM_SETTINGS` names the file. The default is the `node.json` beside the program, if it exists.
 * Relative paths in the file are resolved from its folder. A setting never contains a secret, only the name of a file
 * that holds the secret, because flags are visible in the process list and environments end up in logs.
 */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, isAbsolute, join, resolve } from 'node:path'
import { legacyHookDecode } from '@exodus/bytes/encoding-lite.js'
import { UsageError } from '#key-value-service/address'
import { readFlags } from '#key-value-service/config/flags.node'
import { type NodeConfig, nodeSpecs, parseNodeConfig } from '#key-value-service/config/node-config'
import {
  namesByKind,
  resolveAliases,
  type SettingGroup,
  type SettingSpecs,
  type SettingValues,
  storageLayoutOf,
} from '#key-value-service/config/setting-spec'
import { quoteText } from '#key-value-service/log-record'
import { errorMessage } from '#message-passing/error-message'
import { Malformed } from '#serialization/codec/decoded'
import { JsonReader } from '#serialization/json/reader'

/** The name of the settings file. `kv init` writes one into each host's folder. */
export const SETTINGS_FILE = 'node.json'

/** The sources of settings other than flags. */
export interface ConfigSources {
  readonly environment: NodeJS.ProcessEnv
  /** The path of the running program. It is absent, or not a path, if the program was read from standard input. */
  readonly program: string | undefined
}

/**
 * The value of a switch that is off. This value is kept until all sources are merged, so that one source can turn off a
 * switch that a source with lower precedence turned on.
 */
const OFF = 'false'

/**
 * Matches `QUORUM_` variables that are not settings. Kubernetes sets some for a service named `quorum`, and the book's
 * own command sets `QUORUM_FOLDER`.
 */
const FOREIGN_VARIABLE = /^QUORUM_(?:FOLDER$|SERVICE_|PORT)/

/** Loads the settings, and remembers the source of each for error messages. */
export class ConfigLoader {
  /** The built-in settings and those of the extensions. */
  readonly specs: SettingSpecs
  /** Environment variables that start with `QUORUM_` but name no setting. They may be misspelled. */
  unknown: readonly string[] = []
  readonly #groups: readonly SettingGroup[]
  /** For each setting that did not come from a flag, a description of its source, such as `QUORUM_LISTEN`. */
  readonly #sources = new Map<string, string>()

  /** `groups` are the settings of the node's extensions. Throws an `ExtensionConflict` for a duplicate name. */
  constructor(groups: readonly SettingGroup[] = []) {
    this.#groups = groups
    this.specs = nodeSpecs(groups)
  }

  /** Throws a `UsageError` for an unknown flag or field, and for a missing or invalid value. */
  read(args: readonly string[], { environment, program }: ConfigSources = defaultSources()): NodeConfig {
    const given = resolveAliases(readFlags(args, ...namesByKind(this.specs)), this.specs)
    const variables = Object.keys(this.specs).map(variableOf)
    this.unknown = Object.keys(environment).filter(
      (name) => name.startsWith('QUORUM_') && !variables.includes(name) && !FOREIGN_VARIABLE.test(name),
    )
    rejectDamagedNames(environment, variables)
    const flags = { ...this.#fromEnvironment(environment), ...given }
    for (const name of Object.keys(given)) this.#sources.delete(name)
    const file = flags.settings ?? settingsFileBeside(program)
    const saved = file === undefined ? {} : this.#fromFile(file, flags)
    const merged = Object.entries({ ...saved, ...flags })
    const values = Object.fromEntries(merged.filter(([name, value]) => value !== OFF || !this.#isSwitch(name)))
    // The systemd unit and the container image set QUORUM_DATA for every node, even for a node that uses an external
    // store and has no data directory. Such a node therefore ignores the variable.
    const isStateless = storageLayoutOf(this.#groups, values).externalStore !== undefined
    if (isStateless && flags.data !== undefined && given.data === undefined) delete values.data
    const overriddenDirectory = flags.data === undefined ? undefined : saved.data
    return { ...parseNodeConfig(values, this.#groups), overriddenDirectory }
  }

  /** Rewrites a `UsageError` so that it names each setting as the user gave it: `QUORUM_LISTEN` instead of `--listen`. */
  explain(error: unknown): unknown {
    if (!(error instanceof UsageError)) return error
    const named = error.message.replace(/"[^"]*"|--([a-z][a-z-]*)/g, (text, name) => this.#sources.get(name) ?? text)
    return new UsageError(named, { cause: error })
  }

  #fromEnvironment(environment: NodeJS.ProcessEnv): SettingValues {
    const found = Object.entries(this.specs).flatMap(([name, { aliasOf }]) => {
      const variable = variableOf(name)
      const value = environment[variable]
      if (value === undefined || value === '') return []
      this.#sources.set(aliasOf ?? name, variable)
      return [[name, this.#isSwitch(name) ? parseSwitch(value, variable) : value]]
    })
    return resolveAliases(Object.fromEntries(found), this.specs)
  }

  /**
   * Reads the settings in a file. `stronger` holds the settings from sources with higher precedence. If `stronger`
   * overrides a setting, the file's value is not validated. That value is also omitted from the result, except for the
   * setting `data`.
   */
  #fromFile(file: string, stronger: SettingValues): SettingValues {
    const fields = Object.keys(this.specs).filter((name) => name !== 'settings')
    const found = Object.entries(readSettingsFile(file)).flatMap(([name, value]) => {
      if (!fields.includes(name))
        throw new UsageError(`${file} has the unknown setting "${name}"; the settings are ${fields.join(', ')}`)
      const target = this.specs[name]?.aliasOf ?? name
      if (stronger[target] !== undefined)
        return name === 'data' && typeof value === 'string' ? [[name, resolve(dirname(file), value)]] : []
      const source = `${name} in ${file}`
      this.#sources.set(target, source)
      if (this.#isSwitch(name)) return [[name, parseSwitch(String(value), source)]]
      if (typeof value !== 'string' && typeof value !== 'number')
        throw new UsageError(`${source} must be a string or a number, not ${JSON.stringify(value)}`)
      // An empty path resolves to the file's own folder.
      if (target === 'data' && value === '' && !existsSync(join(dirname(file), 'cluster.json')))
        throw new UsageError(`${source} is empty: name the node's data directory`)
      return [[name, this.specs[target]?.isPath ? resolve(dirname(file), String(value)) : String(value)]]
    })
    return resolveAliases(Object.fromEntries(found), this.specs)
  }

  #isSwitch(name: string): boolean {
    return this.specs[name]?.value === undefined
  }
}

function defaultSources(): ConfigSources {
  return { environment: process.env, program: process.argv[1] }
}

/** Returns `QUORUM_LOG_BYTES` for `log-bytes`. */
function variableOf(name: string): string {
  return `QUORUM_${name.replaceAll('-', '_').toUpperCase()}`
}

/** Throws if a variable names a setting except for invisible characters. Ignoring it could select another store. */
function rejectDamagedNames(environment: NodeJS.ProcessEnv, variables: readonly string[]): void {
  for (const name of Object.keys(environment)) {
    const meant = name.replaceAll(/[\s\p{C}\uFFFD]/gu, '')
    if (meant === name || !variables.includes(meant) || environment[meant] !== undefined) continue
    const remedy = 'save the file that sets it as UTF-8 without a byte order mark, and put no spaces around ='
    throw new UsageError(`the variable ${quoteText(name)} has an invisible character in its name: ${remedy}`)
  }
}

function parseSwitch(value: string, source: string): string {
  if (value === 'true') return ''
  if (value === 'false') return OFF
  throw new UsageError(`${source} must be true or false, not ${quoteText(value)}`)
}

function settingsFileBeside(program: string | undefined): string | undefined {
  if (program === undefined || !isAbsolute(program)) return undefined
  const file = join(dirname(program), SETTINGS_FILE)
  return existsSync(file) ? file : undefined
}

/** Parses a settings file. Throws a `UsageError` that names the line of a syntax error. */
function readSettingsFile(file: string): object {
  const text = legacyHookDecode(bytesOf(file))
  try {
    const value: unknown = JSON.parse(text)
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value
  } catch {
    // The message of JSON.parse has no reliable position, so describeSyntaxError locates the error.
  }
  throw new UsageError(`${file}, ${describeSyntaxError(new TextEncoder().encode(text))}`)
}

/**
 * Describes the first syntax error that keeps the bytes from being a JSON object. The types of the values are not
 * checked.
 */
function describeSyntaxError(bytes: Uint8Array): string {
  const reader = new JsonReader(bytes)
  const textBefore = (offset: number) => new TextDecoder().decode(bytes.subarray(0, offset))
  const lineOf = (text: string) => `line ${text.split('\n').length}`
  try {
    reader.members(() => reader.skip())
    reader.end()
  } catch (error) {
    if (!(error instanceof Malformed)) throw error
    const before = textBefore(error.offset)
    const line = textBefore(bytes.length).split('\n')[before.split('\n').length - 1] ?? ''
    const [curly] = /[‘’“”„«»]/.exec(line) ?? []
    if (reader.next() === '/' || reader.next() === '#') return `${lineOf(before)}: invalid JSON: remove the comment`
    if (reader.next() === "'")
      return `${lineOf(before)}: invalid JSON: replace the single quotes (') with double quotes (")`
    if (curly !== undefined && !isValidMember(line))
      return `${lineOf(before)}: invalid JSON: replace the curly quotes (${curly}) with straight double quotes (")`
    if (reader.next() === '}' && before.trimEnd().endsWith(','))
      return `${lineOf(before.trimEnd())}: invalid JSON: remove the comma after the last setting`
    return `${lineOf(before)}: invalid JSON: expected ${error.expected}, found ${error.found}`
  }
  return 'invalid JSON'
}

/** Whether the line is one setting in valid JSON. Curly quotes in such a line are part of a value. */
function isValidMember(line: string): boolean {
  return /^\s*"[^"]*"\s*:\s*"(?:[^"\\]|\\.)*"\s*,?\s*$/.test(line)
}

function bytesOf(file: string): Uint8Array {
  try {
    return readFileSync(file)
  } catch (error) {
    throw new UsageError(`--settings ${file} can't be read: ${errorMessage(error)}`)
  }
}
