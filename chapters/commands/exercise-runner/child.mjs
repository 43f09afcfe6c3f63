/**
 * The entry point of the process that runs checks. It loads Vitest before tsx, because tsx would otherwise inspect each
 * of Vitest's files, which takes longer than most checks.
 *
 * This file is JavaScript because it runs before the TypeScript loader.
 */
import { describeLoadError, requireCurrentPackages } from '../install.mjs'

requireCurrentPackages(process.cwd()) // the command that starts this process may have been running since before an update

await import('vitest/node').catch((error) => {
  console.error(describeLoadError(error, process.cwd()) ?? error)
  process.exit(1)
})
await import('tsx/esm')
await import('./child.ts')
