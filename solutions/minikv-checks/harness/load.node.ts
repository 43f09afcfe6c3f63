/** Hands a compiled program to the simulator, which runs its files under their own paths. */
import { readFileSync } from 'node:fs'
import { enableFetch } from '#minikv-checks/harness/fetch.node'
import type { Manifest } from '#minikv-checks/harness/messages'
import { outsideHosts } from '#sim/host-process.node'
import { interception } from '#sim/intercept/interception.node'

let loaded: { readonly file: string; readonly manifest: Manifest } | undefined

/** Makes `file`, a result of `compileProgram`, the program that the following runs start. */
export function loadProgram(file: string): Manifest {
  if (loaded?.file === file) return loaded.manifest
  return outsideHosts(() => {
    const manifest: Manifest = JSON.parse(readFileSync(file, 'utf8'))
    interception.programs.compiler.provide(new Map(Object.entries(manifest.modules)))
    if (Object.values(manifest.modules).some(({ code }) => /\bfetch\b|WebSocket/.test(code))) enableFetch()
    loaded = { file, manifest }
    return manifest
  })
}
