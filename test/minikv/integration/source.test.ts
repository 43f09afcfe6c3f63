/** Every version in the marked source is a program that a reader could have in their editor. */
import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { OURS, readSources, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { programAfter } from '../../../chapters/commands/minikv/program.ts'
import { readSource } from '../../../chapters/commands/minikv/source.ts'
import { CHECKPOINTS } from '../../../chapters/commands/minikv/steps.ts'
import { root } from '../../../chapters/commands/root.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const COLUMNS_MAX = 88
let folder = ''

beforeAll(() => {
  folder = temporaryFolder('minikv-versions')
  for (const { id } of CHECKPOINTS) writeFiles(join(folder, id), programAfter(root, id))
  const settings = {
    'tsconfig.json': {
      extends: join(root, 'tsconfig.json'),
      compilerOptions: { typeRoots: [join(root, 'node_modules/@types')], noUnusedLocals: true },
      include: ['*/*.ts'],
    },
    'biome.json': {
      formatter: { indentStyle: 'space', lineWidth: COLUMNS_MAX },
      javascript: { formatter: { quoteStyle: 'single', semicolons: 'asNeeded' } },
    },
  }
  writeFiles(folder, new Map(Object.entries(settings).map(([name, value]) => [name, JSON.stringify(value)])))
})
afterAll(() => rmSync(folder, { recursive: true }))

function problemsOf(program: string, ...args: string[]) {
  const run = spawnSync(process.execPath, [join(root, 'node_modules', program), ...args], {
    cwd: folder,
    encoding: 'utf8',
  })
  return run.status === 0 ? '' : `exit code ${run.status}\n${run.stdout}${run.stderr}`
}

test('every version compiles, and has no unused declaration', () => {
  expect(problemsOf('typescript-7/bin/tsc')).toBe('')
})

test('every version is formatted', () => {
  expect(problemsOf('@biomejs/biome/bin/biome', 'format', ...CHECKPOINTS.map(({ id }) => id))).toBe('')
})

test('every line fits in a listing', () => {
  const lines = [...readSource(root)].flatMap(([file, all]) => all.map(({ text }) => ({ file, text })))
  expect(lines.filter(({ text }) => text.length > COLUMNS_MAX)).toEqual([])
})

test('the finished program is the last version', () => {
  expect(readSources(join(root, OURS))).toEqual(programAfter(root, CHECKPOINTS.at(-1)?.id ?? ''))
})
