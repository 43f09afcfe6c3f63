/** Runs nodes as local processes, with the program that is built from the project's sources. */
import { nodeProgram, releaseOf, renewedProgram } from '#operations/deployment/bundle.node'
import {
  type ProcessOptions,
  type RunningProcess,
  startProcess,
} from '#operations/local-cluster/supervisor-process.node'
import type { ServerId } from '#raft/core/messages'

export class NodeProcesses {
  #program = nodeProgram()
  /** The nodes that exited because they were asked to stop. */
  readonly #stopped = new Set<ServerId>()

  /** Starts or restarts a node. */
  start(id: ServerId, { onEnd, ...options }: Omit<ProcessOptions, 'source'>): RunningProcess {
    // After a requested stop, as in `restart`, rebuild the program to pick up a new release. A node that was killed
    // reuses the last build, because someone may be in the middle of editing the sources.
    if (this.#stopped.delete(id)) this.#program = renewedProgram(this.#program)
    process.env.QUORUM_RELEASE = releaseOf(this.#program) // the node inherits the variable
    return startProcess({
      ...options,
      source: this.#program,
      onEnd: (end) => {
        // On Windows, `restart` has to kill the node, so any exit there counts as a requested stop.
        if (end.kind === 'stopped' || process.platform === 'win32') this.#stopped.add(id)
        onEnd(end)
      },
    })
  }
}
