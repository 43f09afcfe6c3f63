/** The line server on real sockets, as its clients see it: people with `nc`, and programs that misbehave. */
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { createConnection, type Socket } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { describe, expect, test } from 'vitest'
import { RealClock } from '#message-passing/clock.node'
import { lineServer } from '#networking/line-server'
import { withConnectionLimit } from '#networking/server/connection-limit'
import { GracefulClose } from '#networking/server/graceful-close'
import { withIdleTimeout } from '#networking/server/idle-timeout'
import type { ConnectionEvents } from '#networking/transport'
import { TcpTransport } from '#networking/transport/tcp.node'
import { countRetained } from '../../harness/gc.ts'
import { notOnWindows } from '../../harness/windows.ts'

const root = join(import.meta.dirname, '../../..')
/** `CONNECTIONS=10000 npx vitest run --project reference …` uses more connections, which takes longer. */
const CONNECTIONS = Number(process.env.CONNECTIONS ?? 2_000)
const AT_A_TIME = 100

const PROGRAM = 'solutions/03-networking/line-server.node.ts'

/** Returns the transcript of a user who types these lines and waits for each response. */
async function typed(input: Writable, output: Readable, lines: readonly string[]): Promise<string> {
  const answers = createInterface({ input: output })[Symbol.asyncIterator]()
  const seen: string[] = []
  for (const line of lines) {
    input.write(`${line}\n`)
    seen.push(line, String((await answers.next()).value))
  }
  return `${seen.join('\n')}\n`
}

/** Runs a session with `nc` if it is installed, and otherwise with a socket that sends the same bytes. */
async function session(port: number, lines: readonly string[]): Promise<string> {
  const hasNetcat = spawnSync('nc', ['-h']).error === undefined
  if (!hasNetcat) {
    const socket = createConnection(port, '127.0.0.1')
    return typed(socket, socket, lines).finally(() => socket.destroy())
  }
  const netcat = spawn('nc', ['127.0.0.1', String(port)])
  return typed(netcat.stdin, netcat.stdout, lines).finally(() => netcat.kill())
}

test('the program responds to nc, and exits cleanly on SIGTERM', { timeout: 60_000 }, async (context) => {
  const program = spawn(process.execPath, ['--import', 'tsx', PROGRAM, '0'], { cwd: root })
  const [greeting] = await once(program.stdout, 'data')
  const port = Number(/:(\d+)\n/.exec(String(greeting))?.[1])
  const lines = ['SET colour green', 'GET colour', 'GET size', 'hello']
  const seen = await session(port, lines)
  program.kill('SIGTERM')
  const end = await once(program, 'exit')
  await expect(`$ nc 127.0.0.1 7070\n${seen}`).toMatchFileSnapshot('../golden/nc-session.txt')
  notOnWindows(context, 'has no signals')
  expect(end).toEqual([0, null])
})

/** Starts a server that is configured like the program's, and tracks its conversations with weak references. */
async function serve() {
  const clock = new RealClock()
  const clients = new GracefulClose(clock)
  const conversations: WeakRef<ConnectionEvents>[] = []
  const server = lineServer()
  const limits = { idleMsMax: 60_000, closeMsMax: 5_000 }
  const limited = withConnectionLimit(1_000, server, (connection) => {
    const conversation = server(connection)
    conversations.push(new WeakRef(conversation))
    return conversation
  })
  const address = { host: '127.0.0.1', port: 0 }
  const listener = await new TcpTransport().listen(address, clients.track(withIdleTimeout(clock, limits, limited)))
  const close = () => listener.close().then(() => clients.close(5_000))
  const connect = async (): Promise<Socket> => {
    const socket = createConnection(listener.address.port, '127.0.0.1')
    await once(socket, 'connect')
    return socket
  }
  return { clients, conversations, connect, close }
}

describe('on a real socket', () => {
  test('commands in arbitrary chunks get their responses in order, and the server ends when the client does', async () => {
    const { connect, close } = await serve()
    const socket = await connect()
    const commands = Array.from({ length: 5_000 }, (_, n) => `SET ${n} value-${n}\nGET ${n}\n`).join('')
    for (let at = 0; at < commands.length; at += 7_001) socket.write(commands.slice(at, at + 7_001))
    socket.end()
    expect(await text(socket)).toBe(Array.from({ length: 5_000 }, (_, n) => `OK\nvalue-${n}\n`).join(''))
    await close()
  })

  test('a client that requests far more than it reads gets everything once it reads', async () => {
    const { connect, close } = await serve()
    const socket = await connect()
    const value = 'v'.repeat(50_000)
    socket.pause()
    socket.write(`SET a ${value}\n`)
    for (let n = 0; n < 200; n++) socket.write('GET a\n') // 10 MB of responses
    socket.end()
    await new Promise((resolve) => setImmediate(resolve))
    const answers = (await text(socket)).split('\n')
    expect([answers.length, answers.slice(1, -1).every((answer) => answer === value)]).toEqual([202, true])
    await close()
  })

  test('thousands of connections, most of them aborted, leave nothing in memory', {
    tags: 'exhaustive',
    timeout: 120_000,
  }, async () => {
    const { clients, conversations, connect, close } = await serve()
    const junk = Uint8Array.from({ length: 300 }, (_, index) => (index * 89) % 256)
    const disconnects: readonly ((socket: Socket) => void)[] = [
      (socket) => socket.end('SET a 1\nGET a\n'),
      (socket) => socket.end('SET a 1\nGET'),
      (socket) => socket.end(junk),
      (socket) => socket.write(junk, () => socket.resetAndDestroy()),
      (socket) => socket.destroy(),
    ]
    const visitor = async () => {
      for (let n = 0; n < CONNECTIONS / AT_A_TIME; n++) {
        const socket = await connect()
        socket.on('error', () => {}).resume()
        const closed = once(socket, 'close')
        disconnects[n % disconnects.length]?.(socket)
        await closed
      }
    }
    await Promise.all(Array.from({ length: AT_A_TIME }, visitor))
    await close()
    expect(clients.connectionCount).toBe(0)
    expect(conversations.length, 'some clients disconnect before they are accepted').toBeGreaterThan(CONNECTIONS / 2)
    expect(await countRetained(conversations), 'conversations that are still retained').toBeLessThan(10)
  })
})
