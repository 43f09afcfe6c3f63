/** Our code for each step passes that step and all earlier ones, and the code before it does not. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { checkStep } from '#minikv-checks/check.node'
import { type CheckOptions, STEP_IDS } from '#minikv-checks/report'
import { formatFailure } from '../../../chapters/commands/minikv/print.ts'
import { programAfter, programBefore } from '../../../chapters/commands/minikv/program.ts'
import { root } from '../../../chapters/commands/root.ts'

/** The steps whose pages quote the failure. */
const QUOTED = ['2a', '2b', '3b', '4a', '4b', '5c', '6a', '6b']

/** A single server calls nothing in these files. */
const CLUSTER_FILE = /^(?:cluster|messages|peers|raft|raft-state|replica)\.ts$/

/**
 * The finished program runs every seed of every check, and so do the steps before the cluster, whose checks are quick. The
 * other steps run every seed of their own checks, and one seed of the earlier ones, without those of a single server if the
 * step leaves its code unchanged. `MINIKV_SEEDS=all` runs everything for them too.
 */
async function runsFor(step: string): Promise<readonly Omit<CheckOptions, 'folder'>[]> {
  if (step < '5a' || step === STEP_IDS.at(-1) || process.env.MINIKV_SEEDS === 'all') return [{ step }]
  const before = programBefore(root, step)
  const changed = [...programAfter(root, step)].filter(([name, text]) => before.get(name) !== text)
  const names = changed.every(([name]) => CLUSTER_FILE.test(name)) ? await clusterCheckNames() : undefined
  return [
    { step, only: true },
    { step: STEP_IDS.findLast((id) => id < step) ?? step, seed: 1, names },
  ]
}

/** The report on an empty folder names every check, and runs none. */
async function clusterCheckNames(): Promise<RegExp> {
  const { checks } = await checkStep({ folder: folderWith(new Map()), step: '6c' })
  return new RegExp(checks.flatMap(({ step, name }) => (step < '5a' ? [] : name.replaceAll(/\W/g, '\\$&'))).join('|'))
}

function folderWith(files: ReadonlyMap<string, string>) {
  const folder = mkdtempSync(join(tmpdir(), 'minikv-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [name, text] of files) writeFileSync(join(folder, name), text)
  return folder
}

describe.for(STEP_IDS)('step %s', { timeout: 300_000 }, (step) => {
  test('our code passes its checks and all earlier ones', async () => {
    const folder = folderWith(programAfter(root, step))
    for (const options of await runsFor(step)) {
      const { checks } = await checkStep({ folder, ...options })
      expect(checks.flatMap(({ name, failure }) => (failure ? [`${name}\n${failure.text}`] : []))).toEqual([])
      expect(checks[0]?.step).toBe(options.step)
    }
  })

  test('the code before it fails one of its checks', async () => {
    const { checks } = await checkStep({ folder: folderWith(programBefore(root, step)), step, only: true })
    const failed = checks.find(({ state }) => state === 'failed')
    expect(failed?.step).toBe(step)
    if (QUOTED.includes(step))
      await expect(`${formatFailure(failed ?? expect.unreachable())}\n`).toMatchFileSnapshot(
        `../golden/before-${step}.txt`,
      )
  })
})
