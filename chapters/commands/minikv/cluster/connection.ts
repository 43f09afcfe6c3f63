/** A small Redis client for the commands that run minikv as real processes. It never reconnects or retries. */
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import type { Reply } from '#networking/resp/reply'
import { ReplyReader } from '#networking/resp/reply-reader'

const LIMITS = { itemsMax: 1, replyBytesMax: 65_536, lineBytesMax: 65_536, depthMax: 0 }
/** Twice the time within which step 6a demands a reply. */
const SILENCE_MS_MAX = 10_000

/** One connection to a node on this machine. */
export class Connection {
  readonly #socket: Socket
  readonly #reader = new ReplyReader(LIMITS)
  readonly #waiting: { resolve(reply: Reply): void; reject(error: Error): void }[] = []
  #error: Error | undefined

  /** Rejects if nothing listens on the port. The connection closes after `silenceMs` without traffic. */
  static async open(port: number, silenceMs = SILENCE_MS_MAX): Promise<Connection> {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true, timeout: silenceMs })
    socket.on('timeout', () => socket.destroy(new Error(`no reply within ${silenceMs / 1_000} s`)))
    const connection = new Connection(socket)
    await once(socket, 'connect')
    return connection
  }

  private constructor(socket: Socket) {
    this.#socket = socket
    socket.on('data', (bytes) => this.#receive(bytes))
    socket.on('error', (error) => this.#fail(error))
    socket.on('close', () => this.#fail(new Error('the connection was closed')))
  }

  get isOpen(): boolean {
    return this.#error === undefined
  }

  /** Sends a command of ASCII words. Rejects if the connection ends first, which leaves the outcome unknown. */
  send(...words: readonly string[]): Promise<Reply> {
    return new Promise((resolve, reject) => {
      if (this.#error !== undefined) return reject(this.#error)
      this.#waiting.push({ resolve, reject })
      this.#socket.write(`*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`)
    })
  }

  /** Sends the commands in one write. */
  pipeline(commands: readonly (readonly string[])[]): Promise<Reply[]> {
    this.#socket.cork()
    const replies = commands.map((words) => this.send(...words))
    this.#socket.uncork()
    return Promise.all(replies)
  }

  close(): void {
    this.#socket.destroy()
  }

  #receive(bytes: Uint8Array): void {
    try {
      this.#reader.push(bytes)
      for (let reply = this.#reader.next(); reply; reply = this.#reader.next()) this.#waiting.shift()?.resolve(reply)
    } catch (error) {
      this.#socket.destroy(error as Error) // a ProtocolError
    }
  }

  #fail(error: Error): void {
    this.#error ??= error
    for (const { reject } of this.#waiting.splice(0)) reject(this.#error)
  }
}

/** Returns a reply as text: `OK`, `NOTDONE no leader`, `7`, a value, or `(nil)`. */
export function textOf(reply: Reply): string {
  if (reply.kind === 'simple') return reply.text
  if (reply.kind === 'error') return `${reply.code} ${reply.text}`
  if (reply.kind === 'bytes') return Buffer.from(reply.bytes).toString()
  return 'value' in reply ? String(reply.value) : '(nil)'
}

/** Sends one command on a connection of its own. Returns the reply as text, or `undefined` if there was none. */
export async function request(port: number, words: readonly string[], silenceMs?: number): Promise<string | undefined> {
  const connection = await Connection.open(port, silenceMs).catch(() => undefined)
  const reply = await connection?.send(...words).then(textOf, () => undefined)
  connection?.close()
  return reply
}
