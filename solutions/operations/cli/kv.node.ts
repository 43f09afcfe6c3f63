/**
 * The entry point of the `kv` command line: the table of all commands. `chapters/commands/kv.ts` passes it to
 * `cli/dispatch.node`. To add a command, add an entry: its help and its usage errors are generated.
 */
import type { CliCommand, FlagSpecs } from '#operations/cli/command'
import { CLUSTER_COMMANDS, clientCommand, membershipCommands, startCommand } from '#operations/cli/commands.node'
import { CONNECTION_FLAGS, unlisted } from '#operations/cli/flags'
import type { UpgradeFlag } from '#operations/deployment/upgrade.node'
import type { LoadFlag } from '#operations/load/command.node'
import { etcdSettings } from '#production/etcd/settings.node'
import { EXTENSION_SETTINGS } from '#production/settings.node'
import { shardingSettings } from '#streams-and-shards/sharding/settings'
import { workersSettings } from '#streams-and-shards/workers/settings.node'

/** The commands, in the order in which the help lists them. */
export const KV_COMMANDS: readonly CliCommand[] = [
  startCommand(EXTENSION_SETTINGS),
  ...CLUSTER_COMMANDS,
  ...membershipCommands(EXTENSION_SETTINGS),
  clientCommand({
    name: 'user',
    positionals: ['ACTION', '[NAME]'],
    summary: 'add, change, remove or list users',
    details: [
      '  user add NAME         add a user, and print its token',
      "  user change NAME      replace a user's permissions; the token stays valid",
      '  user remove NAME      remove a user',
      '  user list             list the users and their permissions',
      "  user operator FOLDER  create the operator's token, and the file for --operator",
    ],
    flags: {
      read: {
        value: 'PREFIXES',
        help: 'the key prefixes that the user may read, such as order:,cart: or * for all keys',
      },
      write: { value: 'PREFIXES', help: 'the key prefixes that the user may write' },
    },
    load: async () => (await import('#operations/users/command.node')).manageUsers,
  }),
  clientCommand({
    name: 'restart',
    positionals: [],
    summary: 'restart the nodes one at a time, while the cluster keeps serving clients',
    flags: {
      release: { value: 'NAME', help: 'restart nodes until all of them report this release' },
      ...unlisted({ host: CONNECTION_FLAGS.host }),
    },
    usesReaderModules: true,
    load: async () => (await import('#operations/rollout/restart.node')).restartAll,
  }),
  {
    name: 'load',
    positionals: [],
    summary: 'send writes at a given rate, and report their latency',
    details: [
      "Simulated users arrive at random, write a key, and wait for the response. A node's Redis port must be",
      'its HTTP port minus 2000.',
    ],
    flags: {
      rate: { value: 'N', help: 'users per second on average, up to 20000 (default: 200)' },
      seconds: { value: 'N', help: 'the duration, up to 600 (default: 10)' },
      connections: { value: 'N', help: 'the number of connections, up to 1000 (default: 50)' },
      ...CONNECTION_FLAGS,
    } satisfies FlagSpecs<LoadFlag>,
    usesReaderModules: true,
    run: async ({ args }) => (await import('#operations/load/command.node')).load(args),
  },
  {
    name: 'init',
    positionals: ['FOLDER', 'HOST...'],
    summary: 'write a folder for each host, with everything that its node needs',
    details: ["FOLDER also names the cluster. A HOST is an address or a name, and NAME=HOST chooses the node's name."],
    flags: {
      port: { value: 'N', help: 'the Redis port of every node (default: 6380)' },
      names: { value: 'NAMES', help: "additional names for every node's certificate, such as that of a load balancer" },
      ...shardingSettings.specs,
      ...workersSettings.specs,
      ...etcdSettings.specs,
    },
    run: async ({ args }) => (await import('#operations/deployment/init.node')).init(args),
  },
  clientCommand({
    name: 'join',
    positionals: ['FOLDER'],
    summary: 'add the node in a host folder, such as blue/d, to a running cluster',
    flags: {},
    load: async () => (await import('#operations/deployment/join.node')).joinCluster,
  }),
  {
    name: 'renew',
    positionals: ['FOLDER'],
    summary: 'issue new certificates for a cluster created by init',
    flags: { authority: { value: 'new', help: 'also replace the certificate authority' } },
    usesReaderModules: true,
    run: async ({ positionals: [folder = ''], flags }) =>
      (await import('#operations/rollout/renew.node')).renew(folder, flags),
  },
  {
    name: 'upgrade',
    positionals: ['FOLDER'],
    summary: 'write the program bundle for this release into each host folder',
    flags: { worker: { value: 'FILE', help: 'give all nodes this worker module' } } satisfies FlagSpecs<UpgradeFlag>,
    run: async ({ args }) => (await import('#operations/deployment/upgrade.node')).upgrade(args),
  },
  {
    name: 'image',
    positionals: ['FOLDER'],
    summary: 'write a container image of a node, in the OCI layout',
    flags: {},
    run: async ({ args }) => (await import('#operations/deployment/image.node')).makeImage(args),
  },
  {
    name: 'kubernetes',
    positionals: ['FOLDER', 'IMAGE'],
    summary: 'print the Kubernetes manifests for a cluster created by init',
    flags: {},
    run: async ({ args }) => (await import('#operations/deployment/kubernetes.node')).printManifests(args),
  },
]
