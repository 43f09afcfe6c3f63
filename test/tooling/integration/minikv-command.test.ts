/** `npm run minikv`, as a reader runs it. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { Redis } from 'ioredis'
import { afterAll, beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { usersOf } from '../../../chapters/commands/minikv/backups/data-users.ts'
import { startAt } from '../../../chapters/commands/minikv/backups/start.ts'
import { watch } from '../../../chapters/commands/minikv/checking/watch.ts'
import { stageDemo } from '../../../chapters/commands/minikv/demo/stage-demo.ts'
import { writeProject } from '../../../chapters/commands/minikv/export/export.ts'
import { findStep, LAST_STEP } from '../../../chapters/commands/minikv/find-step.ts'
import { clearProgram, MINE, OURS, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { fingerprintOfMine } from '../../../chapters/commands/minikv/progress/passes.ts'
import { readResult } from '../../../chapters/commands/minikv/progress/results.ts'
import { programAfter, programBefore } from '../../../chapters/commands/minikv/versions/program.ts'
import { readProgress, storeOutcome } from '../../../chapters/commands/progress/progress.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { notOnWindows } from '../../harness/windows.ts'
import { freePort } from '../../service/cluster-command.ts'
import { RECENT_BUILT_INS } from './recent-built-ins.ts'

const book = join(import.meta.dirname, '../../..')
const clone = new TemporaryClone({ without: ['docs', 'test'] })
clone.restore('LICENSE')
const COMMAND = ['chapters/commands/launch.mjs', 'chapters/commands/minikv.ts']
const env = { ...process.env, NODE_OPTIONS: '', NO_COLOR: '1', FORCE_COLOR: undefined, INIT_CWD: undefined }

afterAll(() => clone[Symbol.dispose]())
beforeEach(() => {
  rmSync(join(clone.root, '.progress.json'), { force: true })
  writeMine(programBefore(book, '1a'))
})

function writeMine(files: ReadonlyMap<string, string>): void {
  clearProgram(join(clone.root, MINE))
  writeFiles(join(clone.root, MINE), files)
}

function node(args: readonly string[], cwd = clone.root, input = '') {
  return spawnSync(process.execPath, args, { cwd, env, input, encoding: 'utf8' })
}

const minikv = (...args: readonly string[]) => node([...COMMAND, ...args])

/** Starts a command that keeps running. `next` waits for a pattern in the output that follows the previous match. */
function start(args: readonly string[], cwd = clone.root, program = process.execPath) {
  const child = spawn(program, args, { cwd, env })
  const closed = once(child, 'close')
  onTestFinished(async () => {
    child.kill()
    await closed
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text) => {
      output += text
    })
  }
  const next = async (pattern: RegExp) => {
    await vi.waitFor(() => expect(output).toMatch(pattern), { timeout: 60_000 })
    const match = pattern.exec(output)
    output = output.slice((match?.index ?? 0) + (match?.[0].length ?? 0))
    return match?.slice(1) ?? []
  }
  return { child, closed, next }
}

test.for([
  ['hint', /^You have no task yet.*npm run minikv next 1b\.1\n$/s],
  ['status', /^Stage 1 of minikv\n.*npm run minikv next 1b\.1\n$/s],
] as const)('%s sends a new reader to their first task', ([command, advice]) => {
  expect(minikv(command)).toMatchObject({ status: 0, stdout: expect.stringMatching(advice) })
})

test('a failed check exits with 1, fits a screen, and ends with the command that replays it', () => {
  const { status, stdout } = minikv('check')
  const lines = stdout.trimEnd().split('\n')
  expect([status, lines.length < 24, lines.at(-1)]).toEqual([
    1,
    true,
    expect.stringMatching(/^rerun: +npm run minikv check 1a\S* -- -t ".+" --seed 1$/),
  ])
  expect(lines.filter((line) => line.length > 80)).toEqual([])
})

test('-t runs one check, shows type errors without failing, and records no pass', { tags: 'exhaustive' }, () => {
  const program = programAfter(book, '1a')
  writeMine(program.set('main.ts', `export const count: number = 'one'\n${program.get('main.ts')}`))
  const { status, stdout } = minikv('check', '1a', '-t', 'LAST set')
  expect(stdout).toMatch(
    /Type error at chapters\/minikv\/main\.ts:1:14\n.*not assignable[\s\S]*\n✓ .*\n\n.*partial run: 1 check/,
  )
  expect([status, existsSync(join(clone.root, '.progress.json'))]).toEqual([0, false])
})

