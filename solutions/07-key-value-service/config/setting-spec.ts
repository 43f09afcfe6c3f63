/**
 * How a node and its extensions declare their settings. One declaration yields the flag (`--log-bytes`), the
 * environment variable (`QUORUM_LOG_BYTES`), the field of `node.json` and the line in `--help`. The declaration also
 * determines whether `kv` passes the setting to its nodes.
 */
import { UsageError } from '#key-value-service/address'
import { mergeUnique } from '#key-value-service/config/conflicts'
import type { StorageLayout } from '#key-value-service/config/storage-layout'

export interface SettingSpec {
  /** The placeholder for the value in the help, such as `DIR`. A setting without one is a switch. */
  readonly value?: string
  readonly help: string
  /** The name of another setting, for which this setting is an alias. */
  readonly aliasOf?: string
  /**
   * Without a scope, only the node program takes the setting. With a scope, `kv` takes the setting too, and passes it
   * to the nodes that `kv` starts. A `bootstrap` setting is fixed when the cluster is created, so `kv add-node` does
   * not pass it on.
   */
  readonly scope?: 'cluster' | 'bootstrap'
  /** Whether the value is a path. A relative path in `node.json` is resolved from that file's folder. */
  readonly isPath?: boolean
  /** Whether the setting is rejected on a node that keeps its keys in an external store. */
  readonly needsDataDirectory?: boolean
  /**
   * Whether the setting turns on authentication. `kv add-node` requires this setting if the running nodes authenticate
   * clients.
   */
  readonly enablesAuthentication?: boolean
  /** Whether the setting lets a node that has run with authentication start without it. */
  readonly disablesAuthentication?: boolean
}

/** Settings by name, without the dashes. */
export type SettingSpecs = Readonly<Record<string, SettingSpec>>

/** The text of each setting that was given. A switch that is on has the value `''`. */
export type SettingValues = Readonly<Partial<Record<string, string>>>

/** The settings of one extension. `kv` loads every group on each run, so a group's module should import little. */
export interface SettingGroup<Config = unknown> {
  /** The name of the extension. */
  readonly name: string
  readonly specs: SettingSpecs
  /** Converts the values to the extension's configuration, without I/O. Throws a `UsageError` for an invalid value. */
  parse(values: SettingValues): Config
  /** How the configuration affects storage. The node needs to know this before it opens its data directory. */
  storage?(config: Config): StorageLayout
  /** The inverse of `storage`: the values that give a new node the layout of an existing data directory. */
  valuesFor?(layout: StorageLayout): SettingValues
  /** A check that `kv` runs before it starts any node, so that a problem is reported once and not by every node. */
  preflight?(values: SettingValues): Promise<void>
}

/** Merges the specs of all groups. Throws an `ExtensionConflict` if two groups declare the same name. */
export function mergeSpecs(groups: readonly SettingGroup[]): SettingSpecs {
  return mergeUnique(
    'the setting',
    groups.map(({ name, specs }) => [name, specs]),
  )
}

/** Returns the specs that pass the test. */
export function filterSpecs(specs: SettingSpecs, test: (spec: SettingSpec) => boolean): SettingSpecs {
  return Object.fromEntries(Object.entries(specs).filter(([, spec]) => test(spec)))
}

type FlagKinds = Readonly<Record<string, Pick<SettingSpec, 'value' | 'aliasOf'>>>

/** Splits the setting names into two lists, as `readFlags` expects: flags that take a value, and switches. */
export function namesByKind(specs: FlagKinds): readonly [valueFlags: readonly string[], switches: readonly string[]] {
  const names = Object.keys(specs)
  const takesValue = (name: string) => specs[name]?.value !== undefined
  return [names.filter(takesValue), names.filter((name) => !takesValue(name))]
}

/** Replaces each alias by the setting's own name. Throws a `UsageError` if the two spellings have different values. */
export function resolveAliases(values: SettingValues, specs: FlagKinds): SettingValues {
  const entries = Object.entries(values).map(([name, value]) => {
    const target = specs[name]?.aliasOf ?? name
    if ((values[target] ?? value) === value) return [target, value]
    throw new UsageError(`"${name}" and "${target}" are the same setting, but have different values; give only one`)
  })
  return Object.fromEntries(entries)
}

/** Formats values as command-line arguments. */
export function formatArguments(values: SettingValues): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : value === '' ? `--${name}` : `--${name}=${value}`,
  )
}

/** Validates the values against every group, and returns the storage layout that they ask for. */
export function storageLayoutOf(groups: readonly SettingGroup[], values: SettingValues): StorageLayout {
  let layout: StorageLayout = {}
  for (const group of groups) {
    const config = group.parse(values)
    layout = { ...layout, ...group.storage?.(config) }
  }
  return layout
}

/** Throws a `UsageError` if the layout has an external store, and one of the given settings needs a data directory. */
export function requireSupported({ externalStore }: StorageLayout, specs: SettingSpecs, values: SettingValues): void {
  const name = Object.keys(specs).find((each) => specs[each]?.needsDataDirectory && values[each] !== undefined)
  if (externalStore !== undefined && name !== undefined)
    throw new UsageError(
      `--${name} is for nodes that store their own data, and cannot be used with ${externalStore.name}`,
    )
}
