/** Compiles a program, and lets one of the checks' workers play a demo's scenes on it. */

import { realpathSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { SceneJob, SceneLine } from '#minikv-checks/demo/scene-job'
import { compileProgram } from '#minikv-checks/harness/compile.node'
import { ProgramFiles } from '#minikv-checks/harness/program-files.node'
import type { Failure } from '#minikv-checks/report'
import { Workers } from '#minikv-checks/workers/workers.node'
import { AwakeTimer } from '#sim/awake-time.node'

/** The watchdog finds an endless loop much sooner, but not a run that is only slow. */
const RUN_MS_MAX = 60_000

/** The options of `playScenes`. `folder` has the sources, with `main.ts`. */
export interface SceneOptions extends Omit<SceneJob, 'file'> {
  readonly onLine: (line: SceneLine) => void
  /** Ends the worker. The result is then a rejection. */
  readonly signal: AbortSignal
}

/** Resolves with the failure that has stopped the scenes, if one has. Leaves no process and no file. */
export async function playScenes({ onLine, signal, ...job }: SceneOptions): Promise<Failure | undefined> {
  const workers = new Workers(1)
  const kill = () => void workers.kill()
  const removeFiles = () => rmSync(workers.scratch, { recursive: true, force: true })
  let isLate = false
  const timer = new AwakeTimer(RUN_MS_MAX, () => {
    isLate = true
    kill()
  })
  signal.addEventListener('abort', kill)
  process.once('exit', removeFiles) // a closed pipe ends a command at once
  try {
    const folder = realpathSync(job.folder)
    const program = await compileProgram(new ProgramFiles(folder), 'main.ts', join(workers.scratch, 'program'))
    if ('failure' in program) return program.failure
    await workers.ready()
    const failure = await workers.processes[0]?.narrate({ ...job, folder, file: program.file }, onLine)
    signal.throwIfAborted()
    return isLate ? { text: `The run had not ended after ${RUN_MS_MAX / 1_000} s of real time.` } : failure
  } finally {
    timer.stop()
    signal.removeEventListener('abort', kill)
    await workers.end()
    process.off('exit', removeFiles)
  }
}
