/**
 * Drives Debian's Firefox and WebKit, which Playwright cannot: it needs its own patched builds. Firefox speaks WebDriver
 * BiDi itself, so it needs no geckodriver. WebKit's driver speaks classic WebDriver, and needs an X display.
 */
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { setTimeout as sleep } from 'node:timers/promises'
import { WebSocket } from 'ws'
import { ephemeralPort } from '../harness/ephemeral-ports.ts'
import { launchBrowser } from './browser.ts'

type Action =
  | { readonly type: 'keyDown' | 'keyUp'; readonly value: string }
  | { readonly type: 'pointerMove'; readonly x: number; readonly y: number }
  | { readonly type: 'pointerDown' | 'pointerUp'; readonly button: number }

/** A sequence of input events from one device. */
export interface Actions {
  readonly type: 'key' | 'pointer'
  readonly id: string
  readonly actions: readonly Action[]
}

/** A browser with one tab. */
export interface DrivenBrowser {
  goto(url: string): Promise<unknown>
  /** Evaluates an expression in the page. Its value, or its promise's, must be a string, a number or a boolean. */
  evaluate(expression: string): Promise<unknown>
  /** Sends real input events. Both protocols use the same format for an action sequence. */
  perform(sequence: Actions): Promise<unknown>
  /** Returns the viewport as a PNG in base64. */
  screenshot(): Promise<string>
  close(): Promise<void>
}

/** A laptop's window, in which the editor is beside the text. */
export const WINDOW = { width: 1366, height: 900 } as const
const SCRIPT_MS_MAX = 240_000

/** WebDriver's codes for special keys. */
export const Key = { control: '\uE009', enter: '\uE007', escape: '\uE00C', end: '\uE010' } as const

/** Returns the actions that type the text, while holding down the modifier if there is one. */
export function typing(text: string, modifier?: string): Actions {
  const down = (value: string): Action => ({ type: 'keyDown', value })
  const up = (value: string): Action => ({ type: 'keyUp', value })
  const presses = [...text].flatMap((key) => [down(key), up(key)])
  const actions = modifier === undefined ? presses : [down(modifier), ...presses, up(modifier)]
  return { type: 'key', id: 'keyboard', actions }
}

/** Returns the actions that click at a position in the viewport. */
export function clicking(x: number, y: number): Actions {
  const move: Action = { type: 'pointerMove', x: Math.round(x), y: Math.round(y) }
  const actions: readonly Action[] = [move, { type: 'pointerDown', button: 0 }, { type: 'pointerUp', button: 0 }]
  return { type: 'pointer', id: 'mouse', actions }
}

/** Starts `firefox-esr`, or the program that `FIREFOX` names, with an empty profile. */
export function launchFirefox(): Promise<DrivenBrowser> {
  return withProcesses(async (start, home) => {
    const flags = ['--headless', '--no-remote', '--profile', home, '--remote-debugging-port', '0']
    const firefox = await start(process.env.FIREFOX ?? 'firefox-esr', flags)
    const address = await firstMatch(firefox, firefox.stderr, /BiDi listening on (ws:\S+)/)
    const socket = new WebSocket(`${address}/session`)
    await once(socket, 'open')
    const call = bidiClient(socket)
    await call('session.new', { capabilities: {} })
    const { context } = await call<{ context: string }>('browsingContext.create', { type: 'tab' })
    await call('browsingContext.setViewport', { context, viewport: WINDOW })
    return {
      goto: (url) => call('browsingContext.navigate', { context, url, wait: 'complete' }),
      async evaluate(expression) {
        type Evaluation = { result?: { value?: unknown }; exceptionDetails?: { text: string } }
        const request = { expression, target: { context }, awaitPromise: true }
        const { result, exceptionDetails } = await call<Evaluation>('script.evaluate', request)
        if (exceptionDetails !== undefined) throw new Error(exceptionDetails.text)
        return result?.value
      },
      perform: (sequence) => call('input.performActions', { context, actions: [sequence] }),
      screenshot: async () => (await call<{ data: string }>('browsingContext.captureScreenshot', { context })).data,
      close: async () => socket.terminate(),
    }
  })
}

