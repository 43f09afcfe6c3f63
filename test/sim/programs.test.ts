/** `sim.process` runs a file as Node does, with the project's settings. */
import fs from 'node:fs'
import { join, relative } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { ProcessOptions } from 'quorum/sim'
import { expect, onTestFinished, test, vi } from 'vitest'
import { DIFFERENT, MODULES, PRELUDE, SAME } from './fidelity-programs.ts'
import { inProcess, passingRun } from './single-run.ts'
import { application } from './support.ts'

/** Runs the first file on two hosts, and returns what they pass to `see`. One names it by a path, and one by a URL. */
async function seenBy(files: Readonly<Record<string, string>>, options?: ProcessOptions): Promise<unknown[]> {
  const [entry, seen] = [join(application(files), Object.keys(files)[0] ?? ''), Array.of<unknown>()]
  stubSee((...values) => seen.push(...values))
  await passingRun((sim) => [
    sim.process('a', relative('', entry), options),
    sim.process('b', pathToFileURL(entry), options),
  ])
  return seen
}

function stubSee(see: (...values: unknown[]) => unknown): void {
  onTestFinished(() => void vi.unstubAllGlobals())
  vi.stubGlobal('see', (...values: unknown[]) => void see(...values))
}

// `integration/fidelity.test.ts` compares the same programs' results with those on real Node.
test('small programs see the recorded events, errors and addresses, and then exit', async () => {
  const bodies = [...Object.entries(SAME), ...Object.entries(DIFFERENT).map(([name, [body]]) => [name, body] as const)]
  const scripts = bodies.map(
    ([name, body]) => [name, { 'main.cjs': `${PRELUDE}\nvoid (async () => {${body}})()` }] as const,
  )
  const programs = [...scripts, ...Object.entries(MODULES)].map(([name, files], index) => ({
    name,
    files: Object.entries(files).map(([path, text]) => [`${index}/${path}`, text] as const),
    seen: Array.of<unknown>(),
  }))
  const folder = application(Object.fromEntries(programs.flatMap(({ files }) => files)))
  stubSee((...values) => programs[Number(process.env.INDEX)]?.seen.push(...values))
  const timeline = await passingRun((sim) =>
    programs.map(({ files }, INDEX) =>
      sim.process(`app-${INDEX}`, join(folder, files[0]?.[0] ?? ''), { env: { INDEX } }),
    ),
  )
  const portable = (key: string, value: unknown) =>
    key === 'errno' ? typeof value : typeof value === 'string' ? value.replace(/.*app[\\/]\d+[\\/]/, '') : value
  const lines = programs.map(({ name, seen }) => `${name}: ${JSON.stringify(seen, portable)}\n`)
  await expect(lines.join('')).toMatchFileSnapshot('golden/programs.txt')
  expect(programs.filter((_, index) => !timeline.includes(`*** app-${index} exits with code 0`))).toEqual([])
})

test('only the packages in share, undici and reflect-metadata are loaded once', async () => {
  const names = ['own', '@shop/shared/part', 'undici', 'reflect-metadata']
  const packages = Object.fromEntries(names.map((name) => [`node_modules/${name}/index.js`, 'exports.loads = 0']))
  const main = `see(${JSON.stringify(names)}.map((name) => ++require(name).loads).join())`
  expect(await seenBy({ 'main.js': main, ...packages }, { share: ['@shop/shared'] })).toEqual(['1,1,1,1', '1,2,2,2'])
})

test('every package in share is loaded once for import too, and env overrides what a process would get', async () => {
  const names = ['one', 'two', 'two-more']
  const packages = Object.fromEntries(names.map((name) => [`node_modules/${name}/index.js`, 'exports.loads = 0']))
  const main = `import a from 'one'; import b from 'two'; import c from 'two-more'
    see([++a.loads, ++b.loads, ++c.loads, process.env.PATH, process.env.HOSTNAME, 'HOME' in process.env].join())`
  const options = { share: ['one', 'two'], env: { PATH: 'bin', HOSTNAME: 'shop', HOME: undefined } }
  expect(await seenBy({ 'main.mjs': main, ...packages }, options)).toEqual([
    '1,1,1,bin,shop,false',
    '2,2,1,bin,shop,false',
  ])
})

