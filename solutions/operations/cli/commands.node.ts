/** The `kv` commands that work with any node program, and the helper for defining more. `cli/kv.node` has the full table. */

import type { Flags } from '#key-value-service/config/flags.node'
import { filterSpecs, type SettingGroup } from '#key-value-service/config/setting-spec'
import type { AdminClient } from '#operations/admin/admin-client.node'
import type { CliCommand } from '#operations/cli/command'
import { CONNECTION_FLAGS, unlisted } from '#operations/cli/flags'
import { localClusterFlags, SUPERVISOR_FLAGS } from '#operations/local-cluster/options'

type ClientAction = (nodes: AdminClient, args: string, flags: Flags) => Promise<void>

interface ClientCommand extends Omit<CliCommand, 'run'> {
  /** Imports the implementation, which receives the positionals joined by spaces. */
  load(): Promise<ClientAction>
}

/**
 * Defines a command that talks to a running cluster. The command accepts the connection flags as well as its own flags.
 */
export function clientCommand({ load, flags, ...command }: ClientCommand): CliCommand {
  return {
    ...command,
    flags: { ...flags, ...CONNECTION_FLAGS, ...flags }, // Its own flags come first in the help, and take precedence.
    async run({ positionals, flags: given }) {
      const [action, { connectAdminClient: nodesAt }] = await Promise.all([
        load(),
        import('#operations/admin/endpoint.node'),
      ])
      await action(await nodesAt(given), positionals.join(' '), given)
    },
  }
}

/**
 * The exit code for an invalid command line. It is copied from `process/exit-codes`, because that module is too slow to
 * load for every command.
 */
const EXIT_USAGE = 2

/**
 * Defines a command that the supervisor of the local nodes runs. When the command is done, the supervisor exits the
 * process.
 */
function supervisorCommand(groups: readonly SettingGroup[], command: Omit<CliCommand, 'run'>): CliCommand {
  return {
    ...command,
    usageExitCode: EXIT_USAGE,
    usesReaderModules: true,
    async run({ args }) {
      const { runSupervisor } = await import('#operations/local-cluster/run-supervisor.node')
      await runSupervisor([...(command.name === '' ? [] : [command.name]), ...args], groups)
    },
  }
}

/** The command that runs when none is given. `groups` are the settings of the node program's extensions. */
export function startCommand(groups: readonly SettingGroup[] = []): CliCommand {
  const command = supervisorCommand(groups, {
    name: '',
    positionals: [],
    summary: 'start a replicated key-value service on this machine, for any Redis client',
    flags: localClusterFlags(groups),
  })
  return {
    ...command,
    async run(invocation) {
      for (const group of groups) await group.preflight?.(invocation.flags)
      await command.run(invocation)
    },
  }
}

/** The commands for a running cluster. */
export const CLUSTER_COMMANDS: readonly CliCommand[] = [
  clientCommand({
    name: 'status',
    positionals: [],
    summary: 'show the role, progress, release and data size of each node',
    flags: {},
    load: async () => (await import('#operations/cli/status.node')).printStatus,
  }),
  clientCommand({
    name: 'health',
    positionals: [],
    summary: 'exit with 1 if a node cannot serve, a store is almost full, or a certificate expires soon',
    flags: {
      'certificate-days': { value: 'N', help: 'fail if a certificate expires within this many days (default: 14)' },
      'storage-percent': { value: 'N', help: 'fail if a store uses this much of its quota (default: 80)' },
    },
    load: async () => {
      const { checkHealth } = await import('#operations/cli/health.node')
      return (cluster, _, flags) => checkHealth(cluster, flags)
    },
  }),
  clientCommand({
    name: 'watch',
    positionals: ['[PREFIX]'],
    summary: 'print changes to keys with this prefix (default: all keys)',
    flags: {
      after: { value: 'REVISION', help: 'begin with the changes after this revision (default: the current one)' },
      'retry-seconds': { value: 'N', help: 'give up if no node can serve the watch for this long (default: 30)' },
    },
    load: async () => (await import('#operations/cli/watch.node')).printChanges,
  }),
  clientCommand({
    name: 'backup',
    positionals: ['FILE'],
    summary: 'write all data to one file, while the cluster keeps serving clients',
    flags: {},
    load: async () => {
      const { backUp } = await import('#operations/backup/backup.node')
      return (cluster, file) => backUp(cluster, file)
    },
  }),
  clientCommand({
    name: 'restore',
    positionals: ['FILE'],
    summary: 'load a backup into an empty cluster',
    flags: {},
    load: async () => {
      const { restoreFromFile } = await import('#operations/backup/backup.node')
      return (cluster, file) => restoreFromFile(cluster, file)
    },
  }),
]

/** The commands that change the members of a cluster. */
export function membershipCommands(groups: readonly SettingGroup[] = []): readonly CliCommand[] {
  return [
    supervisorCommand(groups, {
      name: 'add-node',
      positionals: [],
      summary: 'start one more node on this machine, and add it to the cluster',
      flags: {
        ...filterSpecs(localClusterFlags(groups), ({ scope }) => scope !== 'bootstrap'),
        as: CONNECTION_FLAGS.as,
        ...unlisted({ host: CONNECTION_FLAGS.host }),
      },
    }),
    supervisorCommand(groups, {
      name: 'remove-node',
      positionals: ['NAME'],
      summary: 'remove a node from the cluster permanently',
      flags: { ...CONNECTION_FLAGS, data: SUPERVISOR_FLAGS.data },
    }),
  ]
}
