/** Follows the demo of chapters 1 to 7 with a few lines of that stage of minikv at work. */
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { checkStep } from '#minikv-checks/check.node'
import { compileProgram } from '#minikv-checks/harness/compile.node'
import { WORKER_FILE, writeWorkers } from '#minikv-checks/workers/bundle.node'
import { isOptional, type Step } from '../find-step.ts'
import { MINE, writeFiles } from '../folder.ts'
import { isUnstarted, isVerified } from '../progress/passes.ts'
import { STEPS } from '../steps.ts'
import { programAfter } from '../versions/program.ts'

const TIMEOUT_MS = 60_000

/**
 * Returns the lines for a chapter, or `undefined` if it has no stage. With `wantsMine`, runs the reader's program if it
 * passes the stage's last required step.
 */
export async function stageDemo(root: string, stage: number, wantsMine: boolean): Promise<string | undefined> {
  const step = STEPS.findLast((each) => each.stage === stage && !isOptional(each))
  if (step === undefined) return undefined
  const isMine = wantsMine && (await passes(root, step))
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'minikv-')))
  try {
    const folder = isMine ? realpathSync(join(root, MINE)) : join(scratch, 'source')
    if (!isMine) writeFiles(folder, programAfter(root, step.id))
    const lines = await playScene(stage, folder, scratch)
    const title = isMine ? `Your minikv at stage ${stage}` : `Our minikv after stage ${stage}`
    const why = wantsMine && !isMine ? ` (you haven't passed ${step.id} yet)` : ''
    return `${title}, in the simulator${why}:\n${lines.trimEnd()}`
  } finally {
    rmSync(scratch, { recursive: true, force: true, maxRetries: 5 })
  }
}

async function passes(root: string, step: Step): Promise<boolean> {
  if (isUnstarted(root)) return false
  if (isVerified(root, step)) return true
  console.log(`\nChecking step ${step.id} of your minikv…`)
  return (await checkStep({ folder: join(root, MINE), step: step.id })).passed
}

async function playScene(stage: number, folder: string, scratch: string): Promise<string> {
  const unfinished = (reason: string) => `The scene did not finish. ${reason}`
  const program = await compileProgram(folder, 'main.ts', join(scratch, 'program'))
  if ('failure' in program) return unfinished(program.failure.text)
  await writeWorkers(scratch, fileURLToPath(new URL('scene-process.ts', import.meta.url)))
  const options = { cwd: join(scratch, 'data'), env: { ...process.env, NODE_OPTIONS: '' }, timeout: TIMEOUT_MS }
  mkdirSync(options.cwd)
  const args = [join(scratch, WORKER_FILE), String(stage), folder, program.file]
  return new Promise((resolve) => {
    execFile(process.execPath, args, options, (error, stdout, stderr) =>
      resolve(error === null ? stdout : unfinished(stderr || error.message)),
    )
  })
}
