/**
 * Bundles a node's program into one piece of JavaScript. A host then needs only Node, and a node starts without `tsx`,
 * which takes several times as long to start as Node itself. The process that starts the nodes compiles the program once for all of them.
 */

import { createHash } from 'node:crypto'
import { fileURLToPath } from 'node:url'
import { bundled } from '#key-value-service/process/bundler.node'
import { pageFiles } from '#operations/dashboard/files.node'

/** The entry point of the complete node program. */
const programFile = () => fileURLToPath(import.meta.resolve('#production/main.node'))

/**
 * Bundles the node program from the same modules that this process would import. The result is meant as input for `node
 * --input-type=module -`. Pass `file` to bundle a different entry point.
 */
export function nodeProgram(file = programFile()): Uint8Array {
  return bundled(file, { folder: import.meta.dirname, constants: { DASHBOARD_PAGE: pageFiles() } })
}

/** Bundles the program as a standalone file, for a machine that has only Node. */
export function bundleProgram(): Uint8Array {
  return bundled(programFile(), { constants: { DASHBOARD_PAGE: pageFiles() } })
}

/** Returns a release name that is derived from the program's content. */
export function releaseOf(program: Uint8Array): string {
  return createHash('sha256').update(program).digest('hex').slice(0, 12)
}

/**
 * Rebuilds the program from the current sources, which may contain a new release. Returns `last` if the build fails,
 * for example during an edit.
 */
export function renewedProgram(last: Uint8Array): Uint8Array {
  try {
    return nodeProgram()
  } catch {
    return last
  }
}
