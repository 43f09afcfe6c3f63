/** Tags the slow rows of a matrix as `exhaustive`, so that the gate runs only some of them. */
import { inspect } from 'node:util'
import { type TestOptions, test } from 'vitest'

type Tables = Pick<typeof test, 'each' | 'for'>
type Body = (...args: unknown[]) => unknown

/** Returns the options of a test that a loop declares. */
export function exhaustiveUnless(isInGate: boolean): TestOptions {
  return { tags: isInGate ? [] : ['exhaustive'] }
}

/**
 * Replaces `test` before `.each` or `.for`. For each text, the gate runs the first row that contains it, or without
 * texts the table's first row. The other rows are exhaustive.
 */
export function gateRuns(...texts: readonly string[]): Tables {
  const table =
    (method: keyof Tables) =>
    (rows: readonly unknown[]) =>
    (name: string, ...rest: [Body, number?] | [TestOptions, Body]) => {
      const [options, body] = typeof rest[0] === 'function' ? [rest[1] && { timeout: rest[1] }, rest[0]] : rest
      const inGate = texts.length === 0 ? [0] : texts.map((text) => indexOfRow(rows, text, name))
      for (const [index, row] of rows.entries()) {
        const declare = method === 'each' ? test.each([row]) : test.for([row])
        declare(name, { ...(options as TestOptions), ...exhaustiveUnless(inGate.includes(index)) }, body as Body)
      }
    }
  return { each: table('each'), for: table('for') } as unknown as Tables // Vitest's overloads infer the rows' types
}

function indexOfRow(rows: readonly unknown[], text: string, name: string): number {
  const index = rows.findIndex((row) => inspect(row, { breakLength: Number.POSITIVE_INFINITY }).includes(text))
  if (index === -1) throw new Error(`no row of the test "${name}" contains "${text}"; name another row for the gate`)
  return index
}
