/** The arguments of `npm run challenge`. The flags for processes have Maelstrom's names. */
import { SERVICES } from '#challenges/harness/services'
import { DEFAULT_SETTINGS, type Nemesis, type RunSettings } from '#challenges/harness/settings'
import { TOPOLOGIES } from '#challenges/workloads/topology'
import { CONSISTENCY_MODELS } from '#challenges/workloads/txn/check'
import { CommandLineError, type ParsedArguments, readCommand } from '../command-line.ts'

/** The text of `--help`. */
export const USAGE = `npm run challenge                         list the challenges and your progress
npm run challenge broadcast               run every level on your file, in the simulator
npm run challenge broadcast -- --level 3  run one level
  --seed N                  run only this seed, and print the nodes' whole log
  --seeds N                 run the seeds from 1 to N, to look for rare bugs
  --search N                run only this search, and print the log of a run that fails
  --thorough [SECONDS]      after a pass, try new seeds and searches on all cores for this long (60)
  --levels                  print each level's conditions and budget
  --interface               print the Node interface
  --file PATH               test another TypeScript file

npm run challenge broadcast -- --bin "python3 node.py"   test any program, as processes
  --level N                 start from this level's settings and rules
  --node-count N            the number of nodes (5)
  --nodes LIST              the nodes' names, instead of n0, n1 and so on
  --test-count N            run up to N tests, each with the next seed (1)
  --time-limit SECONDS      how long the clients send requests (10)
  --rate N                  requests per second (5)
  --concurrency N           clients in total, or per node as in 2n (1n)
  --latency MS              the mean latency between nodes (0)
  --latency-dist NAME       constant, uniform or exponential (constant)
  --nemesis LIST            faults: partition, kill, pause, loss, duplication, delay
  --nemesis-interval SECONDS   the mean length of a fault and of the gap after it
  --availability SHARE      the share of requests that must succeed: 0 to 1, or total (0)
  --recovery SECONDS        the wait before the final reads (10)
  --topology NAME           for broadcast: ${Object.keys(TOPOLOGIES).join(', ')} (grid)
  --consistency-models LIST   for transactions (strict-serializable)
  --key-count N, --max-txn-length N, --max-writes-per-key N   the shape of requests
  --log-stderr              print what the nodes write to standard error
  --log-net-send, --log-net-recv   print each message that a node sends, or receives

npm run challenge -- test -w echo --bin ./node   Maelstrom's form of the same command

Exit codes: 0 if the history is valid, 1 if it isn't or a node misbehaves, 2 for wrong usage.`

const TEXT = { type: 'string' } as const
const FLAGS_FOR_PROCESSES = {
  'node-count': TEXT,
  'time-limit': TEXT,
  rate: TEXT,
  concurrency: TEXT,
  latency: TEXT,
  'latency-dist': TEXT,
  nemesis: TEXT,
  'nemesis-interval': TEXT,
  availability: TEXT,
  recovery: TEXT,
  topology: TEXT,
  'consistency-models': TEXT,
  'key-count': TEXT,
  'max-txn-length': TEXT,
  'max-writes-per-key': TEXT,
  nodes: TEXT,
  'test-count': TEXT,
  'log-net-send': { type: 'boolean' },
  'log-net-recv': { type: 'boolean' },
  'log-stderr': { type: 'boolean' },
} as const
const OPTIONS = {
  level: TEXT,
  seed: TEXT,
  seeds: TEXT,
  search: TEXT,
  file: TEXT,
  bin: TEXT,
  thorough: TEXT,
  workload: { type: 'string', short: 'w' },
  levels: { type: 'boolean' },
  interface: { type: 'boolean' },
  help: { type: 'boolean' },
  ...FLAGS_FOR_PROCESSES,
} as const

/** The values of the flags. */
export type Flags = ParsedArguments<typeof OPTIONS>['values']

const NEMESES: Readonly<Record<string, Nemesis>> = {
  partition: 'partition',
  kill: 'crash',
  pause: 'pause',
  loss: 'loss',
  duplication: 'duplication',
  delay: 'delay',
}
/** The whole history stays in memory. */
const OPERATIONS_MAX = 100_000
const NODES_MAX = 100
const THOROUGH_SECONDS = 60

