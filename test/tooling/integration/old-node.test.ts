/** On Node 20, each entry point of the book and of the service says which Node it needs, and does nothing else. */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, type TestContext, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { bundleProgram } from '../../harness/bundled-node.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { environmentWith, OLD_NODE_VERSION, oldNode } from '../../released/old-node.ts'

const { engines, scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
const NEEDS = `needs Node ${engines.node.replace('>=', '')} or later, but this is Node ${OLD_NODE_VERSION}`
const BOOK_REFUSES = { status: 1, stdout: '', stderr: `This version of the book ${NEEDS}, so nothing was changed.\n` }
const NODE_REFUSES = { status: 2, stdout: '', stderr: `This version of Quorum ${NEEDS}.\n` }
const timeout = 300_000

function run(context: TestContext, line: string) {
  const options = { cwd: root, env: environmentWith(oldNode(context)), timeout: 60_000, encoding: 'utf8' } as const
  const { status, stdout, stderr } = spawnSync('sh', ['-c', `exec ${line}`], options)
  return { status, stdout, stderr }
}

test('every script begins with the launcher, except two that npm runs itself', () => {
  const others = Object.keys(scripts).filter((name) => !scripts[name].startsWith('node chapters/commands/launch.mjs '))
  expect(others).toEqual(['prepare', 'postpack'])
})

test.for([
  'npm start --silent',
  'npm run --silent lint',
  'npx vitest run',
  'npx tsx test/show.ts five-senders',
  'npx tsx test/03-networking/play/bank.ts',
  'node chapters/commands/quorum.mjs --help',
  'node --import tsx chapters/update/take.ts . HEAD',
])('%s names the Node that it needs', { timeout }, (line, context) => {
  expect(run(context, line)).toEqual(BOOK_REFUSES)
})

test.for(['node.mjs', 'main.node.ts'])('%s names it before it creates its data', { timeout }, (program, context) => {
  const folder = temporaryFolder('old-node')
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const [bundle, data] = [join(folder, 'node.mjs'), join(folder, 'data')]
  if (program === 'node.mjs') writeFileSync(bundle, bundleProgram())
  const start = program === 'node.mjs' ? `'${bundle}'` : '--import tsx solutions/10-production/main.node.ts'
  const flags = `--id a --cluster blue --members a=127.0.0.1:0 --listen 127.0.0.1:0 --data '${data}'`
  expect(run(context, `node ${start} ${flags}`)).toEqual(NODE_REFUSES)
  expect(existsSync(data)).toBe(false)
})
