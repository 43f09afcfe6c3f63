/** Builds that all test files of a Vitest run share, such as a package or an earlier release. */
import { existsSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryFolder } from './temporary-folder.ts'

/** Vitest's global setup. Returns the teardown function. */
export function setup(): () => void {
  const folder = temporaryFolder('shared')
  process.env.SHARED_BUILDS = folder
  return () => rmSync(folder, { recursive: true, force: true })
}

/**
 * Returns the folder of a build, which `build` fills unless another test has done so. A test must not change its files.
 * The folder is renamed once it is complete, so the build must not contain its own path.
 */
export function sharedBuild(name: string, build: (folder: string) => void): string {
  const parent = process.env.SHARED_BUILDS
  if (parent === undefined) throw new Error(`cannot share the build ${name} outside Vitest`)
  const folder = join(parent, name)
  if (existsSync(folder)) return folder
  const draft = mkdtempSync(`${folder}-`)
  build(draft)
  try {
    renameSync(draft, folder)
  } catch (error) {
    if (!existsSync(folder)) throw error // otherwise, a test in another thread has finished first
  }
  return folder
}