test("an import takes a package's most specific export, under the first condition that applies", async () => {
  const [right, wrong] = ['./right.js', './wrong.js']
  const exports = {
    './*': wrong,
    './a/*': { browser: wrong, require: wrong, node: { import: right }, default: wrong },
    './a/*.css': wrong,
    './b/*': wrong,
    './b/*.js': { require: wrong, default: right },
    './b/exact': [{ require: wrong }, right],
  }
  const seen = await seenBy({
    'main.mjs': "import a from 'p/a/seats.js'; import b from 'p/b/x.js'; import c from 'p/b/exact'; see(a + b + c)",
    'node_modules/p/package.json': JSON.stringify({ exports }),
    'node_modules/p/right.js': 'module.exports = 1',
  })
  expect(seen).toEqual([3, 3])
})

test('a process that uses share leaves its files open', async () => {
  let descriptor = -1
  await inProcess(() => (descriptor = fs.openSync(import.meta.filename, 'r')), { share: ['logger'] })
  expect(fs.fstatSync(descriptor).ino).toBe(fs.statSync(import.meta.filename).ino)
  fs.closeSync(descriptor)
})

test('a process inherits the variables for the path, user, folders, time zone and language', async () => {
  const names = ['PATH', 'USER', 'USERNAME', 'HOME', 'USERPROFILE', 'TMPDIR', 'TEMP', 'TMP', 'TZ', 'LANG']
  const entry = join(application({ 'main.js': 'console.log(Object.keys(process.env).join())' }), 'main.js')
  const { env } = process
  onTestFinished(() => void Object.assign(process, { env }))
  process.env = Object.fromEntries([...names, 'PORT', 'DB_USER', 'USER_ID'].map((name) => [name, 'outer']))
  expect(await passingRun((sim) => sim.process('a', entry))).toContain(`a logs: ${names},HOSTNAME`)
})

test('TypeScript follows the nearest tsconfig.json, with its paths and what it extends', async () => {
  const seen = await seenBy({
    'api/src/main.ts': `import { a } from '@/a'; import { b } from 'exact'; import { c } from './c.js'
      class Seat { row?: number }
      see([a, b, c, 'row' in new Seat()].join())`,
    'api/src/c.ts': 'export const c: number = 3',
    'api/tsconfig.json':
      '{ "extends": "../config/base", /* a comment */ "compilerOptions": { "useDefineForClassFields": false } }',
    'config/base.json':
      '{ "compilerOptions": { "paths": { "@/*": ["../none/*", "../lib/*"], "exact": ["../lib/b"] } } }',
    'lib/a.ts': 'export const a: number = 1',
    'lib/b/index.ts': 'export const b: number = 2',
    'tsconfig.json': '{}',
  })
  expect(seen).toEqual(['1,2,3,false', '1,2,3,false'])
})

test('TypeScript finds modules from baseUrl, prefers the longest pattern in paths, and compiles JSX', async () => {
  const compilerOptions = { baseUrl: 'src', paths: { '@/*': ['*'], '@/new/*': ['v2/*'] }, jsxFactory: 'String' }
  const seen = await seenBy({
    'main.ts': "import a from '@/new/a'; import page from 'page'; see(a + page)",
    'src/new/a.ts': 'export default 1',
    'src/v2/a.ts': 'export default 2',
    'src/page.tsx': 'export default <p />',
    'tsconfig.json': JSON.stringify({ compilerOptions }),
  })
  expect(seen).toEqual(['2p', '2p'])
})

test('emitDecoratorMetadata needs a typescript package from before version 7, although esbuild is there', async () => {
  const files = {
    'main.ts': '',
    'tsconfig.json': '{ "compilerOptions": { "emitDecoratorMetadata": true } }',
    'node_modules/typescript/index.js': "exports.version = '7.0.0'",
  }
  await expect(seenBy(files)).rejects.toThrow('npm install --save-dev typescript@5')
})

test('every kind of output goes to the timeline', async () => {
  const timeline = await inProcess(() => {
    for (const method of ['log', 'info', 'debug', 'warn', 'error'] as const) console[method](method)
    for (const stream of ['stdout', 'stderr'] as const) process[stream].write(`${stream}\n`)
    fs.writeSync(1, 'one')
    fs.write(2, Buffer.from('two'), () => {})
  })
  const texts = ['log', 'info', 'debug', 'warn', 'error', 'stdout', 'stderr', 'one', 'two']
  expect(timeline.slice(0, -1)).toEqual(texts.map((text) => `a logs: ${text}`))
})
