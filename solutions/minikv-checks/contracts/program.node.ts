/** Turns a compiled minikv into a program that only imports the files for which a direct check asks. */
import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Manifest } from '#minikv-checks/harness/manifest'

/** What `format.ts` exports in a direct check. With version 1, code that ignores it would pass until stage 7. */
export const PROBED_VERSION = 3

/** Takes a result of `compileProgram`, and returns a file of the same kind. */
export function writeProbedProgram(compiled: string): string {
  const { folder, modules, ...rest }: Manifest = JSON.parse(readFileSync(compiled, 'utf8'))
  const [entry, file] = [join(dirname(compiled), 'probed.mjs'), join(dirname(compiled), 'probed.json')]
  const url = JSON.stringify(`${pathToFileURL(folder).href}/`)
  writeFileSync(entry, `process.minikvImport = (file) => import(${url} + file)\nsetInterval(() => {}, 2 ** 30)\n`)
  const path = join(folder, 'format.ts')
  const format = modules[path]
  const raised = format && {
    [path]: { ...format, code: format.code.replace(/(?<=VERSION = )\d+/, `${PROBED_VERSION}`) },
  }
  writeFileSync(file, JSON.stringify({ ...rest, folder, entry, modules: { ...modules, ...raised } } satisfies Manifest))
  return file
}
