/** Which files `npm run fix` formats. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { formatSince } from '../../format.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const [UNFORMATTED, FORMATTED] = ['export const  seat = "12";\n', "export const seat = '12'\n"]
const STYLE = readFileSync(join(root, 'biome.json'), 'utf8')

const manifest = (version: string, biome: string) =>
  `${JSON.stringify({ version, devDependencies: { '@biomejs/biome': biome } }, undefined, 2)}\n`

/** Creates a repository with the tag `release`. Its `old.ts` is unformatted, which shows whether Biome saw all files. */
function releasedBook() {
  const cwd = temporaryFolder('format')
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const git = (...args: readonly string[]) => execFileSync('git', args, { cwd })
  const write = (file: string, text: string) => {
    mkdirSync(dirname(join(cwd, file)), { recursive: true })
    writeFileSync(join(cwd, file), text)
  }
  const commit = () => {
    git('add', '--all')
    git('-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '--quiet', '--message', 'Change')
  }
  git('init', '--quiet')
  write('.gitignore', '')
  write('biome.json', STYLE)
  write('package.json', manifest('1.0.0', '2.0.0'))
  write('old.ts', UNFORMATTED)
  write('edited.ts', FORMATTED)
  write('deleted.ts', FORMATTED)
  commit()
  git('tag', 'release')
  return { cwd, write, commit, read: (file: string) => readFileSync(join(cwd, file), 'utf8') }
}

test("committed, edited and new files are formatted, but neither the release's nor a reader's", () => {
  const { cwd, write, commit, read } = releasedBook()
  write('committed.ts', UNFORMATTED)
  write('package.json', manifest('1.1.0', '2.0.0'))
  write('biome.json', STYLE.replace('"*.config.ts",', '"*.config.ts",\n        "other.ts",')) // an exception to a lint rule
  commit()
  rmSync(join(cwd, 'deleted.ts'))
  const ours = ['edited.ts', ...Array.from({ length: 300 }, (_, index) => `new-${index}.ts`)]
  const exempt = ['chapters/minikv/store.ts', 'chapters/01-message-passing/channel.ts', 'test/golden/output.ts']
  for (const file of [...ours, ...exempt]) write(file, UNFORMATTED)
  expect(formatSince(cwd, 'release')).toBe(true)
  for (const file of ['committed.ts', ...ours]) expect(read(file), file).toBe(FORMATTED)
  for (const file of ['old.ts', ...exempt]) expect(read(file), file).toBe(UNFORMATTED)
})

test.for([
  ['the style has changed', 'biome.json', STYLE.replace('120', '100'), 'release'],
  ['Biome has another version', 'package.json', manifest('1.0.0', '2.1.0'), 'release'],
  ['the clone lacks the release', 'edited.ts', UNFORMATTED, 'unknown'],
] as const)('all files are formatted if %s', ([, file, text, release]) => {
  const { cwd, write, read } = releasedBook()
  write(file, text)
  expect(formatSince(cwd, release)).toBe(true)
  expect(read('old.ts')).toBe(FORMATTED)
})

test('a file with a syntax error is a failure', () => {
  const { cwd, write } = releasedBook()
  write('edited.ts', 'export const = 1\n')
  expect(formatSince(cwd, 'release')).toBe(false)
})
