/** Tags the slow rows of a matrix as `exhaustive`, so that the gate runs only some of them. */
import { inspect } from 'node:util'
import { describe, type TestOptions, test } from 'vitest'

type Tables<Api extends { each: unknown; for: unknown }> = Pick<Api, 'each' | 'for'>
type Matrix = Tables<typeof test> & { readonly describe: Tables<typeof describe> }
type Body = () => void

/** Returns the options of a test or a suite that a loop declares. */
export function exhaustiveUnless(isInGate: boolean): { tags: string[] } {
  return { tags: isInGate ? [] : ['exhaustive'] }
}

/**
 * Stands for `test` in `test.each` and `test.for`, and has the same for suites in `describe`. For each text, the gate
 * runs the first row that contains it, or without texts the table's first row. The other rows are exhaustive.
 */
export function gateRuns(...texts: readonly string[]): Matrix {
  const table =
    (declare: (rows: unknown[]) => (name: string, options: TestOptions, body: Body) => void) =>
    (rows: readonly unknown[]) =>
    (name: string, ...rest: [Body, number?] | [TestOptions, Body]) => {
      const [options, body] = typeof rest[0] === 'function' ? [rest[1] && { timeout: rest[1] }, rest[0]] : rest
      const inGate = texts.length === 0 ? [0] : texts.map((text) => indexOfRow(rows, text, name))
      for (const [index, row] of rows.entries()) {
        // The type of `rest` allows only these two orders.
        declare([row])(name, { ...(options as TestOptions), ...exhaustiveUnless(inGate.includes(index)) }, body as Body)
      }
    }
  return {
    each: table((rows) => test.each(rows)),
    for: table((rows) => test.for(rows)),
    describe: { each: table((rows) => describe.each(rows)), for: table((rows) => describe.for(rows)) },
  } as unknown as Matrix // Vitest's overloads infer the types of the rows
}

function indexOfRow(rows: readonly unknown[], text: string, name: string): number {
  const index = rows.findIndex((row) => inspect(row, { breakLength: Number.POSITIVE_INFINITY }).includes(text))
  if (index === -1) throw new Error(`no row of the test "${name}" contains "${text}"; name another row for the gate`)
  return index
}
