/** The checks run a program as Node does, and report its exceptions and output. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { type CheckOptions, checkStep, Workers } from '#minikv-checks/check.node'
import { writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { gateRuns } from '../../harness/exhaustive.ts'

const original = (name: string) => readFileSync(join(import.meta.dirname, '../other-design', name), 'utf8')
const FIRST_CHECK = { step: '1a', only: true, filter: 'value of the last SET', seed: 1 }

type Files = Record<string, string | Uint8Array>

/** Checks a correct program that begins with `code`. Returns the failure. */
async function check(code: string, files: Files = {}, options: Omit<CheckOptions, 'folder'> = FIRST_CHECK) {
  const folder = mkdtempSync(join(tmpdir(), 'minikv-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const program = { 'main.ts': `${code}\n${original('main.ts')}`, 'channel.ts': original('channel.ts'), ...files }
  writeFiles(folder, new Map(Object.entries(program)))
  const { checks } = await checkStep({ folder, replayFolder: join(folder, 'replays'), ...options }, new Workers(1))
  const failure = checks.find(({ state }) => state === 'failed')?.failure
  const lines = failure?.text.split('\n') ?? []
  expect(lines.length).toBeLessThanOrEqual(16)
  expect(lines.filter((line) => line.length > 76 || line.includes(folder) || /\p{Cc}/u.test(line))).toEqual([])
  return failure && { ...failure, prose: failure.text.replace(/\s+/g, ' ') }
}

test('CommonJS, JSON, files beside main.ts, import.meta and much logging work as in Node', async () => {
  const code = `
    import assert from 'node:assert'
    import * as files from 'node:fs'
    import { createRequire } from 'node:module'
    import helper from './lib/helper.cjs'
    import settings from './settings.json' with { type: 'json' }
    import { typed } from './lib/typed.js'
    assert.deepEqual([helper, settings, typed], ['helper.cjs', { a: 1 }, 7])
    assert.deepEqual(createRequire(import.meta.url)('./other.json'), [2])
    assert.equal(files.readFileSync(new URL('help.txt', import.meta.url), 'utf8'), 'help')
    assert.equal(import.meta.filename, process.argv[1])
    assert.match(import.meta.url, /main\\.ts$/)
    for (let count = 0; count < 20; count++) files.writeFileSync(2, 'x'.repeat(2 ** 20))`
  const files = {
    'lib/helper.cjs': "module.exports = require('node:path').basename(__filename)",
    'lib/typed.ts': '\uFEFFexport const typed: number = 7\r\n',
    ...{ 'settings.json': '{"a":1}', 'other.json': '[2]', 'help.txt': 'help' },
  }
  expect(await check(code, files)).toBeUndefined()
})

gateRuns().for<[string, Files]>([
  ['a variable that another module changes', { 'a.ts': 'export let value = 0\nexport const update = () => value++' }],
  [
    'a variable that is exported through a third module',
    {
      'a.ts': "export * from './b.ts'",
      'b.ts': 'let own = 0\nexport { own as value }\nexport function update() { [own] = [1] }',
    },
  ],
  [
    'a function that is called in a cycle before its module has run',
    {
      'a.ts':
        "import { result } from './b.ts'\nimport { one } from './c.ts'\nexport function early() { return one() }\nexport const [value, update] = [result, one]",
      'b.ts': "import { early } from './a.ts'\nexport const result = early()",
      'c.ts': "import { two } from './d.ts'\nexport function one() { return two() - 1 }",
      'd.ts': 'export function two() { return 2 }',
    },
  ],
])('an import is a live binding: %s', async ([, files]) => {
  const code = "import { update, value } from './a.ts'\nupdate()\nif (value !== 1) process.exit(2)"
  expect(await check(code, files)).toBeUndefined()
})

test('a program that writes outside its disk sees its changes, starts each run afresh, and changes no real file', async () => {
  const outside = mkdtempSync(join(tmpdir(), 'minikv-outside-'))
  onTestFinished(() => rmSync(outside, { recursive: true }))
  const real = new Map(['log', 'gone', 'cut', 'old/inner', 'tree/deep/leaf'].map((name) => [name, name]))
  writeFiles(outside, real)
  const names = readdirSync(outside, { recursive: true })
  const code = `
    import assert from 'node:assert'
    import * as files from 'node:fs'
    import { pipeline } from 'node:stream/promises'
    const at = (name: string) => ${JSON.stringify(outside)} + '/' + name
    const contentOf = (name: string) => files.readFileSync(at(name), 'utf8')
    assert.equal(contentOf('log'), 'log')
    files.appendFileSync(at('log'), '!')
    assert.deepEqual([files.openAsBlobSync(at('log')).size, (await files.openAsBlob(at('log'))).size], [4, 4])
    await files.promises.unlink(at('gone'))
    await new Promise((done) => files.truncate(at('cut'), 1, done))
    files.renameSync(at('old'), at('new'))
    assert.throws(() => files.rmdirSync(at('tree')), { code: 'ENOTEMPTY' })
    files.rmSync(at('tree'), { recursive: true })
    files.mkdirSync(at('tree/made'), { recursive: true })
    await pipeline(files.createReadStream(at('log')), files.createWriteStream(at('streamed')))
    const [inner, outer] = [files.openSync('own', 'w'), files.openSync(at('opened'), 'w')]
    files.writeSync(inner, 'inner')
    files.writeSync(outer, 'outer')
    files.copyFileSync('own', at('copied'))
    await files.promises.copyFile('own', at('copied later'))
    await (await files.promises.open(at('handle'), 'a')).writeFile('handle')
    files.readFileSync(at('touched'), { flag: 'a+' })
    assert.throws(() => files.symlinkSync(at('log'), at('link')), { code: 'ENOSYS' })
    assert.throws(() => files.renameSync('own', at('moved')), { code: 'EXDEV' })
    const contents = { log: 'log!', cut: 'c', streamed: 'log!', opened: 'outer', handle: 'handle', touched: '',
      copied: 'inner', 'copied later': 'inner' }
    for (const [name, content] of Object.entries(contents)) assert.equal(contentOf(name), content)
    assert.deepEqual(files.readdirSync(at('')), [...Object.keys(contents), 'new', 'tree'].sort())
    assert.deepEqual([contentOf('new/inner'), files.readdirSync(at('tree'))], ['old/inner', ['made']])`
  expect((await check(code, {}, { step: '1a', only: true, seed: 1 }))?.text).toBeUndefined()
  expect(readdirSync(outside, { recursive: true })).toEqual(names)
  for (const [name, content] of real) expect(readFileSync(join(outside, name), 'utf8')).toBe(content)
})

test('require, import and loadEnvFile see what the program has written beside main.ts', {
  tags: 'exhaustive',
}, async () => {
  const code = `
    import assert from 'node:assert'
    import * as files from 'node:fs'
    import { createRequire } from 'node:module'
    const at = (name: string) => new URL(name, import.meta.url)
    const texts = { 'old.json': '1', 'new.json': '2', 'new.mjs': 'export default 3', '.env': 'FOUR=4' }
    for (const [name, text] of Object.entries(texts)) files.writeFileSync(at(name), text)
    const require = createRequire(import.meta.url)
    process.loadEnvFile(at('.env'))
    assert.deepEqual([require('./old.json'), require('./new'), (await import(at('new.mjs').href)).default], [1, 2, 3])
    assert.equal(process.env.FOUR, '4')`
  expect((await check(code, { 'old.json': '0' }))?.text).toBeUndefined()
})

test('fetch reaches its server in every run, with a new pool for each process', { tags: 'exhaustive' }, async () => {
  const code = `
    import { createServer as createHttpServer } from 'node:http'
    const web = createHttpServer((_, response) => response.end('hello')).listen(80)
    for (const _ of [1, 2]) if ((await (await fetch('http://minikv/')).text()) !== 'hello') process.exit(2)
    web.close().closeAllConnections()`
  expect(await check(code, {}, { step: '1a', only: true, seed: 1 })).toBeUndefined()
})

gateRuns().for<[string, string, Files, string, string | undefined]>([
  [
    'a missing export of Node',
    "import { exists } from 'node:fs/promises'; export const use = () => exists",
    {},
    '"exists"',
    'main.ts',
  ],
  [
    'a file in UTF-16',
    "import './a.ts'",
    { 'a.ts': Buffer.from('\uFEFFexport {}', 'utf16le') },
    'a.ts is saved as UTF-16',
    'a.ts',
  ],
  [
    'a type that is exported as a value',
    "export { T } from './a.ts'",
    { 'a.ts': 'export type T = 1; export const a = 1' },
    "export named 'T'",
    undefined,
  ],
  ['a blocking read', "import * as files from 'node:fs'; files.readFileSync(0)", {}, 'Read process.stdin', 'main.ts'],
  [
    'a worker thread',
    "import { Worker } from 'node:worker_threads'; await new Promise(() => new Worker('', { eval: true }))",
    {},
    'worker thread, which is not simulated',
    undefined,
  ],
  [
    'an error event',
    "import { connect as dial } from 'node:net'; await new Promise(() => dial(1, 'minikv'))",
    {},
    "The Socket that emitted this 'error' event",
    undefined,
  ],
  [
    'a fatal error that is printed without its stack',
    "import { run } from './a.ts'; await run().catch((error) => { console.error(error.message); process.exit(1) })",
    { 'a.ts': "export async function run() { throw new Error('no luck') }" },
    'It printed: no luck at a.ts:1, from main.ts:1',
    'a.ts',
  ],
  [
    'a mistake that is swallowed',
    'try { Object(0).a.b } catch {}; process.exit(0)',
    {},
    'It threw and caught: TypeError',
    'main.ts',
  ],
])('%s is named in the report', async ([, code, files, message, file]) => {
  const failure = await check(code, files)
  expect(failure?.prose).toContain(message)
  expect(failure?.place).toEqual(file && { file, line: 1 })
})

test('a report ends with the last distinct output of both streams, and the replay has all of it', async () => {
  const code = String.raw`
    for (const text of ['first', 'second']) console.log(text)
    for (const _ of [1, 2, 3]) console.error('\x1b[31magain\x08\x1b[0m')
    console.log({ term: 1 }, 'x'.repeat(99))
    process.exit(0)`
  const failure = await check(code, {}, { step: '3a', only: true, seed: 1 })
  expect(failure?.text.split('\n').slice(-3)).toEqual([
    'It printed: second',
    String.raw`It printed 3 times: again\x08`,
    expect.stringMatching(/^It printed: \{ term: 1 \} x+…$/),
  ])
  expect(readFileSync(failure?.replayFile ?? '', 'utf8')).toContain('first')
})

test('a filter that matches no check of the step names the step that has one', { tags: 'exhaustive' }, async () => {
  await expect(check('', {}, { ...FIRST_CHECK, step: '2a' })).rejects.toThrow(
    /no check with "value of.* Checkpoint 1a\S* has one/,
  )
})
