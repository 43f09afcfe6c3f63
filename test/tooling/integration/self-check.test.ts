/** The commands that a TypeScript developer types by habit, in a shell, in a copy of the book. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { MINE, writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import { progressFile, readProgress, storeOutcome } from '../../../chapters/commands/progress/progress.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

const FRAMING = 'chapters/03-networking/framing.ts'
const OWN_TEST = 'chapters/03-networking/my.test.ts'
const WITH_BUFFER = 'return Buffer.concat([frameHeader(payload.length), payload])'

const NO_FILE_EVENTS = `const { EventEmitter } = require('node:events')
require('node:fs').watch = () => {
  const alive = setInterval(() => {}, 60_000)
  return Object.assign(new EventEmitter(), { close: () => clearInterval(alive) })
}
require('node:module').syncBuiltinESMExports()`

const clone = new TemporaryClone()
const inherited = Object.entries(process.env).filter(([name]) => !/^(?:npm_|VITEST|NODE_|FORCE_COLOR|SEED)/.test(name))
const options = { cwd: clone.root, env: { ...Object.fromEntries(inherited), NO_COLOR: '1' }, shell: true }
afterAll(() => clone[Symbol.dispose]())
beforeEach(() => {
  for (const path of [MINE, OWN_TEST, progressFile]) rmSync(join(clone.root, path), { recursive: true, force: true })
  for (const folder of [MINE, 'chapters/03-networking']) clone.restore(folder)
})

function type(command: string) {
  const { status, stdout, stderr } = spawnSync(command, { ...options, encoding: 'utf8' })
  return { status, output: stdout + stderr }
}

function exits(status: number, pattern: RegExp) {
  return { status, output: expect.stringMatching(pattern) }
}

function writeEncodeFrame(body: string, imports = '') {
  clone.solve('solutions/03-networking/lines.ts')
  const solved = clone.read('solutions/03-networking/framing.ts')
  clone.write(FRAMING, imports + solved.replace(/(export function encodeFrame.*\{\n)[\s\S]*?\n\}/, `$1${body}\n}`))
}

/** Starts the watcher, and returns a function that waits for its next output. */
function watch(command = 'npx vitest --watch') {
  const child = spawn(command, { ...options, detached: true }) // the default only in a terminal
  const closed = once(child, 'close')
  onTestFinished(async () => {
    if (child.pid !== undefined) process.kill(-child.pid, 'SIGTERM')
    await closed
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk))
  return async (pattern: RegExp) => {
    await expect.poll(() => output, { timeout: 90_000 }).toMatch(pattern)
    output = ''
  }
}

const stateOf = (key: string) => readProgress(clone.root)[key]?.state

