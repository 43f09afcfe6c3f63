/**
 * A thread that finds an endless loop in the program. If the main thread keeps computing or allocating while the simulation
 * does not advance, this thread pauses it with the debugger, and reports where it is.
 */
import { writeSync } from 'node:fs'
import { Session } from 'node:inspector'
import { workerData } from 'node:worker_threads'
import { jsonLine, MESSAGE_DESCRIPTOR, type WorkerMessage } from '#minikv-checks/workers/messages'

const WORK_MS_MAX = 1_500
const GROWTH_BYTES_MAX = 2 ** 29
const POLL_MS = 50
/** The main thread may be in Node's code when it pauses, so the watchdog samples it several times. */
const SAMPLES_MAX = 50
/** The checks' own code, such as the search for a linearization, may compute for this many times as long. */
const ROUNDS_MAX = 20
/** How the simulator names a file that has a source map. */
const MAPPED = 'sim-mapped-'

/** The number of beats, the current seed, and 1 during a job. */
const pulse: Uint32Array = workerData
const measure = () => ({
  beats: Atomics.load(pulse, 0),
  workMs: process.cpuUsage().user / 1_000,
  bytes: process.memoryUsage.rss(),
})

function watch(): void {
  let last = measure()
  let rounds = 0
  setInterval(() => {
    const now = measure()
    if (now.beats !== last.beats || Atomics.load(pulse, 2) === 0) [last, rounds] = [now, 0]
    if (now.workMs - last.workMs <= WORK_MS_MAX && now.bytes - last.bytes <= GROWTH_BYTES_MAX) return
    last = now
    // A pause is costly. If it counted as work, each round would start the next, and the main thread would never finish.
    sample(now.beats, ++rounds >= ROUNDS_MAX, () => {
      last = { ...measure(), beats: last.beats }
    })
  }, POLL_MS)
}

function sample(beats: number, isFinal: boolean, onPause: () => void): void {
  const session = new Session()
  const files = new Map<string, string>()
  let samples = 0
  session.connectToMainThread()
  session.on('Debugger.scriptParsed', ({ params: { scriptId, url } }) => {
    if (url.startsWith(MAPPED)) files.set(scriptId, decodeURIComponent(url.slice(MAPPED.length)))
  })
  session.on('Debugger.paused', ({ params: { callFrames } }) => {
    onPause()
    if (Atomics.load(pulse, 0) !== beats) return session.disconnect()
    const stack = callFrames.flatMap(({ location: { scriptId, lineNumber, columnNumber = 0 } }) => {
      const file = files.get(scriptId)
      return file === undefined ? [] : [{ file, line: lineNumber - 1, column: columnNumber }] // a wrapper takes the first line
    })
    if (stack.length === 0 && ++samples < SAMPLES_MAX)
      return session.post('Debugger.resume', () => session.post('Debugger.pause'))
    if (stack.length === 0 && !isFinal) return session.disconnect()
    const message: WorkerMessage = { kind: 'loop', seed: Atomics.load(pulse, 1), stack }
    try {
      writeSync(MESSAGE_DESCRIPTOR, `\n${jsonLine(message)}`)
    } finally {
      process.kill(process.pid, 'SIGKILL') // even if no parent is left to read the message
    }
  })
  session.post('Debugger.enable', () => session.post('Debugger.pause'))
}

watch()
