/** The configuration of one node, parsed from the values of its settings. */
import { parseAddress, UsageError } from '#key-value-service/address'
import { BUILT_IN_SPECS } from '#key-value-service/config/built-in-settings'
import { BUILT_IN } from '#key-value-service/config/conflicts'
import { parseMaxMemory } from '#key-value-service/config/max-memory'
import {
  mergeSpecs,
  requireSupported,
  type SettingGroup,
  type SettingSpecs,
  type SettingValues,
  storageLayoutOf,
} from '#key-value-service/config/setting-spec'
import { DEFAULT_STATELESS_CLUSTER, type StorageLayout } from '#key-value-service/config/storage-layout'
import type { Address } from '#networking/transport'
import type { ServerId } from '#raft/core/messages'

/** The node's identity, storage and addresses. */
export interface NodeConfig extends StorageLayout {
  readonly id: ServerId
  /** The path of the data directory. With an external store, this is the store's name, and no directory exists. */
  readonly directory: string
  /**
   * The data directory that the settings file names. Present only if a flag or an environment variable overrides that
   * setting.
   */
  readonly overriddenDirectory?: string | undefined
  /** Whether the node has run before, in which case its log must already exist. */
  readonly mustExist: boolean
  /** Whether a leader serves reads from its lease, without a quorum check. This assumes bounded clock drift on all nodes. */
  readonly leases: boolean
  readonly cluster: string
  /** The peer address of every node, including this one. */
  readonly members: ReadonlyMap<ServerId, Address>
  /** The initial members, from `--founders`. The default is all of `members`. */
  readonly founders: readonly ServerId[]
  /**
   * The address to listen on for peers, if it differs from this node's address in `members`. The address in `members`
   * may be a DNS name or a gateway.
   */
  readonly listenPeers: Address | undefined
  /** The address for Redis clients. */
  readonly listen: Address
  /** The address for HTTP clients, if the node serves HTTP. */
  readonly http: Address | undefined
  /**
   * The HTTP addresses of the nodes, for those nodes whose address is configured. The dashboard uses these addresses.
   */
  readonly httpMembers: Map<ServerId, Address>
  /** The log size at which the first snapshot is taken, if `--log-bytes` was given. */
  readonly logBytesMin: number | undefined
  /** How many bytes of data the node may store, if `--max-memory` was given. 0 means no limit. */
  readonly maxMemoryBytes: number | undefined
  /** Whether the dashboard may pause, kill and disconnect nodes. */
  readonly playground: boolean
  /** Whether each log line is a JSON object, for a log collector. */
  readonly logsJson: boolean
  /**
   * The name of the program's release. The node only reports this name, so that the progress of a rolling upgrade can
   * be checked.
   */
  readonly release: string | undefined
  /** The text of every setting, from which the extensions parse their own configuration. */
  readonly values: SettingValues
}

const REQUIRED = ['id', 'data', 'cluster', 'members', 'listen'] as const

/**
 * The built-in settings. `parse` handles only the settings that `kv` passes to its nodes, so that `kv` can validate
 * them before it starts the nodes.
 */
export const builtInSettings: SettingGroup<
  Pick<NodeConfig, 'leases' | 'playground' | 'logBytesMin' | 'maxMemoryBytes'>
> = {
  name: BUILT_IN,
  specs: BUILT_IN_SPECS,
  parse: ({ leases, playground, 'log-bytes': logBytes, 'max-memory': maxMemory }) => ({
    leases: leases !== undefined,
    playground: playground !== undefined,
    logBytesMin: logBytes === undefined ? undefined : parseLogBytes(logBytes),
    maxMemoryBytes: maxMemory === undefined ? undefined : parseMaxMemory(maxMemory),
  }),
}

/**
 * Returns the specs of the built-in settings and of the extensions' settings in `groups`. Throws an `ExtensionConflict`
 * for a duplicate name.
 */
export function nodeSpecs(groups: readonly SettingGroup[]): SettingSpecs {
  return mergeSpecs([builtInSettings, ...groups])
}