test('the watcher checks a save, recognises the solved steps, and names the next page', async () => {
  const { next } = start(COMMAND)
  await next(
    /:5173\/01-message-passing\/minikv#step-1b-1\n.*npm start.*\nTo begin, run npm run minikv next 1b\.1\nSave a file/,
  )
  writeMine(new Map([...programAfter(book, '1b'), ['main.ts', 'let = = 1']]))
  await next(/place: +chapters\/minikv\/main\.ts:1\n/)
  writeMine(programAfter(book, '1b'))
  await next(
    /Checkpoint 1a\.1 passes.*\n(?:Checkpoint .* passes too\.\n)+Checkpoint 2a\.1 does not pass yet.*\n(?: +\S.*\n)+\nNext is the tour of chapter 1\.\nRead http:\S+\/01-message-passing\/tour\n[\s\S]*checkpoint 2a\.1: http:\S+\/02-serialization\/minikv#step-2a-1/,
  )
  expect(readResult(clone.root, '1b.2')?.checks[0]?.state).toBe('passed')
})

test('a failing checkpoint is followed by the earliest regression, whose pass is revoked until it is fixed', {
  tags: 'exhaustive',
}, () => {
  const program = programAfter(book, '1a.2')
  const states = () => ['1a.1', '1a.2', '1a.3'].map((id) => readProgress(clone.root)[`minikv-${id}`]?.state)
  writeMine(program)
  expect(minikv('check', '1a.2').status).toBe(0)
  clone.edit(`${MINE}/store.ts`, '? 1n : 0n', '? 0n : 0n')
  expect(minikv('check', '1a.3').stdout, 'a named checkpoint').not.toContain('earlier')
  expect(minikv('check').stdout).toMatch(
    /Checkpoint 1a\.3 fails.*The earlier checkpoint 1a\.2 fails too:\n✗ .*check 1a\.2 -- -t/s,
  )
  expect(states()).toEqual(['passed', 'failed', 'failed'])
  writeMine(program)
  expect(minikv('check')).toMatchObject({ status: 1, stdout: expect.stringContaining('The earlier steps pass.') })
  expect(states()).toEqual(['passed', 'passed', 'failed'])
})

test('the watcher goes back to a checkpoint that is started again while the earlier steps are checked', {
  tags: 'exhaustive',
}, async () => {
  startAt(clone.root, findStep('3a.1'))
  writeMine(programAfter(book, '3a.1'))
  const quit = new AbortController()
  const headings: string[] = []
  const log = vi.spyOn(console, 'log').mockImplementation((line: string) => {
    const text = stripVTControlCharacters(line)
    if (text.endsWith('You can begin it now.')) startAt(clone.root, findStep('3a.1'))
    if (/^Checkpoint \S+:/.test(text) && headings.push(text.split(':', 1).join()) === 2) quit.abort()
  })
  onTestFinished(() => log.mockRestore())
  await watch(clone.root, quit.signal)
  expect(headings).toEqual(['Checkpoint 3a.1', 'Checkpoint 3a.1'])
})

