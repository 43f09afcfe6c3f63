/** `sim.process`: what a process has to itself, how it ends, and its errors. `fidelity.test.ts` covers the module system. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { fstatSync, openSync, statSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import Module from 'node:module'
import { join } from 'node:path'
import querystring from 'node:querystring'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { inspect } from 'node:util'
import { type ProcessOptions, type Setup, simulate } from 'quorum/sim'
import { assert, describe, expect, onTestFinished, test, vi } from 'vitest'
import { gateRuns } from '../../harness/exhaustive.ts'
import { inProcess } from '../single-run.ts'
import { application, CALM, failureOf, inClient } from '../support.ts'

const get = async (host: string) => (await fetch(`http://${host}`, { headers: { connection: 'close' } })).json()
const serve = (reply: string) =>
  `require('http').createServer(async (request, response) => response.end(JSON.stringify(${reply}))).listen(80)`

/** Declares the hosts `a` and `b`, which run the first file. */
function replicas(files: Readonly<Record<string, string>>, options?: ProcessOptions): Setup {
  const entry = join(application(files), Object.keys(files)[0] ?? '')
  return (sim) => {
    for (const name of ['a', 'b']) sim.process(name, entry, options)
  }
}

describe('a process has its own', () => {
  test.each([
    ['modules', '', "++require('./state').count"],
    ['dependencies', '', "++require('counter').count"],
    ['ES modules', '', "(await import('./state' + '.mjs')).next()"],
    ['JSON files', '', "++require('./state.json').count"],
    ['global variables', 'globalThis.visits ??= 0', '++visits'],
    ['undeclared variables', 'visits = 0', '++visits'],
    ['global symbols', "global[Symbol.for('visits')] ??= 0", "++global[Symbol.for('visits')]"],
    ['environment', "process.env.VISITS ??= '0'", '++process.env.VISITS'],
  ])('%s, which a restart resets', async (_, prelude, count) => {
    const setup = replicas({
      'main.js': `${prelude}\n${serve(count)}`,
      'state.js': 'exports.count = 0',
      'state.mjs': 'let count = 0; export const next = () => ++count',
      'state.json': '{ "count": 0 }',
      'node_modules/counter/index.js': 'exports.count = 0',
    })
    const counts = await inClient(async (sim) => {
      const before = [await get('a'), await get('a'), await get('b')]
      sim.restart('a')
      await setTimeout(100)
      return [...before, await get('a'), await get('b')]
    }, setup)
    expect(counts).toEqual([1, 2, 1, 1, 2])
    expect(['visits' in globalThis, process.env.VISITS]).toEqual([false, undefined])
  })

  test('arguments, host name and variables, which a shared package sees too', async () => {
    const files = {
      'main.js': serve("[process.argv.slice(2), require('os').hostname(), process.env.VITEST, ...require('config')()]"),
      'node_modules/config/index.js': 'module.exports = () => [process.env.PORT, process.pid]',
    }
    const setup = replicas(files, { args: ['--fast'], env: { PORT: 80 }, share: ['config'] })
    expect(await inClient(() => get('b'), setup)).toEqual([['--fast'], 'b', null, '80', process.pid])
  })

  test('handlers for signals, exceptions and rejections', async () => {
    const main = `const seen = []
      for (const event of ['SIGHUP', 'uncaughtException', 'unhandledRejection']) process.once(event, (what) => seen.push(what))
      process.kill(process.pid, 'SIGHUP')
      setTimeout(() => { throw 'thrown' }, 1)
      setTimeout(() => Promise.reject('rejected'), 2)
      ${serve('seen')}`
    expect(await inClient(() => get('a'), replicas({ 'main.js': main }))).toEqual(['SIGHUP', 'thrown', 'rejected'])
  })
})

