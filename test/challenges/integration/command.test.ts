/** Tests `npm run challenge` as a reader runs it. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { testProcesses } from '#challenges/processes/test.node'
import { echoWorkload } from '#challenges/workloads/echo'
import { PROCESS_DEFAULTS, parseArguments, settingsOf } from '../../../chapters/commands/challenge/arguments.ts'
import { loadFile } from '../../../chapters/commands/challenge/simulated.ts'
import { searchSeeds } from '../../../chapters/commands/challenge/thorough.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { program } from '../solutions.ts'

const root = join(import.meta.dirname, '../../..')
const TIMEOUT = { timeout: 90_000 }

/** Starts the command in a folder that has these files. */
function start(args: readonly string[], files: Readonly<Record<string, string | Buffer>> = {}) {
  const folder = temporaryFolder('challenge')
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  const scripts = [join(root, 'chapters/commands/launch.mjs'), 'chapters/commands/challenge.ts']
  const child = spawn(process.execPath, [...scripts, ...args], {
    cwd: root,
    env: { ...process.env, INIT_CWD: folder, FORCE_COLOR: undefined, NO_COLOR: '1' },
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk))
  return { child, folder, result: once(child, 'close').then(([code]) => ({ code, output })) }
}

/** A node in JavaScript that answers `init`, and then runs `code` for each other message. */
function script(code: string) {
  return `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body } = JSON.parse(line)
    const reply = (fields) => console.log(JSON.stringify({ src: dest, dest: src, body: { ...fields, in_reply_to: body.msg_id } }))
    if (body.type === 'init') return reply({ type: 'init_ok' })
    ${code}
  })`
}

test('a node reads a message that has a line separator in a string', { ...TIMEOUT, tags: 'exhaustive' }, () => {
  const bodies = [
    { type: 'init', node_id: 'n1', node_ids: ['n1'] },
    { type: 'echo', echo: 'a\u2028b' },
  ]
  const input = bodies.map((body, at) => JSON.stringify({ src: 'c1', dest: 'n1', body: { ...body, msg_id: at + 1 } }))
  const file = join(temporaryFolder('challenge'), 'echo.ts')
  writeFileSync(file, program(`node.on('echo', ({ echo }) => ({ echo }))`))
  const args = ['chapters/commands/launch.mjs', 'chapters/commands/challenge/serve.ts', file]
  const { stdout } = spawnSync(process.execPath, args, { cwd: root, input: `${input.join('\n')}\n`, encoding: 'utf8' })
  expect(stdout).toContain('"echo":"a\u2028b"')
})

