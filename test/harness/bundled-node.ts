/** `#operations/deployment/bundle.node`, but a Vitest run compiles each node program once, because that takes a second. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { conditionsOfProcess } from '#key-value-service/process/import-conditions.node'
import * as original from '#operations/deployment/bundle.node'
import { sharedBuild } from './shared-builds.ts'

export { releaseOf, renewedProgram } from '#operations/deployment/bundle.node'

/** Only the default entry point is shared. */
export function nodeProgram(file?: string): Uint8Array {
  return file === undefined ? shared('node-program', original.nodeProgram) : original.nodeProgram(file)
}

export function bundleProgram(): Uint8Array {
  return shared('standalone-program', original.bundleProgram)
}

function shared(name: string, compile: () => Uint8Array): Uint8Array {
  if (process.env.SHARED_BUILDS === undefined) return compile()
  const key = [name, ...conditionsOfProcess()].join('-')
  const folder = sharedBuild(key, (draft) => writeFileSync(join(draft, 'node.mjs'), compile()))
  return readFileSync(join(folder, 'node.mjs'))
}