test('a process has its own working directory, which a restart resets, and which its children inherit', async () => {
  const main = `const [fs, children] = [require('fs'), require('child_process')], before = process.cwd()
    process.chdir(__dirname)
    process.chdir('assets')
    const child = children.execFileSync(process.execPath, ['-p', 'fs.readdirSync(".")[0]'], { encoding: 'utf8' }).trim()
    ${serve("[before, require('path').resolve('..') === __dirname, await fs.promises.readFile('page', 'utf8'), child]")}`
  const folder = process.cwd()
  const seen = await inClient(
    async () => [await get('b'), process.cwd()],
    replicas({ 'main.js': main, 'assets/page': 'hi' }),
  )
  expect(seen).toEqual([[folder, true, 'hi', 'page'], folder])
})

gateRuns('an ES module').each([
  ['a CommonJS file', "'./job.cjs', {"],
  ['an ES module', "require('url').pathToFileURL('job.mjs'), {"],
  ['evaluated code', "require('fs').readFileSync('job.cjs', 'utf8'), { eval: true,"],
])('a worker thread that runs %s has the working directory of its process', async (_, start) => {
  const job = `workerData[0] = existsSync('page') && existsSync(process.cwd() + '/page') ? 1 : 2; Atomics.notify(workerData, 0)`
  const files = {
    'main.cjs': `process.chdir(__dirname)
      const workerData = new Int32Array(new SharedArrayBuffer(4))
      new (require('worker_threads').Worker)(${start} workerData, execArgv: [] })
      Atomics.wait(workerData, 0, 0, 20_000)
      ${serve('workerData[0]')}`,
    'job.cjs': `const { workerData } = require('worker_threads'), { existsSync } = require('fs'); ${job}`,
    'job.mjs': `import { workerData } from 'worker_threads'; import { existsSync } from 'fs'; ${job}`,
    page: '',
  }
  expect(
    await inClient(
      () => get('a'),
      (sim) => sim.process('a', join(application(files), 'main.cjs')),
    ),
  ).toBe(1)
})

test.each([
  "new Function('name', 'return import(name)')('./state.mjs')",
  'Function(\'return import("./state.mjs")\')()',
  "((name) => eval('import(name)'))('./state.mjs')",
  '(0, eval)(\'import("./state.mjs")\')',
])('%s loads the module for the process', async (load) => {
  const files = {
    'main.cjs': serve(`[(await ${load}).next(), new Function('a', 'return a')(7), (0, eval)('typeof require')]`),
    'state.mjs': 'let count = 0; export const next = () => ++count',
  }
  const seen = await inClient(async () => [await get('a'), await get('a'), await get('b')], replicas(files))
  expect(seen).toEqual([1, 2, 1].map((count) => [count, 7, 'undefined']))
})

test('a failure report names a child process, which ends with its parent', async () => {
  const main = serve("require('child_process').fork(__dirname + '/job.js', { execArgv: [], stdio: 'ignore' }).pid")
  const [setup, children] = [
    replicas({ 'main.js': main, 'job.js': 'setTimeout(() => {}, 60_000)' }),
    Array.of<number>(),
  ]
  const { message } = await failureOf(CALM, (sim) => {
    setup(sim)
    sim.client('ada', async () => [children.push(Number(await get('a'))), await get('b')])
    sim.atEnd('the job is done', () => false)
  })
  expect(message).toMatch(/a used a child process/)
  for (const pid of children) await vi.waitFor(() => expect(() => process.kill(pid, 0)).toThrow('ESRCH'))
})

test.each([
  ['a child process', "require('child_process').spawn(process.execPath, ['--version']).pid > 0"],
  ['a synchronous child process', "require('child_process').spawnSync(process.execPath, ['--version']).status"],
  ['a worker thread', "!new (require('worker_threads').Worker)('', { eval: true, execArgv: [] })"],
])('a pass warns about %s', async (what, start) => {
  const setup = replicas({ 'main.js': serve(start) })
  const { warnings } = await simulate(CALM, (sim) => [setup(sim), sim.client('ada', () => get('a'))])
  expect(warnings).toEqual([`a used ${what}, which runs outside the simulation, so its work is not tested`])
})

