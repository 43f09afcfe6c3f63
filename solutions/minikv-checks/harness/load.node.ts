/** Hands a compiled program to the simulator, which runs its files under their own paths. */
import { readFileSync } from 'node:fs'
import { enableFetch } from '#minikv-checks/harness/fetch.node'
import type { Manifest } from '#minikv-checks/harness/manifest'
import { outsideHosts } from '#sim/host-process.node'
import { interception } from '#sim/intercept/interception.node'

class ProgramLoader {
  #loaded: { readonly file: string; readonly manifest: Manifest } | undefined
  #hasFetch = false

  /** Makes `file`, a result of `compileProgram`, the program that the following runs start. */
  load(file: string): Manifest {
    if (this.#loaded?.file === file) return this.#loaded.manifest
    return outsideHosts(() => {
      const manifest: Manifest = JSON.parse(readFileSync(file, 'utf8'))
      interception.programs.compiler.provide(new Map(Object.entries(manifest.modules)))
      const needsFetch = Object.values(manifest.modules).some(({ code }) => /\bfetch\b|WebSocket/.test(code))
      if (needsFetch && !this.#hasFetch) enableFetch()
      this.#hasFetch ||= needsFetch
      this.#loaded = { file, manifest }
      return manifest
    })
  }
}

/** The simulator has one compiler for each thread, and so has one program at a time. */
export const programLoader: ProgramLoader = new ProgramLoader()
