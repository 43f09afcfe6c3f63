/** In a downloaded copy of the book, `npm run update` prints a command that the reader can paste. */
import { execFileSync, spawnSync } from 'node:child_process'
import { cpSync, realpathSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'

test.for(['no repository', 'git init'])('with %s, the shell reads any folder name as one word', (history, context) => {
  notOnWindows(context, 'has no sh')
  const parent = realpathSync(temporaryFolder('download'))
  onTestFinished(() => rmSync(parent, { recursive: true }))
  const book = join(parent, "Ada's $copy (1)")
  for (const file of ['package.json', 'chapters/update.ts']) cpSync(join(root, file), join(book, file))
  if (history === 'git init') execFileSync('git', ['init', '--quiet'], { cwd: book })
  const { stderr } = spawnSync(process.execPath, ['--import', 'tsx', join(book, 'chapters/update.ts')], { cwd: root })
  const word = /--from (.*)/.exec(String(stderr))?.[1]
  expect(String(execFileSync('sh', ['-c', `printf '[%s]' ${word}`]))).toBe(`[${book}]`)
})
