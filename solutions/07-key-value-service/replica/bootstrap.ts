/**
 * How a server with an empty data directory bootstraps or joins a cluster. Until that is done it does not run Raft: it
 * casts no votes, acknowledges no entries and serves no clients. It only exchanges handshakes with its peers.
 *
 * A cluster is bootstrapped when all servers named on the command line are connected, and each has reported an empty
 * directory. The founder whose name sorts first then persists the list of the members' directory IDs and sends it to
 * the others. A server that finds its own directory in such a list persists it too, and starts Raft. A server that
 * joins later appears in the list once the log records it (see `PeerVerifier`). A server whose name is bound to a
 * different directory has lost its data, and exits.
 *
 * The same command line is therefore safe at every start. Even if a directory looks empty because its disk was not
 * mounted, no cluster is bootstrapped twice, for these reasons:
 *
 * - Only the first founder creates a list. It can create a second one only if it has lost the first.
 * - Suppose that it does. Every other server has then reported, on a connection that is still open, that it has no
 *   list. So no server has the old list, and none can obtain it any more.
 * - A server that has a list never accepts another, because its directory is no longer empty.
 *
 * This assumes that only one server at a time runs at the first founder's address. It also covers only the servers that
 * the command line names, so the sole founder of a cluster that has grown needs `--existing`.
 */

import type { HandshakeState } from '#key-value-service/peers/messages'
import { founderMismatch, type HandshakePolicy, newIncarnationId } from '#key-value-service/peers/peer-verifier'
import { Peers } from '#key-value-service/peers/peers'
import { settingsMismatch } from '#key-value-service/peers/shared-settings'
import { type DirectoryId, ownerOf } from '#key-value-service/peers/storage-identity'
import { ownCapabilities } from '#key-value-service/replica/capabilities'
import type { ReplicaOptions } from '#key-value-service/replica/options'
import type { ServerId } from '#raft/core/messages'

/** The subset of `ReplicaOptions` that is needed to bootstrap or join a cluster. */
export type BootstrapOptions = Pick<
  ReplicaOptions,
  | 'id'
  | 'cluster'
  | 'members'
  | 'founders'
  | 'version'
  | 'types'
  | 'maxMemoryBytes'
  | 'preferredBytes'
  | 'sharedSettings'
  | 'verifyPeer'
  | 'storageIdentity'
  | 'storage'
  | 'clock'
  | 'random'
  | 'transport'
  | 'liveness'
  | 'onRemoved'
  | 'onIdentityMismatch'
  | 'onLog'
>

type Directories = ReadonlyMap<ServerId, DirectoryId>

/** How long a server waits before it logs what it is waiting for. */
const WAIT_NOTICE_MS = 2_000

/**
 * Resolves when the server may start Raft, and its peer address is free again. Resolves immediately if the directory
 * already belongs to the cluster, or holds a log from an earlier release. Never resolves if the directory is rejected
 * or the server was removed; `onIdentityMismatch` or `onRemoved` is called instead. Rejects with `ListenFailed`.
 */
export async function bootstrapOrJoin(options: BootstrapOptions): Promise<void> {
  const { id, members, founders = [], storageIdentity, storage } = options
  if (storageIdentity.directories.has(id) || storage.saved !== undefined) return
  const isAlone = [...members.keys(), ...founders].every((member) => member === id)
  await storageIdentity.write(
    isAlone ? new Map([[id, storageIdentity.directory]]) : await negotiateDirectories(options),
  )
}

/** Connects to the peers, and resolves with the members' directory IDs once they are known. */
async function negotiateDirectories(options: BootstrapOptions): Promise<Directories> {
  const { id, members, founders = [...members.keys()], storageIdentity, sharedSettings, clock, onLog } = options
  const { directory } = storageIdentity
  const introductions = new Map<ServerId, HandshakeState>()
  const { promise: settled, resolve: settle } = Promise.withResolvers<Directories>()
  const own = {
    directory,
    hasBegun: false,
    run: newIncarnationId(options),
    term: 0,
    index: 0,
    directories: new Map(),
    founders,
  }
  const named = new Set([...founders, ...members.keys()])
  const missing = () => [...named].filter((member) => member !== id && introductions.get(member)?.hasBegun !== false)
  const admission: HandshakePolicy = {
    introduction: own,
    verify: (peer, introduction, settings) => {
      const others = Array.from(
        [...introductions, [id, own] as const],
        ([each, { directory }]) => [each, directory] as const,
      )
      const owner = ownerOf(introduction.directory, new Map(others.filter(([each]) => each !== peer)))
      if (owner !== undefined) return { refused: `is a copy of the directory of ${owner}: ${peer} needs its own` }
      // If two servers have different founder lists, reject only the server whose name sorts last.
      const difference = peer > id ? founderMismatch(founders, introduction) : undefined
      if (difference !== undefined) return { refused: difference }
      const { hasBegun, directories } = introduction
      // Only a member or a founder may reject other settings. If two founders could reject each other, only the one
      // whose name sorts first does.
      const ownMismatch = settingsMismatch(sharedSettings, [peer, settings])
      const decides = founders.includes(id) && (ownMismatch === undefined || peer > id || !founders.includes(peer))
      const mismatch = decides && !hasBegun ? settingsMismatch(settings, [id, sharedSettings]) : undefined
      if (mismatch !== undefined) return { refused: mismatch }
      if (ownMismatch !== undefined) return 'waits' // for the peer's rejection, even if the peer lists this directory
      introductions.set(peer, introduction)
      if (hasBegun && directories.get(id) === directory) settle(directories)
      const isFirst = founders.every((founder) => id <= founder) && founders.includes(id)
      if (isFirst && missing().length === 0) settle(listOf(founders, new Map([...introductions, [id, own]])))
      return 'waits'
    },
  }
  const { cluster, random, transport, liveness, onRemoved, onIdentityMismatch, version, verifyPeer } = options
  const peers = new Peers({
    ...{ id, cluster, members, founders, admission, sharedSettings, clock, random, transport, liveness },
    ...(onRemoved && { onRemoved }),
    ...(onIdentityMismatch && { onIdentityMismatch }),
    ...(version && { version }),
    ...(verifyPeer && { verifyPeer }),
    capabilities: () => ownCapabilities(options.types, options),
    onMessage: () => {},
    onChange: (peer) => !peers.isConnected(peer) && introductions.delete(peer),
    onRefused: (reason) => onLog?.(reason, { level: 'warn' }),
  })
  await peers.start()
  const cancel = clock.schedule(WAIT_NOTICE_MS, () => onLog?.(waitNotice(options, founders.includes(id), missing())))
  const directories = await settled
  cancel()
  await peers.stop()
  return directories
}

/** Says what a server is waiting for. A peer doesn't tell a server of another cluster why it rejects that server. */
function waitNotice(options: BootstrapOptions, isFounder: boolean, missing: readonly ServerId[]): string {
  const { id, cluster, sharedSettings } = options
  const condition = isFounder ? `for ${missing.join(', ')}` : 'to be added to the cluster'
  const notice = `${id} has an empty data directory and is waiting ${condition}`
  if (sharedSettings === undefined) return notice // the replica of a shard has no flags to check
  const ifMet = isFounder ? 'If they are running' : 'If it has been added'
  return `${notice}. ${ifMet}, check that --cluster ${cluster} is the same on all nodes`
}

function listOf(founders: readonly ServerId[], introductions: ReadonlyMap<ServerId, HandshakeState>): Directories {
  return new Map(
    founders.flatMap((id) => {
      const directory = introductions.get(id)?.directory
      return directory === undefined ? [] : [[id, directory] as const]
    }),
  )
}
