/** Runs `npm run kv` in the test's process. It starts no program, opens no port and compiles nothing. */
import { createRequire } from 'node:module'
import { Socket } from 'node:net'
import { basename } from 'node:path'
import { expect, onTestFinished, vi } from 'vitest'
import { TcpTransport } from '#networking/transport/tcp.node'
import { dispatch } from '#operations/cli/dispatch.node'
import { KV_COMMANDS } from '#operations/cli/kv.node'
import { FakeProcess } from '../node/fake-process.ts'
import type { ScriptedResponse } from './scripted-nodes.ts'

export class KvProcess extends FakeProcess {
  /** A compiled program consists of the name of its source file and this text. */
  release = 'one'
  /** Responds to a request such as `PUT 127.0.0.1:8380/cluster/members/d BODY`. */
  respond: (request: string) => ScriptedResponse = () => 0
  readonly requests: string[] = []
  readonly listen = vi
    .spyOn(TcpTransport.prototype, 'listen')
    .mockImplementation(async (address) => ({ address, close: async () => {} }))

  constructor() {
    super()
    vi.spyOn(Socket.prototype, 'connect').mockImplementation(() => expect.fail('the command opened a real connection'))
    vi.stubGlobal('fetch', async (url: string, { method = 'GET', body = '' }: RequestInit) => {
      const request = `${method} ${url.replace('http://', '')} ${body}`.trim()
      this.requests.push(request)
      const response = this.respond(request)
      const [status, content] = typeof response === 'number' ? [response, {}] : response
      if (status === 0) throw new TypeError('fetch failed')
      return status === 204 ? new Response(null, { status }) : Response.json(content, { status })
    })
    const { cache, resolve } = createRequire(createRequire(import.meta.url).resolve('tsx'))
    const path = resolve('esbuild')
    const original = cache[path]
    const buildSync = ({ entryPoints: [file] }: { entryPoints: [string] }) => ({
      outputFiles: [{ contents: Buffer.from(`${basename(file)} ${this.release}`) }],
    })
    Object.assign(cache, { [path]: { loaded: true, exports: { buildSync } } })
    onTestFinished(() => {
      if (original === undefined) delete cache[path]
      else cache[path] = original
    })
  }

  /** Resolves with the command's exit code. */
  async run(...args: readonly string[]): Promise<unknown> {
    const code = await dispatch(KV_COMMANDS, args)
    return this.exitCodes.shift() ?? code
  }

  /** Runs a command with `--json`, and returns its exit code followed by the documents that it has printed. */
  async json(...args: readonly string[]) {
    return [await this.run(...args, '--json'), ...this.documents()]
  }

  /** Takes the JSON documents that were printed since the last call. */
  documents() {
    return this.stdout.splice(0).map((line) => JSON.parse(line))
  }
}
