/**
 * `tsx test/released/own-tests.ts [VITEST FLAGS]` runs the last two releases' own tests of `quorum/client`, `quorum/sim`
 * and the commands against the current code. It skips a test that is identical to a current one or to a newer
 * release's, and whatever `excluded-tests.json` lists. If `REPORT` names a file, it gets a JSON report of the tests that ran.
 * `SUITE=gate` selects the tests that were in the last release's gate, and `SUITE=exhaustive` all others.
 */
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, existsSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { JsonTestResult, JsonTestResults } from 'vitest/node'
import { runMain } from '../../chapters/commands/command-line.ts'
import { filesBelow } from '../../chapters/commands/files/files.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { flagsOf, parseSuite } from '../harness/suites.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { extractRelease } from './checkout.ts'
import excluded from './excluded-tests.json' with { type: 'json' }
import { withCurrentPaths } from './moved-files.ts'
import { LAST_RELEASE, LAST_TWO } from './releases.ts'
import { fingerprintsOf, skippingSeen } from './repeated-tests.ts'

/** The folders of `test/` that come from the release, with their fixtures. The rest is part of what the tests run. */
const FOLDERS = ['challenges', 'client', 'minikv', 'service', 'sim', 'tooling'].map((folder) => `test/${folder}`)

/** Those tests also import these files of `test/`. One that is no longer at its path comes from the release. */
const CHAPTER_HELPER = /^\d\d-(?!.*\.test\.ts$)/

const PUBLIC_TESTS = [
  /^test\/(?:client|sim)\//,
  /^test\/service\/(?:cli|client|transactions|backup)\//,
  /^test\/(?:service|challenges)\/.*\/(?:user-)?command(?:-line|-failures)?\.test\.ts$/,
  /^test\/tooling\/integration\/(?:challenge-progress|check-command|command-line|launch|learn|reader-files|scripts|update)\./,
  // minikv's command, and the verdicts of its checks on programs that aren't ours. Its other tests use internals.
  /^test\/(?:tooling\/integration\/minikv-command|minikv\/integration\/(?:checks|runtime|subcommands))\./,
]

/** These tests run earlier releases themselves, and their current versions cover more of those. */
const TESTS_OF_RELEASES = /\/released-[^/]+$/

/** For each commit and reason, the excluded files, and the excluded tests as `file > name`. */
const EXCLUDED: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = excluded

/** Copies the current book, with its uncommitted changes, and puts the release's tests over the current ones. */
function bookWithTestsOf(release: string): string {
  const book = temporaryFolder('own-tests')
  execFileSync('git', ['clone', '--quiet', '--shared', '--no-checkout', root, book]) // some tests extract a release
  const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], { cwd: root })
  for (const file of String(listed).split('\0'))
    if (file !== '' && existsSync(join(root, file))) cpSync(join(root, file), join(book, file))
  for (const folder of FOLDERS.filter((each) => existsSync(join(release, each))))
    cpSync(join(release, folder), join(book, folder), { recursive: true })
  for (const file of filesBelow(join(release, 'test'), '.ts').filter((each) => CHAPTER_HELPER.test(each)))
    cpSync(join(release, 'test', file), join(book, 'test', file), { force: false })
  symlinkSync(join(root, 'node_modules'), join(book, 'node_modules'), 'junction')
  return book
}

/** Points the tests and fixtures of an extracted release at the current paths of moved files. */
function updatePaths(release: string): void {
  for (const file of filesBelow(join(release, 'test'), '.ts')) {
    const path = join(release, 'test', file)
    writeFileSync(path, withCurrentPaths(readText(path)))
  }
}

/** Returns the paths and texts of the public tests in a book. */
function publicTestsOf(book: string): readonly (readonly [file: string, text: string])[] {
  return filesBelow(join(book, 'test'), '.test.ts')
    .map((file) => `test/${file}`)
    .filter((file) => PUBLIC_TESTS.some((pattern) => pattern.test(file)) && !TESTS_OF_RELEASES.test(file))
    .map((file) => [file, readText(join(book, file))])
}

/** Reads Vitest's report, omits the skipped tests, and names each file as `git show` does. */
function resultsIn(report: string, commit: string): JsonTestResult[] {
  const { testResults }: JsonTestResults = JSON.parse(readText(report))
  return testResults.map((file) => ({
    ...file,
    name: file.name.replace(/^.*\/(?=test\/)/, `${commit}:`),
    assertionResults: file.assertionResults.filter(({ status }) => status !== 'skipped'),
  }))
}

interface Outcome {
  readonly passed: boolean
  readonly results: readonly JsonTestResult[]
}

/** Runs the release's tests. `seen` has the fingerprints of the tests that need not run again. */
function runTests(commit: string, release: string, seen: Set<string>): Outcome {
  const exclusions = Object.values(EXCLUDED[commit] ?? {}).flat()
  const files: string[] = []
  updatePaths(release)
  const tests = publicTestsOf(release)
  if (tests.length === 0) throw new Error(`the release ${commit} has no public tests`)
  for (const [file, text] of tests) {
    const changed = skippingSeen(text, seen)
    for (const fingerprint of fingerprintsOf(text)) seen.add(fingerprint)
    if (changed === undefined || exclusions.includes(file)) continue
    writeFileSync(join(release, file), changed)
    files.push(file)
  }
  const suite = parseSuite(process.env.SUITE ?? 'all')
  if (suite === 'gate' && commit !== LAST_RELEASE) return { passed: true, results: [] }
  console.log(`Release ${commit}: running ${files.length} files with changed tests`)
  if (files.length === 0) return { passed: true, results: [] }
  const names = exclusions.flatMap((entry) => entry.split(' > ')[1]?.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&') ?? [])
  const filter = names.length === 0 ? [] : ['--testNamePattern', `^(?!.*(?:${names.join('|')})$)`]
  const tags = commit === LAST_RELEASE ? flagsOf(suite) : []
  const vitest = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--project', 'reference', '--project', 'book']
  const cwd = bookWithTestsOf(release)
  try {
    const report = join(cwd, 'report.json')
    const reporters = ['--reporter', 'default', '--reporter', 'json', '--outputFile.json', report]
    const args = [...vitest, ...files, ...filter, ...tags, ...reporters, ...process.argv.slice(2)]
    const { status } = spawnSync(process.execPath, args, { cwd, stdio: 'inherit' })
    return { passed: status === 0, results: existsSync(report) ? resultsIn(report, commit) : [] }
  } finally {
    rmSync(cwd, { recursive: true })
  }
}

runMain(async () => {
  const seen = new Set(publicTestsOf(root).flatMap(([, text]) => fingerprintsOf(text)))
  const outcomes = LAST_TWO.map((commit) => {
    const release = extractRelease(commit, ['test'])
    if (release === undefined) throw new Error(`the git history lacks the release ${commit}`)
    try {
      return runTests(commit, release, seen)
    } finally {
      rmSync(release, { recursive: true })
    }
  })
  const testResults = outcomes.flatMap(({ results }) => results)
  if (process.env.REPORT) writeFileSync(process.env.REPORT, JSON.stringify({ testResults }))
  return outcomes.every(({ passed }) => passed) ? 0 : 1
})
