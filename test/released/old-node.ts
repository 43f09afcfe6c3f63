/** Node 20, on which readers and operators ran the releases up to 0.19.0. */
import { execFileSync, spawnSync } from 'node:child_process'
import { delimiter, dirname, join } from 'node:path'
import type { TestContext } from 'vitest'
import { sharedBuild } from '../harness/shared-builds.ts'
import { notOnWindows } from '../harness/windows.ts'

export const OLD_NODE_VERSION = '20.19.6'

/**
 * Returns the path of conda-forge's build, which micromamba downloads once and then keeps in its cache. Skips the test
 * without micromamba. Under CI, that is an error.
 */
export function oldNode(context: TestContext): string {
  notOnWindows(context, 'has its programs in another folder of the environment')
  if (process.env.CI === undefined && spawnSync('micromamba', ['--version']).error !== undefined)
    context.skip('micromamba, which installs Node 20, is missing')
  const folder = sharedBuild('old-node', (draft) => {
    const source = ['--override-channels', '--channel', 'conda-forge', `nodejs=${OLD_NODE_VERSION}`]
    execFileSync('micromamba', ['create', '--yes', '--quiet', '--prefix', join(draft, 'env'), ...source])
  })
  return join(folder, 'env/bin/node')
}

/** Returns the environment of a user whose `node`, `npm` and `npx` are those beside this program. */
export function environmentWith(node: string): NodeJS.ProcessEnv {
  return { HOME: process.env.HOME, TMPDIR: process.env.TMPDIR, PATH: dirname(node) + delimiter + process.env.PATH }
}
