/**
 * Programs that must give the same result on real Node and in the simulator. Each is the body of an async function that can use
 * the names in `PRELUDE`, and reports with `see`. They wait for events and not for times, so a busy machine changes nothing.
 */

export const PRELUDE = `const [net, http, http2, dns, fs] = ['net', 'http', 'http2', 'dns', 'fs'].map((name) => require(name))
const { AsyncLocalStorage } = require('async_hooks')
const host = '127.0.0.1'
const next = (emitter, event) => new Promise((resolve) => emitter.once(event, resolve))
const listen = async (server) => (await next(server.listen(0, host), 'listening'), server.address().port)
const pair = async (options = {}) => {
  const server = net.createServer(options)
  const client = net.connect({ ...options, host, port: await listen(server) })
  const [peer] = await Promise.all([next(server, 'connection'), next(client, 'connect')])
  server.close()
  return [client, peer]
}
const site = async (handler) => 'http://' + host + ':' + (await listen(http.createServer(handler).unref()))
const events = (socket) => {
  for (const event of ['connect', 'ready', 'data', 'end', 'finish', 'error', 'close'])
    socket.on(event, (value) => see(event, value?.code ?? String(value)))
}
const fields = (error, port) => see({ ...error, port: error.port === port }, error.message.replace(port, 'PORT'))
const order = () => (Promise.resolve().then(() => see('promise')), process.nextTick(see, 'tick'))`

