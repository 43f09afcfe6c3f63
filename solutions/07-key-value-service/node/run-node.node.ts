/**
 * The composition root: assembles one node from a list of extensions, and runs it in this process.
 *
 * The node shuts down gracefully on a signal, or when its parent process exits. If its write-ahead log fails, it exits
 * immediately. `process/exit-codes` lists the exit codes.
 */

import '#key-value-service/process/require-node.node'
import { UsageError } from '#key-value-service/address'
import { atMostOne, type Provided } from '#key-value-service/config/conflicts'
import { ConfigLoader } from '#key-value-service/config/load-config.node'
import { limitHeapGrowth, planMemory } from '#key-value-service/config/max-memory.node'
import type { NodeConfig } from '#key-value-service/config/node-config'
import { DEFAULT_COPIES } from '#key-value-service/config/storage-layout'
import type { WriteLog } from '#key-value-service/log-record'
import { compose } from '#key-value-service/node/compose'
import type {
  BackendContext,
  BackendFactory,
  Contribution,
  Devices,
  NodeContext,
  NodeExtension,
} from '#key-value-service/node/extension'
import { type OpenReplicaOptions, openReplica } from '#key-value-service/node/open-replica.node'
import { outgrownSettingsCheck, rejectUnsafeGrowth } from '#key-value-service/node/outgrown-settings'
import { DiskProbe, probeGroup } from '#key-value-service/node/readiness'
import { NodeServers } from '#key-value-service/node/servers.node'
import { enforceAuthenticationIn } from '#key-value-service/process/authentication-file.node'
import { enforceAuthentication, modeWithoutAuthorizer } from '#key-value-service/process/authentication-record'
import { type DataDirectory, openDataDirectory } from '#key-value-service/process/data-directory.node'
import { DirectoryRefused } from '#key-value-service/process/data-directory-errors'
import { EXIT, exitStatusOf } from '#key-value-service/process/exit-codes'
import { nodeHelpOrVersion } from '#key-value-service/process/help.node'
import { afterFileOperations } from '#key-value-service/process/lock-socket.node'
import {
  exposureWarning,
  ignoreOutputErrors,
  logWriter,
  redirectConsole,
} from '#key-value-service/process/logging.node'
import { checkNewNodeStore } from '#key-value-service/process/new-store-check.node'
import { exitWithFailure, onShutdownSignal } from '#key-value-service/process/signals.node'
import { plaintextTransports, type Transports, withListenAddress } from '#key-value-service/process/transports.node'
import { requireDiskSpace } from '#key-value-service/replica/full-disk'
import type { Clock } from '#message-passing/clock'
import { NodeFolders } from '#raft/disk/folders.node'
import { keepLatest } from '#raft/disk/generation-folder'

/** One block, so that the probe needs free space even on a file system that stores small files in the inode. */
const DISK_PROBE_BYTES = 4_096

/** The parts of a node that exist before its extensions are created. */
interface NodeParts {
  readonly options: NodeConfig
  /** Absent if the keys are in an external store. */
  readonly directory: DataDirectory | undefined
  readonly transports: Transports
  /** Set once the extensions are composed, if one of them replaces the node's network and disk. */
  devices?: Devices | undefined
  readonly servers: NodeServers
  /** Reads the settings again, as the node's next start would. Throws a `UsageError` if they are invalid. */
  reread(): NodeConfig
  fail(error: unknown): never
  /** Finishes the requests in flight, and stops the node without exiting. */
  stop(): Promise<void>
}

