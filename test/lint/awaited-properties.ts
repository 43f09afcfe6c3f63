/** Finds the calls of fast-check that nothing waits for. A test with such a call passes before its property has run. */
import ts from 'typescript'
import type { Rule } from './rule.ts'
import { lineOf } from './tree.ts'

const ASYNC_FUNCTIONS = /^fc\.(?:assert|sample|statistics)$/

const example = 'test/01-a/b.test.ts'

export const propertiesAreAwaited: Rule = {
  name: 'a test awaits or returns the promises of fast-check',
  check: (tree) =>
    tree.matching(/^test\/.*\.ts$/).flatMap((file) => {
      const source = tree.syntax(file)
      return tree
        .nodes(file)
        .filter(ts.isCallExpression)
        .filter((call) => ts.isPropertyAccessExpression(call.expression) && !isAwaitedOrReturned(call))
        .filter((call) => ASYNC_FUNCTIONS.test(call.expression.getText(source)))
        .map((call) => ({
          file,
          line: lineOf(call, source),
          problem: `nothing waits for the promise that \`${call.expression.getText(source)}\` returns`,
          instead: 'put `await` before the call',
        }))
    }),
  bad: [
    { files: { [example]: "test('it holds', () => {\n  fc.assert(property)\n})\n" }, at: `${example}:2` },
    { files: { [example]: 'fc.assert(property).catch(report)\n' }, at: `${example}:1` },
    { files: { [example]: 'void fc.assert(property)\n' }, at: `${example}:1` },
    { files: { [example]: 'expect(fc.sample(cases)).not.toEqual([])\n' }, at: `${example}:1` },
  ],
  good: [
    { [example]: "test('it holds', async () => {\n  await fc.assert(fc.property(cases, holds))\n})\n" },
    { [example]: "test('it holds', () => {\n  return fc.assert(property)\n})\n" },
    { [example]: "test('it holds', () => fc.assert(property))\n" },
    { [example]: 'const error = await fc.assert(property).catch((thrown) => thrown)\n' },
  ],
}

/** Follows a chain such as `fc.assert(property).catch(handler)` to its end. */
function isAwaitedOrReturned({ parent }: ts.CallExpression): boolean {
  if (ts.isPropertyAccessExpression(parent) && ts.isCallExpression(parent.parent))
    return isAwaitedOrReturned(parent.parent)
  return ts.isAwaitExpression(parent) || ts.isReturnStatement(parent) || ts.isArrowFunction(parent)
}
