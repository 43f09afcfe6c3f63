/** The checks of lessons and incidents compile their imports at every run. */
import { build } from 'esbuild'
import { expect, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'

test.for([
  ['solutions/sim/simulate.node.ts', true],
  ['test/harness/scenario.ts', false],
  ['test/harness/incident.ts', false],
] as const)('whether %s imports the simulated key-value cluster: %s', async ([file, expected]) => {
  const { metafile } = await build({
    ...{ absWorkingDir: root, entryPoints: [file], bundle: true, packages: 'external' },
    ...{ platform: 'node', format: 'esm', write: false, metafile: true, logLevel: 'silent' },
  })
  expect('solutions/sim/kv-cluster.node.ts' in metafile.inputs).toBe(expected)
})
