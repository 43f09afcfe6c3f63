/**
 * Rules for tests: every test runs, no test sleeps, and test names describe behaviour.
 *
 * Biome already reports a plain `.only` or `.skip` (noFocusedTests, noSkippedTests). The rule here also finds `.todo`,
 * `.fails`, `.skipIf`, `.runIf` and retries.
 */
import ts from 'typescript'
import { LESSONS } from '../../chapters/commands/progress/route.ts'
import { exercisesOf, testFile } from './book.ts'
import { importsOf } from './imports.ts'
import type { Files, Rule, Violation } from './rule.ts'
import { lineOf, type Tree } from './tree.ts'

const runner = /^(?:test|it|describe|suite|bench|gateRuns)$/
const partial = /^(?:only|skip|todo|fails|skipIf|runIf)$/

/** Exercise checks, which must also run in the browser. */
const check = /^test\/\d\d-[\w-]+\/\d+\.\d+-[\w.-]+\.test\.ts$/

/** Whether the file checks an exercise with a `*.node.ts` file. Such checks run only in Node, in `quorum/sim`. */
function isNodeCheck(tree: Tree, path: string): boolean {
  return (
    check.test(path) &&
    exercisesOf(tree).some(
      ({ folder, number, modules }) =>
        path.startsWith(`test/${folder}/${number}-`) && modules.some((module) => module.endsWith('.node.ts')),
    )
  )
}

const nodeExercise: Files = {
  'package.json': JSON.stringify({ imports: { '#a/b.node': { 'mine-1.1': './chapters/01-a/b.node.ts' } } }),
  'test/01-a/1.1-b.test.ts': "import { setTimeout } from 'node:timers/promises'\n",
}

export const allTestsRun: Rule = {
  name: 'no test is skipped or retried',
  check: (tree) =>
    forEachNode(tree, testFile, (node) => {
      if (ts.isPropertyAccessExpression(node) && partial.test(node.name.text) && runner.test(rootOf(node))) {
        return [`\`${node.getText()}\` skips or excuses tests`, 'fix the test, or delete it']
      }
      const isRetry = ts.isPropertyAssignment(node) && /^(?:retry|repeats)$/.test(node.name.getText())
      return isRetry ? [`\`${node.getText()}\` hides a flaky test`, 'find and fix the cause'] : undefined
    }),
  bad: [
    { files: { 'test/a.test.ts': "\ntest.only('a rule', () => {})\n" }, at: 'test/a.test.ts:2' },
    { files: { 'test/a.test.ts': "describe.concurrent.skip('a rule', () => {})\n" }, at: 'test/a.test.ts:1' },
    { files: { 'test/01-a/a.test.ts': "it.skipIf(slow)('a rule', () => {})\n" }, at: 'test/01-a/a.test.ts:1' },
    { files: { 'test/a.test.ts': "test('a rule', { retry: 2 }, () => {})\n" }, at: 'test/a.test.ts:1' },
  ],
  good: [{ 'test/a.test.ts': "test('only the owner may skip', () => reader.skip(list.only))\n" }],
}

const lessonCheck = new RegExp(`^test/[^/]+/(?:${LESSONS.join('|').replaceAll('.', '\\.')})-[^/]+\\.test\\.ts$`)

export const lessonsNameWhatTheySaw: Rule = {
  name: 'no check of a lesson compares a bare boolean',
  check: (tree) =>
    forEachNode(tree, lessonCheck, (node) =>
      ts.isCallExpression(node) && /\.to(?:(?:Be|Equal)\((?:true|false)\)|Be(?:Truthy|Falsy)\(\))$/.test(node.getText())
        ? ['the report would show only true and false', 'compare words that say what was observed']
        : undefined,
    ),
  bad: [{ files: { 'test/03-a/3.8-b.test.ts': 'expect(ada.isOpen).toBe(true)\n' }, at: 'test/03-a/3.8-b.test.ts:1' }],
  good: [
    { 'test/03-a/3.8-b.test.ts': "expect(ada.state).toBe('connected')\n" },
    { 'test/03-a/3.1-b.test.ts': 'expect(isFull).toBe(true)\n' },
  ],
}

const sleeps: ReadonlyMap<string, string> = new Map([
  ['setTimeout', 'advance a `VirtualClock`, or wait for the event itself'],
  ['setInterval', 'advance a `VirtualClock`, or wait for the event itself'],
  ['vi.useFakeTimers', 'pass a `VirtualClock` to the code under test'],
  ['vi.waitFor', 'wait for the event itself'],
  ['vi.waitUntil', 'wait for the event itself'],
  ['expect.poll', 'wait for the event itself'],
  ['Atomics.wait', 'wait for the event itself'],
])

/** Browser and integration tests may poll for a condition, because a test cannot advance another process's clock. */
const polling = /^(?:expect\.poll|vi\.waitFor|vi\.waitUntil)$/

