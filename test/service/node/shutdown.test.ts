/** A node shuts down in a fixed order, and before its supervisor's timeout. */
import { expect, test } from 'vitest'
import { EXIT_DELAY_MS_MAX } from '#key-value-service/process/lock-socket.node'
import { nodeShutdown, shutdownWarnings } from '#key-value-service/process/shutdown'
import { VirtualClock } from '#message-passing/virtual-clock'
import { STOP_MS_MAX } from '#operations/local-cluster/supervisor'
import { observe } from '../../harness/observe.ts'

test('shutdown answers clients before it transfers leadership, and stops the node last, even if every step hangs', async () => {
  const clock = new VirtualClock()
  const log: string[] = []
  const never = (name: string) => () => {
    log.push(name)
    return new Promise(() => {})
  }
  const clients = { refuse: never('refuse'), answer: never('answer'), finish: never('finish'), close: never('close') }
  const stop = { ...clients, handOver: never('hand over'), end: never('end') }
  const shutdown = nodeShutdown(clock, stop)
  expect(shutdown.msMax + EXIT_DELAY_MS_MAX, 'after this the supervisor kills it').toBeLessThan(STOP_MS_MAX)
  expect(STOP_MS_MAX, "systemd's TimeoutStopSec").toBeLessThan(10_000)
  const ends = observe(shutdown.begin())
  await clock.advance(shutdown.msMax)
  expect(log).toEqual(['refuse', 'answer', 'hand over', 'finish', 'close', 'end'])
  expect(shutdownWarnings('a', ends.value ?? [])[5]).toBe('a has stopped, but could not end: no answer within 20 ms')
})

test('a failing step does not prevent the later steps', async () => {
  const succeeds = async () => {}
  const fails = () => Promise.reject(new Error('the address is gone'))
  const clock = new VirtualClock()
  const later = { answer: succeeds, handOver: succeeds, finish: succeeds, close: succeeds, end: succeeds }
  const ends = await nodeShutdown(clock, { refuse: fails, ...later }).begin()
  expect(shutdownWarnings('a', ends)).toEqual(['a has stopped, but could not refuse connections: the address is gone'])
  expect(clock.pending).toBe(0)
})