/** The settings of a test of processes without `--level`. */
export const PROCESS_DEFAULTS: RunSettings = {
  ...DEFAULT_SETTINGS,
  nodeCount: 5,
  recoveryMs: 10_000,
  rate: 5,
  clientsPerNode: 1,
  timeoutMs: 5_000,
  latencyMs: 0,
  latencyDistribution: 'constant',
  services: Object.keys(SERVICES),
  availability: 0,
}

/** Parses the arguments. Throws a `CommandLineError` for flags that don't belong together. */
export function parseArguments(args: readonly string[]): { readonly name: string | undefined; readonly flags: Flags } {
  const {
    values: { workload, ...flags },
    positionals,
  } = readCommand(normalized(args), { name: 'npm run challenge', options: OPTIONS, positionals: [1, 'one challenge'] })
  const stray = Object.keys(FLAGS_FOR_PROCESSES).find((flag) => flag in flags)
  if (flags.bin === undefined && stray !== undefined)
    throw new CommandLineError(`--${stray} needs --bin; in the simulator, each level has its own settings`)
  if (flags.bin !== undefined && flags.file !== undefined) throw new CommandLineError('choose either --bin or --file')
  if (flags.seeds !== undefined && (flags.bin ?? flags.seed) !== undefined)
    throw new CommandLineError('--seeds cannot be combined with --bin or --seed')
  if (flags.thorough !== undefined && (flags.bin ?? flags.seed ?? flags.seeds) !== undefined)
    throw new CommandLineError(
      '--thorough chooses its own seeds in the simulator, so it cannot be combined with --bin, --seed or --seeds',
    )
  if (flags.search !== undefined && (flags.bin ?? flags.seed ?? flags.seeds ?? flags.thorough) !== undefined)
    throw new CommandLineError('--search cannot be combined with --bin, --seed, --seeds or --thorough')
  const [name = workload] = positionals
  if (workload !== undefined && name !== workload)
    throw new CommandLineError(`choose either ${name} or --workload ${workload}`)
  return { name, flags }
}

/** Drops a leading `./maelstrom test`, repairs the dashes of a flag from a web page, and gives `--thorough` its default. */
function normalized(args: readonly string[]): readonly string[] {
  const words = /(?:^|[\\/])maelstrom$/.test(args[0] ?? '') ? args.slice(1) : args
  return words
    .slice(words[0] === 'test' ? 1 : 0)
    .map((word, index, all) =>
      word === '--thorough' && !/^-?[\d.]/.test(all[index + 1] ?? '')
        ? `--thorough=${THOROUGH_SECONDS}`
        : word.replace(/^[\u2013\u2014]-?(?=[a-z])/, '--'),
    )
}

/** Returns the names in `--nodes`. As in Maelstrom, `--node-count` overrides them. */
export function nodesOf(flags: Flags): readonly string[] | undefined {
  const nodes = flags['node-count'] === undefined ? flags.nodes?.split(',').map((name) => name.trim()) : undefined
  if (
    nodes === undefined ||
    (nodes.length <= NODES_MAX &&
      nodes.every((name, index) => /^n\d{1,9}$/.test(name) && nodes.indexOf(name) === index))
  )
    return nodes
  throw new CommandLineError(
    `--nodes must list up to ${NODES_MAX} different names, as in n1,n2,n3, not ${JSON.stringify(flags.nodes)}`,
  )
}

/** Returns a flag's number, or undefined if the flag is absent. Throws a `CommandLineError` if it is out of range. */
export function numberOf(
  flags: Flags,
  flag: keyof Flags,
  least: number,
  most: number,
  kind: 'an integer' | 'a number' = 'an integer',
): number | undefined {
  const text = flags[flag]
  if (text === undefined) return undefined
  const value = Number(text)
  if ((kind === 'an integer' ? /^\d+$/ : /^\d*\.?\d+$/).test(String(text)) && value >= least && value <= most)
    return value
  throw new CommandLineError(`--${flag} must be ${kind} from ${least} to ${most}, not ${JSON.stringify(text)}`)
}