describe('npx vitest', { timeout: 300_000 }, () => {
  test('says where to start if nothing is begun, and counts nothing as passed', { tags: 'exhaustive' }, () => {
    const run = type('npx vitest run')
    expect(run).toEqual(exits(0, /Start with checkpoint 1b\.1: .*npm run minikv next 1b\.1\n/s))
    expect(run.output).not.toContain('passed')
    expect(run.output.split('\n').length).toBeLessThan(24)
    expect(existsSync(join(clone.root, progressFile))).toBe(false)
  })

  test('names the begun work if only other work is selected', { tags: 'exhaustive' }, () => {
    clone.write(`${MINE}/main.ts`, 'console.log("hello")')
    const run = type('npx vitest run chapters/02-serialization/varint.ts')
    expect(run).toEqual(exits(0, /not begun the selected work\. .*\(minikv\).*Start with exercise 2\.1/s))
  })

  test('watches an exercise and its helper from untouched to failing to passing', async () => {
    const next = watch()
    await next(/Waiting for you to save/)
    const helper = 'chapters/03-networking/concat.ts'
    clone.write(helper, 'export const concat = (parts: Uint8Array[]) => Buffer.concat(parts.slice(1))')
    writeEncodeFrame(WITH_BUFFER.replace('Buffer.', ''), "import { concat } from './concat.ts'\n")
    await next(/3\.1 .*✗.*Tests failed/s)
    expect(stateOf('3.1')).toBe('failed')
    clone.edit(helper, '.slice(1)', '')
    await next(/✓ 3\.1 .*PASS/s)
    expect(stateOf('3.1')).toBe('passed')
  })

  test('sees a save on a disk that delivers no file events', { tags: 'exhaustive' }, async () => {
    clone.write('no-events.cjs', NO_FILE_EVENTS)
    writeEncodeFrame(WITH_BUFFER)
    const next = watch('node --require ./no-events.cjs node_modules/vitest/vitest.mjs --watch')
    await next(/Waiting for file changes/)
    writeEncodeFrame('return payload')
    await next(/Watching for file changes/)
    expect(stateOf('3.1')).toBe('failed')
  })

  test('watches minikv from checkpoint to checkpoint, beside a passing exercise', { tags: 'exhaustive' }, async () => {
    writeEncodeFrame(WITH_BUFFER)
    const next = watch()
    await next(/✓ 3\.1 .*PASS/s)
    clone.write(`${MINE}/main.ts`, 'console.log("hello")')
    await next(/Checkpoint 1a\.1 fails.*Passing: 3\.1\nUnfinished: minikv.*Tests failed/s)
    writeFiles(join(clone.root, MINE), programAfter(clone.root, '1a.1'))
    await next(/Next is checkpoint 1a\.2.*PASS/s)
    expect(stateOf('minikv-1a.1')).toBe('passed')
    writeFiles(join(clone.root, MINE), programAfter(clone.root, '1a.2'))
    await next(/Checkpoint 1a\.2 passes: .* of the earlier steps.*PASS/s)
    expect(type('npx vitest run minikv'), 'without an edit').toEqual(exits(0, /Checkpoint 1a\.2 passes.*Next is/s))
    rmSync(join(clone.root, MINE, 'reply.ts'))
    await next(/cannot be loaded.*Tests failed/s)
    rmSync(join(clone.root, MINE, 'main.ts'))
    await next(/no file main\.ts.*Tests failed/s)
  })

  test('watches a new test of the reader’s, whose import turns to their file once they begin it', {
    tags: 'exhaustive',
  }, async () => {
    const next = watch()
    await next(/Waiting for you to save/)
    clone.write(
      OWN_TEST,
      `import { expect, test } from 'vitest'
      import { encodeFrame } from '#networking/framing'
      test('a frame has a header', () => expect(encodeFrame(new Uint8Array(0)).length).not.toBe(0))`,
    )
    await next(/#networking\/framing is our reference code.*1 passed.*PASS/s)
    writeEncodeFrame('return payload')
    await next(/Unfinished: .*my\.test\.ts[\s\S]*Tests failed/)
    writeEncodeFrame(WITH_BUFFER)
    await next(/Passing: .*my\.test\.ts[\s\S]*PASS/)
  })

  test('cancels minikv’s earlier checks when the reader saves an exercise or a test', {
    tags: 'exhaustive',
  }, async () => {
    writeFiles(join(clone.root, MINE), programAfter(clone.root, '6c'))
    storeOutcome(clone.root, 'minikv-7b.1', { state: 'failed', passed: 0, failed: 1 }, console.warn)
    const next = watch()
    await next(/Checkpoint 7b\.1 fails.*whether the earlier steps still pass/s)
    writeEncodeFrame(WITH_BUFFER)
    await next(/a save cancelled.*Passing: 3\.1\nUnfinished: minikv/s)
    clone.write(`${MINE}/main.ts`, `${clone.read(`${MINE}/main.ts`)}\n`)
    await next(/whether the earlier steps still pass/)
    clone.write(`${MINE}/my.test.ts`, "import { test } from 'vitest'\ntest('runs', () => {})")
    await next(/a save cancelled.*Passing: [^\n]*my\.test\.ts/s)
  })

  test.for(['verbose', 'minimal'])(
    'shows the reader’s output with the reporter %s',
    { tags: 'exhaustive' },
    (reporter) => {
      writeEncodeFrame("console.log('my', 'output')\nreturn payload")
      expect(type(`npx vitest run 3.1-framing.test --reporter ${reporter}`)).toEqual(exits(1, /✗ .*\n +my output/))
    },
  )

  test('answers --inspect-brk with the command that debugs the same checks', { tags: 'exhaustive' }, () => {
    writeEncodeFrame(WITH_BUFFER)
    expect(type('npx vitest run -t limit --inspect-brk=127.0.0.1:9341')).toEqual(
      exits(0, /npm run check 3\.1 -- -t limit --inspect-port 9341/),
    )
  })

  test('selects by a chapter’s folder, and ends an endless loop', { tags: 'exhaustive' }, () => {
    clone.write(`${MINE}/main.ts`, 'console.log("hello")')
    writeEncodeFrame('for (;;);')
    const run = type('npx vitest run test/03-networking')
    expect(run).toEqual(exits(1, /infinite loop.*Not begun: 3\.2, .*npm run check 3a/s))
    expect(run.output).not.toContain('Checkpoint 1a.1')
  })

  test('records no pass for one file of checks, or with -t', { tags: 'exhaustive' }, () => {
    writeEncodeFrame(WITH_BUFFER)
    expect(type('npx vitest run test/03-networking/3.1-framing.test.ts')).toEqual(
      exits(0, /Only the selected checks ran.*Tests +\d+ passed/s),
    )
    clone.write(`${MINE}/main.ts`, 'console.log("hello")')
    expect(type('npx vitest run -t limit')).toEqual(exits(0, /Tests +\d passed/))
    expect(stateOf('3.1')).toBeUndefined()
  })

  test('says so if -t selects nothing', { tags: 'exhaustive' }, () => {
    writeEncodeFrame(WITH_BUFFER)
    expect(type('npx vitest run -t LIMIT')).toEqual(exits(0, /No check of your work matches \/LIMIT\//))
  })

  test('checks a minikv whose folder is a symlink', { tags: 'exhaustive' }, () => {
    clone.write(`${MINE}/main.ts`, 'console.log("hello")')
    renameSync(join(clone.root, MINE), join(clone.root, 'elsewhere'))
    symlinkSync(join(clone.root, 'elsewhere'), join(clone.root, MINE), 'junction')
    expect(type('npx vitest run')).toEqual(exits(1, /Checkpoint 1a\.1 fails/))
  })

  test('reports a damaged position of minikv without failing a chapter', { tags: 'exhaustive' }, () => {
    clone.write(`${MINE}/.checkpoint.json`, '<<<<<<< HEAD')
    expect(type('npx vitest run test/03-networking')).toEqual(exits(0, /Start with exercise 3\.1.*json is damaged/s))
  })

  test('keeps the reader’s place if the run ends early', { tags: 'exhaustive' }, () => {
    clone.write('chapters/03-networking/deadline.ts', '(')
    writeEncodeFrame('return payload')
    storeOutcome(clone.root, '3.4', { state: 'failed', passed: 0, failed: 1 }, console.warn)
    expect(type('npx vitest run --bail 1').status).toBe(1)
    expect(Object.keys(readProgress(clone.root))).toEqual(['3.1', '3.4'])
  })

  test('fails if the file has a syntax error, whatever -t selects', { tags: 'exhaustive' }, () => {
    writeEncodeFrame('return (')
    expect(type('npx vitest run -t limit')).toEqual(exits(1, /syntax error/))
  })

  test('runs the authors’ projects by name, also together', { tags: 'exhaustive' }, () => {
    const command = 'npx vitest run --project reference --project mine-3.1 3.1-framing.test'
    expect(type(command)).toEqual(exits(1, /Test Files +1 failed \| 1 passed/))
  })
})

gateRuns().for([
  [
    'npm test --silent 3.1a',
    1,
    /^3\.1 .*\(chapters\/03-networking\/lines\.ts, framing\.ts\)\n\n.*\n +3\.1a is not written/,
  ],
  ['npm run --silent check 1a.1', 1, /^Checkpoint 1a\.1: .*\(chapters\/minikv\/main\.ts\)\n/],
  [
    'npm run --silent check 2',
    1,
    /^Stage 2 of minikv: 0 of .*\n.*minikv next 1b\.1\n.*npm run check 2a\n\nLessons not begun: 2\.8.*\nOptional exercises not begun: 2\.1, .*\nNo check ran.*\n$/,
  ],
  [
    'npm run --silent check',
    1,
    /^There is nothing to check yet\.\n\nStart with checkpoint 1b\.1: .*minikv next 1b\.1\n/s,
  ],
  ['npm test -- --watch', 1, /on every save, run npx vitest/],
] as const)('in a new copy, %s exits with %i', ([command, status, pattern]) => {
  expect(type(command)).toEqual(exits(status, pattern))
})

describe('npm run check with a chapter', { tags: 'exhaustive', timeout: 300_000 }, () => {
  test('runs the reader’s checkpoint if no exercise of the chapter is begun', () => {
    clone.write(`${MINE}/main.ts`, 'console.log("hello")')
    expect(type('npm run --silent check 1')).toEqual(
      exits(
        1,
        /✗ .*\nLessons not begun: 1\.7\nOptional exercises .*\nCheckpoint 1a\.1 failed\. The exit code[^\n]*\n$/s,
      ),
    )
  })

  test('records the checkpoint’s pass, and still exits with 1', () => {
    writeFiles(join(clone.root, MINE), programAfter(clone.root, '1a'))
    expect(type('npm run --silent check 1')).toEqual(exits(1, /\nCheckpoint 1a\.1 passed\. The exit code.*\n$/))
    expect(stateOf('minikv-1a.1')).toBe('passed')
  })

  test('reports the checkpoint before a lesson, and a lesson before the optional exercises', () => {
    clone.write(`${MINE}/main.ts`, 'console.log("hello")')
    clone.solve('solutions/01-message-passing/door-access.node.ts')
    expect(type('npm run --silent check 1')).toEqual(exits(1, /^Checkpoint 1a\.1: .*\n1\.7 /s))
    clone.solve('solutions/01-message-passing/channel.ts')
    expect(type('npm run --silent check 1')).toEqual(exits(1, /^Stage 1 of minikv.*\n1\.7 .*\n1\.1 /s))
  })

  test('leaves out a checkpoint of another stage', () => {
    clone.write(`${MINE}/main.ts`, 'console.log("hello")')
    expect(type('npm run --silent check 2')).toEqual(exits(1, /\nNo check ran\. .*\n$/))
  })

  test('leaves out the checkpoint once an exercise is begun', () => {
    type('npm run minikv start 3a.1')
    for (const file of ['lines', 'framing']) clone.solve(`solutions/03-networking/${file}.ts`)
    expect(type('npm run --silent check 3')).toEqual(exits(1, /check 3a\.1\n.*\nThe checks above passed\. /s))
  })
})
