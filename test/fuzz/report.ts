/** Formats the results of a fuzzing campaign as text. */
import { aligned, grouped } from '../bench/text-table.ts'
import { type Count, KINDS, type Kind, type Tally } from './tally.ts'

export interface FuzzResult {
  readonly machine: { readonly node: string; readonly processor: string; readonly cores: number }
  /** A hash of the solutions that were fuzzed. */
  readonly program: string
  readonly seed: number
  readonly processes: number
  readonly seconds: number
  /** The CPU time of all processes, including input generation and invariant checks. */
  readonly cpuSeconds: number
  readonly tally: Tally
}

/** How many of a decoder's most frequent errors are shown. */
const ERRORS_SHOWN = 6

const HEADINGS: Readonly<Record<Kind, string>> = { random: 'random:', mutated: 'mutated:', made: 'grammar:' }

export function reportOf({ machine, program, seed, processes, seconds, cpuSeconds, tally }: FuzzResult): string {
  const aSecond = grouped(Math.round(tally.inputs / cpuSeconds))
  return [
    `${grouped(tally.inputs)} inputs, ${grouped(Math.round(tally.bytes / 1e6))} MB, from seed ${seed}; solutions ${program}`,
    `Node ${machine.node}, ${machine.processor}, ${processes} processes, ${Math.round(seconds)} s;`,
    `${aSecond} inputs per CPU second, including generating them and checking the results`,
    '',
    ...decoderLines(tally),
    '',
    `invariant violations: ${tally.violationCount === 0 ? 'none' : tally.violationCount}`,
    ...comparedLines(tally),
    '',
    ...errorLines(tally),
    ...violationLines(tally),
  ].join('\n')
}

function decoderLines(tally: Tally): readonly string[] {
  const header = ['', ...KINDS.flatMap((kind) => [HEADINGS[kind], '']), 'slowest', '']
  const names = ['decoder', ...KINDS.flatMap(() => ['accepted', 'rejected']), 'ms', 'bytes']
  const rows = Object.entries(tally.counts)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .map(([decoder, counts]) => {
      const { ms = 0, bytes = 0 } = tally.slowest[decoder] ?? {}
      return [decoder, ...KINDS.flatMap((kind) => cells(counts[kind])), ms.toFixed(2), grouped(bytes)]
    })
  return aligned([header, names, ...rows])
}

function cells({ accepted, refused }: Count): readonly string[] {
  return [grouped(accepted), grouped(refused)]
}

/** Lists the errors of each decoder. Compiled codecs are omitted, because they delegate errors to `compact`. */
function errorLines({ expected }: Tally): readonly string[] {
  const decoders = Object.keys(expected)
    .filter((decoder) => !decoder.startsWith('compile'))
    .sort()
  return decoders.flatMap((decoder) => {
    const title = `${decoder} ${decoder === 'readRecords' ? 'classified the end as' : 'expected'}`
    return [title, ...timesLines(expected[decoder] ?? {}, ERRORS_SHOWN)]
  })
}

/** Lists all outcomes of the comparisons with other implementations and with known results. */
function comparedLines({ compared }: Tally): readonly string[] {
  const whats = Object.keys(compared).sort()
  return whats.flatMap((what) => ['', what, ...timesLines(compared[what] ?? {}, Infinity)])
}

/** Lists the most frequent entries, followed by a total for the rest. */
function timesLines(times: Readonly<Record<string, number>>, shownMax: number): readonly string[] {
  const all = Object.entries(times).sort(([, left], [, right]) => right - left)
  const rows = all.slice(0, shownMax).map(([words, count]) => `  ${grouped(count).padStart(10)}  ${words}`)
  const others = all.slice(shownMax).reduce((sum, [, count]) => sum + count, 0)
  return others === 0 ? rows : [...rows, `  ${grouped(others).padStart(10)}  ${all.length - shownMax} others`]
}

function violationLines({ violations, violationCount }: Tally): readonly string[] {
  const lines = violations.flatMap(({ decoder, rule, schema, hex, command }) => [
    '',
    `${decoder}: ${rule}`,
    `  schema  ${schema}`,
    `  input   ${hex === '' ? 'no bytes' : hex}`,
    `  rerun   ${command}`,
  ])
  const more = violationCount - violations.length
  return more === 0 ? lines : [...lines, '', `and ${more} more`]
}
