/** Reads single keys from the terminal, and keeps the shell's job control working. */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'

const CTRL_C = '\u0003'
const CTRL_Z = '\u001A'
/** A shell sends no signal when it moves a running job to the foreground. */
const POLL_MS = 500
const HAS_JOB_CONTROL = process.platform !== 'win32'

/**
 * Reports each key that is pressed while this process is in the foreground, until the returned function is called. Ctrl+C
 * is reported as `q`. Pasted text and an arrow key arrive as several characters, and are ignored.
 */
export function readKeys(onKey: (key: string) => void): () => void {
  const { stdin } = process
  let isReading = false
  const acquire = () => {
    if (isReading || isInBackground()) return
    isReading = true
    stdin.setRawMode(true).setEncoding('utf8').on('data', onData).resume()
  }
  const release = () => {
    if (isReading) stdin.off('data', onData).setRawMode(false).pause()
    isReading = false
  }
  const onData = (typed: string) => {
    if (typed === CTRL_Z && HAS_JOB_CONTROL) {
      release()
      process.kill(0, 'SIGTSTP') // the whole job, as the terminal does outside raw mode
    } else if (typed.includes(CTRL_C)) onKey('q')
    else if (typed.length === 1) onKey(typed)
  }
  const timer = setInterval(acquire, POLL_MS)
  acquire()
  return () => {
    clearInterval(timer)
    release()
  }
}

/** Whether a reader can press keys, and see the output in a terminal. */
export function isInteractive(): boolean {
  return process.stdin.isTTY === true && process.stdout.isTTY === true
}

/** The terminal stops a background job that reads from it, or changes its mode. */
function isInBackground(): boolean {
  if (!HAS_JOB_CONTROL) return false
  const [own, foreground = 0] = processGroups().map(Number)
  return foreground > 0 && own !== foreground
}

/** Returns the process group of this process, and the one that has its terminal. */
function processGroups(): readonly (string | undefined)[] {
  if (existsSync('/proc/self/stat')) {
    const [, , own, , , foreground] = readFileSync('/proc/self/stat', 'utf8')
      .replace(/^.*\) /s, '')
      .split(' ')
    return [own, foreground]
  }
  // macOS has no /proc. Windows has no job control, so it never gets here.
  const { stdout } = spawnSync('ps', ['-o', 'pgid=', '-o', 'tpgid=', '-p', `${process.pid}`], { encoding: 'utf8' })
  return stdout?.trim().split(/\s+/) ?? []
}