export const testsDoNotSleep: Rule = {
  name: 'no test sleeps: it advances a virtual clock or waits for an event',
  check: (tree) =>
    forEachNode(tree, testFile, (node, path) => {
      if (/^test\/(?:sim|minikv)\//.test(path)) return undefined // `quorum/sim` makes Node's own timers virtual
      if (path.startsWith('test/client/') && /'quorum\/sim'|simulate-once/.test(tree.text(path))) return undefined
      if (ts.isImportDeclaration(node) && /^(?:node:)?timers/.test(node.moduleSpecifier.getText().slice(1))) {
        return ['the file imports timers', 'advance a `VirtualClock`, or wait for the event itself']
      }
      if (!ts.isCallExpression(node)) return undefined
      const called = node.expression.getText()
      if (polling.test(called) && /^test\/site\/|\/integration\//.test(path)) return undefined
      const instead = called.endsWith('.waitForTimeout') ? 'wait for what the page will show' : sleeps.get(called)
      return instead === undefined ? undefined : [`\`${called}\` waits in real time`, instead]
    }).filter(({ file }) => !isNodeCheck(tree, file)),
  bad: [
    { files: { 'test/a.test.ts': 'await new Promise((wake) =>\n  setTimeout(wake, 5))\n' }, at: 'test/a.test.ts:2' },
    { files: { 'test/a.test.ts': "import { setTimeout } from 'node:timers/promises'\n" }, at: 'test/a.test.ts:1' },
    { files: { 'test/site/a.test.ts': 'await page.waitForTimeout(100)\n' }, at: 'test/site/a.test.ts:1' },
    { files: { 'test/01-a/a.test.ts': 'await expect.poll(() => done).toBe(true)\n' }, at: 'test/01-a/a.test.ts:1' },
  ],
  good: [
    {
      'test/a.test.ts': 'await clock.advance(5)\nawait sleep(clock, 5)\n',
      'test/01-a/integration/a.test.ts': 'await expect.poll(isReady).toBe(true)\n',
      'test/site/a.test.ts': 'await expect.poll(() => panel.state).toBe(1)\n',
      'test/harness/runner.ts': 'setTimeout(kill)\n',
    },
    nodeExercise,
  ],
}

export const checksRunAnywhere: Rule = {
  name: 'exercise checks use neither `vi` nor Node modules, so that they run in the browser',
  check: (tree) =>
    tree.matching(check).flatMap((path) => {
      if (isNodeCheck(tree, path)) return []
      const file = tree.syntax(path)

      const mocks = tree
        .nodes(path)
        .filter(ts.isImportSpecifier)
        .filter(({ name }) => name.text === 'vi')
        .map((node) => ({
          file: path,
          line: lineOf(node, file),
          problem: 'the file imports `vi`',
          instead: 'pass in an object that records its calls',
        }))
      const builtins = importsOf(tree, path).filter(({ specifier }) => specifier.startsWith('node:'))
      const instead = 'use the exercise’s own API, or move the test to a file that is not an exercise check'
      return [
        ...mocks,
        ...builtins.map(({ specifier, line }) => ({
          file: path,
          line,
          problem: `the file imports ${specifier}`,
          instead,
        })),
      ]
    }),
  bad: [
    { files: { 'test/01-a/1.1-b.test.ts': "import { expect, vi } from 'vitest'\n" }, at: 'test/01-a/1.1-b.test.ts:1' },
    { files: { 'test/01-a/1.1-b.test.ts': "\nimport 'node:events'\n" }, at: 'test/01-a/1.1-b.test.ts:2' },
  ],
  good: [
    {
      'test/01-a/1.1-b.test.ts': "import { expect } from 'vitest'\n",
      'test/01-a/worker.test.ts': "import 'node:worker_threads'\n",
    },
    nodeExercise,
  ],
}

export const testNamesAreSentences: Rule = {
  name: 'a test is named for the rule that it checks',
  check: (tree) =>
    forEachNode(tree, testFile, (node, path) => {
      if (!ts.isCallExpression(node) || !runner.test(rootOf(node.expression))) return undefined
      const [name] = node.arguments
      if (name === undefined || !ts.isStringLiteralLike(name)) return undefined
      if (/\bworks\b/i.test(name.text)) {
        return [
          `"${name.text}" does not describe a behaviour`,
          'state the behaviour: "a full channel rejects a message"',
        ]
      }
      const isNumbered =
        /\bchapter \d/i.test(name.text) || (/^test\/\d\d-/.test(path) && /\b\d+\.\d+[a-z]?\b/.test(name.text))
      return isNumbered
        ? [`"${name.text}" contains a chapter or exercise number`, 'name the subject, because numbers can change']
        : undefined
    }),
  bad: [
    { files: { 'test/a.test.ts': "test('closing works', () => {})\n" }, at: 'test/a.test.ts:1' },
    { files: { 'test/01-a/a.test.ts': "describe('1.1 channel', () => {})\n" }, at: 'test/01-a/a.test.ts:1' },
    { files: { 'test/a.test.ts': "test.each([1])('chapter 3 %s', () => {})\n" }, at: 'test/a.test.ts:1' },
  ],
  good: [
    {
      'test/a.test.ts': "test('a closed channel refuses 9.9', () => {})\n",
      'test/01-a/a.test.ts': "test('after 3 failures', f)\n",
    },
  ],
}

/** Returns the first identifier of a call chain, such as `test` in `test.each([1])` or `test.concurrent.only`. */
function rootOf(node: ts.Node): string {
  if (ts.isPropertyAccessExpression(node) || ts.isCallExpression(node)) return rootOf(node.expression)
  return ts.isIdentifier(node) ? node.text : ''
}

const inspectedKinds: ReadonlySet<ts.SyntaxKind> = new Set([
  ts.SyntaxKind.CallExpression,
  ts.SyntaxKind.ImportDeclaration,
  ts.SyntaxKind.PropertyAccessExpression,
  ts.SyntaxKind.PropertyAssignment,
])

/** Collects the violations that `inspect` finds among the nodes of the `inspectedKinds`. */
function forEachNode(
  tree: Tree,
  paths: RegExp,
  inspect: (node: ts.Node, path: string) => readonly [problem: string, instead: string] | undefined,
): readonly Violation[] {
  return tree.matching(paths).flatMap((path) => {
    const file = tree.syntax(path)
    return tree
      .nodes(path)
      .filter(({ kind }) => inspectedKinds.has(kind))
      .flatMap((node) => {
        const finding = inspect(node, path)
        if (finding === undefined) return []
        return [{ file: path, line: lineOf(node, file), problem: finding[0], instead: finding[1] }]
      })
  })
}