export const SAME: Readonly<Record<string, string>> = {
  'nextTick and promises at the top level': 'order()',
  'nextTick and promises in a timer': 'setTimeout(order, 1)',
  'nextTick and promises in an immediate': 'setImmediate(order)',
  'nextTick and promises in socket events': `const [a, b] = await pair(); b.on('data', order); a.end('x')`,
  'nextTick and promises in server events': `const server = net.createServer((peer) => (order(), peer.end(), server.close()))
    net.connect(await listen(server.on('listening', order)), host, order).resume()`,
  'an immediate and a timer that a timer sets': `setTimeout(() => (setTimeout(see, 0, 'timer'), setImmediate(see, 'immediate')))`,
  'an interval that clears itself by number': `let n = 0; const id = +setInterval(() => (see(++n), n === 3 && clearInterval(id)), 1)`,
  'a timer that is refreshed after it fired': `let n = 0; const timer = setTimeout(() => (see(++n), n < 3 && timer.refresh()), 1)`,
  'timers that keep no process alive': `see(setInterval(see, 60000).unref().hasRef()); AbortSignal.timeout(60000)
    const timer = setTimeout(see, 60000); setTimeout(() => clearTimeout(timer), 5)`,
  'async context in timers and sockets': `const storage = new AsyncLocalStorage(), look = () => see(storage.getStore())
    const server = net.createServer((peer) => (look(), peer.end('x'), server.close()))
    const port = await storage.run('server', () => listen(server))
    storage.run('client', () => net.connect(port, host).on('data', look).on('close', () => setTimeout(look)))`,
  'the clocks agree': `const years = new Intl.DateTimeFormat('en', { year: 'numeric' }), year = String(new Date().getFullYear())
    see(years.format() === year, years.formatToParts()[0].value === year, years.format(1e10))
    see(Math.abs(performance.timeOrigin + performance.now() - Date.now()) < 60000)`,
  'the date header of HTTP/1': `const { headers } = await fetch(await site((_, response) => response.setHeader('connection', 'close').end()))
    see(Math.abs(Date.parse(headers.get('date')) - Date.now()) < 60000)`,
  'the date header of HTTP/2': `const server = http2.createServer((_, response) => response.end())
    const session = http2.connect('http://' + host + ':' + (await listen(server)))
    see(Math.abs(Date.parse((await next(session.request().resume(), 'response')).date) - Date.now()) < 60000)
    session.close(); server.close()`,
  'the events of a connection': `const server = net.createServer((peer) => (peer.end('x'), server.close()))
    events(net.connect(await listen(server), host))`,
  'a half-closed connection': `const [a, b] = await pair({ allowHalfOpen: true })
    events(a); a.end('question'); await next(b.resume(), 'end'); b.end('answer')`,
  'promises and the finish of a socket': `const [a, b] = await pair(); b.resume()
    setTimeout(async () => { a.end(() => see('finish')); for (const _ of [1, 2, 3]) await 0; see('promises') })`,
  'a reset': `const [a, b] = await pair(); b.resetAndDestroy(); fields(await next(a, 'error'))`,
  'a peer that destroys its socket': `const [a, b] = await pair(); events(a); b.write('x'); b.destroy()`,
  'writing to a peer that has closed': `const [a, b] = await pair({ allowHalfOpen: true }); b.destroy(); await next(a.resume(), 'end')
    const timer = setInterval(() => a.write('x'), 5); fields(await next(a, 'error')); clearInterval(timer)`,
  'writing after end': `const [a, b] = await pair(); b.resume(); a.end().write('x'); see((await next(a, 'error')).code)`,
  'a refused connection': `const server = net.createServer(), port = await listen(server); await next(server.close(), 'close')
    fields(await next(net.connect(port, host), 'error'), port)
    await fetch('http://' + host + ':' + port).catch((error) => fields(error.cause, port))`,
  'a port that is in use': `const port = await listen(net.createServer().unref())
    fields(await next(net.createServer().listen(port, host), 'error'), port)`,
  'listening right after close': `const server = net.createServer(), port = await listen(server)
    server.close(); const other = net.createServer().listen(port, host, () => (see('listening'), other.close()))`,
  'the addresses of a loopback connection': `const [a, b] = await pair()
    see(a.localAddress, a.remoteAddress, b.localAddress, b.remoteAddress, a.remoteFamily)
    see(a.localPort === b.remotePort, a.remotePort === b.localPort); a.destroy(); b.destroy()`,
  'the state of a socket that is connecting': `const a = net.connect(await listen(net.createServer((b) => b.destroy()).unref()), host)
    see(a.readyState, a.pending, a.remoteAddress); a.write('x', (error) => see(error.code)); a.destroy()`,
  'byte counts': `const [a, b] = await pair(); a.end('héllo'); await next(b.resume(), 'close'); see(a.bytesWritten, b.bytesRead)`,
  'a large write to a slow reader': `const [a, b] = await pair(); a.end(Buffer.alloc(1e6)); let length = 0
    for await (const chunk of b) length += await new Promise((resolve) => setImmediate(resolve, chunk.length)); see(length)`,
  'an idle timeout': `const [a, b] = await pair(); await next(a.setTimeout(5), 'timeout'); see(a.destroyed); a.destroy(); b.destroy()`,
  'an idle timeout during a write that progresses': `const [a, b] = await pair(); let hasLooked = false
    a.write(Buffer.alloc(2 ** 25))
    await new Promise((resolve) => b.on('data', () => b.bytesRead > 2 ** 23 && resolve(b.pause())))
    a.setTimeout(50, () => (see(hasLooked), a.destroy(), b.destroy())); setTimeout(() => (hasLooked = true), 50)`,
  'reading into a buffer of its own': `const port = await listen(net.createServer((peer) => peer.end('abc')).unref())
    net.connect({ host, port, onread: { buffer: Buffer.alloc(2), callback: (n, bytes) => see(bytes.toString('utf8', 0, n)) } })`,
  'too many connections': `const server = net.createServer((peer) => peer.resume()); server.maxConnections = 1
    const port = await listen(server), sockets = [1, 2].map(() => net.connect(port, host).resume())
    see((await next(server, 'drop')).localPort === port); server.close(); for (const each of sockets) each.end()`,
  'a connection that is kept alive': `const url = await site((_, response) => response.end())
    for (const _ of [1, 2]) { const request = http.get(url); await next(request, 'close'); see(request.reusedSocket) }
    http.globalAgent.destroy()`,
  'a server that hangs up': `const { code, message } = await next(http.get(await site(({ socket }) => socket.destroy())), 'error'); see(code, message)`,
  'a client that aborts': `const request = http.get(await site((_, response) => {
      response.on('close', () => see(response.writableFinished)); request.destroy() })).on('error', () => {})`,
  'a graceful shutdown': `const server = http.createServer((_, response) => (server.close(() => see('closed')), setTimeout(() => (see('reply'), response.end()), 5)))
    http.get({ host, port: await listen(server), agent: false })`,
  'a promisified lookup': `see(await require('util').promisify(dns.lookup)(host))`,
  'an unhandled rejection': `process.on('unhandledRejection', (reason, promise) => see(reason, promise instanceof Promise)); Promise.reject(1)`,
  'a rejection that becomes an exception': `process.on('uncaughtException', ({ message }, origin) => see(message, origin)); Promise.reject(new Error('boom'))`,
  'exceptions in callbacks': `process.on('uncaughtException', see); const boom = () => { throw 'boom' }
    for (const later of [setTimeout, setImmediate, queueMicrotask, process.nextTick]) later(boom)`,
  'a timer that a slow callback sets before it throws': `process.on('uncaughtException', see)
    for (const later of [process.nextTick, setImmediate, queueMicrotask]) await new Promise((resolve) => setTimeout(later, 1, () => {
      setTimeout(() => resolve(see('timer'))); Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5); throw 'boom' }))`,
  'work that beforeExit adds': `process.once('beforeExit', (code) => setTimeout(see, 1, code))`,
  'process.exit': `setTimeout(() => { see('before'); process.exit(); see('after') }); setTimeout(see, 60000)`,
  'work in other threads': `see((await fs.promises.stat(__filename)).isFile(), (await crypto.subtle.digest('SHA-1', Buffer.of())).byteLength)
    see(String(await WebAssembly.compile(Buffer.from('0061736d01000000', 'hex'))))`,
}

