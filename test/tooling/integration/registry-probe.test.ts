/** The first install with the real npm, and a registry on loopback that has the book's only package. */
import { execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { dirname, join } from 'node:path'
import { describe, type TestContext, test } from 'vitest'
import { root } from '../../../chapters/commands/files/root.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const NOTICE = "The npm registry can't be reached"
const LESSONS = 'chapters/commands/lesson-packages/package.json'
const PING = /\/-\/ping/
const exhaustive = { tags: 'exhaustive' }

/** Returns a book that needs the package `a`, and a registry's handler for it. */
function freshCopy({ onTestFinished }: TestContext): { book: string; respond: RequestListener } {
  const book = temporaryFolder('registry')
  onTestFinished(() => rmSync(book, { recursive: true, maxRetries: 5 }))
  const write = (path: string, content: object) => {
    mkdirSync(dirname(join(book, path)), { recursive: true })
    writeFileSync(join(book, path), JSON.stringify(content))
  }
  for (const file of [
    'launch.mjs',
    'install.mjs',
    'require-node.mjs',
    'registry-probe.mjs',
    'terminal/stop-with-shell.mjs',
  ])
    cpSync(join(root, 'chapters/commands', file), join(book, 'chapters/commands', file))
  write('package/package.json', { name: 'a', version: '1.0.0' })
  execFileSync('tar', ['-czf', 'a.tgz', 'package'], { cwd: book })
  const tarball = readFileSync(join(book, 'a.tgz'))
  const integrity = `sha512-${createHash('sha512').update(tarball).digest('base64')}`
  const dependencies = { a: '1.0.0' }
  const locked = { version: '1.0.0', integrity } // without an address, as in the book's lock file
  write('package.json', { scripts: { start: 'node chapters/commands/launch.mjs script.mjs' }, dependencies })
  write('package-lock.json', { lockfileVersion: 3, packages: { '': { dependencies }, 'node_modules/a': locked } })
  write(LESSONS, {})
  writeFileSync(join(book, '.npmrc'), readFileSync(join(root, '.npmrc')))
  writeFileSync(join(book, 'script.mjs'), "console.log('ran')")
  const respond: RequestListener = ({ url = '', headers }, response) => {
    const dist = { tarball: `http://${headers.host}/a/-/a-1.0.0.tgz`, integrity }
    const metadata = { name: 'a', versions: { '1.0.0': { name: 'a', version: '1.0.0', dist } } }
    response.setHeader('cache-control', 'public, max-age=0')
    response.end(url.endsWith('.tgz') ? tarball : JSON.stringify(metadata))
  }
  return { book, respond }
}

async function serve({ onTestFinished }: TestContext, listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/` // a TCP server's address has a port
}

/** Runs `npm start` with only these of npm's settings. */
function start({ onTestFinished }: TestContext, book: string, settings: Readonly<Record<string, string>>) {
  const own = { cache: join(book, 'cache'), userconfig: join(book, 'user'), globalconfig: join(book, 'global') }
  const env = Object.fromEntries([
    ...Object.entries(process.env).filter(([name]) => !/^npm_|_proxy$/i.test(name)),
    ...Object.entries({ ...own, ...settings }).map(([name, value]) => [`npm_config_${name}`, value]),
  ])
  const child = spawn('npm', ['start', '--silent'], { cwd: book, env, detached: true })
  const output = { stdout: '', stderr: '' }
  child.stdout.on('data', (text) => (output.stdout += text))
  child.stderr.on('data', (text) => (output.stderr += text))
  const ended = once(child, 'close').then(([status]) => ({ status, ...output }))
  onTestFinished(async () => {
    if (child.exitCode === null && child.pid !== undefined) process.kill(-child.pid, 'SIGKILL')
    await ended
  })
  return { output, ended }
}

// Each test spends its time waiting for the first ping.
describe.concurrent('the first install', () => {
  test('says that the registry is unreachable, and succeeds once the link recovers', async (context) => {
    const { book, respond } = freshCopy(context)
    const registry = await serve(context, (request, response) => {
      if (output.stderr.includes(NOTICE)) respond(request, response)
      else request.socket.resetAndDestroy()
    })
    const retries = { fetch_retries: '200', fetch_retry_mintimeout: '500', fetch_retry_maxtimeout: '500' }
    const { output, ended } = start(context, book, { registry, ...retries })
    const stderr = context.expect.stringMatching(`${NOTICE} .*${registry}.*ECONNRESET`)
    context.expect(await ended).toEqual({ status: 0, stdout: 'ran\n', stderr })
  })

  test('says so if the link breaks after a ping that npm may cache', exhaustive, async (context) => {
    let pings = 0
    const registry = await serve(context, ({ url = '', socket }, response) => {
      if (!PING.test(url)) return
      if (++pings > 1) socket.resetAndDestroy()
      else response.setHeader('cache-control', 'public, max-age=600').end('{}')
    })
    const { book } = freshCopy(context)
    const { output } = start(context, book, { registry })
    await context.expect.poll(() => output.stderr, { timeout: 60_000 }).toContain(NOTICE)
    context.expect(readdirSync(join(book, 'cache/_logs')), 'a ping must leave npm’s logs').toHaveLength(2)
  })

  test('says so if the registry never responds', exhaustive, async (context) => {
    const registry = await serve(context, () => {})
    const { output } = start(context, freshCopy(context).book, { registry })
    await context.expect.poll(() => output.stderr, { timeout: 60_000 }).toContain(NOTICE)
  })

  test('waits in silence for a slow proxy that rejects the ping', exhaustive, async (context) => {
    const { book, respond } = freshCopy(context)
    const registry = await serve(context, (request) => request.socket.resetAndDestroy())
    let pings = 0
    let finishDownload = () => {}
    const proxy = await serve(context, (request, response) => {
      if (PING.test(request.url ?? '')) {
        response.writeHead(404).end()
        if (++pings === 2) finishDownload()
      } else if (pings < 2) finishDownload = () => respond(request, response)
      else respond(request, response)
    })
    const stderr = context.expect.stringMatching(/^Installing .*\n$/)
    context
      .expect(await start(context, book, { registry, proxy }).ended)
      .toEqual({ status: 0, stdout: 'ran\n', stderr })
  })

  test('needs no registry if the cache has every package', exhaustive, async (context) => {
    const { book, respond } = freshCopy(context)
    let isOnline = true
    const registry = await serve(context, (request, response) =>
      isOnline ? respond(request, response) : request.socket.resetAndDestroy(),
    )
    context.expect(await start(context, book, { registry, fetch_retries: '0' }).ended).toMatchObject({ status: 0 })
    rmSync(join(book, 'node_modules'), { recursive: true })
    isOnline = false
    const stderr = context.expect.stringMatching(/^Installing /)
    context
      .expect(await start(context, book, { registry, fetch_retries: '0' }).ended)
      .toEqual({ status: 0, stdout: 'ran\n', stderr })
  })
})
