/** How a compiled program is described to the process that runs it. */
import type { Precompiled } from '#sim/process/compiler.node'

/** The module of the program that a check runs. */
export type Entry = 'main.ts' | 'channel.ts'

/** What `compileProgram` writes. All paths are absolute. */
export interface Manifest {
  /** The folder of the program's sources. */
  readonly folder: string
  /** The file that a process starts with. */
  readonly entry: string
  readonly modules: Readonly<Record<string, Precompiled>>
  /** Whether the reader writes the core, and our prompt prints the replies. All other output is then for debugging. */
  readonly hasGivenPrompt?: boolean | undefined
}
