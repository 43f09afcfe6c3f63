/** A worker can get a job while it starts, if another job's endless loop has had all ended workers replaced. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { WorkerProcess } from '#minikv-checks/workers/worker-process.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

/** Like a real worker, it starts each message with a line break. */
const SLOW_WORKER = `setTimeout(() => console.log('\\n{"kind":"ready","checks":[]}\\n\\n{"kind":"done","heapBytes":0}'), 1_000)
process.stdin.resume()`

test('a worker that is slow to start reports its checks and its job, even if that job is cancelled', {
  timeout: 60_000,
}, async () => {
  const folder = temporaryFolder('starting-worker')
  writeFileSync(join(folder, 'worker.mjs'), SLOW_WORKER)
  const worker = new WorkerProcess(join(folder, 'worker.mjs'), folder)
  onTestFinished(() => worker.end().then(() => rmSync(folder, { recursive: true })))
  const [checks, failure] = await Promise.all([worker.list(), worker.run(Object({})), worker.cancel()])
  expect([checks, failure, worker.isRunning]).toEqual([[], undefined, true])
})
