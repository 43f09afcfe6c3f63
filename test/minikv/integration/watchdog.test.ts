/** The watchdog beside a thread that computes for a long time outside the reader's program, as on a slow machine. */
import { once } from 'node:events'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { expect, onTestFinished, test } from 'vitest'
import { writeWorkers } from '#minikv-checks/check.node'

/**
 * Runs the watchdog with a fake debugger and a fake CPU clock, because V8 loses some pauses at random. The thread has
 * computed for two seconds, and each pause costs 100 ms. Each round of samples opens a session.
 */
const WITH_COSTLY_PAUSES = `
import { Session } from 'node:inspector'
import { parentPort } from 'node:worker_threads'
const counts = { rounds: 0, pauses: 0 }
let workMs = 0
process.cpuUsage = () => ({ user: (workMs + counts.pauses * 100) * 1_000 })
process.memoryUsage.rss = () => 0
Object.assign(Session.prototype, {
  connectToMainThread: () => counts.rounds++,
  disconnect: () => parentPort.postMessage(counts),
  post(method, callback) {
    if (method !== 'Debugger.pause') return callback()
    setTimeout(() => {
      counts.pauses++
      this.emit('Debugger.paused', { params: { callFrames: [] } })
    }, 10)
  },
})
await import('./minikv-watchdog.mjs')
workMs = 2_000
`

test('the cost of a round of samples does not start another round', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'watchdog-'))
  await writeWorkers(folder.path)
  const file = join(folder.path, 'costly-pauses.mjs')
  writeFileSync(file, WITH_COSTLY_PAUSES)
  const duringJob = new Uint32Array([0, 0, 1])
  const watchdog = new Worker(file, { workerData: duringJob })
  onTestFinished(async () => void (await watchdog.terminate()))
  expect(await once(watchdog, 'message')).toEqual([{ rounds: 1, pauses: 50 }])
})
