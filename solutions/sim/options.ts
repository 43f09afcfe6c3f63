/** Validates the arguments of `quorum/sim`, and fills in the defaults. */
import type { Allowance, FaultKind, SimulateOptions } from '#sim/api'

/** The options that have no default, or whose default depends on what the test declares. */
type Open = 'seed' | 'faults' | 'faultMsMax'

/** The options with their defaults. */
export type Settings = {
  readonly [Name in Exclude<keyof SimulateOptions, Open>]-?: NonNullable<SimulateOptions[Name]>
} & Pick<SimulateOptions, Open>

/** The bounds of the random faults. */
export interface FaultSettings {
  readonly isFullSet: boolean
  readonly isHarsh: boolean
  readonly kinds: readonly FaultKind[]
  readonly faultsMax: number
  readonly faultMsMax: number
  /** Whether some pauses, skews and harsh outages exceed `faultMsMax`. */
  readonly hasLongFaults: boolean
  /** For how long after the clients have finished a fault may begin. If undefined, all faults end with the clients. */
  readonly backgroundMs: number | undefined
}

const BASIC_KINDS: readonly FaultKind[] = ['crash', 'pause', 'partition', 'delay', 'reset', 'lost-reply']
const FAULT_KINDS: readonly FaultKind[] = [...BASIC_KINDS, 'split', 'half-open', 'deploy', 'skew']
const ALLOWANCES: readonly Allowance[] = [
  'unreached-hosts',
  'warm-up',
  'skipped-faults',
  'unsupported-commands',
  'shared-modules',
]
const FAULT_MS_MAX = 8_000
const SEED_MAX = 2 ** 32 - 1
const FAULTS_MAX = 1_000

const DEFAULTS: Settings = {
  seeds: 100,
  seed: undefined,
  faults: undefined,
  harsh: false,
  faultsMax: 5,
  faultMsMax: undefined,
  graceMs: 30_000,
  settleMs: 3_000,
  timeLimitMs: 600_000,
  eventsMax: 1_000_000,
  verbose: false,
  replayFolder: '.data/replays',
  allow: [],
  quiet: false,
}

/** Throws a `TypeError` or `RangeError` that names the invalid option. `seedVariable` is the value of `SIM_SEED`. */
export function settingsOf(options: SimulateOptions, seedVariable = ''): Settings {
  requireOptions(options, Object.keys(DEFAULTS), 'simulate')
  if (!/^\d*$/.test(seedVariable) || Number(seedVariable) > SEED_MAX)
    throw new RangeError(`SIM_SEED must be an integer from 0 to ${SEED_MAX}, got ${show(seedVariable)}`)
  const given = Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined))
  const settings: Settings = { ...DEFAULTS, ...(seedVariable !== '' && { seed: Number(seedVariable) }), ...given }
  const { seed, faults = 'all', faultMsMax, replayFolder } = settings
  if (seed !== undefined) requireInteger(seed, 'seed', 0, SEED_MAX)
  requireInteger(settings.seeds, 'seeds', 1, SEED_MAX)
  requireInteger(settings.faultsMax, 'faultsMax', 0, FAULTS_MAX)
  requireInteger(settings.settleMs, 'settleMs', 0)
  if (faultMsMax !== undefined) requireInteger(faultMsMax, 'faultMsMax', 1)
  for (const name of ['graceMs', 'timeLimitMs', 'eventsMax'] as const) requireInteger(settings[name], name, 1)
  if (faults !== 'all') requireList(faults, 'faults', FAULT_KINDS, 'the kinds of fault')
  requireList(settings.allow, 'allow', ALLOWANCES, 'its values')
  for (const name of ['harsh', 'verbose', 'quiet'] as const) {
    if (typeof settings[name] !== 'boolean')
      throw new TypeError(`${name} must be true or false, got ${show(settings[name])}`)
  }
  requireText(replayFolder, 'replayFolder')
  return settings
}

/**
 * A test without `sim.process` may rely on the default bounds that `docs/sim.md` documents: no signals, true clocks, whole
 * writes, no fault longer than eight seconds, and none after the clients. So it gets the other faults only if it asks for
 * them. A reset can lose a reply in either case.
 */
export function faultSettingsOf(
  { faults, harsh, faultsMax, faultMsMax, settleMs }: Settings,
  hasProcesses: boolean,
): FaultSettings {
  const isExtended = hasProcesses || harsh || faults === 'all'
  return {
    isFullSet: isExtended,
    isHarsh: harsh,
    kinds: typeof faults === 'object' ? faults : isExtended ? FAULT_KINDS : BASIC_KINDS,
    faultsMax,
    faultMsMax: faultMsMax ?? FAULT_MS_MAX,
    hasLongFaults: isExtended && faultMsMax === undefined,
    backgroundMs: isExtended ? settleMs : undefined,
  }
}

function requireList(list: unknown, name: string, known: readonly string[], knownName: string): void {
  if (!Array.isArray(list)) throw new TypeError(`${name} must be an array, such as ['${known[0]}'], got ${show(list)}`)
  for (const value of list) {
    if (!known.includes(value))
      throw new RangeError(`${name} contains ${show(value)}; ${knownName} are ${known.join(', ')}`)
  }
}

/** Requires an object that has only the `known` properties. */
export function requireOptions(options: unknown, known: readonly string[], owner: string): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options))
    throw new TypeError(`the options of ${owner} must be an object, got ${show(options)}`)
  const unknown = Object.keys(options).find((name) => !known.includes(name))
  if (unknown !== undefined)
    throw new TypeError(`${owner} has no option ${show(unknown)}; its options are ${known.join(', ')}`)
}

/** Requires an integer from `least` to `most`. */
export function requireInteger(value: unknown, name: string, least: number, most?: number): void {
  if (typeof value === 'number' && Number.isSafeInteger(value) && value >= least && value <= (most ?? value)) return
  const range = most === undefined ? `of at least ${least}` : `from ${least} to ${most}`
  throw new RangeError(`${name} must be an integer ${range}, got ${show(value)}`)
}

/** Requires a string that is not empty. */
export function requireText(value: unknown, name: string): void {
  if (typeof value !== 'string' || value === '')
    throw new TypeError(`${name} must be a non-empty string, got ${show(value)}`)
}

/** Requires a function. */
export function requireFunction(value: unknown, name: string): void {
  if (typeof value !== 'function') throw new TypeError(`${name} must be a function, got ${show(value)}`)
}

/** Formats a value of any type for an error message. */
export function show(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(value)
  if (typeof value === 'function') return 'a function'
  if (value instanceof Promise) return 'a promise'
  if (typeof value === 'object' && value !== null) return Array.isArray(value) ? 'an array' : 'an object'
  return String(value)
}
