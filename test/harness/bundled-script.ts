/** Starts a script from a bundle. With tsx, a command of the service takes seconds to load its hundreds of modules. */
import { execFileSync } from 'node:child_process'
import { symlinkSync } from 'node:fs'
import { join, relative } from 'node:path'
import { sharedBuild } from './shared-builds.ts'

const root = join(import.meta.dirname, '../..')

/**
 * Returns the arguments with which Node runs a script on the reference. They load it with tsx outside Vitest, and on
 * Windows, because Wine can't create the junction.
 */
export function argumentsToRun(script: string): readonly string[] {
  if (process.env.SHARED_BUILDS === undefined || process.platform === 'win32') return ['--import', 'tsx', script]
  const folder = sharedBuild(relative(root, script).replaceAll(/\W/g, '-'), (output) => {
    execFileSync(process.execPath, [join(import.meta.dirname, 'bundle-script.mjs'), script, output])
    symlinkSync(join(root, 'node_modules'), join(output, 'node_modules'), 'junction')
  })
  return [join(folder, 'start.mjs')]
}
