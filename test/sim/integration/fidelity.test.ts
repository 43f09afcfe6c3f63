/** Runs small programs with real Node on loopback, and with `sim.process`. Each reports what it saw when it exits by itself. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { simulate } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { gateRuns } from '../../harness/exhaustive.ts'
import { DIFFERENT, MODULES, PRELUDE, SAME } from '../fidelity-programs.ts'
import { application, CALM } from '../support.ts'

const timeout = 60_000
const SEE = `const seen = []
globalThis.see = (...values) => void seen.push(...values)
process.on('exit', () => require('fs').writeFileSync(process.argv[2], JSON.stringify(seen)))`

async function runBoth(files: Readonly<Record<string, string>>) {
  const [name = '', text = ''] = Object.entries(files)[0] ?? []
  const load = text.includes('require(') ? "require('./see.cjs')" : "import './see.cjs'"
  const folder = application({ ...files, 'see.cjs': SEE, [name]: `${load};${text}` })
  const [entry, real, simulated] = [join(folder, name), join(folder, 'real'), join(folder, 'simulated')]
  execFileSync(process.execPath, ['--no-warnings', entry, real], { timeout, env: { ...process.env, NODE_OPTIONS: '' } })
  await simulate({ ...CALM, replayFolder: folder }, (sim) => sim.process('app', entry, { args: [simulated] }))
  const read = (file: string): unknown =>
    existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : 'it did not exit'
  return { real: read(real), simulated: read(simulated) }
}

const script = (body: string) => ({ 'main.cjs': `${PRELUDE}\nvoid (async () => {${body}})()` })

describe('the simulator', { timeout }, () => {
  const scripts = Object.entries(SAME).map(([name, body]) => [name, script(body)] as const)

  gateRuns().each([...scripts, ...Object.entries(MODULES)])('agrees with Node: %s', async (_, files) => {
    const { real, simulated } = await runBoth(files)
    expect(real).not.toEqual([])
    expect(simulated).toEqual(real)
  })

  test('agrees with Node on the export `module.exports`', { tags: 'exhaustive' }, async () => {
    const { real, simulated } = await runBoth({
      'main.mjs': `import * as lib from './lib.cjs'; import * as os from 'os'
        import * as data from './data.json' with { type: 'json' }; import required from './required.cjs'
        see([lib, os, data].map((each) => 'module.exports' in each), required)`,
      'lib.cjs': 'exports.named = 1',
      'data.json': '{}',
      'all.mjs': "export * from './lib.cjs'; export const own = 2",
      'required.cjs': "module.exports = 'own' in require('./all.mjs')",
    })
    expect(real).toHaveLength(2)
    expect(simulated).toEqual(real)
  })

  gateRuns().each(Object.entries(DIFFERENT))('differs from Node as documented: %s', async (_, [body, expected]) => {
    const { real, simulated } = await runBoth(script(body))
    expect(simulated).toEqual([expected])
    expect(real).not.toEqual(simulated)
  })
})
