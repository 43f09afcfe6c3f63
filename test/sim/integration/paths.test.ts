/** After `chdir`, a program of `sim.process` gets the paths that it would get from Node. `PATH_SEEDS` tries more calls. */
// @module-tag exhaustive
import { execFileSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { onlyOnLinux } from '../../harness/windows.ts'
import { makePathCalls } from '../random-path-calls.ts'
import { inProcess } from '../single-run.ts'
import { application } from '../support.ts'

const SEEDS = Number(process.env.PATH_SEEDS ?? 40)

test.for([
  ['the real disk', true],
  ['a simulated disk', false],
] as const)('random calls on %s report the same paths as in Node', async ([, isReal], context) => {
  onlyOnLinux(context, 'has these error codes')
  const folder = join(application({}), 'data')
  const script = `import { makePathCalls } from '../random-path-calls.ts'
    console.log(JSON.stringify(await makePathCalls(process.argv[1], ${SEEDS}, ${isReal})))`
  const args = ['--import', 'tsx', '--input-type=module', '-e', script, folder]
  const output = execFileSync(process.execPath, args, {
    cwd: import.meta.dirname,
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  })
  rmSync(folder, { recursive: true })
  const simulated: string[] = []
  await inProcess(
    async () => simulated.push(...(await makePathCalls(folder, SEEDS, isReal))),
    isReal ? {} : { disk: folder },
  )
  expect(simulated).toEqual(JSON.parse(output))
})
