/** Changes the reader's program from another process. `change-program.ts` describes the targets. */
import { execFile } from 'node:child_process'
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, onTestFinished } from 'vitest'
import { root as book } from '../../../chapters/commands/files/root.ts'
import { argumentsToRun } from '../../harness/bundled-script.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

export async function changeProgram(root: string, target: string, ...rest: readonly string[]): Promise<void> {
  const args = [...argumentsToRun(join(import.meta.dirname, 'change-program.ts')), root, target, ...rest]
  const { stderr } = await promisify(execFile)(process.execPath, args, { cwd: book })
  expect(stderr).not.toContain('Error')
}

/**
 * Returns a copy of `root` for each rename of the change, as a kill at that moment would leave it: with the drafts and
 * the lock of a process that has ended. The last element is `root` itself, after the whole change.
 */
export async function rootsAfterKills(root: string, target: string): Promise<readonly string[]> {
  const copies = temporaryFolder('minikv-kills')
  onTestFinished(() => rmSync(copies, { recursive: true }))
  await changeProgram(root, target, copies)
  return [...readdirSync(copies).map((_, count) => join(copies, String(count))), root]
}
