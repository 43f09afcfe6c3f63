/** The words that the real npm takes from a command line. It is the npm on the `PATH`. */
import { execFile, execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { beforeEach, expect, onTestFinished, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { skipForVersion } from '../../harness/expected-skip.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'
import { freePort } from '../../service/cluster-command.ts'

const EXHAUSTIVE = { tags: 'exhaustive', timeout: 600_000 }
const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))

beforeEach((context) => notOnWindows(context, 'has no sh'))

/** npm 12 rejects an unknown flag before it starts our command. */
function rejectsUnknownFlags(): boolean {
  return Number.parseInt(execFileSync('npm', ['--version'], { encoding: 'utf8' }), 10) >= 12
}

/** Runs a line in `sh`, with a cache of its own, and a user's `.npmrc` that has unknown keys. */
function run(line: string, cwd = root): Promise<{ code: unknown; stdout: string; stderr: string }> {
  const home = temporaryFolder('npm')
  onTestFinished(() => rmSync(home, { recursive: true }))
  writeFileSync(join(home, 'npmrc'), 'x=true\nmy-setting=1\nupdate-notifier=false\n')
  const inherited = Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name))
  const env = { ...Object.fromEntries(inherited), npm_config_cache: home, npm_config_userconfig: join(home, 'npmrc') }
  return new Promise((resolve) => {
    execFile('sh', ['-c', line], { cwd, env }, (error, stdout, stderr) =>
      resolve({ code: error?.code ?? 0, stdout, stderr }),
    )
  })
}

