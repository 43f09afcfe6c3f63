/** The watchdog beside a thread that computes for a long time outside the reader's program, as on a slow machine. */
// @module-tag exhaustive
import { execFile } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { writeWorkers } from '#minikv-checks/check.node'

/** A pause copies the module's variables for each frame, so it is as costly here as in the worker's parser. */
const BUSY_THREAD = `
import { Worker } from 'node:worker_threads'
${Array.from({ length: 2_000 }, (_, index) => `export let variable${index}`).join('\n')}
const pulse = new Uint32Array(new SharedArrayBuffer(12))
pulse[2] = 1
new Worker(new URL('minikv-watchdog.mjs', import.meta.url), { workerData: pulse }).unref()
function compute(depth) {
  if (depth > 0) return void compute(depth - 1)
  // It computes for 5 s of CPU time, of which a pause counts as one millisecond.
  for (let ms = 0; ms < 5_000; ms++) for (const end = process.cpuUsage().user + 1_000; process.cpuUsage().user < end;);
}
compute(150)
console.log('finished')
`

test('a thread finishes its work although sampling it takes longer than a round', { timeout: 220_000 }, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'watchdog-'))
  await writeWorkers(folder.path)
  writeFileSync(join(folder.path, 'busy.mjs'), BUSY_THREAD)
  const options = { cwd: folder.path, timeout: 200_000, killSignal: 'SIGKILL' } as const
  const { stdout } = await promisify(execFile)(process.execPath, ['busy.mjs'], options)
  expect(stdout).toBe('finished\n')
})
