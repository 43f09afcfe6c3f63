/** `npm run kv` runs a replicated key-value service on this machine, with one process per node. */

import { join } from 'node:path'
import { flagsConsumedByNpm, readFlags } from '#key-value-service/config/flags.node'
import { formatArguments, namesByKind, resolveAliases, type SettingGroup } from '#key-value-service/config/setting-spec'
import { DEFAULT_STATELESS_CLUSTER, type ExternalStore } from '#key-value-service/config/storage-layout'
import { DirectoryRefused } from '#key-value-service/process/data-directory-errors'
import type { Status } from '#key-value-service/service'
import { AdminRequestError } from '#operations/admin/admin-client.node'
import { AwakeClock } from '#operations/admin/awake-clock.node'
import { reportError, reportEvent } from '#operations/cli/report.node'
import { restoreLinks } from '#operations/dashboard/fault-injection/fault-injector.node'
import { type PreparedCluster, prepareCluster } from '#operations/local-cluster/directories.node'
import { LocalCluster } from '#operations/local-cluster/local-cluster'
import { nodeArgv } from '#operations/local-cluster/node-argv.node'
import { NodeProcesses } from '#operations/local-cluster/node-processes.node'
import {
  clusterOptionsOf,
  localClusterFlags,
  type Member,
  membersAt,
  NODE_NAMES,
} from '#operations/local-cluster/options'
import { describeNode, formatBanner, formatEvent } from '#operations/local-cluster/output.node'
import { assertPortsFree } from '#operations/local-cluster/port-check.node'
import { addNode, removeNode } from '#operations/membership/change-members.node'
import type { ServerId } from '#raft/core/messages'

/**
 * The advice to print if the data directory is in use. `npm run kv mine` uses the same directory as `npm run kv`, so
 * the likely cause is that the other command is still running.
 */
const STOP_FIRST = 'If that is the service in another terminal, stop it there with Ctrl-C, and try again.'

/**
 * Signals that arrive within this time of each other count as one. A single Ctrl-C arrives from the terminal, and
 * possibly a second time from npm.
 */
const SAME_SIGNAL_MS = 200

/**
 * Starts a cluster, or runs `add-node` or `remove-node` if that is the first argument, and then exits the process. `groups`
 * are the settings of the node program's extensions.
 */
export async function runSupervisor(args: readonly string[], groups: readonly SettingGroup[]): Promise<never> {
  return process.exit(await supervise(args, groups).catch(reportFailure))
}

async function supervise(typed: readonly string[], groups: readonly SettingGroup[]): Promise<number> {
  const specs = localClusterFlags(groups)
  const args = [...typed, ...flagsConsumedByNpm(...namesByKind(specs))]
  const [command, ...rest] = args
  if (command === 'add-node') return addNode(rest, onSignals, groups)
  if (command === 'remove-node') return removeNode(rest, groups)
  const flags = resolveAliases(readFlags(args, ...namesByKind(specs)), specs)
  const { nodeCount, directory, port, layout, forNodes } = clusterOptionsOf(flags, groups)
  const { externalStore, ...division } = layout
  if (externalStore !== undefined) {
    const members = membersAt(port, NODE_NAMES.slice(0, nodeCount ?? 3))
    await assertPortsFree(members)
    return run(
      undefined,
      { cluster: DEFAULT_STATELESS_CLUSTER, founders: [], refused: new Map(), externalStore },
      members,
      forNodes,
    )
  }
  const prepared = await prepareCluster(directory, nodeCount, new AwakeClock(), division)
  const members = membersAt(port, prepared.members)
  const inUse = [...prepared.refused.values()].find(({ code }) => code === 'IN_USE')
  await assertPortsFree(members).catch((error: unknown) => {
    // Another process, such as `add-node` in another terminal, may hold both a node's directory and its port. In that
    // case, report that the directory is in use instead of the port error.
    throw inUse ?? error
  })
  // The dashboard's address is printed only once there is a leader, which the last run's cuts could prevent.
  for (const id of prepared.members) if (!prepared.refused.has(id)) restoreLinks(join(directory, id))
  const recorded = groups.flatMap((group) => formatArguments(group.valuesFor?.(prepared.division) ?? {}))
  return run(directory, prepared, members, [...new Set([...forNodes, ...recorded])])
}

/** The settings that all nodes share, whether their data is in `directory` or in etcd. */
interface Shared extends Pick<PreparedCluster, 'cluster' | 'founders' | 'refused'> {
  readonly externalStore?: ExternalStore
}

/** Runs the cluster. Resolves with the exit code once all nodes have stopped. */
function run(
  directory: string | undefined,
  { cluster: name, founders, refused, externalStore }: Shared,
  members: readonly Member[],
  forNodes: readonly string[],
): Promise<number> {
  const processes = new NodeProcesses()
  const pids = new Map<ServerId, number | undefined>()
  return new Promise((resolve) => {
    const cluster = new LocalCluster({
      members: members.map(({ id }) => id),
      refused: new Map(Array.from(refused, ([id, { message }]) => [id, message])),
      clock: new AwakeClock(),
      runningMin: externalStore === undefined ? undefined : 1,
      start: (id, onStatus, onEnd) => {
        const place = { id, cluster: name, members, founders, directory }
        const args = [...nodeArgv(place), ...(directory === undefined ? [] : ['--existing']), ...forNodes]
        const onMessage = (message: unknown) => onStatus(message as Status) // a node sends nothing else
        const node = processes.start(id, { args, onMessage, onEnd })
        pids.set(id, node.pid)
        return node
      },
      onEvent: (event) => {
        if (event.kind === 'failed') pids.delete(event.id)
        if (event.kind === 'ready') {
          const nodes = members.map((member) => ({ ...member, pid: pids.get(member.id) }))
          const data = directory ?? `${externalStore?.name} at ${externalStore?.location}`
          const banner = formatBanner(event.leader, nodes, data, directory === undefined ? 'the nodes' : undefined)
          reportEvent('ready', { leader: event.leader, nodes: nodes.map(describeNode) }, banner)
        } else {
          const { kind, ...fields } = event
          const pid = event.kind === 'back' ? pids.get(event.id) : undefined
          reportEvent(kind.replace(' ', '-'), { ...fields, pid }, formatEvent(event, pids))
        }
        if (event.kind === 'too few') resolve(1)
      },
    })
    onSignals((isFirst) => void (isFirst ? cluster.stop() : cluster.kill()).then(() => resolve(0)))
    cluster.start()
  })
}

/**
 * Calls `onSignal` at the first termination signal, and again at the second. The second signal requests an immediate
 * stop.
 */
function onSignals(onSignal: (isFirst: boolean) => void): void {
  let firstAtMs: number | undefined
  const onEach = () => {
    const nowMs = performance.now()
    if (firstAtMs !== undefined && nowMs - firstAtMs < SAME_SIGNAL_MS) return
    onSignal(firstAtMs === undefined)
    firstAtMs ??= nowMs
  }
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, onEach)
  process.stdout.on('error', onEach) // the reader closed the pipe, as `head` does
}

/** Prints the error, and returns the exit code. */
async function reportFailure(error: unknown): Promise<number> {
  if (error instanceof AdminRequestError) {
    reportError(error, error.message)
    return 1
  }
  // `exit-codes` imports the errors of every part of a node, so loading it eagerly would slow down each start.
  const { exitStatusOf: failureOf } = await import('#key-value-service/process/exit-codes')
  const { exitCode, line } = failureOf(error, '')
  reportError(error, line)
  if (error instanceof DirectoryRefused && error.code === 'IN_USE') console.error(STOP_FIRST)
  return exitCode
}
