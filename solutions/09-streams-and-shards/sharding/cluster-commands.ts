/** `CLUSTER` and related commands, with which Redis Cluster clients find the node for a key. */
import type { CommandTable } from '#key-value-service/redis/commands'
import { type Handlers, mapOf, type Plan, reply, withSubcommands } from '#key-value-service/redis/handler'
import { listingCommands } from '#key-value-service/redis/key-commands'
import { errorReply, OK, type Reply, textReply } from '#networking/resp/reply'
import type { Address } from '#networking/transport'
import type { ServerId } from '#raft/core/messages'
import { crc32c } from '#serialization/checksum'
import type { MasterHistory } from '#streams-and-shards/sharding/master-history'
import { SLOT_COUNT, slotOf } from '#streams-and-shards/sharding/slots'
import { type SlotRange, slotRanges, type Topology } from '#streams-and-shards/sharding/topology'

/** A node's view of its cluster, plus the client address of each node. */
export interface ClusterView extends Topology {
  addressOf(node: ServerId): Address | undefined
}

const UNKNOWN_ADDRESS: Address = { host: '', port: 0 }
const encoder = new TextEncoder()

/** Derives a Redis node ID, 40 hex digits, from a node's name. */
export function redisIdOf(node: ServerId): string {
  const digits = Array.from({ length: 5 }, (_, part) => crc32c(encoder.encode(`${part} ${node}`)).toString(16))
  return digits.map((each) => each.padStart(8, '0')).join('')
}

/**
 * Formats an address for `MOVED` and `CLUSTER NODES`. As in Redis, an IPv6 address has no brackets. Clients find the
 * port by splitting at the last colon.
 */
export function formatRedisAddress({ host, port }: Address): string {
  return `${host}:${port}`
}

/** The commands that a sharded node adds, and its own versions of `KEYS` and `SCAN`. */
export function clusterCommands(view: ClusterView, history: MasterHistory): CommandTable {
  const replyingWith = (arity: number, answer: () => Reply) => ({
    arity,
    respond: () => ({ kind: 'reply', reply: answer(), showsStatus: true }) as const,
  })
  const subcommands: Handlers = {
    slots: replyingWith(2, () => slotsReply(view)),
    shards: replyingWith(2, () => shardsReply(view)),
    nodes: replyingWith(2, () => textReply(nodesReply(view))),
    info: replyingWith(2, () => textReply(infoReply(view, history.epoch))),
    myid: replyingWith(2, () => textReply(redisIdOf(view.id))),
    keyslot: { arity: 3, respond: ([, , key = new Uint8Array(0)]) => integer(slotOf(key)) },
  }
  const handlers: Handlers = {
    ...listingCommands(history),
    cluster: withSubcommands(subcommands, HELP),
    readonly: { arity: 1, respond: () => reply(OK) }, // replicas read like the master
    readwrite: { arity: 1, respond: () => reply(OK) },
    asking: {
      arity: 1,
      respond: () => reply(errorReply('ASKING is not supported: this cluster redirects with MOVED only')),
    },
  }
  return { handlers, facts: METADATA }
}

const HELP = [
  'CLUSTER <subcommand> [<argument> ...]. The subcommands are:',
  'SLOTS, SHARDS, NODES, INFO, MYID, KEYSLOT <key>, HELP',
]

const METADATA: CommandTable['facts'] = {
  cluster: {
    cluster: ['3.0.0', '', '', '', 'Reports the cluster topology'],
    'cluster|slots': ['3.0.0', 'stale', '', '', 'Returns the nodes of each slot range'],
    'cluster|shards': ['7.0.0', 'stale', '', '', 'Returns the slots and nodes of each shard'],
    'cluster|nodes': ['3.0.0', 'stale', '', '', 'Returns one line per node'],
    'cluster|info': ['3.0.0', 'stale', '', '', 'Returns the state of the cluster'],
    'cluster|myid': ['3.0.0', 'stale', '', '', 'Returns the ID of this node'],
    'cluster|keyslot': ['3.0.0', 'stale', '', 'key:string', 'Returns the hash slot of a key'],
    'cluster|help': ['5.0.0', 'loading stale', '', '', 'Lists the subcommands'],
    readonly: ['3.0.0', 'loading stale fast', '', '', 'Lets a connection read from replicas'],
    readwrite: ['3.0.0', 'loading stale fast', '', '', 'Reverts READONLY'],
    asking: ['3.0.0', 'fast', '', '', 'Precedes a command for a migrating slot; not supported'],
  },
}