test('a hook on Module.prototype.require affects its own process, and only that', async () => {
  const main = `const { prototype } = require('module'), original = prototype.require
    if (require('os').hostname() === 'a')
      prototype.require = function (name) { return original.call(this, name.replace('alias', 'real')) }
    ${serve("require('./lib')")}`
  const files = {
    'main.js': main,
    'lib/index.js': "module.exports = require('./alias.json')",
    'lib/alias.json': '"alias"',
    'lib/real.json': '"real"',
  }
  const original = Module.prototype.require
  expect(await inClient(async () => [await get('a'), await get('b')], replicas(files))).toEqual(['real', 'alias'])
  expect(Module.prototype.require).toBe(original)
})

test('a module from new Module() requires the modules of its own process', async () => {
  const main = `const Module = require('module'), created = new Module('created.js', module)
    created.filename = __dirname + '/lib/created.js'
    created._compile("module.exports = require('./state')", created.filename)
    ${serve("[created.exports === require('./lib/state'), created instanceof Module, module instanceof Module]")}`
  const files = { 'main.js': main, 'lib/state.js': 'module.exports = {}' }
  expect(await inClient(() => get('a'), replicas(files))).toEqual([true, true, true])
})

test('marks and measures use simulated time, and do not outlast the run', async () => {
  const main = `if (performance.getEntriesByName('start').length === 0) performance.mark('start')
    let durations
    setTimeout(() => {
      performance.mark('ready')
      durations = [['start'], ['start', 'ready'], [{ start: 'start' }]].map((args) => performance.measure('boot', ...args).duration)
      ${serve('durations')}
    }, 250)`
  expect(await inClient(() => get('a'), replicas({ 'main.js': main }))).toEqual([250, 250, 250])
  expect([...performance.getEntriesByName('start'), ...performance.getEntriesByName('boot')]).toEqual([])
})

describe('a built-in function', () => {
  const wrap = `const wrap = (real) => Object.assign(new Proxy(function () {}, {
      apply: (_, self, args) => real.apply(self, args),
      construct: (_, args) => new real(...args),
    }), { now: real.now, depth: (real.depth ?? 0) + 1 })`

  test('that programs replace is restored for the next run, and for the test', async () => {
    const names = [
      'Math.random',
      'Date',
      'crypto.randomUUID',
      "require('crypto').randomUUID",
      'Error.prepareStackTrace',
    ]
    const main = `${wrap}
      ${names.map((name) => `;${name} = wrap(${name})`).join('\n')}
      Error.prototype[require('util').inspect.custom] = () => 'hidden'
      ${serve(`[${names.map((name) => `${name}.depth`)}]`)}`
    const current = () => [Math.random, Date, crypto.randomUUID, randomUUID, Error.prepareStackTrace]
    const before = current()
    expect(await inClient(() => get('a'), replicas({ 'main.js': main }))).toEqual(names.map(() => 2))
    expect(current()).toEqual(before)
    expect(inspect(new Error('shown'))).toContain('shown')
  })

  test.each([
    ['removable', 'JSON.isPatched = true', 'JSON.stringify'],
    ['permanent', "Object.defineProperty(owner, 'isPatched', { value: true })", 'owner.toASCII'],
  ])('that a program patches only once, with a %s mark, is patched in every run', async (_, mark, name) => {
    const main = `${wrap}; const owner = ${name.startsWith('JSON') ? 'JSON' : "require('punycode')"}
      if (!owner.isPatched) { ${mark}; ${name} = wrap(${name}) }
      ${serve(`${name}.depth`)}`
    expect(await inClient(() => get('a'), replicas({ 'main.js': main }))).toBe(1)
    expect('isPatched' in JSON).toBe(false)
  })

  test('that a shared package replaces stays replaced, because the package loads once', async () => {
    const files = {
      'main.js': `const text = require('querystring'); require('agent'); ${serve('text.escape.depth')}`,
      'node_modules/agent/index.js': `${wrap}; const text = require('querystring'); text.escape = wrap(text.escape)`,
    }
    const original = querystring.escape
    onTestFinished(() => void Object.assign(querystring, { escape: original }))
    expect(await inClient(() => get('a'), replicas(files, { share: ['agent'] }))).toBe(1)
  })
})

