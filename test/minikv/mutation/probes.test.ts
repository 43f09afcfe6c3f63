/** A wrong probe would let a mutant survive without a run, or hide a branch. */
import { transformSync } from 'esbuild'
import ts from 'typescript'
import { expect, test } from 'vitest'
import { instrument, listBranches, type Probes } from './probes.ts'
import { descendants, siteMaker } from './syntax.ts'

const SOURCE = `function pick(size: number, queue: number[]) {
  queue.push(size)
  if (size < 3 && size > 0) return 'small'
  return queue.pop() === 9 ? 'nine' : 'other'
}`

const file = { tree: ts.createSourceFile('pick.ts', SOURCE, ts.ScriptTarget.Latest, true), checkpoints: [] }
const siteOf = siteMaker(file)
const mutants = Object.entries({ 'size < 3': 'size <= 3', 'size > 0': 'true', 'queue.pop() === 9': 'false' }).flatMap(
  ([code, replacement]) =>
    descendants(file.tree)
      .filter((node) => node.getText() === code)
      .map((node) => ({ ...siteOf(node, replacement), replacement })),
)
const branches = listBranches(file)

test.for([
  { size: 1, result: 'small', left: [1], infected: [], outcomes: ['is true'] },
  { size: 0, result: 'other', left: [], infected: ['true'], outcomes: ['is false', 'is false'] },
  { size: 3, result: 'other', left: [], infected: ['size <= 3'], outcomes: ['is false', 'is false'] },
  { size: 9, result: 'nine', left: [], infected: ['false'], outcomes: ['is false', 'is true'] },
])('probes change nothing, and record what pick($size) infects', ({ size, result, left, infected, outcomes }) => {
  const hits = new Set<string>()
  const probes: Probes = {
    hit: (id, differs) => void ((differs?.() ?? true) && hits.add(id)),
    when: (id, truth, value) => {
      if (Boolean(value) === truth) hits.add(id)
      return value
    },
  }
  const { code } = transformSync(instrument(file, branches, mutants), { loader: 'ts' })
  const queue: number[] = []
  expect(new Function('minikvProbes', `${code}; return pick`)(probes)(size, queue)).toBe(result)
  expect(queue).toEqual(left)
  expect(mutants.filter(({ id }) => hits.has(id)).map(({ replacement }) => replacement)).toEqual(infected)
  expect(branches.filter(({ id }) => hits.has(id)).flatMap(({ name }) => /is \w+$/.exec(name) ?? [])).toEqual(outcomes)
})
