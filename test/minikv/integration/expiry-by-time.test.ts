/** Checkpoint 7a.5 on a design without sessions: a patch makes the IDs of 0.5.0's minikv expire by the times in its log. */
// @module-tag exhaustive

import { execFileSync } from 'node:child_process'
import { cpSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { sharedRelease } from '../../released/checkout.ts'
import { commitOf } from '../../released/releases.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

const PATCH = readFileSync(join(import.meta.dirname, 'expiry-by-time.patch'), 'utf8')
const checkStep = checkStepInWarmWorker()

test.for([
  ['accepts IDs that expire after 20 s', 20_000, /^passed$/],
  ['rejects IDs that never expire', Infinity, /Long after 3000 writes/],
] as const)("the check of a directory's size %s", { timeout: 600_000 }, async ([, lifetimeMs, verdict], context) => {
  const release = sharedRelease(commitOf('0.5.0'))
  if (release === undefined) return context.skip('the git history lacks release 0.5.0')
  const folder = temporaryFolder('expiry')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  cpSync(join(release, 'solutions/minikv'), folder, { recursive: true })
  execFileSync('git', ['apply'], { cwd: folder, input: PATCH.replace('20_000', String(lifetimeMs)) })
  const names = /stays small after thousands/
  const { checks } = await checkStep({ folder, step: '7a.5', only: true, names, skipsShrinking: true })
  const check = checks.find(({ name }) => names.test(name))
  expect(check?.failure?.text ?? check?.state).toMatch(verdict)
})
