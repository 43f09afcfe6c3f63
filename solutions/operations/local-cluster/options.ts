/** Parses the flags of `npm run kv`, and derives the nodes' addresses from them. */
import { UsageError } from '#key-value-service/address'
import { builtInSettings, nodeSpecs } from '#key-value-service/config/node-config'
import {
  filterSpecs,
  formatArguments,
  requireSupported,
  type SettingGroup,
  type SettingSpecs,
  type SettingValues,
  storageLayoutOf,
} from '#key-value-service/config/setting-spec'
import type { StorageLayout } from '#key-value-service/config/storage-layout'
import type { Address } from '#networking/transport'
import type { ServerId } from '#raft/core/messages'

/** The flags that the supervisor of a local cluster uses itself. */
export const SUPERVISOR_FLAGS = {
  nodes: {
    value: 'N',
    help: '1, 3, 5 or 7 (default: 3, or the number that the data directory was created for)',
    scope: 'bootstrap',
  },
  data: { value: 'DIR', help: "the cluster's data directory (default: .data)" },
  port: {
    value: 'N',
    help: 'number the Redis ports from N, the HTTP ports from N+2000, and the peer ports normally from N+10000 (default: 6380)',
  },
} satisfies SettingSpecs

/** The flags of a cluster on this machine: those of the supervisor, and the settings that it passes to its nodes. */
export function localClusterFlags(groups: readonly SettingGroup[]): SettingSpecs {
  return { ...SUPERVISOR_FLAGS, ...filterSpecs(nodeSpecs(groups), ({ scope }) => scope !== undefined) }
}

export interface ClusterOptions {
  /**
   * The number of nodes, if the flags specify it. The default is the number of nodes that the data directory was
   * created for, or three if the directory has no cluster yet.
   */
  readonly nodeCount: number | undefined
  /** The parent of the nodes' data directories. */
  readonly directory: string
  /** The Redis port of the first node. The other nodes use consecutive ports after it. */
  readonly port: number
  /**
   * The storage layout that the flags specify. Any part of the layout that the flags omit is taken from the data
   * directory.
   */
  readonly layout: StorageLayout
  /** The arguments that every node receives. */
  readonly forNodes: readonly string[]
}

/** The default data directory, relative to the project's root. */
export const DIRECTORY = '.data'

/**
 * The default Redis port of the first node. It is not 6379, because a real Redis server might already be using that
 * port.
 */
const PORT = 6_380

/** All possible node names. */
export const NODE_NAMES: readonly ServerId[] = ['a', 'b', 'c', 'd', 'e', 'f', 'g']

/** The offset of a node's peer port from its Redis port, as in Redis Cluster. */
const PEER_PORT_OFFSET = 10_000

/**
 * The start of the ephemeral ports, which the system assigns to outgoing connections: Linux uses 32,768 to 60,999, and
 * other systems start at 49,152. Listening on an ephemeral port can fail, because an outgoing connection might already
 * be using that port.
 */
const EPHEMERAL_PORT_MIN = 32_768

/** The offset of a node's HTTP port from its Redis port. */
export const HTTP_PORT_OFFSET = 2_000

const PORT_MAX = 65_535 - PEER_PORT_OFFSET - (NODE_NAMES.length - 1)

/**
 * Parses the built-in flags, and the flags that extensions define in `groups`. If a flag is invalid, throws a
 * `UsageError` that names the flag.
 */
export function clusterOptionsOf(flags: SettingValues, groups: readonly SettingGroup[] = []): ClusterOptions {
  const { nodes, data: directory = DIRECTORY, port = String(PORT) } = flags
  if (nodes !== undefined && !/^[1357]$/.test(nodes)) {
    throw new UsageError(
      `--nodes must be 1, 3, 5 or 7, got ${nodes}: an even number tolerates no more failures than the odd number below it`,
    )
  }
  if (!/^\d{1,5}$/.test(port) || Number(port) < 1 || Number(port) > PORT_MAX) {
    throw new UsageError(`--port must be a number from 1 to ${PORT_MAX}, got ${port}`)
  }
  const specs = nodeSpecs(groups)
  const layout = storageLayoutOf([builtInSettings, ...groups], flags)
  requireSupported(layout, specs, flags)
  const forwarded = Object.keys(filterSpecs(specs, ({ scope }) => scope !== undefined))
  const forNodes = formatArguments(Object.fromEntries(forwarded.map((name) => [name, flags[name]])))
  const nodeCount = nodes === undefined ? undefined : Number(nodes)
  return { nodeCount, directory, port: Number(port), layout, forNodes }
}

/** A node and its addresses. */
export interface Member {
  readonly id: ServerId
  readonly forClients: Address
  readonly forHttp: Address
  readonly forPeers: Address
}

/**
 * Returns the offset from a node's Redis port to its peer port. The offset is `PEER_PORT_OFFSET`, or a negative number
 * if `PEER_PORT_OFFSET` would put a peer port in the ephemeral range.
 */
function peerOffsetFor(port: number): number {
  const last = port + NODE_NAMES.length - 1
  return (
    [PEER_PORT_OFFSET, -10_000, -20_000, -30_000].find((offset) => last + offset < EPHEMERAL_PORT_MIN) ??
    PEER_PORT_OFFSET
  )
}

/** Returns the loopback addresses of these nodes. A node's ports depend only on its name, not on the other nodes. */
export function membersAt(port: number, ids: readonly ServerId[]): readonly Member[] {
  const peerOffset = peerOffsetFor(port)
  const at = (offset: number): Address => ({ host: '127.0.0.1', port: port + offset })
  return ids.map((id) => {
    const offset = NODE_NAMES.indexOf(id)
    return {
      id,
      forClients: at(offset),
      forHttp: at(offset + HTTP_PORT_OFFSET),
      forPeers: at(offset + peerOffset),
    }
  })
}
