/** Keeps limits on elapsed time out of the exercises' checks, because a correct solution exceeds them on a busy machine. */
import ts from 'typescript'
import type { Rule } from './rule.ts'
import { lineOf } from './tree.ts'

const check = 'test/01-a/1.1-b.test.ts'

export const checksSetNoTimeout: Rule = {
  name: 'the checks of an exercise set no timeout of their own',
  check: (tree) =>
    tree.matching(/^test\/\d\d-[^/]+\/\d+\.\d+-.*\.test\.ts$/).flatMap((file) => {
      const source = tree.syntax(file)
      return tree
        .nodes(file)
        .filter(ts.isCallExpression)
        .filter((call) => call.arguments.length > 2 && /^(?:test|describe)\b/.test(call.expression.getText(source)))
        .map((call) => ({
          file,
          line: lineOf(call, source),
          problem: 'this check has a timeout or other options',
          instead: 'pass only a name and a function; the runner limits the CPU time',
        }))
    }),
  bad: [
    { files: { [check]: "test('it works', run, 10_000)\n" }, at: `${check}:1` },
    { files: { [check]: "test.each([1])('it works', { timeout: 10_000 }, run)\n" }, at: `${check}:1` },
  ],
  good: [{ [check]: "test('it works', run)\n", 'test/01-a/given.test.ts': "test('it works', run, 10_000)\n" }],
}
