/** The child processes in which a node looks up host names. The children are fakes, so no name is resolved. */
import dns from 'node:dns'
import { syncBuiltinESMExports } from 'node:module'
import { expect, test, vi } from 'vitest'
import { createNodeLookup } from '#key-value-service/lookup-process.node'
import { sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'
import { HostLookup } from '#networking/transport/host-lookup'
import { virtualTimeouts } from '../http/virtual-timeouts.ts'
import { FakeProcess } from './fake-process.ts'

const found = (address: string) => ({ addresses: [{ address, family: 4 }] })

test('a name is resolved again for each connection, by a helper that exits after ten idle seconds', async () => {
  const { children, clock } = new FakeProcess()
  vi.spyOn(dns.promises, 'lookup').mockRejectedValue(new Error('a lookup in the node’s own process'))
  syncBuiltinESMExports()
  const timeouts = virtualTimeouts()
  const [lookup, onFound] = [createNodeLookup(), vi.fn()]
  for (const serial of [1, 2]) {
    lookup('b.test', {}, onFound)
    await clock.advance(0)
    children[0]?.send([serial, found(`127.0.0.${serial}`)])
    await clock.advance(0)
    expect(onFound).toHaveBeenLastCalledWith(null, `127.0.0.${serial}`, 4)
    await timeouts.advance(9_999)
  }
  expect(children[0]?.received).not.toContain('SIGKILL')
  await timeouts.advance(1)
  expect(children[0]?.received).toContain('SIGKILL')

  lookup('b.test', {}, onFound)
  await clock.advance(499)
  expect(children, 'a new helper').toHaveLength(2)
  await clock.advance(1)
  expect(children[2]?.argv, 'a child that repeats the lookup').toContainEqual(expect.stringContaining('b.test'))
})

test('a slow name is looked up in child processes until it resolves quickly again', async () => {
  const clock = new VirtualClock()
  const calls: string[] = []
  let delayMs = 0
  const resolver = (name: string) => async () => {
    calls.push(name)
    await sleep(clock, delayMs)
    return found('127.0.0.1')
  }
  const hosts = new HostLookup(clock, { queued: resolver('queue'), isolated: resolver('child') })
  for (delayMs of [5_000, 5_000, 1, 1]) await Promise.all([hosts.lookup('b.test'), clock.runUntilIdle()])
  expect(calls).toEqual(['queue', 'child', 'child', 'child', 'queue'])
})
