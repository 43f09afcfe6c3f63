/** Builds the command line that starts a node as a separate process. */
import { join } from 'node:path'
import { conditionsOfProcess } from '#key-value-service/process/import-conditions.node'
import { formatAddress } from '#networking/transport'
import type { Member } from '#operations/local-cluster/options'
import type { ServerId } from '#raft/core/messages'

/** The V8 heap settings of a node. The page on performance explains them. */
export const V8_FLAGS: readonly string[] = [
  '--initial-old-space-size=100', // otherwise V8 collects several times a second, though there is little garbage
  '--no-allocation-site-pretenuring', // otherwise V8 may treat per-request objects as long-lived
  '--max-semi-space-size=16', // a larger young generation does not make a node faster
]

/** A node's identity, and what it needs to know about its cluster. */
export interface NodeSpec {
  readonly id: ServerId
  /** The cluster's identity. */
  readonly cluster: string
  /** All nodes and their addresses. */
  readonly members: readonly Member[]
  /** The cluster's initial members. */
  readonly founders: readonly ServerId[]
  /** The parent of the nodes' data directories, if they have any. */
  readonly directory: string | undefined
}

/**
 * Returns the command-line arguments for the `node` executable. They include no script path, because Node reads the
 * program from standard input.
 */
export function nodeArgv({ id, cluster, members, founders, directory }: NodeSpec): readonly string[] {
  const own = members.find((member) => member.id === id)
  const list = members.map((member) => `${member.id}=${formatAddress(member.forPeers)}`)
  const listen = own === undefined ? '' : formatAddress(own.forClients)
  const http = own === undefined ? '' : formatAddress(own.forHttp)
  const httpMembers = members.map((member) => `${member.id}=${formatAddress(member.forHttp)}`).join()
  const kept = directory && { data: join(directory, id), founders: founders.join() }
  const flags = { id, cluster, ...kept, listen, http, members: list.join(), 'http-members': httpMembers }
  // these select whose modules the node runs
  const conditions = conditionsOfProcess().map((condition) => `--conditions=${condition}`)
  return [
    ...V8_FLAGS,
    ...conditions,
    '--input-type=module',
    '-',
    ...Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`),
  ]
}
