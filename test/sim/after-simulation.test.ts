/** Code that runs after a simulation, in the same process, uses the real network. */
import { once } from 'node:events'
import { readFile } from 'node:fs/promises'
import { type AddressInfo, connect, createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout } from 'node:timers/promises'
import { simulate } from 'quorum/sim'
import { expect, onTestFinished, test } from 'vitest'
import { CALM } from './support.ts'

test('a real server answers after a simulated process has thrown in a nextTick callback', async () => {
  await simulate(CALM, (sim) => {
    sim.client('ada', async () => {
      await readFile(import.meta.filename) // after real work, the network stays closed to simulated processes
      process.on('uncaughtException', () => {})
      process.nextTick(() => expect.fail('handled by the listener'))
      await setTimeout(1)
    })
  })
  const server = createServer((socket) => socket.on('error', () => {}).once('data', () => socket.end('pong')))
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo // a TCP server's address has a port
  expect(await text(connect(port, '127.0.0.1').end('ping'))).toBe('pong')
})