/** The differences that `docs/sim.md` lists, with the simulator's result. */
export const DIFFERENT: Readonly<Record<string, readonly [program: string, simulated: unknown]>> = {
  'code takes no time': [
    'const start = performance.now(); Buffer.alloc(1e6, 1); see(performance.now() > start)',
    false,
  ],
  'headersTimeout never expires': [
    `const server = http.createServer({ headersTimeout: 20, connectionsCheckingInterval: 10 }).unref()
    const socket = net.connect(await listen(server), host).on('data', () => see(408)).setTimeout(9000, () => (see('waits'), socket.destroy()))
    socket.write('GET /')`,
    'waits',
  ],
  'destroy delivers a write that is in progress': [
    `const [a, b] = await pair(); a.write(Buffer.alloc(2 ** 24)); a.destroy()
    await next(b.resume(), 'close'); see(b.bytesRead === 2 ** 24)`,
    true,
  ],
  'resetAndDestroy does not wait for the connection': [
    `const port = await listen(net.createServer((peer) => peer.on('error', () => {}).resume()).unref())
    see(net.connect(port, host).resetAndDestroy().destroyed)`,
    true,
  ],
  'destroy with unread input sends no reset': [
    `const [a, b] = await pair(); a.write(Buffer.alloc(2 ** 16))
    while (b.readableLength < b.readableHighWaterMark) await new Promise((resolve) => setTimeout(resolve, 5))
    a.write('unread', () => setTimeout(() => b.destroy(), 100))
    a.on('error', (error) => see(error.code)).on('end', () => (see('end'), a.destroy())).resume()`,
    'end',
  ],
  'a socket that has stopped reading notices a reset': [
    `const [a, b] = await pair({ pauseOnConnect: true }); b.on('error', () => {}); a.resetAndDestroy()
    setTimeout(() => (see(b.destroyed), b.destroy()), 100)`,
    true,
  ],
  'a server ignores highWaterMark': [
    `const [a, b] = await pair({ highWaterMark: 7 }); see(b.writableHighWaterMark === 7); a.destroy(); b.destroy()`,
    false,
  ],
  'there are no Unix sockets': [
    `try { net.createServer().listen(__filename + '.sock').on('error', () => {}).close(); see('ok') } catch { see('throws') }`,
    'throws',
  ],
  'there is no UDP': [
    `try { require('dgram').createSocket('udp4').bind(0, host).unref(); see('ok') } catch { see('throws') }`,
    'throws',
  ],
}

