/** Finds the tests that two versions of a test file have in common, so that they run only once. */
import { ts } from '../../chapters/commands/compiler.mjs'

/** A call of `test` or `test.each`, or a suite that can't be taken apart. */
interface Test {
  readonly statement: ts.Statement
  /** The test's source text, with that of its suites' headings, its hooks, and the file's declarations that it uses. */
  readonly fingerprint: string
}

/** Returns the fingerprints of a file's tests. They don't cover the modules that the file imports. */
export function fingerprintsOf(text: string): readonly string[] {
  const { statements } = parse(text)
  const tests = testsIn(statements, [], '')
  if (tests.length > 0) return tests.map(({ fingerprint }) => fingerprint)
  const code = statements.filter((statement) => !ts.isImportDeclaration(statement)) // a helper declares the tests
  return [withSetUp(code.map((statement) => statement.getText()).join('\n'), [])]
}

/** Turns each test whose fingerprint is in `seen` into a skipped one. Returns `undefined` if no other test is left. */
export function skippingSeen(text: string, seen: ReadonlySet<string>): string | undefined {
  if (fingerprintsOf(text).every((fingerprint) => seen.has(fingerprint))) return undefined
  const repeated = testsIn(parse(text).statements, [], '').filter(({ fingerprint }) => seen.has(fingerprint))
  const starts = repeated.map(({ statement }) => statement.getStart() + statement.getText().search(/[.(]/))
  return [0, ...starts].map((start, index) => text.slice(start, starts[index])).join('.skip')
}

function parse(text: string): ts.SourceFile {
  return ts.createSourceFile('file.test.ts', text, ts.ScriptTarget.Latest, true)
}

function testsIn(statements: readonly ts.Statement[], outer: readonly ts.Statement[], headings: string): Test[] {
  const isSetUp = (each: ts.Statement) =>
    !ts.isImportDeclaration(each) && !/^(?:test|describe)[.(]/.test(each.getText())
  const setUp = [...outer, ...statements.filter(isSetUp)]
  return statements.flatMap((statement) => {
    if (isSetUp(statement) || !ts.isExpressionStatement(statement)) return []
    const text = statement.getText()
    if (text.startsWith('test')) return [{ statement, fingerprint: withSetUp(headings + text, setUp) }]
    const { body } = (statement.expression as ts.CallExpression).arguments.at(-1) as ts.ArrowFunction // of `describe`
    if (body === undefined || !ts.isBlock(body)) return [{ statement, fingerprint: withSetUp(text, setUp) }]
    return testsIn(body.statements, setUp, headings + text.slice(0, body.getStart() - statement.getStart()))
  })
}

/** Appends the statements that `text` depends on, directly or indirectly. One that declares nothing always counts. */
function withSetUp(text: string, setUp: readonly ts.Statement[]): string {
  const words = new Set(wordsOf(text))
  const used = setUp.filter((statement) => namesOf(statement)?.some((name) => words.has(name)) ?? true)
  if (used.length === 0) return normalised(text)
  const rest = setUp.filter((statement) => !used.includes(statement))
  return withSetUp([text, ...used.map((statement) => statement.getText())].join('\n'), rest)
}

/** The file may have moved to another depth. Up to 0.7.0, a test that couldn't run annotated itself instead of skipping. */
function normalised(text: string): string {
  return text.replaceAll(/(?:\.\.\/)+/g, '').replaceAll(/void \(await context\.annotate(\(.*\))\)/g, 'context.skip$1')
}

function namesOf(statement: ts.Statement): readonly string[] | undefined {
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.flatMap(({ name }) => wordsOf(name.getText()))
  const { name } = statement as Partial<ts.DeclarationStatement> // a function, a class or a type
  return name && [name.getText()]
}

function wordsOf(text: string): readonly string[] {
  return text.match(/[\w$]+/g) ?? []
}