/** Starts a node with these command-line arguments and extensions. Resolves when the node serves clients. */
export async function runNode(args: readonly string[], extensions: readonly NodeExtension[] = []): Promise<void> {
  const groups = extensions.flatMap((extension) => extension.settings ?? [])
  const settings = new ConfigLoader(groups)
  const help = nodeHelpOrVersion(args, settings.specs)
  if (help !== undefined) return console.log(help)
  let directory: DataDirectory | undefined
  const fail = (error: unknown) => exitWithFailure(exitStatusOf(settings.explain(error), directory?.path ?? ''))
  process.on('uncaughtException', fail) // Unhandled rejections arrive here too.
  ignoreOutputErrors()
  let stop = async () => {} // During start-up there is nothing to drain.
  const shutDown = () => void stop().then(() => afterFileOperations(() => process.exit(EXIT.stopped)))
  onShutdownSignal(shutDown)

  limitHeapGrowth()
  const given = settings.read(args)
  const writeLog = logWriter(given)
  redirectConsole(writeLog)
  for (const name of settings.unknown)
    writeLog(`${name} is not a setting of this node, and is ignored`, { level: 'warn' })
  if (given.externalStore === undefined) directory = await openOwnDirectory(given, writeLog)
  const options = { ...given, shards: directory?.identity.shards, copies: directory?.identity.copies }
  const connectors = extensions.flatMap((extension) => {
    const connect = extension.transports?.(extension.settings?.parse(options.values))
    return connect === undefined ? [] : [[extension.name, connect] as const]
  })
  const transports = await (atMostOne('transports', connectors) ?? plaintextTransports)(options)
  const servers = new NodeServers(options, transports, writeLog)
  await servers.listenForProbes()

  const reread = () => new ConfigLoader(groups).read(args)
  const parts: NodeParts = { options, directory, transports, servers, reread, fail, stop: () => stop() }
  const contributions = await createAll(extensions, parts)
  const composition = compose(contributions)
  const authenticates = composition.authorizer !== undefined
  const authentication = authenticates ? 'required' : modeWithoutAuthorizer(settings.specs, options.values)
  if (directory !== undefined) await enforceAuthenticationIn(directory.path, authentication)
  parts.devices = directory && composition.devices?.(directory.path, transports.peers)
  const warning = exposureWarning(options, {
    isEncrypted: transports.https !== undefined,
    hasUsers: authenticates,
  })
  if (warning !== undefined) writeLog(warning, { level: 'warn' })
  const active = new Set([...connectors, ...contributions].map(([name]) => name))
  if (active.size > 0) writeLog(`${options.id} is running with the extensions ${[...active].join(', ')}`)

  const { valueTypes, hooks } = composition
  const sharedSettings = { shards: options.shards ?? 1, copies: options.copies ?? DEFAULT_COPIES, authenticates }
  await hooks.beforeOpen?.()
  if (options.externalStore !== undefined) servers.setStartupStep(`waiting for ${options.externalStore.name}`)
  const backend = await (composition.backend ?? singleRaftGroup(options, servers.clock)).open({
    valueTypes,
    hooks,
    openReplica: (own) =>
      openOwnReplica(parts, { ...own, sharedSettings, ...(hooks.onStep && { onStep: hooks.onStep }) }),
  })
  if (backend.authenticationRecord !== undefined)
    await enforceAuthentication(backend.authenticationRecord, authentication)
  const folders = directory && (parts.devices?.folders ?? new NodeFolders(directory.path))
  const disk = folders && new DiskProbe(servers.clock, () => requireDiskSpace(folders, DISK_PROBE_BYTES))
  stop = await servers.open({
    ...{ backend, composition, disk, fail, shutDown },
    rejectChange: (change, status) => rejectUnsafeGrowth(options, reread, change, status),
    storeIdOf: (id) => backend.storeId ?? directory?.storageIdentity.directories.get(id),
  })
}

/**
 * Opens the node's data directory. Its lock is never released explicitly. The lock ends when the process exits, so it is
 * sure to outlast the last write.
 */
async function openOwnDirectory(given: NodeConfig, writeLog: WriteLog): Promise<DataDirectory> {
  await checkNewNodeStore(given)
  const onWarning = (text: string) => writeLog(text, { level: 'warn' })
  return openDataDirectory(given.directory, { ...given, members: given.founders, onWarning })
}

