/** Which modules the pages and the readers' files offer, and so become released names. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { modulesForReaders } from '../released/names.ts'

test("a module that only the book's commands import is not offered to readers", () => {
  const internal = '#challenges/processes/run-folder.node'
  expect(readText(join(root, 'chapters/commands/challenge/processes.ts'))).toContain(internal)
  expect(modulesForReaders(root)).not.toContain(internal)
})
