import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import type { Credentials } from '#key-value-service/client/credentials.node'
import type { Address } from '#networking/transport'
import { createAuthority, sign } from '#operations/deployment/certificate-authority.node'
import { VirtualUser } from '#operations/load/virtual-user.node'

/** Starts a fake node that replies with the result of `answer`. Resolves with its address and received commands. */
async function node(answer: (words: readonly string[]) => string | undefined) {
  const received: string[] = []
  const server = createServer((socket) => {
    socket.on('data', (bytes) => {
      const words = String(bytes)
        .split('\r\n')
        .filter((_, line) => line > 0 && line % 2 === 0)
      received.push(words.join(' '))
      const reply = answer(words)
      if (reply === undefined) socket.destroy()
      else socket.write(`${reply}\r\n`)
    })
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  // A TCP server's address is an object.
  return { received, address: { host: '127.0.0.1', port: (server.address() as AddressInfo).port } }
}

function callerOf(addresses: readonly Address[], pass?: Credentials) {
  const caller = new VirtualUser(addresses, pass)
  onTestFinished(() => caller.close())
  return caller
}

test('a virtual user follows a redirect, authenticates again, and keeps the new connection', async () => {
  const right = await node(() => '+OK')
  const wrong = await node(([word]) =>
    word === 'AUTH' ? '+OK' : `-MOVED 3999 ${right.address.host}:${right.address.port}`,
  )
  const caller = callerOf([wrong.address], { headers: {}, fetch, token: 'secret' })
  await caller.send(['SET', 'seat', '7'])
  await caller.send(['DEL', 'seat'])
  expect(wrong.received).toEqual(['AUTH secret', 'SET seat 7'])
  expect(right.received).toEqual(['AUTH secret', 'SET seat 7', 'DEL seat'])
})

test('a virtual user follows a redirect to an IPv6 address, which has no brackets', async () => {
  const right = await node(() => '+OK')
  const wrong = await node(() => `-MOVED 3999 ::ffff:127.0.0.1:${right.address.port}`)
  await callerOf([wrong.address]).send(['SET', 'seat', '7'])
  expect(right.received).toEqual(['SET seat 7'])
})

test('a redirect loop between two nodes ends in an error', async () => {
  const other = { port: 0 }
  const one = await node(() => `-MOVED 3999 127.0.0.1:${other.port}`)
  other.port = (await node(() => `-MOVED 3999 127.0.0.1:${one.address.port}`)).address.port
  await expect(callerOf([one.address]).send(['SET', 'seat', '7'])).rejects.toThrow('MOVED 3999')
})

test('a virtual user whose connection breaks moves to the next node', async () => {
  const broken = await node(() => undefined)
  const next = await node(() => '+OK')
  const caller = callerOf([broken.address, next.address])
  await expect(caller.send(['SET', 'seat', '7'])).rejects.toThrow('closed')
  await caller.send(['SET', 'seat', '7'])
  expect(next.received).toEqual(['SET seat 7'])
})

test('an authentication failure is reported with the node’s message', async () => {
  const { address } = await node(() => '-WRONGPASS no such user')
  await expect(callerOf([address], { headers: {}, fetch, token: 'old' }).send(['SET', 'seat', '7'])).rejects.toThrow(
    'WRONGPASS no such user',
  )
})

test.each([
  ['a command', undefined],
  ['a TLS handshake', { headers: {}, fetch, tls: {} }],
])('a virtual user times out on a node that never responds to %s', async (_, pass) => {
  const server = createServer((socket) => socket.on('error', () => {}).resume())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  // A TCP server's address is an object.
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  await expect(callerOf([address], pass).send(['SET', 'seat', '7'], 50)).rejects.toThrow('the request timed out')
})

test('a virtual user verifies a node with the CA in its credentials', async () => {
  const ca = await createAuthority('blue')
  const { certificate: cert, key } = await sign(
    ca,
    { cluster: 'blue', kind: 'node', name: 'a' },
    { hosts: ['127.0.0.1'] },
  )
  const server = createTlsServer({ cert, key }, (socket) =>
    socket.on('error', () => {}).on('data', () => socket.write('+OK\r\n')),
  )
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  // A TCP server's address is an object.
  const address = { host: '127.0.0.1', port: (server.address() as AddressInfo).port }
  const sendWith = (tls: object) => callerOf([address], { headers: {}, fetch, tls }).send(['SET', 'seat', '7'])
  await sendWith({ ca: ca.certificate })
  await expect(sendWith({})).rejects.toThrow('certificate')
})
