/** Reads an exercise's solution for display in a terminal. */
import { join } from 'node:path'
import { ts } from '../compiler/compiler.mjs'
import type { Exercise } from '../contents/exercises.ts'
import { readText } from '../files/text-file.ts'
import { taggedParts } from '../reader-files/stub.ts'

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
