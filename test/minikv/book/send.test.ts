/** `npm run minikv send`, against servers that answer well, badly or never. */
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import * as fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { runSend, sendCommand } from '../../../chapters/commands/minikv/client/send.ts'
import { ephemeralPort } from '../../harness/ephemeral-ports.ts'

const GET = '*2\r\n$3\r\nget\r\n$4\r\nseat\r\n'

/** Starts a server that calls `answer` for each chunk, and records the chunks. */
async function serve(answer: (socket: Socket) => unknown) {
  const received: string[] = []
  const server = createServer((socket) => {
    socket.setEncoding('latin1').on('error', () => {})
    socket.on('data', (chunk: string) => received.push(chunk) && answer(socket))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { port: (server.address() as AddressInfo).port, received } // a TCP server's address is never a path
}

test.for([
  ['+OK\r\n', 'OK'],
  [':-3\r\n', '(integer) -3'],
  ['$-1\r\n', '(nil)'],
  ['$0\r\n\r\n', '""'],
  ['-NOTDONE no leader\r\n', '(error) NOTDONE no leader'],
  ['$10\r\n"\\\x1b[2J\r\n\0\x9b\r\n', String.raw`"\"\\\x1b[2J\r\n\x00\x9b"`],
  ['+\x1b[2J\r\n', String.raw`\x1b[2J`],
  ['-ERR \x07\r\n', String.raw`(error) ERR \a`],
  ['*0\r\n', '(empty array)'],
  ['*2\r\n*2\r\n:1\r\n$-1\r\n$1\r\na\r\n', '1) 1) (integer) 1\n   2) (nil)\n2) "a"'],
  ['%1\r\n$5\r\nproto\r\n:3\r\n', '1# "proto" => (integer) 3'],
  ['+OK\r\nnonsense\r\n', 'OK'],
] as const)('the reply %j is printed as %j', async ([reply, text]) => {
  const { port } = await serve((socket) => socket.write(reply, 'latin1'))
  expect(await sendCommand(port, ['get', 'seat'])).toBe(text)
})

test('the reply to INFO is printed as lines', async () => {
  const { port } = await serve((socket) => socket.write('$22\r\nrole:leader\r\nterm:\x1b1\r\n\r\n'))
  expect(await sendCommand(port, ['info'])).toBe('role:leader\nterm:\\x1b1')
})

test.for<[string, (socket: Socket) => unknown, string]>([
  ['closes the connection', (socket) => socket.end(), ': the connection was closed.'],
  ['resets the connection', (socket) => socket.resetAndDestroy(), ': the connection was closed (read ECONNRESET)'],
  ['never answers', () => {}, ': the server sent nothing for 0.5 s'],
  ['cuts its reply off', (socket) => socket.end('$3\r\nad'), '"$3\\r\\nad" is cut off: the connection was closed'],
  ['forgets the line end', (socket) => socket.write('+OK'), '"+OK" is cut off: the server sent nothing for 0.5 s'],
  ['sends a bare line feed', (socket) => socket.write('+OK\n'), '"+OK\\n" is malformed: expected CRLF'],
  ['speaks HTTP', (socket) => socket.end('HTTP/1.1 400 Bad\r\n'), '"HTTP/1.1 400 Bad\\r\\n" is malformed'],
  ['announces a gigabyte', (socket) => socket.write('$1000000000\r\n'), '1000000000 exceeds the remaining limit'],
])('if the server %s, the error says so, and the command is not repeated', async ([, answer, cause]) => {
  const { port, received } = await serve(answer)
  const sent = sendCommand(port, ['get', 'seat'], cause.endsWith('0.5 s') ? 500 : undefined)
  await expect(sent).rejects.toThrow(cause)
  await expect(sent).rejects.toThrow('may have taken effect')
  expect(received).toEqual([GET])
})

test('a port without a server is named', async () => {
  const port = await ephemeralPort()
  await expect(sendCommand(port, ['ping'])).rejects.toThrow(
    `No server is listening on port ${port}, so nothing was sent`,
  )
})

test('no bytes from a server reach the terminal as control characters', async () => {
  let reply = ''
  const { port } = await serve((socket) => socket.end(reply, 'latin1'))
  const part = fc.constantFrom(...'+-$*%:#,_=12 "', '\r\n', '\r\n', '\x1b', '\xc2\x9b', '\x7f', '\r', '\0')
  const property = fc.asyncProperty(fc.array(part, { maxLength: 12 }), async (parts) => {
    reply = parts.join('')
    expect(await sendCommand(port, ['get', 'seat']).catch(String)).not.toMatch(/(?!\n)\p{Cc}/u)
  })
  await fc.assert(property, { seed: 1, numRuns: 300 })
})

test('the words are sent as UTF-8, and an error reply exits with 0', async () => {
  const { port, received } = await serve((socket) => socket.write('-ERR no\r\n'))
  const write = vi.spyOn(process.stdout, 'write').mockImplementation((_, done: unknown) => Object(done)())
  onTestFinished(() => write.mockRestore())
  expect(await runSend([String(port), 'set', '', 'Łucja K'])).toBe(0)
  expect(received).toEqual(['*3\r\n$3\r\nset\r\n$0\r\n\r\n$8\r\n\xc5\x81ucja K\r\n'])
  expect(write.mock.calls[0]?.[0]).toBe('(error) ERR no\n')
})

test.for([
  ['', 'needs a port and a command'],
  ['6401', 'needs a port and a command'],
  ['set seat ada', 'must be a port from 1 to 65535, such as 6401, not "set"'],
  ['70000 ping', 'not "70000"'],
] as const)('the arguments %j are rejected', async ([line, problem]) => {
  await expect(runSend(line.split(' ').filter(Boolean))).rejects.toThrow(problem)
})
