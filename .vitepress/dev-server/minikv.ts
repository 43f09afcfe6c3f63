/**
 * The server side of `<MinikvChecks>`. It sends pages the results that `npm run minikv` saves, whether the reader ran
 * it in a terminal or with a page's button.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import type { Plugin } from 'vite'
import { fingerprintOfFiles, MINE, readSources } from '../../chapters/commands/minikv/folder.ts'
import { readResult } from '../../chapters/commands/minikv/results.ts'
import { CHECKPOINTS, STEPS } from '../../chapters/commands/minikv/steps.ts'
import { isSameOrigin, privateHeaders } from './loopback.ts'
import { type MinikvState, minikvAddress, minikvEvents } from './minikv-state.ts'

const IDS = [...new Set([...STEPS, ...CHECKPOINTS].map(({ id }) => id))]
const POLL_MS = 500
const STDERR_LENGTH_MAX = 2_000

/** Returns the Vite plugin. */
export function minikvChecks(root: string): Plugin {
  return {
    name: 'quorum:minikv-checks',
    apply: 'serve',
    configureServer(server) {
      const { hot } = server.environments.client
      const runs = new MinikvRuns(root, (state) => hot.send(minikvEvents.state, state))
      hot.on(minikvEvents.ask, (_content, client) => client.send(minikvEvents.state, runs.follow()))
      server.middlewares.use((request, response, next) => {
        if (!request.url?.startsWith(minikvAddress)) return next()
        runs.handle(request).then(([status, text]) => {
          response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8', ...privateHeaders }).end(text)
        }, next)
      })
      server.httpServer?.once('close', () => runs.close())
    },
  }
}

/** Runs one step's checks at a time, and publishes each change of the state. */
export class MinikvRuns {
  readonly #root: string
  readonly #publish: (state: MinikvState) => void
  #run: { readonly step: string; readonly child: ChildProcess } | undefined
  #timer: NodeJS.Timeout | undefined
  #published = ''

  constructor(root: string, publish: (state: MinikvState) => void) {
    this.#root = root
    this.#publish = publish
  }

  /** Returns the state, and from now on looks for changes. */
  follow(): MinikvState {
    this.#timer ??= setInterval(() => this.#refresh(), POLL_MS).unref()
    return this.#refresh()
  }

  /** Runs the checks that a request names, in place of any that are running. Resolves when they have ended. */
  async handle(request: IncomingMessage): Promise<readonly [status: number, text: string]> {
    if (!isSameOrigin(request)) return [403, 'only the book’s own pages may run the checks']
    if (request.method !== 'POST') return [405, 'the method must be POST']
    const step = IDS.find((id) => request.url === minikvAddress + id)
    if (step === undefined) return [404, 'there is no such step']
    this.#run?.child.kill()
    const args = [join(this.#root, 'chapters/commands/launch.mjs'), 'chapters/commands/minikv.ts', 'check', step]
    const child = spawn(process.execPath, args, { cwd: this.#root, stdio: ['ignore', 'ignore', 'pipe'] })
    this.#run = { step, child }
    this.#refresh()
    let stderr = ''
    child.stderr.setEncoding('utf8').on('data', (text) => {
      stderr = `${stderr}${text}`.slice(0, STDERR_LENGTH_MAX)
    })
    await new Promise((resolve, reject) => child.on('close', resolve).on('error', reject))
    if (this.#run?.child === child) this.#run = undefined
    this.#refresh()
    return [200, child.killed ? '' : stderr.trim()]
  }

  close(): void {
    clearInterval(this.#timer)
    this.#run?.child.kill()
  }

  #refresh(): MinikvState {
    const files = fingerprintOfFiles(readSources(join(this.#root, MINE)))
    const results = IDS.flatMap((id) => {
      const result = readResult(this.#root, id)
      if (result === undefined) return []
      const { files: checked, ...shown } = result
      return [[id, { ...shown, isCurrent: checked === files }] as const]
    })
    const state = { results: Object.fromEntries(results), running: this.#run?.step }
    const text = JSON.stringify(state)
    if (text !== this.#published) this.#publish(state)
    this.#published = text
    return state
  }
}
