/** Reads the `imports` table of package.json, and resolves its names. */
import { join, posix } from 'node:path'
import { readText } from '../files/text-file.ts'

/** For each name or pattern, a path, or a path for each condition. */
export type ImportsTable = Readonly<Record<string, string | Readonly<Record<string, string>>>>

/**
 * Every Vite or Vitest configuration of the book must set this condition. Vite sets `development` by itself, and with
 * only that, an exercise's name leads to `self-check/missing-config.ts`.
 */
export const BOOK_CONDITION = 'book'

/** Reads the table of the book in `root`. */
export function readImports(root: string): ImportsTable {
  return JSON.parse(readText(join(root, 'package.json'))).imports
}

/**
 * Returns the file of a name, relative to the root, or `undefined` if no entry matches. Without `conditions`, that is the
 * reference's file. An exact name takes precedence over a pattern. Our patterns end with `*`, and don't overlap.
 */
export function resolveImport(
  table: ImportsTable,
  specifier: string,
  conditions: readonly string[] = [],
): string | undefined {
  const matches = (key: string) => key.endsWith('*') && specifier.startsWith(key.slice(0, -1))
  const key = Object.hasOwn(table, specifier) ? specifier : Object.keys(table).find(matches)
  if (key === undefined) return undefined
  const target = table[key]
  const applies = ([condition]: readonly [string, string]) => condition === 'default' || conditions.includes(condition)
  const path = typeof target === 'object' ? Object.entries(target).find(applies)?.[1] : target
  return path && posix.normalize(path.replace('*', () => specifier.slice(key.length - 1)))
}
