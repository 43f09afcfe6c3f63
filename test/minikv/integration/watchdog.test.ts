/** The watchdog beside a thread that computes for a long time outside the reader's program, as on a slow machine. */
import { execFile } from 'node:child_process'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { writeWorkers } from '#minikv-checks/check.node'

/** Each round of samples opens a debugger session. This counts them in a fourth number of the pulse. */
const COUNTING_WATCHDOG = `
import { Session } from 'node:inspector'
import { parentPort, workerData } from 'node:worker_threads'
const { connectToMainThread } = Session.prototype
Session.prototype.connectToMainThread = function () {
  Atomics.add(workerData, 3, 1)
  connectToMainThread.call(this)
}
await import('./minikv-watchdog.mjs')
parentPort.postMessage('watching')
`

/** A pause copies the module's variables for each frame, so the samples of a deep stack take seconds. */
const BUSY_THREAD = `
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
${Array.from({ length: 2_000 }, (_, index) => `export let variable${index}`).join('\n')}
function compute(depth) {
  if (depth > 0) return void compute(depth - 1)
  // A pause counts as one of these milliseconds, however long it takes.
  for (let ms = 0; ms < 2_000; ms++) for (const end = process.cpuUsage().user + 1_000; process.cpuUsage().user < end;);
}
const pulse = new Uint32Array(new SharedArrayBuffer(16))
const watchdog = new Worker('./counting.mjs', { workerData: pulse })
await once(watchdog, 'message')
watchdog.unref()
Atomics.store(pulse, 2, 1)
compute(150)
process.stdout.write(String(Atomics.load(pulse, 3)))
`

test('two seconds of work cause one round of samples, whatever the samples cost', { timeout: 120_000 }, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'watchdog-'))
  await writeWorkers(folder.path)
  writeFileSync(join(folder.path, 'counting.mjs'), COUNTING_WATCHDOG)
  writeFileSync(join(folder.path, 'busy.mjs'), BUSY_THREAD)
  const options = { cwd: folder.path, timeout: 100_000, killSignal: 'SIGKILL' } as const
  const { stdout } = await promisify(execFile)(process.execPath, ['busy.mjs'], options)
  expect(stdout).toBe('1')
})
