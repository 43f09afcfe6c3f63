/**
 * A program for `CheckRunner` that runs `linked-checks.ts` in a thread. The main thread relays messages and reports the
 * CPU time, even during an infinite loop.
 *
 * This file is JavaScript because it runs before the TypeScript loader.
 */
import { isMainThread, Worker } from 'node:worker_threads'

const PULSE_MS = 250

if (isMainThread) {
  const worker = new Worker(new URL(import.meta.url))
  worker.on('message', (message) => process.send(message))
  worker.on('exit', (code) => process.exit(code)) // the pulses would otherwise continue, and the run would look idle
  process.on('message', (request) => worker.postMessage(request))
  process.on('disconnect', () => process.exit())
  setInterval(() => {
    const { user, system } = process.cpuUsage()
    process.send({ kind: 'pulse', workMs: (user + system) / 1_000 })
  }, PULSE_MS)
} else {
  await Promise.all([import('vite'), import('sucrase'), import('fast-check')]) // they load faster without tsx
  const { register } = await import('tsx/esm/api')
  register()
  await import('./linked-checks.ts')
}
