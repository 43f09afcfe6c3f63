/** Reads an exercise's hints and solution for display in a terminal. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { ts } from '../compiler/compiler.mjs'
import type { Exercise } from '../contents/exercises.ts'
import { findHintFolds } from '../contents/page-hints.ts'
import { readText } from '../files/text-file.ts'
import { taggedParts } from '../reader-files/stub.ts'
import { plainText } from '../terminal/plain-text.ts'

/** One hint of a page. */
export interface Hint {
  /** `'Hint 1: where to look'` */
  readonly title: string
  readonly text: string
}

/** Returns the hints of the exercise's page in order, or none if the page does not exist. */
export function readHints(root: string, exercise: Exercise): readonly Hint[] {
  const path = join(root, exercise.page)
  if (!existsSync(path)) return []
  return findHintFolds(readText(path)).map(({ title, markdown }) => ({
    title: plainText(title),
    text: plainText(markdown),
  }))
}

/** Returns the reference code of each part that the reader writes, under the name of its file. */
export function readSolution(root: string, exercise: Exercise): string {
  const files = exercise.modules.map(({ reference }) => {
    const file = ts.createSourceFile(reference, readText(join(root, reference)), ts.ScriptTarget.Latest, true)
    const parts = taggedParts(file).map(({ part, name, body }) => {
      const declaration = body.parent
      const indent = ' '.repeat(file.getLineAndCharacterOfPosition(declaration.getStart(file)).character)
      const code = declaration.getText(file).replaceAll(`\n${indent}`, '\n')
      return `// ${part} ${name}\n${code}`
    })
    return [reference, ...parts].join('\n\n')
  })
  return files.join('\n\n')
}
