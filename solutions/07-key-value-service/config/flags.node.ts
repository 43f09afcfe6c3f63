/** Parses command-line flags, written as `--port 6380` or `--port=6380`. Each error is a single line. */
import { parseArgs } from 'node:util'
import { UsageError } from '#key-value-service/address'
import { commandHint } from '#key-value-service/config/command-hint.node'

/** The value of each flag that was given, by name. */
export type Flags = Readonly<Partial<Record<string, string>>>

/**
 * Recovers the flags that npm consumed because no `--` preceded them, and returns them in the form `['--port=7000']`.
 * npm also consumes flags when PowerShell removes the `--`.
 * Throws a `UsageError` if the value cannot be recovered, as in `--port 7000`, where npm passes `7000` on as an
 * argument.
 */
export function flagsConsumedByNpm(
  flags: readonly string[],
  switches: readonly string[],
  environment: NodeJS.ProcessEnv = process.env,
): readonly string[] {
  return [...flags, ...switches].flatMap((flag) => {
    const kept = environment[`npm_config_${flag.replaceAll('-', '_')}`]
    if (kept === undefined) return []
    if (switches.includes(flag) && kept === 'true') return [`--${flag}`]
    if (!switches.includes(flag) && kept !== 'true' && kept !== '') return [`--${flag}=${kept}`]
    throw new UsageError(`--${flag} was consumed by npm: write ${commandHint('…', `--${flag}`)}`)
  })
}

/**
 * Returns the given flags by name. A switch takes no value, and is `''` if present. Throws a `UsageError` for an
 * unknown flag, a missing value, or a positional argument.
 */
export function readFlags<F extends string, S extends string = never>(
  args: readonly string[],
  flags: readonly F[],
  switches: readonly S[] = [],
): Partial<Readonly<Record<F | S, string>>> {
  const types = [
    ...flags.map((name) => [name, 'string'] as const),
    ...switches.map((name) => [name, 'boolean'] as const),
  ]
  const options = Object.fromEntries(types.map(([name, type]) => [name, { type }]))
  const { tokens } = parseArgs({ args: [...args], options, strict: false, tokens: true })
  const given: Record<string, string> = {}
  for (const token of tokens) {
    if (token.kind === 'positional') throw new UsageError(`unexpected argument "${token.value}"`)
    if (token.kind === 'option-terminator') continue
    const type = types.find(([name]) => name === token.name)?.[1]
    if (type === undefined) {
      const known = types.map(([name]) => `--${name}`).join(', ')
      throw new UsageError(`unknown flag ${token.rawName}; the flags are ${known}`)
    }
    const isMissing = !token.value || (!token.inlineValue && token.value.startsWith('--'))
    if (type === 'string' && isMissing) throw new UsageError(`${token.rawName} needs a value`)
    if (type === 'boolean' && token.value !== undefined)
      throw new UsageError(`${token.rawName} takes no value, but got "${token.value}"`)
    given[token.name] = token.value ?? ''
  }
  // The loop has rejected every name that is not in `flags` or `switches`.
  return given as Partial<Record<F | S, string>>
}
