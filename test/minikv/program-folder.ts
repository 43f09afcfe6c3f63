/** One folder for all versions of minikv that a test file checks. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect } from 'vitest'
import { writeFiles } from '../../chapters/commands/minikv/folder.ts'

/** Replaces a text that occurs once in a file. */
export type Edit = readonly [file: string, text: string, replacement: string]

/**
 * Returns a function that replaces the folder's program, and returns the folder. A file that keeps its path and its text
 * is compiled once, and a warm worker keeps its optimized code. Call it outside a test.
 */
export function programFolder(): (program: ReadonlyMap<string, string>, edits?: readonly Edit[]) => string {
  const folder = mkdtempSync(join(tmpdir(), 'minikv-test-'))
  const remove = () => rmSync(folder, { recursive: true, force: true })
  afterAll(remove)
  return (program, edits = []) => {
    const files = new Map(program)
    for (const [file, text, replacement] of edits) {
      const parts = files.get(file)?.split(text) ?? []
      expect(parts, `${file} contains ${text} once`).toHaveLength(2)
      files.set(file, parts.join(replacement))
    }
    remove()
    writeFiles(folder, files)
    return folder
  }
}
