// @module-tag exhaustive
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { expect, test } from 'vitest'

const root = join(import.meta.dirname, '../../../..')

/** Returns the modules of a node's bundle, from the comments that esbuild adds. */
function modulesOf(...conditions: readonly string[]): readonly string[] {
  const script = `import { nodeProgram } from '#operations/deployment/bundle.node'
process.stdout.write(nodeProgram())`
  const flags = [...conditions.flatMap((condition) => ['-C', condition]), '--import', 'tsx', '--input-type=module']
  const program = execFileSync(process.execPath, [...flags, '-e', script], {
    cwd: root,
    encoding: 'utf8',
    maxBuffer: 1e8,
  })
  return program.match(/^\/\/ .*\.ts$/gm) ?? []
}

test("a node runs the modules that the command was started with, the reader's among them", () => {
  const modules = modulesOf('mine-5.1')
  expect(modules).toContain('// ../../chapters/05-raft/election.ts')
  expect(modules).not.toContain('// ../05-raft/core/election.ts')
  expect(modules).toContain('// ../05-raft/core/log.ts')
}, 30_000)