describe('a process that ends', () => {
  const inodeOf = (descriptor: number) => {
    try {
      return fstatSync(descriptor).ino
    } catch {
      return undefined
    }
  }

  if (process.platform === 'linux')
    test("kills its children's children, and detached ones", async () => {
      const main = `const [fs, file] = [require('fs'), __dirname + '/' + process.env.HOSTNAME]
      fs.writeFileSync(file, '')
      require('child_process').spawn('sh', ['-c', 'sleep 60 & echo $! > "$0"; wait', file], { detached: true })
      while (fs.readFileSync(file).length === 0);
      ${serve('file')}`
      const file = await inClient(() => get('a'), replicas({ 'main.js': main }))
      const pid = Number(await readFile(String(file), 'utf8'))
      const stateOf = () => readFile(`/proc/${pid}/stat`, 'utf8').catch(() => 'gone')
      expect(pid).toBeGreaterThan(0)
      await expect.poll(stateOf, { timeout: 30_000 }).toMatch(/^gone$|\) Z /)
    })

  describe.each<ProcessOptions>([{}, { disk: '/data' }, { share: [] }])('with the options %j', (options) => {
    test('kills its children', async () => {
      const children: ChildProcess[] = []
      // A child that survives exits with code 0 once its input ends, so the test can't hang.
      const start = () =>
        children.push(
          spawn(process.execPath, ['-e', 'process.stdin.resume()'], { stdio: ['pipe', 'ignore', 'ignore'] }),
        )
      await inProcess(start, options)
      const [child] = children
      assert(child?.pid !== undefined, 'the child has started')
      child.stdin?.destroy()
      if (child.exitCode === null && child.signalCode === null) await once(child, 'exit')
      expect(child.exitCode, 'the exit code of the child').not.toBe(0)
    })

    test('closes a real file', async () => {
      let descriptor = -1
      await inProcess(() => (descriptor = openSync(import.meta.filename, 'r')), options)
      expect(inodeOf(descriptor)).not.toBe(statSync(import.meta.filename).ino)
    })
  })

  test('keeps its children if it uses share', async () => {
    const children: ChildProcess[] = []
    onTestFinished(() => void children[0]?.kill('SIGKILL'))
    const start = () =>
      children.push(spawn(process.execPath, ['-e', 'setTimeout(() => {}, 60_000)'], { stdio: 'ignore' }))
    await inProcess(start, { share: ['logger'] })
    expect(children[0]?.killed).toBe(false)
  })

  test('stops its worker threads, async hooks and observers', async () => {
    const main = `const [hooks, { PerformanceObserver }] = [require('async_hooks'), require('perf_hooks')]
      const own = Object.assign(require('probe'), { calls: 0, storage: new hooks.AsyncLocalStorage() })
      own.storage.run('request', () => {})
      hooks.createHook({ init: () => own.calls++ }).enable()
      new PerformanceObserver(() => own.calls++).observe({ type: 'mark' })
      own.worker = new (require('worker_threads').Worker)('setInterval(() => {}, 1000)', { eval: true, execArgv: [] })
      ${serve('own.calls > 0')}`
    const entry = join(application({ 'main.js': main, 'node_modules/probe/index.js': '' }), 'main.js')
    const setup: Setup = (sim) => sim.process('a', entry, { share: ['probe'] })
    expect(await inClient(() => get('a'), setup)).toBe(true)
    const probe = Module.createRequire(entry)('probe')
    const { calls } = probe
    performance.mark('after the end')
    await expect.poll(() => probe.worker.threadId, { timeout: 30_000 }).toBe(-1)
    await setImmediate()
    expect([probe.calls, probe.storage.enabled ?? false]).toEqual([calls, false])
  })

  test('closes its real files', async () => {
    const main = `const fs = require('fs'), opened = [fs.openSync(__filename)]
      fs.open(__filename, (_, descriptor) => opened.push(descriptor))
      fs.promises.open(__filename).then((handle) => opened.push((globalThis.handle = handle).fd))
      require('http').createServer((_, response) => response.setHeader('opened', opened.join()).end()).listen(80)`
    // The descriptors can differ between two runs, so they travel in a header, which the simulator doesn't compare.
    const descriptors = async () => (await fetch('http://a')).headers.get('opened')?.split(',').map(Number) ?? []
    const files = await inClient(
      async () => (await descriptors()).map((fd) => [fd, inodeOf(fd)] as const),
      replicas({ 'main.js': main }),
    )
    expect(files.map(([, inode]) => typeof inode)).toEqual(['number', 'number', 'number'])
    await vi.waitFor(() => expect(files.filter(([fd, inode]) => inodeOf(fd) === inode)).toEqual([]))
  })

  const ending = (how: string, options?: ProcessOptions) =>
    replicas({ 'main.js': serve(`request.url === '/end' ? ${how} : process.pid`) }, options)
  const endAfterFault = async (sim: Parameters<Setup>[0]) => {
    const before = await get('a')
    sim.reset('a')
    await get('a/end').catch(() => {})
    await setTimeout(1_500)
    return before !== (await get('a'))
  }

  test('with an error code before any fault fails the run, and shows its output', async () => {
    const { message } = await failureOf(CALM, replicas({ 'main.js': "console.error('no DB_URL'); process.exit(3)" }))
    expect(message).toMatch(/a exited with code 3 before any fault.*no DB_URL/s)
  })

  test('with an error code after a fault is restarted', async () => {
    expect(await inClient(endAfterFault, ending('process.exit(1)'))).toBe(true)
  })

  test('with an uncaught exception fails the run, unless restartOnError is set', async () => {
    expect(await inClient(endAfterFault, ending('oops', { restartOnError: true }))).toBe(true)
    const setup = ending('oops')
    const failure = await failureOf(CALM, (sim) => [setup(sim), sim.client('ada', () => endAfterFault(sim))])
    expect(failure.message).toContain('oops is not defined')
  })
})

