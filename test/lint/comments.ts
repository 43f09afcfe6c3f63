/** Rules that require header comments and doc comments. */
import ts from 'typescript'
import { demo, isOurCode, ruleFile, solution, testFile } from './book.ts'
import type { Rule, Violation } from './rule.ts'
import { lineOf } from './tree.ts'

/** Pages quote these files whole and explain them in prose. */
const quotedWhole = /^test\/\d\d-[\w-]+\/programs\//

/** Planted mistakes and alternative solutions, whose paths already describe them. */
const selfExplanatory = /^test\/(?:mutants|alternatives)\//

export const filesOpenWithAParagraph: Rule = {
  name: 'every file starts with a header comment',
  check: (tree) =>
    tree.paths
      .filter((path) => isOurCode(path) && path.endsWith('.ts') && !testFile.test(path))
      .filter((path) => !quotedWhole.test(path) && !selfExplanatory.test(path))
      .filter((path) => !/^\/\*\*[\s*]+\S/.test(tree.text(path)))
      .map((path) => ({
        file: path,
        line: 1,
        problem: 'the file has no header comment',
        instead:
          'start it with a /** comment */ that gives its purpose, its guarantees, and the paper or RFC it follows',
      })),
  bad: [
    {
      files: { 'solutions/01-a/b.ts': "import '#a/c'\n/** Too late. */\nexport class B {}\n" },
      at: 'solutions/01-a/b.ts:1',
    },
    { files: { 'test/harness/runner.ts': '// a line\nexport {}\n' }, at: 'test/harness/runner.ts:1' },
  ],
  good: [
    { 'solutions/01-a/b.ts': '/** A channel. */\nexport class B {}\n', 'test/b.test.ts': "test('a', f)\n" },
    {
      'chapters/01-a/b.ts': '// Exercise 1.1\n',
      'test/01-a/programs/b.ts': 'export {}\n',
      '.vitepress/A.vue': '<template />',
    },
  ],
}

export const exportsAreDocumented: Rule = {
  name: 'everything that a module exports has a doc comment',
  check: (tree) =>
    tree.paths
      .filter((path) => (solution.test(path) || demo.test(path)) && !ruleFile.test(path))
      .flatMap((path) => {
        const file = tree.syntax(path)
        const opening = ts.getLeadingCommentRanges(file.text, 0)?.[0]
        const paragraph = opening === undefined ? '' : file.text.slice(opening.pos, opening.end)
        return file.statements.filter(isExported).flatMap((statement): readonly Violation[] => {
          const name = nameOf(statement)
          if (name === '' || hasComment(statement) || speaksFor(paragraph, path, name)) return []
          const problem = `${name} has no doc comment`
          const instead = 'add one that gives formats, units, errors, any surprising cost, and the source'
          return [{ file: path, line: lineOf(statement, file), problem, instead }]
        })
      }),
  bad: [
    {
      files: { 'solutions/01-a/b.ts': '/** Frames. */\nexport type B = 1\n\nexport type Size = number\n' },
      at: 'solutions/01-a/b.ts:4',
    },
    {
      files: { 'solutions/01-a/b.ts': '/** A. */\nimport "#a/c"\nexport function f() {}\n' },
      at: 'solutions/01-a/b.ts:3',
    },
    {
      files: {
        'solutions/01-a/b.ts': '/** A. */\nimport "#a/c"\nexport interface Options {\n  readonly retries: number\n}\n',
      },
      at: 'solutions/01-a/b.ts:3',
    },
  ],
  good: [
    { 'solutions/01-a/virtual-clock.ts': '/** Time. */\nimport "#a/b"\nexport class VirtualClock {}\n' },
    { 'solutions/01-a/clock.node.ts': '/** Time. */\nimport "#a/b"\nexport class RealClock {}\n' },
    { 'solutions/01-a/waiters.ts': '/** The line in which waits stand. */\nimport "#a/b"\nexport class Line {}\n' },
    {
      'solutions/01-a/b.ts': '/** A. */\nimport "#a/c"\n/** What f does. */\nexport function f() {}\nfunction g() {}\n',
    },
    {
      'solutions/01-a/b.ts':
        '/** A. */\nimport "#a/c"\nexport interface Options {\n  /** How often. */\n  readonly retries: number\n}\n',
    },
    {
      'solutions/01-a/b.ts':
        '/** A. */\nimport "#a/c"\n/** Either. */\nexport function f(a: 1): 1\nexport function f(a: 2): 2\n',
    },
  ],
}

/** Whether the header comment covers this export, because the file is named after it or the comment mentions it. */
function speaksFor(paragraph: string, path: string, name: string): boolean {
  const own = (path.split('/').at(-1) ?? '').replace(/(?:\.node|\.browser)?\.ts$/, '').replaceAll('-', '')
  if (own !== '' && name.toLowerCase().endsWith(own)) return true
  const words = name.replace(/([a-z0-9])([A-Z])/g, '$1 $2')
  return new RegExp(`\\b(?:${words}|${name})s?\\b`, 'i').test(paragraph)
}

function isExported(statement: ts.Statement): boolean {
  const modifiers = ts.canHaveModifiers(statement) ? (ts.getModifiers(statement) ?? []) : []
  return modifiers.some((modifier) => modifier.kind === ts.SyntaxKind.ExportKeyword)
}

/** Whether the statement, one of its overloads, or each of its members has a doc comment. */
function hasComment(statement: ts.Statement): boolean {
  const name = nameOf(statement)
  const siblings = ts.isSourceFile(statement.parent) ? statement.parent.statements : []
  const overloads = siblings.filter((each) => ts.isFunctionDeclaration(each) && nameOf(each) === name)
  if ([statement, ...overloads].some((each) => ts.getJSDocCommentsAndTags(each).length > 0)) return true
  return (
    ts.isInterfaceDeclaration(statement) &&
    statement.members.every((member) => ts.getJSDocCommentsAndTags(member).length > 0)
  )
}

function nameOf(statement: ts.Statement): string {
  if (ts.isVariableStatement(statement)) return statement.declarationList.declarations[0]?.name.getText() ?? ''
  const isNamed =
    ts.isFunctionDeclaration(statement) ||
    ts.isClassDeclaration(statement) ||
    ts.isInterfaceDeclaration(statement) ||
    ts.isTypeAliasDeclaration(statement)
  return isNamed ? (statement.name?.text ?? '') : ''
}
