/** A process that runs checks. It reads jobs from standard input, one line of JSON each, and ends with that input. */
import { once } from 'node:events'
import { writeSync } from 'node:fs'
import inspector from 'node:inspector'
import { createInterface } from 'node:readline'
import { getHeapStatistics } from 'node:v8'
import { Worker } from 'node:worker_threads'
import { runDirectCheck } from '#minikv-checks/contracts/run.node'
import { runScenes } from '#minikv-checks/demo/run.node'
import type { SceneJob } from '#minikv-checks/demo/scene-job'
import { demonstrationNamed, runDemonstration } from '#minikv-checks/demonstrations/run.node'
import { describeFailure } from '#minikv-checks/diagnosis/describe-failure.node'
import { debugOutput } from '#minikv-checks/harness/debug-output.node'
import type { DirectJob, Job } from '#minikv-checks/harness/job'
import { runJob, type Session, withoutPaths } from '#minikv-checks/harness/run-job.node'
import { play } from '#minikv-checks/playground/play.node'
import type { PlayJob } from '#minikv-checks/playground/play-job'
import { CHECKS } from '#minikv-checks/registry.node'
import type { Failure } from '#minikv-checks/report'
import { stepOf } from '#minikv-checks/step-order'
import { STEP_IDS } from '#minikv-checks/steps'
import { CANCEL, jsonLine, MESSAGE_DESCRIPTOR, type WorkerMessage } from '#minikv-checks/workers/messages'
import { outsideHosts } from '#sim/host-process.node'
import { interception } from '#sim/intercept/interception.node'

const all = STEP_IDS.flatMap((step) => CHECKS[step].map((check) => ({ step, check })))
const pulse = new Uint32Array(new SharedArrayBuffer(12))

/** A long message doesn't fit into the pipe at once. */
function post(message: WorkerMessage): void {
  for (let rest = Buffer.from(`\n${jsonLine(message)}`); rest.length > 0;) {
    try {
      rest = rest.subarray(writeSync(MESSAGE_DESCRIPTOR, rest))
    } catch (error) {
      if (Object(error).code !== 'EAGAIN') throw error
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)
    }
  }
}

function beat(seed: number): void {
  Atomics.add(pulse, 0, 1)
  Atomics.store(pulse, 1, seed)
}

/** Waits until a debugger has attached. It may pause the program for any time, so the watchdog ends first. */
async function awaitDebugger(port: number): Promise<void> {
  if (inspector.url() !== undefined) return
  await watchdog.terminate()
  interception.programs.compiler.prepareForDebugger()
  inspector.open(port, '127.0.0.1')
  post({ kind: 'waiting', url: inspector.url() })
  inspector.waitForDebugger()
}

async function perform(session: Session, job: Job | DirectJob | PlayJob | SceneJob): Promise<WorkerMessage> {
  debugOutput.beginJob()
  if ('request' in job) {
    const repeated = all.find(({ step, check }) => check.name === job.repeat?.name && stepOf(job.repeat.step) === step)
    return { kind: 'played', played: await play(session, job, repeated?.check ?? demonstrationNamed(job.repeat?.name)) }
  }
  if ('scenes' in job) {
    const failure = await runScenes(session, job, (line) => outsideHosts(() => post({ kind: 'narrated', line })))
    return { kind: 'done', failure, heapBytes: getHeapStatistics().used_heap_size }
  }
  if (job.inspect?.runs === 'all') await awaitDebugger(job.inspect.port)
  const failure = await ('task' in job ? runDirectCheck(session, job) : runListed(session, job)).catch((error) => {
    if (!session.signal?.aborted) throw error
    return { text: 'The check was cancelled.' }
  })
  const output = debugOutput.text(failure !== undefined)
  return {
    kind: 'done',
    failure,
    output: output && withoutPaths(output, job),
    heapBytes: getHeapStatistics().used_heap_size,
  }
}

async function runListed(session: Session, job: Job): Promise<Failure | undefined> {
  if (job.isDemonstration) return runDemonstration(session, job)
  const listed = all[job.index]
  if (listed === undefined) throw new RangeError(`there is no check number ${job.index}`)
  const { inspect } = job
  const watch = inspect && (<T>(repeat: () => Promise<T>) => awaitDebugger(inspect.port).then(repeat))
  const { step, check } = listed
  const id = check.checkpoint === undefined ? step : `${step}.${check.checkpoint}`
  const onShrinking = () => post({ kind: 'shrinking' })
  const shrunk = await runJob({ ...session, watch, onShrinking }, check, job, id)
  if (shrunk !== undefined) debugOutput.returnTo(shrunk.outcome.recording)
  return shrunk && describeFailure(shrunk, check, job, id)
}

const checks = all.map(({ step, check }) => {
  const { name, entry = 'main.ts', seeds = 1, isExhaustive = false, isOptional = false } = check
  const checkpoint = check.checkpoint === undefined ? {} : { checkpoint: `${step}.${check.checkpoint}` }
  return { step, ...checkpoint, name, entry, seeds, isExhaustive, isOptional, isSearch: check.guide !== undefined }
})
post({ kind: 'ready', checks })
const watchdog = new Worker(new URL('minikv-watchdog.mjs', import.meta.url), { workerData: pulse })
watchdog.unref()
// One simulation for all jobs, so that the program is compiled once.
await interception.during(
  () => {},
  async (shared) => {
    debugOutput.install({
      onWrite: () => Atomics.add(pulse, 0, 1),
      onFull: () => outsideHosts(() => post({ kind: 'printed', output: debugOutput.text(true) })),
    })
    const lines = createInterface({ input: process.stdin })
    let latest = new AbortController()
    let jobs = Promise.resolve()
    lines.on('line', (line) => {
      if (line === CANCEL) return latest.abort()
      latest = new AbortController()
      const session = { shared, beat, signal: latest.signal }
      jobs = jobs.then(async () => {
        Atomics.store(pulse, 2, 1)
        post(await perform(session, JSON.parse(line)))
        Atomics.store(pulse, 2, 0)
      })
    })
    await once(lines, 'close')
    latest.abort()
    await jobs
  },
)
process.exit()
