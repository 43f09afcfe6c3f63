/**
 * Finds out why an install is slow. npm retries every package in silence, so without a network it takes minutes to
 * fail. This file is JavaScript because it runs before the TypeScript loader is installed.
 */
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'

/** A reader learns of a lost connection after at most the sum of these two. */
const PROBE_INTERVAL_MS = 8_000
const PROBE_TIMEOUT_MS = 18_000
const TICK_MS = 1_000
/** If the ticks fall this far behind, the machine was paused, and a timeout says nothing about the registry. */
const PAUSE_MS_MIN = 3_000
/** npm's own timeout comes first, because its error names the registry. It doesn't cover a name lookup. */
const PING_FLAGS = ['--json', '--fetch-retries=0', '--fetch-timeout=12000', '--loglevel=error']
/** The registry has answered, although it has no route for a ping or wants a login, or npm is set to work offline. */
const HARMLESS_CODE = /^(?:E4\d\d|ENOTCACHED)$/

/**
 * Pings the registry until `signal` aborts, and prints a notice after the first failure. It leaves the install running,
 * because the link may recover, and npm's cache may have every package.
 */
export async function reportUnreachableRegistry({ cwd, env, signal }) {
  for (let count = 1; await sleep(PROBE_INTERVAL_MS, true, { signal }).catch(() => false); count++) {
    const startMs = performance.now()
    let awakeMs = 0
    const ticks = setInterval(() => (awakeMs += TICK_MS), TICK_MS)
    const problem = await ping(join(cwd, `ping-${count}`), { cwd, env, signal })
    clearInterval(ticks)
    const wasPaused = performance.now() - startMs > awakeMs + PAUSE_MS_MIN
    if (problem === undefined || wasPaused || signal.aborted) continue
    const overSpinner = process.stderr.isTTY ? '\r' : ''
    return console.error(`${overSpinner}The npm registry can't be reached (${problem}).
Check your connection, and npm's settings registry and proxy.
npm retries for some minutes, and then falls back on its cache. Ctrl+C stops it.`)
  }
}

/**
 * Resolves with what went wrong, if anything. npm sends the ping, so its registry, proxy and certificates apply. `cache`
 * must be a new folder, so that npm can't answer a failed ping with an earlier response.
 */
function ping(cache, options) {
  const args = [options.env.npm_execpath, 'ping', ...PING_FLAGS, `--cache=${cache}`, `--logs-dir=${cache}`]
  return new Promise((resolve) => {
    execFile(process.execPath, args, { ...options, timeout: PROBE_TIMEOUT_MS }, (failure, stdout) => {
      if (failure?.killed) return resolve(`no response within ${PROBE_TIMEOUT_MS / 1_000} s`)
      const { code, summary } = errorIn(stdout) ?? {}
      resolve(
        code === undefined || HARMLESS_CODE.test(code)
          ? undefined
          : (summary?.trim().replace(/^FetchError: /, '') ?? code),
      )
    })
  })
}

function errorIn(json) {
  try {
    return JSON.parse(json).error
  } catch {
    return undefined // npm failed before it sent the ping, which says nothing about the registry
  }
}