test.each([
  ['6c', /Next is lesson 6\.2.*checkpoint 7a\.1.*\/minikv#step-7a-1.*npm run learn 7\.1/s],
  ['7d', /passes every step.*minikv export.*\/minikv-end\n.*npm run learn 7\.1/s],
])('after step %s, npm run learn says how to continue', { tags: 'exhaustive' }, async (id, pattern) => {
  writeMine(programAfter(book, id))
  const outcome = { state: 'passed', passed: 1, failed: 0, files: fingerprintOfMine(clone.root) } as const
  storeOutcome(clone.root, `minikv-${id}`, outcome, expect.unreachable)
  await start(['chapters/commands/launch.mjs', 'chapters/commands/learn.ts']).next(pattern)
})

test.each([
  ['7d', /every step up to 7d.*last step, 7e.*Opening night.*minikv-seat.*minikv check 7e.*lesson 7\.6/s],
  ['7e', /passes every step\. .*minikv export/s],
])('after step %s, npm run learn treats the program as finished', { tags: 'exhaustive' }, async (id, pattern) => {
  writeMine(programAfter(book, id))
  const outcome = { state: 'passed', passed: 1, failed: 0, files: fingerprintOfMine(clone.root) } as const
  storeOutcome(clone.root, `minikv-${id}`, outcome, expect.unreachable)
  await start(['chapters/commands/launch.mjs', 'chapters/commands/learn.ts']).next(pattern)
})

test('npm run learn begins with minikv, and changes to an exercise that the reader saves', {
  tags: 'exhaustive',
}, async () => {
  const { next } = start(['chapters/commands/launch.mjs', 'chapters/commands/learn.ts'])
  await next(/Start with checkpoint 1b\.1: .*npm run minikv next 1b\.1.*npm run learn 1\.1/s)
  const file = 'chapters/01-message-passing/task-group.ts'
  const stub = clone.read(file)
  onTestFinished(() => clone.write(file, stub))
  clone.write(file, `${stub}// mine\n`)
  await next(/1\.3/)
})

test('run passes flags, input and the exit code through, and prints nothing of its own', () => {
  const code =
    'if (import.meta.main !== false) console.log(process.argv.slice(2).join("|"))\nprocess.stdin.pipe(process.stdout)\nprocess.exitCode = 3'
  writeMine(new Map([['main.ts', code]]))
  const { status, stdout } = node([...COMMAND, 'run', '--dir', 'a b', '--help'], clone.root, 'typed')
  expect([status, stdout]).toEqual([3, '--dir|a b|--help\ntyped'])
})

test("run starts the program in the book's folder, or with --dir in the folder in which it was typed", () => {
  writeMine(new Map([['main.ts', 'console.log(process.cwd())']]))
  const typedIn = join(clone.root, MINE)
  const folderOf = (...flags: readonly string[]) => {
    const options = { cwd: clone.root, env: { ...env, INIT_CWD: typedIn }, encoding: 'utf8' } as const
    return spawnSync(process.execPath, [...COMMAND, 'run', ...flags], options).stdout.trim()
  }
  expect([folderOf(), folderOf('--dir', 'here')]).toEqual([realpathSync(clone.root), realpathSync(typedIn)])
})

test('npm run reset minikv keeps the files that the reader has added', () => {
  writeMine(new Map([['raft/log.ts', '// mine']]))
  const { stdout } = node(['chapters/commands/launch.mjs', 'chapters/commands/reset.ts', 'minikv'])
  expect(clone.read(`${/saved in (\S+)\./.exec(stdout)?.[1]}raft/log.ts`)).toBe('// mine')
  expect(readdirSync(join(clone.root, MINE))).toEqual(['main.ts', 'vitest.config.mjs'])
})

test('nodes that outlive a killed cluster command still count as users of their data', async (context) => {
  notOnWindows(context, 'ends the nodes with their parent')
  writeMine(new Map([['main.ts', 'setTimeout(() => {}, 60_000)']]))
  const { child, closed, next } = start([...COMMAND, 'cluster', '--port', `${await freePort()}`])
  const pids = await next(/pid (\d+)\n.*pid (\d+)\n.*pid (\d+)\n/)
  onTestFinished(() => {
    for (const pid of pids) process.kill(Number(pid), 'SIGKILL')
  })
  child.kill('SIGKILL')
  await closed
  expect(new Set(usersOf(clone.root, 'minikv-cluster'))).toEqual(new Set(pids))
})

test('a cluster names the nodes that a killed one has left on its ports', async (context) => {
  notOnWindows(context, 'ends the nodes with their parent')
  const program =
    "(await import('node:net')).createServer().listen(process.argv[3], '127.0.0.1', () => console.log('up'))"
  writeMine(new Map([['main.ts', program]]))
  const port = `${await freePort()}`
  const { child, closed, next } = start([...COMMAND, 'cluster', '--port', port])
  const pids = await next(/pid (\d+)\n.*pid (\d+)\n.*pid (\d+)\n(?:[\s\S]*\| up){3}/)
  onTestFinished(() => {
    for (const pid of pids) process.kill(Number(pid), 'SIGKILL')
  })
  child.kill('SIGKILL')
  await closed
  const [, named = ''] = /\n {2}kill (.*)/.exec(minikv('cluster', 'ours', '--port', port).stderr) ?? []
  expect(new Set(named.split(' '))).toEqual(new Set(pids))
})

test('our cluster uses none of the reader’s data', { tags: 'exhaustive' }, async () => {
  const { next } = start([...COMMAND, 'cluster', 'ours', '--port', `${await freePort()}`])
  await next(/keep their data in \.data\/minikv-cluster-ours\/.*c started/s)
  expect(usersOf(clone.root, 'minikv-cluster')).toEqual([])
})

test('a cluster reports a taken port, and a program that cannot form one', { tags: 'exhaustive' }, async () => {
  const port = await freePort()
  const server = createServer().listen(port + 1, '127.0.0.1')
  await once(server, 'listening')
  const taken = minikv('cluster', '--port', `${port}`)
  await once(server.close(), 'close')
  expect([taken.status, taken.stderr]).toEqual([1, expect.stringContaining(`Port ${port + 1} is in use`)])
  const early = minikv('cluster', '--port', `${port}`)
  expect([early.status, early.stderr]).toEqual([1, expect.stringContaining('A cluster needs step 5a')])
})

test('replace and bench name the step that an earlier program lacks, and leave nothing behind', {
  tags: 'exhaustive',
}, () => {
  const temporary = temporaryFolder('nodes')
  onTestFinished(() => rmSync(temporary, { recursive: true }))
  writeMine(new Map([['main.ts', 'console.error("unknown flag \\x1b[2J")\nprocess.exit(2)']]))
  for (const [command, step] of Object.entries({ replace: '7d', bench: '6c' })) {
    const options = { cwd: clone.root, env: { ...env, TMPDIR: temporary }, encoding: 'utf8' } as const
    const { status, stderr } = spawnSync(process.execPath, [...COMMAND, command], options)
    expect(stderr).toMatch(/exited with code 2\.\n +\w \| unknown flag \\x1b\[2J\n/)
    expect([status, stderr]).toEqual([1, expect.stringContaining(`npm run minikv check ${step}`)])
  }
  expect(readdirSync(temporary).filter((name) => name.startsWith('minikv'))).toEqual([])
})

test('export refuses a folder that is not empty', () => {
  const { status, stderr } = minikv('export', 'solutions')
  expect([status, stderr]).toEqual([1, 'solutions is not empty: choose another folder\n'])
  expect(existsSync(join(clone.root, 'solutions/src'))).toBe(false)
})

test('export takes a project back to an earlier step only with --downgrade', () => {
  const project = join(clone.root, 'my project')
  onTestFinished(() => rmSync(project, { recursive: true }))
  const manifest = JSON.stringify({ scripts: { start: 'node tools/minikv.mjs cluster' } })
  const earlier = { 'package.json': manifest, 'tools/minikv.mjs': '', 'tools/step.txt': '6c\n' }
  writeFiles(project, new Map(Object.entries(earlier)))
  const read = (name: string) => readFileSync(join(project, name), 'utf8')
  writeMine(programAfter(book, '1a').set('own.test.ts', '// mine'))
  onTestFinished(() => rmSync(join(clone.root, MINE, 'own.test.ts')))

  const refused = minikv('export', 'my project')
  expect(refused.stderr).toMatch(/at step 6c, but .* fails step 1b.*check 1b.*export ['"]my project['"] .*--downgrade/s)
  expect([refused.status, ...Object.keys(earlier).map(read)]).toEqual([1, ...Object.values(earlier)])
  expect(existsSync(join(project, 'src'))).toBe(false)

  mkdirSync(join(project, '.data/export.mine-backup'), { recursive: true })
  const allowed = minikv('export', 'my project', '--downgrade')
  expect(allowed.stdout).toMatch(/An earlier export saved files in .*export\.mine-backup\.\n/)
  expect(allowed.stdout).toMatch(/cd ['"]my project['"]\n/)
  expect([allowed.status, read('tools/step.txt')]).toEqual([0, '1a\n'])
  expect(read('src/own.test.ts')).toBe('// mine')
  expect(existsSync(join(project, 'src/vitest.config.mjs'))).toBe(false)
})

test('an exported project installs its packages, and npm test loses no flag', {
  tags: 'exhaustive',
}, async (context) => {
  notOnWindows(context, 'starts npm only in a shell')
  const project = temporaryFolder('exported')
  onTestFinished(() => rmSync(project, { recursive: true }))
  await writeProject(book, join(book, OURS), LAST_STEP, project)
  const outside = {
    NODE_EXTRA_CA_CERTS: process.env.DOWNLOAD_CA_CERTS, // .ci/run unsets it, and keeps its value under this name
    ...env,
    npm_config_allow_scripts: undefined, // npm install rejects this setting in the environment
  }
  const npm = (...args: string[]) => spawnSync('npm', args, { cwd: project, env: outside, encoding: 'utf8' })
  expect(npm('install', '--prefer-offline', '--no-audit')).toMatchObject({ status: 0 })
  expect(npm('test', '1b')).toMatchObject({ status: 0, stdout: expect.stringContaining('Step 1b passes') })
  expect(npm('test', '1b', '--sed=7')).toMatchObject({ status: 1, stdout: expect.not.stringContaining('Step 1b') })
})

test('an exported project has no type error, also with recent built-ins', async () => {
  const project = temporaryFolder('exported')
  onTestFinished(() => rmSync(project, { recursive: true }))
  await writeProject(book, join(book, OURS), LAST_STEP, project)
  writeFiles(project, new Map([['src/recent.ts', `export const recent = ${RECENT_BUILT_INS}`]]))
  const compiler = [join(book, 'node_modules/typescript/bin/tsc'), '--typeRoots', join(book, 'node_modules/@types')]
  expect(node(compiler, project)).toMatchObject({ status: 0, stdout: '' })
})

test('an exported project runs its checks and a cluster with only the packages that it lists', async (context) => {
  notOnWindows(context, 'has no signals')
  const project = temporaryFolder('exported')
  onTestFinished(() => rmSync(project, { recursive: true }))
  await writeProject(book, join(book, OURS), LAST_STEP, project)
  const { dependencies, devDependencies, scripts } = JSON.parse(readFileSync(join(project, 'package.json'), 'utf8'))
  for (const name of Object.keys({ ...dependencies, ...devDependencies })) {
    mkdirSync(dirname(join(project, 'node_modules', name)), { recursive: true })
    symlinkSync(join(book, 'node_modules', name), join(project, 'node_modules', name), 'junction')
  }
  const argsOf = (script: string) => script.split(' ').slice(1)
  expect(node([...argsOf(scripts.test), '1b'], project)).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('Step 1b passes'),
  })

  const port = await freePort()
  const { child, closed, next } = start([...argsOf(scripts.start), '--port', `${port}`], project)
  const pids = (await next(/a started.* (\d+)\nb started.* (\d+)\nc started.* (\d+)\n/)).map(Number)
  const leader = async () => 'abc'.indexOf((await next(/(\w) is leader in term \d+/))[0] ?? '')
  const ask = async (index: number, command: string, ...args: string[]) => {
    const redis = new Redis(port + index, '127.0.0.1')
    return redis.call(command, ...args).finally(() => redis.disconnect())
  }
  const first = await leader()
  expect(await ask(first, 'SET', 'seat', 'ada')).toBe('OK')
  process.kill(pids[first] ?? Number.NaN, 'SIGKILL')
  expect(await ask(await leader(), 'GET', 'seat')).toBe('ada')
  const id = 'abc'[first]
  child.stdin.write(`start ${id}\n`)
  await next(new RegExp(`${id} started[\\s\\S]*${id} is `))
  child.stdin.write(`stop ${id}\n`)
  await next(new RegExp(`${id} exited with code 0`))
  child.kill('SIGINT')
  await next(/exited with code 0[\s\S]*exited with code 0/)
  expect(await closed).toEqual([0, null])
  for (const pid of pids) expect(() => process.kill(pid, 0)).toThrow('ESRCH')

  // npm passes SIGTERM on only to its shell.
  const npm = start(['start', '--no-update-notifier', '--', '--port', `${port}`], project, 'npm')
  await npm.next(/is leader/)
  npm.child.kill('SIGTERM')
  await npm.next(/(?:(?:exited with code|was killed by)[\s\S]*){3}/)
})

gateRuns().each([
  [1, /INCR sold +\(integer\) 1\n +INCR seat:12 +\(error\) ERR/],
  [2, /power fails.*\n +GET seat:12 +"ada"/],
  [3, /SET seat:12 ada +OK\n.*\n +GET seat:12 +"ada"/],
  [4, /SET seat:13 ben +\(error\) [\s\S]*"ada"[\s\S]*SET seat:13 ben +OK/],
  [5, /kill -9\.\n.* is the leader.*\n +GET seat:12 +"ada"/],
  [6, /retries it\.\n +INCR sold +\(integer\) 2\n +GET sold +"2"/],
])('the demo of chapter %i ends with that stage of our minikv', async (stage, pattern) => {
  expect(await stageDemo(book, stage, false)).toMatch(pattern)
})

test('the demo of the last stage ends with a node that has replaced a lost one', { tags: 'exhaustive' }, async () => {
  const demo = await stageDemo(book, 7, false)
  expect(demo).toMatch(/MEMBER ADD \S+ +OK\n.*\n +INCR sold +\(integer\) 101/)
  await expect(`${demo}\n`).toMatchFileSnapshot('../../minikv/golden/stage-7.txt')
})

test('with mine, a demo runs the reader’s minikv only if it passes the stage', { tags: 'exhaustive' }, async () => {
  expect(await stageDemo(clone.root, 1, true)).toMatch(/^Our minikv .*you haven't passed 1b/)
  writeMine(programAfter(book, '1b'))
  expect(await stageDemo(clone.root, 1, true)).toMatch(/^Your minikv [\s\S]*"ada"/)
})
