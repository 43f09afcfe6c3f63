/**
 * Finds out where a program's exceptions are thrown. A program that catches one often prints only its message, so the
 * harness watches a run with V8's debugger. That is slow, and is done only for a run that is reported.
 */
import { Session } from 'node:inspector'
import { sep } from 'node:path'
import type { Place } from '#minikv-checks/report'

/** Each exception takes about a millisecond to observe. */
const PAUSES_MAX = 3_000
/** The simulator's frames come before the program's. */
const FRAMES_MAX = 40

/** Receives the stack of an exception, which starts with its name and message. */
type Listener = (stack: string) => void

/** Passes exceptions on to the listener of the current run. */
class ExceptionWatch {
  #listener: Listener | undefined

  /** Replaces the listener. It is never called outside `watchingExceptions`. */
  listen(listener: Listener | undefined): void {
    this.#listener = listener
  }

  report(stack: string): void {
    this.#listener?.(stack)
  }
}

/** V8's debugger watches the whole thread, which performs one run at a time. */
export const exceptionWatch: ExceptionWatch = new ExceptionWatch()

/**
 * Calls `run`. In its recording, the output that quotes an exception has that exception's place. Don't use it in a process
 * that a debugger will attach to: Node would still count this session's last pause, and never continue.
 */
export async function watchingExceptions<T>(run: () => Promise<T>): Promise<T> {
  const [session, { stackTraceLimit }] = [new Session(), Error]
  let pauses = 0
  session.connect()
  session.on('Debugger.paused', ({ params }) => {
    const { subtype, description } = Object(params.data)
    if (subtype === 'error') exceptionWatch.report(description)
    if (++pauses === PAUSES_MAX) session.post('Debugger.setPauseOnExceptions', { state: 'none' })
    session.post('Debugger.resume')
  })
  session.post('Debugger.enable')
  session.post('Debugger.setPauseOnExceptions', { state: 'all' })
  exceptionWatch.listen(undefined) // it belongs to an earlier run
  Error.stackTraceLimit = FRAMES_MAX
  try {
    return await run()
  } finally {
    Error.stackTraceLimit = stackTraceLimit
    session.disconnect()
  }
}

/** Returns the frames of a stack that are in the program's folder, the innermost first. */
export function placesIn(stack: string, folder: string): readonly Place[] {
  return stack.split('\n').flatMap((frame) => {
    const inFolder = /^\s+at /.test(frame) ? frame.split(folder + sep)[1] : undefined
    const [, file, line] = /^(.+):(\d+):\d+\)?(?: \{)?$/.exec(inFolder ?? '') ?? []
    return file === undefined ? [] : [{ file: file.replaceAll(sep, '/'), line: Number(line) }]
  })
}

/** If the error is an `'error'` event without a listener, returns the class of its emitter, as Node prints it. */
export function emitterOf(error: unknown): string | undefined {
  const keys = Object.getOwnPropertySymbols(Object(error))
  const key = keys.find(({ description }) => description === 'kEnhanceStackBeforeInspector')
  if (key === undefined) return undefined
  return /Emitted 'error' event on (\S+) instance/.exec(Object(error)[key]())?.[1] ?? 'EventEmitter'
}
