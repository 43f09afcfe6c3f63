/** Runs a demo's file directly, as `npx tsx` does. */
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { readText } from '../../../chapters/commands/files/text-file.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const DEMO = 'chapters/11-transactions/demo.ts'
const clone = new TemporaryClone({ without: ['docs', 'test'] })
afterAll(() => clone[Symbol.dispose]())

function run(...args: readonly string[]) {
  const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined }
  return spawnSync(process.execPath, ['--import', 'tsx', ...args], { cwd: clone.root, encoding: 'utf8', env })
}

test('the file prints the demo once, and reads its flags', () => {
  const golden = readText(join(root, 'test/11-transactions/golden/demo.txt'))
  const { status, stdout } = run(DEMO)
  expect(stdout.replace(/\nThen build it yourself: .*\nRead .*\n.*npm start.*\n$/, '')).toBe(golden)
  expect(status).toBe(0)
  expect(run(DEMO, '--crashes', '100').stdout).toContain('12 of 12 coordinators crashed')
})

test('an edited copy runs its own code, and an impossible scene ends without a stack trace', {
  tags: 'exhaustive',
}, () => {
  const copy = 'chapters/11-transactions/my-demo.ts'
  clone.write(copy, clone.read(DEMO).replace('acquire(1_000,', 'acquire(9_000,'))
  const stderr = "\nThe scene can't finish: ben did not get the lock within 5 seconds.\n"
  expect(run(copy)).toMatchObject({ status: 1, stderr })
})