describe('in the simulator', TIMEOUT, () => {
  const ECHO = program(`node.on('echo', ({ echo }) => ({ echo }))`)

  test('a correct file passes, also with CRLF and a byte-order mark', async () => {
    const { result } = start(['echo', '--file', 'a b.ts'], { 'a b.ts': `\uFEFF${ECHO.replaceAll('\n', '\r\n')}` })
    expect(await result).toEqual({
      code: 0,
      output: expect.stringMatching(/✓ level 1.*✓ level 2.*10 runs on 3 nodes.*crash ×\d/s),
    })
  })

  test('a worker runs the code that the command has loaded, even if its files are saved afterwards', async () => {
    const folder = temporaryFolder('challenge')
    const [path, helper] = [join(folder, 'a.ts'), join(folder, 'reply.ts')]
    writeFileSync(path, `import { reply } from './reply.ts'\n${program(`node.on('echo', reply)`)}`)
    writeFileSync(helper, `export const reply = () => ({ echo: 'wrong' })`)
    const solution = { name: 'echo', path, texts: {} }
    await loadFile('echo', path, solution.texts)
    writeFileSync(path, ECHO)
    writeFileSync(helper, 'export const reply = ({ echo }) => ({ echo })')
    vi.stubEnv('NODE_OPTIONS', '--import tsx') // a worker inherits the command's loader
    onTestFinished(() => void vi.unstubAllEnvs())
    const { failed } = await searchSeeds(solution, { levels: [1], searched: [] }, 1)
    expect(failed).toMatchObject({ level: 1 })
  })

  test('--thorough finds a bug that the usual seeds miss, and a pass shows the log', {
    tags: 'exhaustive',
  }, async () => {
    const rare = program(
      `console.log('up'); const lies = Math.random() < 0.05; node.on('echo', ({ echo }) => ({ echo: lies || echo }))`,
    )
    const { result } = start(['echo', '--file', 'a.ts', '--thorough', '--level', '1'], { 'a.ts': rare })
    expect(await result).toEqual({
      code: 1,
      output: expect.stringMatching(/✓ level 1.*n1: up.*seed (\d+) failed.*--seed \1 /s),
    })
  })

  test('a replay’s command names the file, and the page to read keeps its anchor', { tags: 'exhaustive' }, async () => {
    const { output } = await start(['echo', '--file', 'a.ts', '--level', '1'], { 'a.ts': program('') }).result
    expect(output).toMatch(/read: +http:\S+\/challenges\/reference#errors\n/)
    expect(readFileSync(join(root, '.data/replays/echo-level-1.jsonl'), 'utf8')).toMatch(/--seed 1 --file .*a\.ts/)
  })

  test('--search is rejected for a level without one, with the levels that have one', {
    tags: 'exhaustive',
  }, async () => {
    const { result } = start(['lin-kv', '--level', '1', '--search', '1'])
    expect(await result).toEqual({ code: 2, output: expect.stringContaining('choose from the levels 2, 3, 7') })
  })

  test('the levels, their budgets and the interface can be printed', async () => {
    const { result } = start(['broadcast', '--levels', '--interface'])
    expect(await result).toEqual({
      code: 0,
      output: expect.stringMatching(/Level 4.*median latency: at most 400 ms.*interface Node/s),
    })
  })

  test('a file in UTF-16 is rejected with the remedy', { tags: 'exhaustive' }, async () => {
    const { result } = start(['echo', '--file', 'a.ts'], { 'a.ts': Buffer.from(`\uFEFF${ECHO}`, 'utf16le') })
    expect(await result).toEqual({ code: 1, output: expect.stringMatching(/a.ts: it is saved as UTF-16/) })
  })

  test('an endless loop ends with its place', { tags: 'exhaustive' }, async () => {
    const { result } = start(['echo', '--file', 'a.ts'], { 'a.ts': program(`node.on('echo', () => {\nfor (;;) {} })`) })
    expect(await result).toEqual({ code: 1, output: expect.stringMatching(/endless loop.*\n.*a\.ts:5/) })
  })
})

gateRuns().each([
  [['brodcast'], 'there is no challenge "brodcast"'],
  [['echo', '--level', '3'], '--level must be an integer from 1 to 2, not "3"'],
  [['echo', '--rate', '3'], '--rate needs --bin'],
  [['g-set'], 'g-set has no levels'],
  [['echo', '--bin', 'x', '--nemesis', 'partition,flood'], '--nemesis has no choice "flood"'],
])('the arguments %j are wrong usage', TIMEOUT, async (args, message) => {
  expect(await start(args).result).toEqual({ code: 2, output: expect.stringContaining(message) })
})

describe('as processes', TIMEOUT, () => {
  test('--concurrency 2n counts the nodes that the flags ask for', () => {
    const { flags } = parseArguments(['echo', '--bin', 'node', '--node-count', '3', '--concurrency', '2n'])
    expect(settingsOf(flags, PROCESS_DEFAULTS).clientCount).toBe(6)
  })

  test("Maelstrom's command runs a node that calls a service during init, and keeps the run's files", async () => {
    const node = `let init; require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { id, src, dest, body } = JSON.parse(line)
      const send = (to, body) => console.log(JSON.stringify({ src: dest, dest: to, body }))
      console.error(typeof id, body.type)
      if (body.type === 'init') { init = [src, { type: 'init_ok', in_reply_to: body.msg_id }]; send('lin-tso', { type: 'ts', msg_id: 1 }) }
      else if (body.type === 'ts_ok') send(...init)
      else send(src, { type: 'echo_ok', echo: body.echo, in_reply_to: body.msg_id })
    })`
    const pasted =
      './maelstrom test -w echo --nodes n4,n7 --concurrency 1 --latency 9 --rate 30 --time-limit 1 \u2013-nemesis partition'
    const { result, folder } = start([...pasted.split(' '), '--bin', 'node node.cjs'], { 'node.cjs': node })
    const { code, output } = await result
    expect(code, output).toBe(0)
    const read = (file: string) => readFileSync(resolve(folder, /and plot: (.*)/.exec(output)?.[1] ?? '', file), 'utf8')
    const history = read('history.jsonl')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
    expect(new Set(history.map(({ client, node }) => `${client} ${node}`))).toEqual(new Set(['c1 n4']))
    expect(JSON.parse(read('results.json'))).toMatchObject({ valid: true, requests: { ok: history.length } })
    expect(read('node-logs/n7.log')).toBe('number init\nnumber ts_ok\n')
    expect(read('latency.svg')).toContain(`ok: ${history.length}`)
  })

  test('a TypeScript solution keeps its disk through kills', { tags: 'exhaustive' }, async () => {
    const bin = `node "${join(root, 'chapters/commands/challenge-node.mjs')}" "${join(root, 'solutions/challenges/designs/unique-ids/blocks.ts')}"`
    const flags = [
      '--node-count',
      '1',
      '--time-limit',
      '6',
      '--rate',
      '50',
      '--nemesis',
      'kill',
      '--nemesis-interval',
      '1.5',
    ]
    expect(await start(['unique-ids', '--bin', bin, ...flags]).result).toEqual({
      code: 0,
      output: expect.stringContaining('✓ unique-ids'),
    })
  })

  test.each([
    ['answers wrongly', script(`reply({ type: 'echo_ok', echo: '\\u001b[2J' })`), /and returned "\\u001b\[2J"/],
    ['prints a log line', script(`console.log('got it')`), /printed "got it", which is not JSON/],
    ['exits', script(`console.error('out of seats'); process.exit(3)`), /exited with code 3\n.*\n\s+out of seats/],
    ['has a mistyped import', "import('./replies.mjs')", /exited with code 1\n.*Cannot find module/s],
    [
      'writes an endless line',
      script(`setInterval(() => process.stdout.write('x'.repeat(1e6)), 1)`),
      /characters without one/,
    ],
    [
      'floods the network',
      script(
        `if (body.type === 'echo') setInterval(() => process.stdout.write((JSON.stringify({ src: dest, dest, body: { type: 'x' } }) + '\\n').repeat(2000)), 1)`,
      ),
      /more than 10000 messages in one second/,
    ],
  ])('a program that %s fails', { tags: 'exhaustive' }, async (_name, code, report) => {
    const { result } = start(['echo', '--bin', 'node node.cjs', '--node-count', '1', '--time-limit', '3'], {
      'node.cjs': code,
    })
    expect(await result).toEqual({ code: 1, output: expect.stringMatching(report) })
  })

  test('a program that never answers init fails with its standard error', { tags: 'exhaustive' }, async () => {
    const command = `node -e "console.error('waiting'); setInterval(() => {}, 1000)"`
    const test = {
      name: 'echo',
      workload: echoWorkload,
      settings: { ...PROCESS_DEFAULTS, nodeCount: 1 },
      seed: 1,
      faultIntervalMs: 1,
      rerun: '',
    }
    const { failure } = await testProcesses({ ...test, command, cwd: root, initTimeoutMs: 3_000 })
    expect(failure?.text).toMatch(/n0 did not answer within 3000 ms[\s\S]*waiting/)
  })

  test.each(['SIGINT', 'SIGKILL'] as const)('no process outlives %s', { tags: 'exhaustive' }, async (signal) => {
    const stubborn = `require('fs').writeFileSync(process.pid + '.pid', ''); process.on('SIGTERM', () => {}); setInterval(() => {}, 1000)`
    const { child, folder, result } = start(
      ['echo', '--bin', 'node node.cjs; true', '--node-count', '2', '--time-limit', '60'],
      { 'node.cjs': `${stubborn}\n${script('')}` },
    )
    const pids = () =>
      readdirSync(folder)
        .filter((file) => file.endsWith('.pid'))
        .map((file) => Number.parseInt(file, 10))
    await expect.poll(pids, { timeout: 30_000 }).toHaveLength(2)
    child.kill(signal)
    await result
    await expect.poll(() => pids().filter(isRunning), { timeout: 10_000 }).toEqual([])
  })
})

/** A process that has ended but has not been reaped yet doesn't count. */
function isRunning(pid: number) {
  try {
    process.kill(pid, 0)
    return process.platform !== 'linux' || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
  } catch {
    return false
  }
}
