/** Declares the tests of a challenge's checker: its reference designs pass, and wrong solutions fail where they should. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { Challenge } from '#challenges/harness/challenge'
import { loadSolutionFile } from '#challenges/harness/files.node'
import { type LevelResult, levelOf, runLevel } from '#challenges/harness/level'
import type { RunSettings } from '#challenges/harness/settings'
import type { NodeProgram } from '#challenges/node'
import { gateRuns } from '../harness/exhaustive.ts'

const root = join(import.meta.dirname, '../..')
const TIMEOUT_MS = 300_000

/** A plausible mistake: a reference design with some edits, or the body of `start`. */
export type WrongSolution = {
  readonly name: string
  /** The level that it must fail. It must pass the first seed of every level before. */
  readonly level: number
  /** Must match the report of the failure. */
  readonly report: RegExp
  /** One of the level's seeds that fails. It is tried before the others, to save time. */
  readonly seed?: number
  /**
   * Whether to shrink the failure and build its replay, which takes most of the time. Set it if `report` describes the
   * shrunk run. By default, only a challenge's first wrong solution is shrunk.
   */
  readonly shrinks?: boolean
} & (
  | { readonly design: string; readonly edits: readonly (readonly [text: string, replacement: string])[] }
  | { readonly source: string }
)

/** Loads a solution from its text. */
export function solutionOf(source: string): Promise<NodeProgram> {
  return loadSolutionFile(root, 'mine.ts', () => source)
}

/** Returns a solution's text, given the body of its function `start` and any top-level code. */
export function program(body: string, topLevel = ''): string {
  return `import { ErrorCode, RpcError } from '#challenges/node'\n${topLevel}\nexport function start(node) {\n${body}\n}`
}

/** Declares the tests. `passes` lists the levels of a design that is not meant to pass all of them. */
export function testChecker(
  challenge: Challenge,
  wrong: readonly WrongSolution[],
  passes: Readonly<Record<string, readonly number[]>> = {},
): void {
  const folder = `solutions/challenges/designs/${challenge.name}`
  const designs = readdirSync(join(root, folder))
    .filter((file) => file.endsWith('.ts'))
    .map((file) => file.slice(0, -'.ts'.length))
  const levels = challenge.levels.map((_, index) => index + 1)

  test('there are two reference designs and five wrong solutions, and a design passes each level', () => {
    expect(designs.length).toBeGreaterThanOrEqual(2)
    expect(wrong.length).toBeGreaterThanOrEqual(5)
    expect(new Set(designs.flatMap((design) => passes[design] ?? levels))).toEqual(new Set(levels))
  })

  const cases = designs.flatMap((design) => (passes[design] ?? levels).map((level) => [design, level] as const))
  test('a design passes the first seed of the last level', { timeout: TIMEOUT_MS }, async () => {
    const level = levels.length
    const [design] = cases.findLast(([, passed]) => passed === level) ?? []
    const solution = await loadSolutionFile(root, `${folder}/${design}.ts`)
    expect(textOf(await runLevel(challenge, level, solution, { seed: 1 }))).toBe('passed')
  })

  test.each(cases)(
    'the design %s passes level %i',
    { tags: 'exhaustive', timeout: TIMEOUT_MS },
    async (design, level) => {
      const solution = await loadSolutionFile(root, `${folder}/${design}.ts`)
      const { adversary } = levelOf(challenge, level)
      // One design runs every seed, or the search if there is one. To save time, all else runs a few planned seeds, and
      // each tactic once.
      const isMain = adversary === undefined || design === designs.findLast((each) => passes[each] === undefined)
      const sample = [1, 2, 3, ...seedForEachTactic(levelOf(challenge, level))].map((seed) => ({ seed }))
      const scopes = !isMain ? sample : adversary?.hasSearch ? [...sample, { search: 1 }] : [{}]
      for (const scope of scopes) expect(textOf(await runLevel(challenge, level, solution, scope))).toBe('passed')
    },
  )

  gateRuns().each(wrong.map((each) => [each.name, each.level, each] as const))(
    'a solution that %s fails level %i',
    async (_name, level, each) => {
      const solution = await ('source' in each
        ? solutionOf(each.source)
        : editedDesign(`${folder}/${each.design}.ts`, each.edits))
      for (const earlier of levels.slice(0, level - 1))
        expect(textOf(await runLevel(challenge, earlier, solution, { seed: 1 })), `level ${earlier}`).toBe('passed')
      expect(await reportOf(challenge, solution, { shrinks: each === wrong[0], ...each })).toMatch(each.report)
    },
    TIMEOUT_MS,
  )
}

/** Returns the report on a wrong solution. If its `seed` no longer gives the expected one, runs the whole level. */
export async function reportOf(
  challenge: Challenge,
  solution: NodeProgram,
  { level, seed, report, shrinks = true }: Pick<WrongSolution, 'level' | 'seed' | 'report' | 'shrinks'>,
): Promise<string> {
  const run = async (only?: number): Promise<string> => {
    const result = await runLevel(challenge, level, solution, { seed: only, shrinks })
    if (shrinks && result.failure !== undefined)
      expect(result.failure.replay.lines, 'the replay').toContain('"kind":"broken"')
    return textOf(result)
  }
  if (seed !== undefined && seed <= levelOf(challenge, level).seeds) {
    const text = await run(seed)
    if (report.test(text)) return text
  }
  return run()
}

/** Returns the first of a level's seeds for each entry in its lists of tactics. */
export function seedForEachTactic({ adversary }: RunSettings): number[] {
  return [adversary, adversary?.last].flatMap(
    (list) => list?.tactics.map((_, index) => list.afterSeed + index + 1) ?? [],
  )
}

function textOf({ failure }: LevelResult): string {
  return failure?.text ?? 'passed'
}

/** Loads a file after replacing texts that each occur once in it. */
export function editedDesign(path: string, edits: readonly (readonly [string, string])[]): Promise<NodeProgram> {
  let source = readFileSync(join(root, path), 'utf8')
  for (const [text, replacement] of edits) {
    expect(source.split(text).length - 1, `occurrences of ${text} in ${path}`).toBe(1)
    source = source.replace(text, () => replacement)
  }
  return loadSolutionFile(root, path, (file) => (file === join(root, path) ? source : readFileSync(file, 'utf8')))
}

/** A broadcast that sends each number once to every neighbour but its sender. Its state is at the top level. */
export const FORWARD_ONCE: string = program(
  `node.on('topology', ({ topology }) => { neighbours = topology[node.id] })
  node.on('read', () => ({ messages: [...known] }))
  node.on('broadcast', ({ message }, from) => {
    if (known.has(message)) return
    known.add(message)
    for (const peer of neighbours) if (peer !== from) node.send(peer, { type: 'broadcast', message })
  })`,
  'const known = new Set(); let neighbours = []',
)