/** Validates all values, including those of the extensions. Throws a `UsageError` for a missing or invalid one. */
export function parseNodeConfig(values: SettingValues, groups: readonly SettingGroup[] = []): NodeConfig {
  const layout = storageLayoutOf(groups, values)
  requireSupported(layout, nodeSpecs(groups), values)
  // A stateless node has no data directory and needs no peers.
  const defaults = layout.externalStore && {
    data: layout.externalStore.name,
    cluster: DEFAULT_STATELESS_CLUSTER,
    members: `${values.id}=${values.listen}`,
  }
  const flags: SettingValues = { ...defaults, ...values }
  const { id, data: directory, cluster, members: list, listen, release } = flags
  if (!id || !directory || !cluster || !list || !listen) {
    const missing = REQUIRED.filter((name) => !flags[name]).map((name) => `--${name}`)
    throw new UsageError(`a node needs ${missing.join(', ')}; use a flag, an environment variable or node.json`)
  }
  const members = parseMembers(list, '--members')
  if (!members.has(id)) throw new UsageError(`--id ${id} is not one of the members ${[...members.keys()].join(', ')}`)
  const optionalAddress = (name: string) =>
    flags[name] === undefined ? undefined : parseAddress(flags[name], `--${name}`)
  const http = optionalAddress('http')
  const advertised = http && advertisedAddress(http, members.get(id) ?? http)
  const own = new Map(advertised && [[id, advertised]])
  return {
    ...{ id, directory, cluster, members, http, release, values },
    ...layout,
    ...builtInSettings.parse(flags),
    mustExist: flags.existing !== undefined,
    httpMembers: flags['http-members'] === undefined ? own : parseMembers(flags['http-members'], '--http-members'),
    founders: flags.founders?.split(',').map((founder) => founder.trim()) ?? [...members.keys()],
    listenPeers: optionalAddress('listen-peers'),
    listen: parseAddress(listen, '--listen'),
    logsJson: isJsonFormat(flags.log),
  }
}

function isJsonFormat(format = 'text'): boolean {
  if (format === 'text' || format === 'json') return format === 'json'
  throw new UsageError(`--log must be text or json, not "${format}"`)
}

const WILDCARD_HOST = /^(?:0\.0\.0\.0|::|0:0:0:0:0:0:0:0)$/
const LOOPBACK_HOST = /^(?:127\.\d+\.\d+\.\d+|::1|localhost)$/i

/** Whether other machines can reach a server that listens on this address. */
export function isPublicAddress({ host }: Address): boolean {
  return !LOOPBACK_HOST.test(host)
}

/**
 * Returns the address at which the other nodes can reach a listener, or `undefined` if the listener is unreachable for
 * them. `forPeers` is this node's peer address. A loopback listener is reachable only if the peer address is a loopback
 * address too.
 */
export function advertisedAddress({ host, port }: Address, forPeers: Address): Address | undefined {
  if (WILDCARD_HOST.test(host)) return { host: forPeers.host, port }
  return LOOPBACK_HOST.test(host) && !LOOPBACK_HOST.test(forPeers.host) ? undefined : { host, port }
}

/** The minimum of `--log-bytes`. With a smaller limit, the node would take snapshots continuously. */
const LOG_BYTES_LOWER_BOUND = 100_000

function parseLogBytes(text: string): number {
  if (/^\d{1,12}$/.test(text) && Number(text) >= LOG_BYTES_LOWER_BOUND) return Number(text)
  throw new UsageError(`--log-bytes must be a number of at least ${LOG_BYTES_LOWER_BOUND}, not "${text}"`)
}

/** Parses `a=127.0.0.1:7001,b=127.0.0.1:7002`. Members are separated by commas or line breaks, with optional spaces. */
export function parseMembers(list: string, flag: string): Map<ServerId, Address> {
  const members = new Map<ServerId, Address>()
  const items = list.split(/[,\r\n]/).flatMap((item) => item.trim() || [])
  if (items.length === 0) throw new UsageError(`${flag} is empty: it must list members like a=127.0.0.1:7001`)
  for (const item of items) {
    const [, id, address] = /^([^=\s]+)\s*=\s*(.*)$/.exec(item) ?? []
    if (id === undefined || address === undefined) {
      throw new UsageError(`${flag} must list members like a=127.0.0.1:7001, not "${item}"`)
    }
    if (members.has(id)) throw new UsageError(`${flag} lists ${id} twice`)
    members.set(id, parseAddress(address, `${id} in ${flag}`))
  }
  return members
}
