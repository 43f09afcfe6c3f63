/**
 * A setup file that posts a copy of the reader's console output as soon as it is printed. Vitest sends console output
 * later, so it loses what a check prints before or inside an infinite loop. The report of such a run uses this copy.
 */
import { format, stripVTControlCharacters } from 'node:util'
import { BroadcastChannel } from 'node:worker_threads'
import { TestRunner } from 'vitest'
import { ConsoleOutput } from './console-output.ts'
import { type CheckMessage, MESSAGE_CHANNEL } from './messages.ts'
import { nameOf } from './names.ts'

/** Marks the console, because Vitest runs setup files again for each test file. */
const IS_COPIED = Symbol.for('checks: console output is copied')

function copyConsoleOutput(): void {
  const channel = new BroadcastChannel(MESSAGE_CHANNEL)
  channel.unref()
  const output = new ConsoleOutput()
  for (const method of ['log', 'info', 'debug', 'warn', 'error'] as const) {
    const print = console[method].bind(console)
    console[method] = (...values: unknown[]) => {
      const task = TestRunner.getCurrentTest()
      const check = task && nameOf(task)
      if (output.isCut(check)) return // otherwise Vitest would buffer a loop's output until memory runs out
      const text = stripVTControlCharacters(format(...values))
      output.add(check, text)
      channel.postMessage({ kind: 'printed', check, text } satisfies CheckMessage)
      print('%s', text)
    }
  }
}

if (!Reflect.has(console, IS_COPIED)) {
  Reflect.set(console, IS_COPIED, true)
  copyConsoleOutput()
}