/** Returns a flag that is given in seconds as milliseconds. */
export function millisecondsOf(flags: Flags, flag: keyof Flags, leastSeconds: number): number | undefined {
  const seconds = numberOf(flags, flag, leastSeconds, 3_600, 'a number')
  return seconds === undefined ? undefined : Math.round(seconds * 1_000)
}

/** Returns `base` with the changes that the flags ask for. */
export function settingsOf(flags: Flags, base: RunSettings): RunSettings {
  const nodeCount = numberOf(flags, 'node-count', 1, NODES_MAX) ?? nodesOf(flags)?.length ?? base.nodeCount
  const durationMs = millisecondsOf(flags, 'time-limit', 0.1) ?? base.durationMs
  const rate = numberOf(flags, 'rate', 0.1, 10_000, 'a number') ?? base.rate
  if ((rate * durationMs) / 1_000 > OPERATIONS_MAX)
    throw new CommandLineError(
      `--rate ${rate} for ${durationMs / 1_000} s is more than ${OPERATIONS_MAX} requests; lower it, or --time-limit`,
    )
  const nemeses = flags.nemesis?.split(',').map((name) => NEMESES[choiceOf('nemesis', name, Object.keys(NEMESES))])
  if (nemeses?.includes('pause') && process.platform === 'win32')
    throw new CommandLineError('--nemesis pause needs signals, which Windows lacks')
  const distributions = ['constant', 'uniform', 'exponential'] as const
  return {
    ...base,
    nodeCount,
    durationMs,
    rate,
    clientCount: clientCountOf(flags.concurrency, nodeCount),
    recoveryMs: millisecondsOf(flags, 'recovery', 0) ?? base.recoveryMs,
    latencyMs: numberOf(flags, 'latency', 0, 60_000, 'a number') ?? base.latencyMs,
    latencyDistribution: choiceOf('latency-dist', flags['latency-dist'] ?? base.latencyDistribution, distributions),
    faults: nemeses === undefined ? base.faults : Object.fromEntries(nemeses.map((kind) => [kind, 1])),
    availability:
      flags.availability === 'total' ? 1 : (numberOf(flags, 'availability', 0, 1, 'a number') ?? base.availability),
    options: { ...base.options, ...workloadOptionsOf(flags) },
  }
}

function workloadOptionsOf(flags: Flags): RunSettings['options'] {
  const models = flags['consistency-models']
    ?.split(',')
    .map((model) => choiceOf('consistency-models', model, CONSISTENCY_MODELS))
  const options = {
    topology: flags.topology && choiceOf('topology', flags.topology, Object.keys(TOPOLOGIES)),
    'consistency-models': CONSISTENCY_MODELS.findLast((model) => models?.includes(model)), // each implies those before it
    'key-count': numberOf(flags, 'key-count', 1, 1_000),
    'max-txn-length': numberOf(flags, 'max-txn-length', 1, 100),
    'max-writes-per-key': numberOf(flags, 'max-writes-per-key', 1, 10_000),
  }
  return Object.fromEntries(
    Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  )
}

function clientCountOf(text: string | undefined, nodeCount: number): number | undefined {
  if (text === undefined) return undefined
  const [, count, isPerNode] = /^([1-9]\d{0,2})(n)?$/.exec(text) ?? []
  if (count !== undefined) return Number(count) * (isPerNode ? nodeCount : 1)
  throw new CommandLineError(
    `--concurrency must be a number from 1 to 999, alone or as in 2n, not ${JSON.stringify(text)}`,
  )
}

function choiceOf<T extends string>(flag: string, text: string, choices: readonly T[]): T {
  const choice = choices.find((each) => each === text.trim())
  if (choice !== undefined) return choice
  throw new CommandLineError(`--${flag} has no choice ${JSON.stringify(text)}; choose from ${choices.join(', ')}`)
}
