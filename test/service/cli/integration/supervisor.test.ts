/** How the supervisor classifies the exit of a real process. */
import { expect, test } from 'vitest'
import type { ProgramExit } from '#operations/local-cluster/supervisor'
import { startProcess } from '#operations/local-cluster/supervisor-process.node'

/** Runs a program until it exits. `onMessage` is called with its pid when it sends a message. */
function endOf(source: string, onMessage: (pid: number) => void = () => {}): Promise<ProgramExit> {
  return new Promise((resolve) => {
    const { pid = 0 } = startProcess({
      args: ['-'],
      source: new TextEncoder().encode(source),
      onMessage: () => onMessage(pid),
      onEnd: resolve,
    })
  })
}

test('a real process’s exit is classified, with its last error output as the reason', async () => {
  expect(await endOf('')).toEqual({ kind: 'stopped' })
  expect(await endOf("console.error('the disk is full'); process.exitCode = 5")).toEqual({
    kind: 'failed',
    code: 5,
    reason: 'the disk is full',
  })
  const isFull = "console.error('no space'); process.send('waits for room'); process.exit(5)"
  expect(await endOf(isFull)).toEqual({ kind: 'full', reason: 'no space' })
  const waits = "process.on('message', () => {}); process.send('ready')"
  const signal = process.platform === 'win32' ? 'exit code 1' : 'SIGKILL'
  expect(await endOf(waits, (pid) => process.kill(pid, 'SIGKILL'))).toEqual({ kind: 'killed', signal })
})
