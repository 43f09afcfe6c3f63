/**
 * Lists the exercise modules that this node runs, and whether each is the reader's version or the reference version.
 */

import { conditionsOfProcess } from '#key-value-service/process/import-conditions.node'
import { WRITTEN_MODULES } from '#operations/dashboard/exercise-modules'

/** An exercise module that runs in this node or in its supervisor process. */
export interface LoadedModule {
  /** The exercise number, such as `'5.1'`. */
  readonly exercise: string
  /** The module name, such as `'raft/election'`. */
  readonly module: string
  readonly isReaders: boolean
}

/** Parts of the service that don't run in a node. */
const NON_NODE_PARTS = ['client', 'checker']

/** Returns the exercise modules in use, in book order. */
export function loadedModules(
  conditions: readonly string[] = conditionsOfProcess(),
  isSupervised = process.send !== undefined && process.connected,
): readonly LoadedModule[] {
  const others = isSupervised ? NON_NODE_PARTS : [...NON_NODE_PARTS, 'cli']
  return WRITTEN_MODULES.filter(({ parts }) => parts.some((part) => !others.includes(part))).map(
    ({ exercise, module }) => ({ exercise, module, isReaders: conditions.includes(`mine-${exercise}`) }),
  )
}