/** Programs of several files. The first is the entry file. */
export const MODULES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'live bindings, and every form of import and export': {
    'main.mjs': `see(count)
      import anonymous, { count, add, 'a b' as spaced, inner, x, rest, Shape, sum } from './a.mjs'
      import * as all from './a.mjs'
      const shadow = (add) => add()
      add()
      see({ count }, add(), shadow(() => 7), anonymous(), spaced, inner.y, x, rest, new Shape().z, sum, Object.keys(all).sort())
      try { count = 0 } catch ({ name }) { see(name, typeof require, this) }`,
    'a.mjs': `export let count = 0; export function add() { count++; return typeof this }
      export default function () { return 1 }
      export { count as 'a b' }; export * as inner from './b.mjs'; export * from './b.mjs'
      export { default as Shape } from './b.mjs'; export { default as sum } from './c.mjs'`,
    'b.mjs':
      'export const { a: [x, , y = 2], ...rest } = { a: [1], b: 3 }, count = 9\nexport default class { z = 4 }\n[].at()',
    'c.mjs': "import { format } from 'util'\nexport default(format(1),\n2)// the end",
  },
  'cycles and top-level await': {
    'main.mjs': "import './slow.mjs'; import './cycle.mjs'; export function hoisted() { return 1 }; see('main')",
    'slow.mjs': "see('slow starts'); await new Promise((resolve) => setTimeout(resolve)); see('slow ends')",
    'cycle.mjs': "import { hoisted } from './main.mjs'; see(hoisted())",
  },
  'CommonJS and ES modules that load each other': {
    'main.js': `const process = require('process'); exports.early = 1
      see(require.main === module, !module.parent, this === exports, require('./lib'), require('./esm').default)
      const load = async (name) => {import(name).catch(({ code }) => see(code))}
      import('./all.js').then(({ named }) => see(named) ?? load('./missing.js'))
      delete require.cache[require.resolve('./lib')]; require('./lib/'); return`,
    'lib/index.js': "see(require.main === module, !module.parent); exports.named = require('../main').early",
    'esm.js': `import { createRequire } from 'module'; import lib from './lib/index.js'
      export default [lib === createRequire(import.meta.url)('./lib'), import.meta.filename, import.meta.resolve('./x y')]`,
    'all.js': "export * from './lib/index.js'",
  },
  'exports and imports in package.json': {
    'main.js': `import dual from 'dual'; import part from 'dual/parts/one'; import own from '#own/data' with { type: 'json' }
      import required from './required.cjs'; see(dual, part, own, required)
      await import('dual/parts/private/one').catch(({ code }) => see(code))`,
    'required.cjs': "module.exports = require('dual')",
    'data.json': '{ "__proto__": 1 }',
    'package.json': '{ "type": "module", "imports": { "#own/*": "./*.json" } }',
    'node_modules/dual/package.json': `{ "exports": { "./parts/*": ["./*.mjs"], "./parts/private/*": null,
      ".": { "browser": "./no.js", "node": { "import": "./one.mjs" }, "default": "./two.js" } } }`,
    'node_modules/dual/one.mjs': "export default 'imported'",
    'node_modules/dual/two.js': "module.exports = 'required'",
  },
  'other ways to name and to load a module': {
    'main.mjs': `import { createRequire } from 'module'; import plain from 'plain'; import alias from '#alias'
      import own from 'shop/own'; import steps from './steps.mjs'
      const load = createRequire(new URL('.', import.meta.url))
      see(plain, alias, own, await steps().next(), (await import(import.meta.resolve('plain'))).default)
      see(import.meta.resolve('fs'), load('./own.mjs').__esModule, Object.keys(load('./named.mjs')))
      try { load('./waits.mjs') } catch ({ code }) { see(code) }`,
    'package.json': '{ "name": "shop", "exports": { "./own": "./own.mjs" }, "imports": { "#alias": "plain" } }',
    'own.mjs': "export default 'own'",
    'named.mjs': 'export const seat = 1',
    'steps.mjs': 'export default async function* () { yield await 1 }',
    'waits.mjs': 'await 1',
    'node_modules/plain/package.json': '{ "exports": { "import": "./one.mjs" } }',
    'node_modules/plain/one.mjs': "export default 'plain'",
  },
  'servers that keep no process alive': {
    'main.mjs': `import net from 'net'; import { once } from 'events'
      const [address, controller] = [{ port: 0, host: '127.0.0.1' }, new AbortController()]
      const [unreferenced, aborted] = [{}, controller].map(({ signal }) => net.createServer().listen({ ...address, signal }))
      await Promise.all([unreferenced, aborted].map((server) => once(server, 'listening')))
      for (const call of [() => aborted.listen(address), () => net.createServer().listen(65_536, address.host)])
        try { call() } catch ({ code }) { see(code) }
      unreferenced.unref(); controller.abort()
      see(unreferenced.listening, aborted.listening)`,
  },
  'modules that fail': {
    'main.mjs': `for (const name of ['throws', 'throws', 'invalid', 'typo']) await import('./' + name + '.mjs').catch((error) => see(error.name))`,
    'throws.mjs': "see('runs'); throw new RangeError()",
    'invalid.mjs': 'export {',
    'typo.mjs': "import { cuont } from './count.mjs'",
    'count.mjs': 'export const count = 1',
  },
}
