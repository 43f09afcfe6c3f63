/**
 * A setup file for `npm run check -- --inspect`. It opens the inspector of the thread that runs the checks, on
 * loopback, and blocks until a debugger has attached. That happens before any of the reader's files is loaded.
 */
import { open, url, waitForDebugger } from 'node:inspector'
import { BroadcastChannel } from 'node:worker_threads'
import { inject } from 'vitest'
import { type CheckMessage, MESSAGE_CHANNEL } from './messages.ts'

declare module 'vitest' {
  interface ProvidedContext {
    /** The port on which to wait for a debugger, or 0 for any free port. If it is set, checks have no time limits. */
    inspectPort: number | undefined
  }
}

const port = inject('inspectPort')

// Vitest runs setup files again for each test file, and the inspector is already open then.
if (port !== undefined && url() === undefined) {
  open(port, '127.0.0.1')
  const address = url()
  if (address === undefined) {
    throw new Error(`cannot listen for a debugger on 127.0.0.1:${port}; choose another port with --inspect-port`)
  }
  const channel = new BroadcastChannel(MESSAGE_CHANNEL)
  channel.postMessage({ kind: 'waiting for debugger', url: address } satisfies CheckMessage)
  channel.close()
  waitForDebugger()
}
