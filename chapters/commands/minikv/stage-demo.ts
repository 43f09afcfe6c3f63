/** Ends the demo of chapters 1 to 7 with a few lines of that stage of minikv at work. */
import { execFile } from 'node:child_process'
import { mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { checkStep } from '#minikv-checks/check.node'
import { adviceToStart, findSite, type Site } from '../site-address.ts'
import { isOptional, type Step } from './find-step.ts'
import { MINE, writeFiles } from './folder.ts'
import { isUnstarted, isVerified } from './passes.ts'
import { programAfter } from './program.ts'
import { STEPS } from './steps.ts'

const TIMEOUT_MS = 60_000
const RAFT_STAGE = 5

/**
 * Returns the lines for a chapter, or `undefined` if it has no stage. With `wantsMine`, runs the reader's program if it
 * passes the stage's last required step.
 */
export async function stageDemo(
  root: string,
  stage: number,
  wantsMine: boolean,
  site: Site = findSite(root),
): Promise<string | undefined> {
  const step = STEPS.findLast((each) => each.stage === stage && !isOptional(each))
  if (step === undefined) return undefined
  const isMine = wantsMine && (await passes(root, step))
  const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'minikv-')))
  try {
    const folder = isMine ? realpathSync(join(root, MINE)) : join(scratch, 'source')
    if (!isMine) writeFiles(folder, programAfter(root, step.id))
    mkdirSync(join(scratch, 'data'))
    const lines = await playScene(root, [String(stage), folder], join(scratch, 'data'))
    const title = isMine ? `Your minikv at stage ${stage}` : `Our minikv after stage ${stage}`
    const why = wantsMine && !isMine ? ` (you haven't passed ${step.id} yet)` : ''
    const invitation = isMine ? [] : invitationTo(stage, site)
    return [`${title}, in the simulator${why}:`, lines.trimEnd(), ...invitation].join('\n')
  } finally {
    rmSync(scratch, { recursive: true, force: true, maxRetries: 5 })
  }
}

function invitationTo(stage: number, site: Site): readonly string[] {
  return [
    `Build your own: ${site.origin}/${STEPS.find((each) => each.stage === stage)?.page}`,
    ...(stage === RAFT_STAGE ? [`Or only its Raft, in a weekend: ${site.origin}/weekend`] : []),
    ...adviceToStart(site),
  ]
}

async function passes(root: string, step: Step): Promise<boolean> {
  if (isUnstarted(root)) return false
  if (isVerified(root, step)) return true
  console.log(`\nChecking step ${step.id} of your minikv…`)
  return (await checkStep({ folder: join(root, MINE), step: step.id })).passed
}

function playScene(root: string, args: readonly string[], cwd: string): Promise<string> {
  const tsx = pathToFileURL(createRequire(join(root, 'package.json')).resolve('tsx')).href
  const links = process.execArgv.filter((flag) => flag.startsWith('--preserve-symlinks'))
  const script = join(root, 'chapters/commands/minikv/scene-process.ts')
  const env = { ...process.env, NODE_OPTIONS: '', TSX_TSCONFIG_PATH: join(root, 'tsconfig.json') }
  return new Promise((resolve) => {
    const options = { cwd, env, timeout: TIMEOUT_MS }
    execFile(process.execPath, [...links, '--import', tsx, script, ...args], options, (error, stdout, stderr) =>
      resolve(error === null ? stdout : `The scene did not finish. ${stderr || error.message}`),
    )
  })
}
