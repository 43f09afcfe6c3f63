import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeEach, expect, test } from 'vitest'
import { ImportGraph } from '../harness/import-graph.ts'
import { TemporaryClone } from '../harness/temporary-clone.ts'

const clone = new TemporaryClone({ without: ['docs', 'solutions', 'test'] })
afterAll(() => clone[Symbol.dispose]())

const check = 'chapters/a.test.ts'

beforeEach(() => {
  clone.write('package.json', JSON.stringify({ imports: { '#a/one': { 'mine-1.1': './x.ts', default: './one.ts' } } }))
  clone.write(
    check,
    "import { test } from 'vitest'\nimport { one } from '#a/one'\ntest('one', () => one('golden/one.txt'))\n",
  )
  clone.write('one.ts', "/** One. */\nimport type { Two } from './two.ts'\nexport const one = './chapters/three.txt'\n")
  for (const file of ['two.ts', 'chapters/three.txt']) clone.write(file, '')
})

const reachedNow = () => new ImportGraph(clone.root).from(check)

test('dependencies include imports and paths in strings, but not type imports', () => {
  expect(reachedNow()).toEqual([check, 'chapters/three.txt', 'one.ts'])
})

test('a path with a placeholder depends on all files that match it', () => {
  clone.edit('one.ts', 'one = ', `any = (name: string) => \`./chapters/\${name}.txt\`, one = `)
  clone.write('chapters/four.txt', '')
  expect(reachedNow().filter((file) => !file.startsWith('chapters/commands/'))).toEqual([
    check,
    'chapters/four.txt',
    'chapters/three.txt',
    'one.ts',
  ])
  rmSync(join(clone.root, 'chapters/four.txt'))
})

test('a string that names no file is not a dependency', () => {
  rmSync(join(clone.root, 'chapters/three.txt'))
  expect(reachedNow()).toEqual([check, 'one.ts'])
})