/** Starts WebKitGTK's MiniBrowser through `WebKitWebDriver`, on a virtual display. */
export function launchWebKit(): Promise<DrivenBrowser> {
  return withProcesses(async (start) => {
    const xvfb = await start('Xvfb', [
      '-displayfd',
      '1',
      '-screen',
      '0',
      `${WINDOW.width}x${WINDOW.height}x24`,
      '-nolisten',
      'tcp',
    ])
    const display = await firstMatch(xvfb, xvfb.stdout, /^(\d+)\n/)
    const port = await ephemeralPort()
    await start('WebKitWebDriver', [`--port=${port}`, '--host=127.0.0.1'], { DISPLAY: `:${display}` })
    const call = async <Value>(method: string, path: string, body?: object): Promise<Value> => {
      const response = await fetch(`http://127.0.0.1:${port}${path}`, {
        method,
        body: body ? JSON.stringify(body) : null,
      })
      const { value } = (await response.json()) as { value: Value } // every WebDriver response has this shape
      if (!response.ok) throw new Error(`${method} ${path} failed: ${JSON.stringify(value)}`)
      return value
    }
    await retry(() => call('GET', '/status')) // the driver prints nothing when it listens
    const capabilities = { alwaysMatch: { timeouts: { script: SCRIPT_MS_MAX } } }
    const { sessionId } = await call<{ sessionId: string }>('POST', '/session', { capabilities })
    const session = `/session/${sessionId}`
    await call('POST', `${session}/window/rect`, WINDOW)
    return {
      goto: (url) => call('POST', `${session}/url`, { url }),
      evaluate: (expression) => call('POST', `${session}/execute/sync`, { script: `return ${expression}`, args: [] }),
      perform: (sequence) => call('POST', `${session}/actions`, { actions: [sequence] }),
      screenshot: () => call('GET', `${session}/screenshot`),
      close: () => call('DELETE', session),
    }
  })
}

/** Starts Chromium with the same interface, for comparisons. Playwright drives it, but only as far as they need. */
export async function launchChromium(): Promise<DrivenBrowser> {
  const browser = await launchBrowser()
  const page = await browser.newPage({ viewport: WINDOW })
  const keyOf = (code: string) => (code === Key.control ? 'Control' : code)
  return {
    goto: (url) => page.goto(url),
    evaluate: (expression) => page.evaluate(expression),
    async perform({ actions }) {
      for (const action of actions) {
        if (action.type === 'pointerMove') await page.mouse.move(action.x, action.y)
        else if (action.type === 'pointerDown') await page.mouse.down()
        else if (action.type === 'pointerUp') await page.mouse.up()
        else if (action.type === 'keyDown') await page.keyboard.down(keyOf(action.value))
        else if (action.type === 'keyUp') await page.keyboard.up(keyOf(action.value))
      }
    },
    screenshot: async () => (await page.screenshot()).toString('base64'),
    close: () => browser.close(),
  }
}

type Start = (program: string, args: readonly string[], env?: NodeJS.ProcessEnv) => Promise<ChildProcess>

/** Gives `launch` a temporary home folder. Stops its processes when the browser is closed, or if the launch fails. */
async function withProcesses(launch: (start: Start, home: string) => Promise<DrivenBrowser>): Promise<DrivenBrowser> {
  const home = mkdtempSync(join(tmpdir(), 'quorum-browser-'))
  const children: ChildProcess[] = []
  const start: Start = async (program, args, env) => {
    const child = spawn(program, args, { env: { ...process.env, HOME: home, ...env } })
    await once(child, 'spawn')
    children.unshift(child)
    child.stdout.resume()
    child.stderr.resume()
    return child
  }
  const stop = async () => {
    for (const child of children) if (child.kill()) await once(child, 'exit')
    rmSync(home, { recursive: true, force: true, maxRetries: 10 })
  }
  try {
    const browser = await launch(start, home)
    return { ...browser, close: () => browser.close().finally(stop) }
  } catch (error) {
    await stop()
    throw error
  }
}

/** Repeats the call until it succeeds, for about 30 seconds. `vi.waitFor` would fail in a benchmark. */
async function retry(call: () => Promise<unknown>, attemptsLeft = 300): Promise<void> {
  try {
    await call()
  } catch (error) {
    if (attemptsLeft === 0) throw error
    await sleep(100)
    await retry(call, attemptsLeft - 1)
  }
}

/** Resolves with the pattern's first group once the process has printed it. */
function firstMatch(child: ChildProcess, stream: Readable | null, pattern: RegExp): Promise<string> {
  return new Promise((resolve, reject) => {
    let output = ''
    stream?.on('data', (chunk: Buffer) => {
      output += chunk.toString()
      const found = pattern.exec(output)?.[1]
      if (found !== undefined) resolve(found)
    })
    child.once('exit', () => reject(new Error(`${child.spawnfile} exited during start-up: ${output}`)))
  })
}

/** Returns a function that sends a BiDi command and resolves with its result. */
function bidiClient(socket: WebSocket): <Result>(method: string, params: object) => Promise<Result> {
  let lastId = 0
  return (method, params) =>
    new Promise((resolve, reject) => {
      const id = ++lastId
      const onMessage = (data: Buffer) => {
        const reply = JSON.parse(data.toString())
        if (reply.id !== id) return
        socket.off('message', onMessage)
        if (reply.type === 'error') reject(new Error(`${method} failed: ${reply.message}`))
        else resolve(reply.result)
      }
      socket.on('message', onMessage)
      socket.send(JSON.stringify({ id, method, params }))
    })
}
