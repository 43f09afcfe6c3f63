/** How the supervisor handles a program's exit, tested with a virtual clock. */
import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import {
  FULL_MS,
  type ProgramExit,
  RESTART_MS,
  type Running,
  STOP_MS_MAX,
  Supervisor,
} from '#operations/local-cluster/supervisor'
import { endFrom } from '#operations/local-cluster/supervisor-process.node'

/** Supervises a fake program that exits when the test calls `end`, and records what happens. */
async function supervise(clock = new VirtualClock()) {
  const events: string[] = []
  let end: (exit: ProgramExit) => void = () => {}
  const supervisor = new Supervisor({
    clock,
    start: (onEnd): Running => {
      events.push(`started at ${clock.now()}`)
      end = onEnd
      return {
        stop: () => events.push(`asked to stop at ${clock.now()}`),
        kill: () => {
          events.push(`killed at ${clock.now()}`)
          onEnd({ kind: 'killed', signal: 'SIGKILL' })
        },
      }
    },
    onEnd: (exit) => events.push(exit.kind),
  })
  await clock.advance(0)
  return { clock, notes: events, supervisor, end: (exit: ProgramExit) => end(exit) }
}

test.each<ProgramExit>([{ kind: 'killed', signal: 'SIGKILL' }, { kind: 'stopped' }])(
  'a program is restarted a second after it was $kind',
  async (exit) => {
    const { clock, notes: events, end } = await supervise()
    end(exit)
    await clock.advance(RESTART_MS - 1)
    expect(events).toEqual(['started at 0', exit.kind])
    await clock.advance(1)
    expect(events.at(-1)).toBe(`started at ${RESTART_MS}`)
    end(exit)
    await clock.runUntilIdle()
    expect(events.at(-1)).toBe(`started at ${2 * RESTART_MS}`)
  },
)

test('a program that exited because its disk is full is restarted every few seconds', async () => {
  const { clock, notes: events, end } = await supervise()
  for (const at of [FULL_MS, 2 * FULL_MS]) {
    end({ kind: 'full', reason: 'the disk is full' })
    await clock.runUntilIdle()
    expect(events.at(-1)).toBe(`started at ${at}`)
  }
})

test('a program that exits with an error is not restarted', async () => {
  const { clock, notes: events, end, supervisor } = await supervise()
  end({ kind: 'failed', code: 5, reason: 'the disk is broken' })
  await clock.runUntilIdle()
  expect(events).toEqual(['started at 0', 'failed'])
  await supervisor.stop()
})

test('stop resolves once the program has exited, and the program is not restarted', async () => {
  const { clock, notes: events, end, supervisor } = await supervise()
  const stopped = [supervisor.stop(), supervisor.stop()]
  await clock.advance(0)
  end({ kind: 'stopped' })
  await Promise.all(stopped)
  await clock.runUntilIdle()
  expect(events).toEqual(['started at 0', 'asked to stop at 0'])
})

test('a program that does not stop is killed', async () => {
  const { clock, notes: events, supervisor } = await supervise()
  const stopped = supervisor.stop()
  await clock.runUntilIdle()
  await stopped
  expect(events).toEqual(['started at 0', 'asked to stop at 0', `killed at ${STOP_MS_MAX}`])
})

test('kill ends a program at once, even after stop was called', async () => {
  const { clock, notes: events, supervisor } = await supervise()
  const stopped = supervisor.stop()
  await supervisor.kill()
  await stopped
  expect(events.at(-1)).toBe('killed at 0')
  await clock.advance(0)
  expect(clock.pending, 'no timer is left').toBe(0)
})

test('a pending restart is cancelled by stop', async () => {
  const { clock, notes: events, end, supervisor } = await supervise()
  end({ kind: 'killed', signal: 'SIGKILL' })
  await clock.advance(0)
  await supervisor.stop()
  await clock.runUntilIdle()
  expect(events).toEqual(['started at 0', 'killed'])
})

test('on Windows, which has no signals, exit code 1 without error output means that the process was killed', () => {
  const ended = { code: 1, signal: null, stderr: '', isFull: false }
  expect(endFrom(ended, 'win32')).toEqual({ kind: 'killed', signal: 'exit code 1' })
  const warning = '(node:7) Warning: the variable is ignored\n(Use `node --trace-warnings ...` to show where)'
  expect(endFrom({ ...ended, stderr: warning }, 'win32')).toMatchObject({ kind: 'killed' })
  expect(endFrom({ ...ended, stderr: `${warning}\nTypeError: …` }, 'win32')).toMatchObject({ kind: 'failed' })
  expect(endFrom({ ...ended, stderr: 'TypeError: …' }, 'win32')).toMatchObject({ kind: 'failed', code: 1 })
  expect(endFrom({ ...ended, code: 0 }, 'win32')).toEqual({ kind: 'stopped' })
  expect(endFrom(ended, 'linux')).toMatchObject({ kind: 'failed', code: 1 })
})