function integer(value: number): Plan {
  return reply({ kind: 'integer', value })
}

function slotsReply(view: ClusterView): Reply {
  const nodeReply = (node: ServerId): Reply => {
    const { host, port } = view.addressOf(node) ?? UNKNOWN_ADDRESS
    const items = [textReply(host), { kind: 'integer', value: port }, textReply(redisIdOf(node)), EMPTY] as const
    return { kind: 'array', items }
  }
  const items = slotRanges(view).map(({ first, last, nodes }): Reply => {
    const slots = [first, last].map((value) => ({ kind: 'integer', value }) as const)
    return { kind: 'array', items: [...slots, ...nodes.map(nodeReply)] }
  })
  return { kind: 'array', items }
}

const EMPTY: Reply = { kind: 'array', items: [] }

/**
 * Builds the reply to `CLUSTER SHARDS`. In Redis, a shard is a master with all of its slots and its replicas, so one
 * entry of the reply can span several of our shards.
 */
function shardsReply(view: ClusterView): Reply {
  const ranges = slotRanges(view)
  const masters = view.members.filter((node) => replicatedMaster(node, ranges) === undefined)
  const items = masters.map((master): Reply => {
    const bounds = ranges.filter(({ nodes }) => nodes[0] === master).flatMap(({ first, last }) => [first, last])
    const replicas = view.members.filter((node) => replicatedMaster(node, ranges) === master)
    const nodes = [shardNode(master, 'master', view), ...replicas.map((node) => shardNode(node, 'replica', view))]
    return mapOf({
      slots: { kind: 'array', items: bounds.map((value) => ({ kind: 'integer', value })) },
      nodes: { kind: 'array', items: nodes },
    })
  })
  return { kind: 'array', items }
}

function shardNode(node: ServerId, role: string, view: ClusterView): Reply {
  const { host, port } = view.addressOf(node) ?? UNKNOWN_ADDRESS
  return mapOf({
    id: textReply(redisIdOf(node)),
    port: { kind: 'integer', value: port },
    ip: textReply(host),
    endpoint: textReply(host),
    role: textReply(role),
    'replication-offset': { kind: 'integer', value: 0 },
    health: textReply(view.isUp(node) ? 'online' : 'fail'),
  })
}

/** Formats `CLUSTER NODES`: one line per node, with the slots that it is the master of. */
function nodesReply(view: ClusterView): string {
  const ranges = slotRanges(view)
  const lines = view.members.map((node) => {
    const own = ranges.filter(({ nodes }) => nodes[0] === node)
    const address = view.addressOf(node) ?? UNKNOWN_ADDRESS
    const isUp = view.isUp(node)
    const master = replicatedMaster(node, ranges)
    const flags = [node === view.id && 'myself', master === undefined ? 'master' : 'slave', !isUp && 'fail']
    const columns = [
      redisIdOf(node),
      `${formatRedisAddress(address)}@0`,
      flags.filter(Boolean).join(),
      master === undefined ? '-' : redisIdOf(master),
      '0 0 0',
      isUp ? 'connected' : 'disconnected',
      ...own.map(({ first, last }) => `${first}-${last}`),
    ]
    return `${columns.join(' ')}\n`
  })
  return lines.join('')
}

/**
 * If `node` is advertised as a replica, returns its master. Otherwise returns `undefined`: `node` is then advertised as
 * a master itself, possibly without slots.
 */
function replicatedMaster(node: ServerId, ranges: readonly SlotRange[]): ServerId | undefined {
  return ranges.find(({ nodes }) => nodes.indexOf(node) > 0)?.nodes[0]
}

function infoReply(view: ClusterView, epoch: number): string {
  const ranges = slotRanges(view)
  const assigned = ranges.reduce((count, { first, last }) => count + last - first + 1, 0)
  const masters = new Set(ranges.map(({ nodes }) => nodes[0]))
  const lines = {
    cluster_state: assigned === SLOT_COUNT ? 'ok' : 'fail',
    cluster_slots_assigned: SLOT_COUNT,
    cluster_slots_ok: assigned,
    cluster_slots_pfail: 0,
    cluster_slots_fail: SLOT_COUNT - assigned,
    cluster_known_nodes: view.members.length,
    cluster_size: masters.size,
    cluster_my_epoch: epoch,
  }
  return Object.entries(lines)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('')
}
