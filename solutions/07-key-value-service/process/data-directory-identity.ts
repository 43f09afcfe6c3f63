/**
 * `cluster.json`: the identity of a data directory. The node writes it before it starts its log, and again when it
 * learns the directory IDs of its peers.
 *
 *     {
 *       "format": 1,
 *       "cluster": "5d41402a",
 *       "id": "a",
 *       "members": ["a", "b", "c"],
 *       "directory": "c3fcd3d76192e400",
 *       "directories": { "a": "c3fcd3d76192e400", "b": "7d793037a0760186", "c": "e2fc714c4727ee93" }
 *     }
 *
 * `format` covers the whole directory, including the log and the snapshots. Every later release must keep this field, so
 * that an older release can explain why it refuses the directory. Unknown fields are ignored.
 *
 * With several shards the format is 2, and `shards` and `copies` record how the cluster divides its keys. If the format
 * were still 1, an older release would mistake such a directory for an empty one.
 */

import type { DirectoryId } from '#key-value-service/peers/storage-identity'
import { DirectoryRefused } from '#key-value-service/process/data-directory-errors'
import type { ServerId } from '#raft/core/messages'
import { type Decoded, explain } from '#serialization/codec/decoded'
import { json } from '#serialization/json/json'
import { list, map, optional, string, struct, u53 } from '#serialization/schema'

/** The newest format that this release reads. It still writes format 1 for a cluster with one shard. */
export const DIRECTORY_FORMAT = 2
const ONE_SHARD_FORMAT = 1

/** How a cluster divides its keys. */
export interface ShardingConfig {
  /** The number of shards. The default is 1. */
  readonly shards?: number | undefined
  /** The number of replicas of each shard. A cluster with fewer nodes than this number has fewer replicas. */
  readonly copies?: number | undefined
}

/** The node and the cluster that a data directory belongs to. */
export interface Identity extends ShardingConfig {
  /** Distinguishes clusters whose nodes have the same names. */
  readonly cluster: string
  readonly id: ServerId
  /** The founding members. Their addresses may change with each start, and are not recorded here. */
  readonly members: readonly ServerId[]
  /** The directory's random ID. Older releases do not write one. */
  readonly directory?: DirectoryId | undefined
  /** The directory ID of each member. It is recorded once the node has joined the cluster. */
  readonly directories?: ReadonlyMap<ServerId, DirectoryId> | undefined
}

const formatCodec = json(struct({ format: u53 }))
const identityCodec = json(
  struct({
    cluster: string,
    id: string,
    members: list(string),
    directory: optional(string),
    directories: optional(map(string, string)),
    shards: optional(u53),
    copies: optional(u53),
  }),
)

/** Encodes `cluster.json`, indented so that people can read it. */
export function encodeIdentity({ cluster, id, members, directory, directories, shards, copies }: Identity): Uint8Array {
  const known = directories && Object.fromEntries(directories)
  const isSharded = shards !== undefined && shards > 1
  const division = isSharded ? { shards, copies } : {}
  const format = isSharded ? DIRECTORY_FORMAT : ONE_SHARD_FORMAT
  const text = JSON.stringify(
    { format, cluster, id, members, directory, directories: known, ...division },
    undefined,
    2,
  )
  return new TextEncoder().encode(`${text}\n`)
}

/** Decodes `cluster.json`. Throws `DirectoryRefused`, naming `path`, if the file is damaged or has an unsupported format. */
export function decodeIdentity(text: string, path: string): Identity {
  const utf8 = new TextEncoder().encode(text)
  const { format } = requireValue(formatCodec.decode(utf8), path)
  if (format < ONE_SHARD_FORMAT || format > DIRECTORY_FORMAT) {
    const reason = `has format ${format}, and this release reads up to ${DIRECTORY_FORMAT}: start the release that wrote it`
    throw new DirectoryRefused(format > DIRECTORY_FORMAT ? 'NEWER_FORMAT' : 'DAMAGED', path, reason)
  }
  return requireValue(identityCodec.decode(utf8), path)
}

function requireValue<T>(decoded: Decoded<T>, path: string): T {
  if (decoded.ok) return decoded.value
  const reason = `is damaged: at ${explain(decoded.error)}. Repair it, restore it from a copy, or replace the node (docs/handbook/replacing-a-node.md)`
  throw new DirectoryRefused('DAMAGED', path, reason)
}

/** Throws `DirectoryRefused`, naming `path`, if the identities differ. The order of members is ignored. */
export function requireSame(found: Identity, wanted: Identity, path: string): void {
  if (found.cluster !== wanted.cluster) {
    throw new DirectoryRefused(
      'OTHER_CLUSTER',
      path,
      `belongs to the cluster ${found.cluster}, not to ${wanted.cluster}`,
    )
  }
  if (found.id !== wanted.id) {
    throw new DirectoryRefused('OTHER_NODE', path, `belongs to the node ${found.id}, not to ${wanted.id}`)
  }
  const [before, now] = [found, wanted].map(({ members }) => members.toSorted().join(', '))
  if (before !== now) {
    throw new DirectoryRefused('OTHER_MEMBERS', path, `was created for the members ${before}, not for ${now}`)
  }
  requireSameDivision(found, wanted, path)
}

/** Throws `DirectoryRefused` if `wanted` specifies a number of shards or replicas that differs from `found`. */
export function requireSameDivision(found: ShardingConfig, wanted: ShardingConfig, path: string): void {
  const { shards = 1, copies } = found
  const remedy = 'to change the number, restore a backup into a new cluster'
  if (wanted.shards !== undefined && wanted.shards !== shards) {
    throw new DirectoryRefused('OTHER_SHARDS', path, `has ${formatShardCount(shards)}, not ${wanted.shards}: ${remedy}`)
  }
  if (wanted.copies !== undefined && copies !== undefined && wanted.copies !== copies) {
    throw new DirectoryRefused(
      'OTHER_SHARDS',
      path,
      `has ${copies} replicas per shard, not ${wanted.copies}: ${remedy}`,
    )
  }
}

function formatShardCount(shards: number): string {
  return shards === 1 ? '1 shard' : `${shards} shards`
}