/** Creates the extensions in list order, and returns the contributions of those that are active. */
async function createAll(
  extensions: readonly NodeExtension[],
  parts: NodeParts,
): Promise<readonly Provided<Contribution>[]> {
  const { options, servers } = parts
  const contributions: Provided<Contribution>[] = []
  const context: NodeContext = {
    ...servers.context,
    options,
    onSameDisk: (folders) => parts.devices?.sharingDisk(folders) ?? folders,
    fail: (error, path) => exitWithFailure(exitStatusOf(error, path)),
  }
  for (const extension of extensions) {
    const contribution = await extension.create?.(context, extension.settings?.parse(options.values))
    if (contribution !== undefined) contributions.push([extension.name, contribution])
  }
  return contributions
}

/** The default backend: the node's own replica stores all keys. It rejects a data directory that has several shards. */
function singleRaftGroup(options: NodeConfig, clock: Clock): BackendFactory {
  return {
    async open({ valueTypes, hooks: { onChanges }, openReplica: open }) {
      const { directory, shards = 1 } = options
      if (shards > 1) throw new UsageError(`${directory} has ${shards} shards, but this program supports only one`)
      const { maxMemoryBytes, preferredBytes } = planMemory(options)
      const { replica, watches } = await open({
        types: valueTypes,
        maxMemoryBytes: () => maxMemoryBytes,
        preferredBytes: () => preferredBytes,
        ...(onChanges && { onChanges }),
      })
      return {
        service: replica,
        feeds: watches,
        start: () => replica.start(),
        probe: () => probeGroup(clock, replica),
        hasQuorum: () => replica.hasQuorum,
        handOver: (to) => replica.handOver(to),
        stop: () => replica.stop(),
      }
    },
  }
}

type OwnReplicaOptions = Parameters<BackendContext['openReplica']>[0] &
  Pick<OpenReplicaOptions, 'onStep' | 'sharedSettings'>

/** Opens the replica whose log is at the top of the data directory. Its Raft group consists of all nodes. */
async function openOwnReplica(
  { options, directory, transports, devices, servers, reread, fail, stop }: NodeParts,
  own: OwnReplicaOptions,
) {
  if (directory === undefined) throw new TypeError('a node without a data directory cannot open a replica')
  const { id, cluster, members, founders, httpMembers, leases, logBytesMin } = options
  const { atTurnEnd, verifyPeer } = transports
  const folders = devices?.folders ?? new NodeFolders(directory.path)
  await keepLatest(folders) // Obsolete log generations may be what has filled the disk.
  await requireDiskSpace(folders)
  const checkSettings = outgrownSettingsCheck(options, reread, (text) =>
    atTurnEnd(() => servers.log(text, { level: 'warn' })),
  )
  return openReplica({
    ...{ id, cluster, members, founders, httpMembers, leases, logBytesMin, atTurnEnd, folders },
    ...own,
    ...(verifyPeer && { verifyPeer }),
    clock: servers.clock,
    storageIdentity: directory.storageIdentity,
    transport: withListenAddress(options.listenPeers, devices?.network ?? transports.peers),
    within: servers.others.transport,
    isWatched: options.http !== undefined,
    onLog: servers.log,
    onStep: (state) => {
      checkSettings(state.configuration)
      own.onStep?.(state)
    },
    onStartupStep: servers.setStartupStep,
    onFatal: fail,
    // The process exits if the cluster has removed this node, or does not recognize its data directory. A removed
    // node drains first, because it may still owe the response to the request that removed it.
    onRemoved: () =>
      void directory.markRemoved().then((removal) => stop().then(() => afterFileOperations(() => fail(removal))), fail),
    onIdentityMismatch: (reason) => fail(new DirectoryRefused('STRANGER', directory.path, reason)),
  })
}