describe('the report names the line of an exception in', () => {
  const TYPED = "interface Seat {\n  row: number\n}\nenum Kind { A }\n\nthrow new Error('boom')\n"
  test.each([
    ['CommonJS', 'main.cjs', "#!/usr/bin/env node\r\n\r\n\r\n\r\n\r\nthrow new Error('boom')", {}],
    ['ESM', 'main.mjs', "\uFEFFimport {\n  join,\n} from 'path'\nawait 1\n\nthrow new Error('boom')", {}],
    ['TypeScript from esbuild', 'main.mts', TYPED, {}],
    ['TypeScript from tsc', 'main.ts', TYPED, { emitDecoratorMetadata: true }],
  ])('%s', { timeout: 30_000 }, async (_, name, text, compilerOptions) => {
    const setup = replicas({ [name]: text, 'tsconfig.json': JSON.stringify({ compilerOptions }) })
    expect((await failureOf(CALM, setup)).message).toContain(`${join('my app', name)}:6:7`)
  })
})

test.each([
  ['missing.js', {}, /cannot find the entry file ".*missing.js"; a relative path starts at/],
  ['broken.js', {}, /cannot load .*broken.js: Unexpected token \(2:8\)/],
  ['main.js', { argv: [] }, /sim.process has no option "argv"/],
  ['main.js', { args: [80] }, /args\[0\] must be a string, got 80/],
  ['main.js', { share: 'express' }, /share must be an array of strings, got "express"/],
  ['main.js', { env: { DB: {} } }, /env.DB must be a string, a number or a boolean, got an object/],
])('sim.process rejects %s with the options %j', async (name, options: object, message) => {
  const folder = application({ 'main.js': '', 'broken.js': '\nlet a = ;' })
  await expect(simulate(CALM, (sim) => sim.process('a', join(folder, name), options))).rejects.toThrow(message)
})
