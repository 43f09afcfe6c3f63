/** Checks that the top-level folders mirror each other, and that duplicated lists of exercises agree. */
import { EXPERIMENTS } from '../../.vitepress/markdown/experiments.ts'
import { exercisesOf } from './book.ts'
import type { Files, Rule, Violation } from './rule.ts'
import type { Tree } from './tree.ts'

const mirrored = ['docs', 'chapters', 'solutions', 'test'] as const

const manifest = JSON.stringify({
  imports: { '#a/b': { 'mine-1.1': './chapters/01-a/b.ts', default: './solutions/01-a/b.ts' } },
})
const whole: Files = {
  'package.json': manifest,
  'docs/01-a/1.1-b.md': '',
  'chapters/01-a/b.ts': '',
  'chapters/tsconfig.json': '{ "compilerOptions": { "customConditions": ["mine-1.1"] } }',
  'solutions/01-a/b.ts': '',
  'test/01-a/1.1-b.test.ts': "test.each(['out'])\n",
}

export const foldersMirror: Rule = {
  name: 'a chapter with exercises has one folder of the same name in docs, chapters, solutions and test',
  check: (tree) => {
    const chapters = new Set(exercisesOf(tree).map(({ folder }) => folder))
    return [...chapters].flatMap((chapter) =>
      mirrored
        .filter((place) => !tree.paths.some((path) => path.startsWith(`${place}/${chapter}/`)))
        .map((place) => ({
          file: `${place}/${chapter}`,
          line: 1,
          problem: 'the folder is missing, or has another name',
          instead: `use the same folder name in ${mirrored.join(', ')}`,
        })),
    )
  },
  bad: [
    {
      files: {
        'package.json': manifest,
        'solutions/01-a/b.ts': '',
        'chapters/01-a/b.ts': '',
        'docs/01-a/1.1-b.md': '',
      },
      at: 'test/01-a:1',
    },
  ],
  good: [whole, { ...whole, 'solutions/02-z/y.ts': '', 'test/02-z/y.test.ts': '' }],
}

export const listsAgree: Rule = {
  name: 'package.json, chapters/tsconfig.json, the pages and the checks list the same exercises',
  check: (tree) => {
    const numbers = exercisesOf(tree).map((exercise) => exercise.number)
    const instead = 'run npm run fix to regenerate both lists'
    return [
      ...conditionsOf(tree).flatMap(([file, conditions]): readonly Violation[] => {
        const wanted = numbers.map((number) => `mine-${number}`)
        const odd = [
          ...wanted.filter((each) => !conditions.includes(each)),
          ...conditions.filter((each) => !wanted.includes(each)),
        ]
        return odd.map((each) => ({
          file,
          line: 1,
          problem: `${each} is listed in only one of package.json and this file`,
          instead,
        }))
      }),
      ...tree.paths.flatMap((path) => {
        const number = /^(?:docs|test)\/\d\d-[^/]+\/(\d+\.\d+)-/.exec(path)?.[1]
        if (number === undefined || numbers.includes(number)) return []
        return [
          {
            file: path,
            line: 1,
            problem: `package.json lists no exercise ${number}`,
            instead: 'add the exercise, or rename this file',
          },
        ]
      }),
    ]
  },
  bad: [
    {
      files: { ...whole, 'chapters/tsconfig.json': '{ "compilerOptions": { "customConditions": [] } }' },
      at: 'chapters/tsconfig.json:1',
    },
    {
      files: {
        ...whole,
        'chapters/tsconfig.json': '{ "compilerOptions": { "customConditions": ["mine-1.1", "mine-1.2"] } }',
      },
      at: 'chapters/tsconfig.json:1',
    },
    { files: { ...whole, 'docs/01-a/1.7-late.md': '' }, at: 'docs/01-a/1.7-late.md:1' },
  ],
  good: [whole],
}

/** Returns the lists of conditions that a tool requires in its own configuration file. */
function conditionsOf(tree: Tree): readonly (readonly [file: string, conditions: readonly string[]])[] {
  const file = 'chapters/tsconfig.json'
  if (!tree.has(file)) return []
  const settings = JSON.parse(tree.text(file)) as {
    readonly compilerOptions?: { readonly customConditions?: readonly string[] }
  } // tsc defines this shape
  return [[file, settings.compilerOptions?.customConditions ?? []]]
}

export const goldenFilesAreCompared: Rule = {
  name: 'every golden file is compared by a test in the folder above it',
  check: (tree) =>
    tree.matching(/^test\/(?:\d\d-[^/]+|service)\/golden\//).flatMap((path) => {
      const [, folder = '', name = ''] = /^(test\/[^/]+\/)golden\/(?:.*\/)?([^/]+?)(?:\.\w+)?$/.exec(path) ?? []
      const tests = tree.paths.filter((each) => each.startsWith(folder) && each.endsWith('.test.ts'))
      if (tests.some((test) => tree.text(test).includes(name))) return []
      if (Object.keys(EXPERIMENTS).some((each) => name === `experiment-${each}`)) return [] // see experiments.test.ts
      const problem = `no test of ${folder} mentions ${name}, so this file can go out of date unnoticed`
      return [{ file: path, line: 1, problem, instead: 'add its program to programs.test.ts, or delete it' }]
    }),
  bad: [{ files: { ...whole, 'test/01-a/golden/old.txt': '1' }, at: 'test/01-a/golden/old.txt:1' }],
  good: [{ ...whole, 'test/01-a/golden/out.txt': '1' }],
}
