/** Measures the memory cost of inputs in a separate process, and formats the results as tables. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import type { Cost } from './memory.ts'

/** The costs of inputs that are invalid early (`lies`), invalid in their last byte (`late`), or valid (`costly`). */
export interface Costs {
  readonly machine: { readonly node: string; readonly processor: string; readonly cores: number }
  /** A hash of the solutions that were measured. */
  readonly program: string
  readonly lies: readonly Cost[]
  readonly late: readonly Cost[]
  readonly costly: readonly Cost[]
}

const ROOT = join(import.meta.dirname, '../../..')

/** The young generation's size in MB. It exceeds what any input allocates, so no collection runs during a decode. */
const ROOM = { lies: 64, late: 256, costly: 256 } as const

/** Generous timeouts for a busy machine. A decoder that trusts a count of four billion items never finishes. */
const TIME_MS_MAX = { lies: 120_000, late: 120_000, costly: 900_000 } as const

export function costsOf(kind: keyof typeof ROOM): readonly Cost[] {
  const room = [`--min-semi-space-size=${ROOM[kind]}`, `--max-semi-space-size=${ROOM[kind]}`]
  // A test compares `late` with its saved costs. Unoptimized code allocates up to three times as much, so that
  // measurement must not depend on when a background compiler finishes.
  const compiler = kind === 'late' ? ['--no-concurrent-recompilation'] : []
  const args = ['--import', 'tsx', '--expose-gc', ...compiler, ...room, join(import.meta.dirname, 'memory.ts'), kind]
  const options = {
    cwd: ROOT,
    encoding: 'utf8',
    timeout: TIME_MS_MAX[kind],
    env: { ...process.env, NODE_OPTIONS: '' },
  } as const
  const { status, signal, stdout, stderr } = spawnSync(process.execPath, args, options)
  if (status !== 0) throw new Error(`the measuring process exited with ${signal ?? status}: ${stderr.slice(-2_000)}`)
  return JSON.parse(stdout) as readonly Cost[] // `memory.ts` prints it
}

export function costsReport({ machine, lies, late, costly }: Costs): string {
  const one = (cost: Cost) => [cost.name, cost.decoder, grouped(cost.length), `${grouped(cost.allocated / 1_024)} KB`]
  return [
    `Node ${machine.node}, ${machine.processor}`,
    '',
    ...aligned([['rejected', 'decoder', 'bytes', 'allocated'], ...worstOf(lies, 'allocated').map(one)]),
    '',
    ...aligned([['rejected at the last byte of 128 KB of …', 'decoder', 'allocated'], ...factors(late, ['allocated'])]),
    '',
    ...aligned([['accepted: 128 KB of …', 'decoder', 'kept', 'allocated'], ...factors(costly, ['kept', 'allocated'])]),
    '  (bytes kept by the decoded value, and bytes allocated in total, per byte of input)',
  ].join('\n')
}

/** Returns the costs as multiples of the input's length, highest first. */
function factors(costs: readonly Cost[], columns: readonly ('kept' | 'allocated')[]): readonly (readonly string[])[] {
  const [first = 'allocated'] = columns
  return worstOf(costs, first)
    .toSorted((left, right) => right[first] / right.length - left[first] / left.length)
    .map((cost) => [cost.name, cost.decoder, ...columns.map((column) => (cost[column] / cost.length).toFixed(1))])
}

/** Keeps, for each input, only the decoder that used the most memory. */
function worstOf(costs: readonly Cost[], column: 'kept' | 'allocated'): readonly Cost[] {
  const worst = new Map<string, Cost>()
  for (const cost of costs) {
    const before = worst.get(cost.name)
    if (before === undefined || before[column] < cost[column]) worst.set(cost.name, cost)
  }
  return [...worst.values()]
}

/** `12,345` */
function grouped(figure: number): string {
  return String(Math.ceil(figure)).replace(/\B(?=(?:\d{3})+$)/g, ',')
}

function aligned(rows: readonly (readonly string[])[]): readonly string[] {
  const widths = (rows[0] ?? []).map((_, column) => Math.max(...rows.map((row) => row[column]?.length ?? 0)))
  const placed = (cell: string, column: number) =>
    column < 2 ? cell.padEnd(widths[column] ?? 0) : cell.padStart(widths[column] ?? 0)
  return rows.map((row) => `  ${row.map(placed).join('  ')}`)
}