/** Starts a server that acknowledges every command, and returns its port and the commands. */
async function listen(): Promise<{ port: number; received: string[] }> {
  const received: string[] = []
  const server = createServer((socket) => {
    socket.on('error', () => {})
    socket.on('data', (bytes) => {
      received.push([...String(bytes).matchAll(/\$\d+\r\n(.*)\r\n/g)].map(([, word]) => word).join('|'))
      socket.write('+OK\r\n')
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { port: (server.address() as AddressInfo).port, received } // a TCP server's address has a port
}

function suggestionIn(stderr: string): string | undefined {
  return /^npm took .*\n {2}(.*)$/m.exec(stderr)?.[1]
}

gateRuns().for([
  ['set floor -1 NX', 'set|floor|-1|NX'],
  ["set 'a b' -1.5 --silent", 'set|a b|-1.5'],
  ['set k -x true -- -2', 'set|k|-x|true|-2'],
  ['set k --seed=-7 7', 'set|k|--seed=-7|7'],
  ['set k --dry', 'set|k|--dry'],
  ['set k -_x', 'set|k|-_x'],
])(
  'a command that lost a word of %s is not sent, and the printed line sends it',
  { timeout: 120_000 },
  async ([words, sent], context) => {
    const { port, received } = await listen()
    const { code, stderr } = await run(`npm run minikv send ${port} ${words}`)
    expect([code, received], stderr).toEqual([1, []])
    if (rejectsUnknownFlags()) skipForVersion(context, 'npm 12 prints its own error')
    expect(await run(suggestionIn(stderr) ?? expect.fail(stderr))).toMatchObject({ code: 0 })
    expect(received).toEqual([sent])
  },
)

gateRuns().for([
  'npm run minikv SEND --dry-run',
  'npm --dry-run=true run minikv SEND --other',
  'npm run --logs-max=0 minikv SEND --dry-run',
])('nothing is sent by %s, which says that there is no dry run', { timeout: 120_000 }, async (line, context) => {
  if (line.includes('other') && rejectsUnknownFlags()) skipForVersion(context, 'npm 12 rejects unknown flags')
  const { port, received } = await listen()
  const { code, stderr } = await run(line.replace('SEND', `send ${port} del k`))
  expect([code, received, stderr]).toEqual([1, [], expect.stringContaining('has no dry run')])
})

test('a command’s own --save is not lost, although npm has a setting of that name', EXHAUSTIVE, async () => {
  const { code, stderr } = await run('npm run mutants none --save')
  expect([code, suggestionIn(stderr)], stderr).toEqual([1, 'npm run mutants none -- --save'])
})

test('without a log, a negative number is still not lost', EXHAUSTIVE, async () => {
  const { port, received } = await listen()
  const { code } = await run(`npm run --logs-max=0 minikv send ${port} set floor -1 NX`)
  expect([code, received]).toEqual([1, []])
})

gateRuns().for([
  'npm_config_y2=true npm_config_5=true npm run --silent minikv SEND --no-color --loglevel warn --if-present',
  'npm -s --prefix . run-script minikv SEND --node-options=--no-warnings --@scope:registry=http://127.0.0.1:1',
  'npm run minikv --logs-max=0 SEND',
  'npm run minikv SEND --no-dry-run --save',
  'npm_config_dry_run=true npm run minikv SEND',
  'npm run minikv SEND --scripts-prepend-node-path=auto',
])('npm’s own settings cause no refusal in %s', { timeout: 120_000 }, async (line, context) => {
  if (line.includes('prepend') && rejectsUnknownFlags()) skipForVersion(context, 'npm 12 rejects unknown flags')
  const { port, received } = await listen()
  const { code, stderr } = await run(line.replace('SEND', `send ${port} get k`))
  expect([code, received], stderr).toEqual([0, ['get|k']])
})

test('the flags of an outer npm cause no refusal, and known flags are still recovered', EXHAUSTIVE, async (context) => {
  if (rejectsUnknownFlags()) skipForVersion(context, 'npm 12 rejects unknown flags')
  using clone = new TemporaryClone({ without: ['docs', 'test'] })
  clone.edit('package.json', '"scripts": {', '"scripts": { "outer": "npm run chapter 1",')
  const lines = ['outer --other -5 --seed=7', 'chapter 1 --seed=7', 'chapter 1 -- --seed=7', 'chapter 1']
  const outputs: string[] = []
  for (const line of lines) outputs.push((await run(`npm run -s ${line}`, clone.root)).stdout)
  expect(outputs.map((output) => output === outputs[2])).toEqual([true, true, true, false])
})

test('every script refuses a flag that npm took', EXHAUSTIVE, async (context) => {
  if (rejectsUnknownFlags()) skipForVersion(context, 'npm 12 rejects unknown flags')
  const names = Object.keys(scripts).filter((name) => !['prepare', 'prepack', 'postpack'].includes(name))
  const minikv = ['next', 'solve', 'check', 'run', 'cluster', 'replace', 'bench', 'start 2a', 'resume', 'compare']
  const others = [...minikv.map((each) => `minikv ${each}`), 'minikv export x', 'chapter 1', 'kv mine', 'test 1.1']
  using clone = new TemporaryClone()
  for (const folder of ['.vitepress', 'test/bench']) clone.restore(folder)
  const free = await freePort()
  for (const line of [...names, ...others]) {
    // A server that starts after all must not take its default port.
    const port = /^(?:start|dev|preview|box-office|kv|minikv (?:run|cluster))\b/.test(line) ? ` --port=${free}` : ''
    const { code, stderr } = await run(`npm run ${line} --sed=7 --${port}`, clone.root)
    expect([code, suggestionIn(stderr)], stderr).toEqual([1, `npm run ${line} -- --sed=7${port}`])
  }
})

test('kv refuses another command’s flag, also in JSON', EXHAUSTIVE, async (context) => {
  if (rejectsUnknownFlags()) skipForVersion(context, 'npm 12 rejects unknown flags')
  const { port, received } = await listen()
  const { code, stdout } = await run(`npm run -s kv status --port=${port} --leases --json`)
  expect([code, received]).toEqual([1, []])
  expect(stdout).toMatch(/^{"error":{"code":"USAGE","message":"\w+ took --leases /)
})
