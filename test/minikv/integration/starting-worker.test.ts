/** A worker can get a job while it starts, if another job's endless loop has had all ended workers replaced. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { WorkerProcess } from '#minikv-checks/workers/worker-process.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const SLOW_WORKER = `setTimeout(() => console.log('{"kind":"ready","checks":[]}\\n{"kind":"done","heapBytes":0}'), 1_000)
process.stdin.resume()`

test('cancelling a job does not kill a worker that is slow to start', { timeout: 60_000 }, async () => {
  const folder = temporaryFolder('starting-worker')
  writeFileSync(join(folder, 'worker.mjs'), SLOW_WORKER)
  const worker = new WorkerProcess(join(folder, 'worker.mjs'), folder)
  onTestFinished(() => worker.end().then(() => rmSync(folder, { recursive: true })))
  const [checks] = await Promise.all([worker.list(), worker.run(Object({})), worker.cancel()])
  expect([checks, worker.isRunning]).toEqual([[], true])
})
