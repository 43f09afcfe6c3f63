/**
 * A thread that finds an endless loop in the reader's code. If the main thread keeps computing while the simulation's
 * time does not advance, this thread pauses it with the debugger, prints where it is, and ends the process.
 *
 * This file is JavaScript because the thread runs without the TypeScript loader.
 */
import { closeSync, writeSync } from 'node:fs'
import { Session } from 'node:inspector'
import { workerData as beats } from 'node:worker_threads'

const WORK_MS_MAX = 5_000
/** Between two runs, the book's code checks a history or writes a replay, which can take seconds. */
const CHECK_MS_MAX = 60_000
/** An endless loop that allocates would exhaust the heap before its time is up. */
const GROWTH_BYTES_MAX = 2 ** 30
const POLL_MS = 100
/** The main thread may be in the book's code when it pauses, so the watchdog samples it several times. */
const SAMPLES_MAX = 200
const FRAMES_MAX = 3

const workMs = () => (process.cpuUsage().user + process.cpuUsage().system) / 1_000
let last = { beats: -1, workMs: 0, bytes: 0 }

const poll = setInterval(() => {
  const workMsMax = Atomics.load(beats, 1) === 1 ? CHECK_MS_MAX : WORK_MS_MAX
  const now = { beats: Atomics.load(beats, 0), workMs: workMs(), bytes: process.memoryUsage.rss() }
  if (now.beats !== last.beats) last = now
  if (now.workMs - last.workMs <= workMsMax && now.bytes - last.bytes <= GROWTH_BYTES_MAX) return
  clearInterval(poll)
  setInterval(() => {}, POLL_MS) // a debugging session doesn't keep the thread alive
  interrupt()
}, POLL_MS)

function interrupt() {
  const session = new Session()
  const files = new Map()
  let samples = 0
  session.connectToMainThread()
  session.on('Debugger.scriptParsed', ({ params: { scriptId, url } }) => {
    if (url.endsWith('.ts') && !/solutions[\\/](?:\d|challenges[\\/](?!designs))|chapters[\\/]commands/.test(url))
      files.set(scriptId, url)
  })
  session.on('Debugger.paused', ({ params: { callFrames } }) => {
    const own = callFrames.map(({ location }) => location).filter(({ scriptId }) => files.has(scriptId))
    if (own.length === 0 && ++samples < SAMPLES_MAX)
      return session.post('Debugger.resume', () => session.post('Debugger.pause'))
    const places = own
      .slice(0, FRAMES_MAX)
      .map(({ scriptId, lineNumber }) => `    at ${files.get(scriptId).replace('file://', '')}:${lineNumber + 1}\n`)
    const advice = 'Time advances only while every node waits, as in `await node.sleep(10)`.'
    writeSync(
      1,
      `\n✗ a node is in an endless loop: it kept computing, and the simulated time did not advance\n${places.join('')}  ${advice}\n`,
    )
    closeSync(2) // or Node would announce that it is waiting for the debugger
    session.post('Runtime.evaluate', { expression: 'process.exit(1)' })
  })
  session.post('Debugger.enable', () => session.post('Debugger.pause'))
}
