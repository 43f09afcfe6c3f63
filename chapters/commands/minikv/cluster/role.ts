/** Follows a node's role by polling `INFO`. */
import { connect, type Socket } from 'node:net'

/** What a node says about itself. */
export interface Role {
  readonly role: string
  readonly term: string
}

const POLL_MS = 100
const INFO = '*1\r\n$4\r\nINFO\r\n'
/** A longer reply is discarded with its connection. */
const REPLY_BYTES_MAX = 65_536

/** Reports every reply of the node on this port, and reconnects as needed. Returns a function that stops it. */
export function pollRole(port: number, report: (role: Role) => void): () => void {
  let socket: Socket | undefined
  /** The reply so far, or `undefined` if no request is in flight. */
  let reply: string | undefined
  const receive = (piece: string) => {
    reply = (reply ?? '') + piece
    const [header, length] = /^\$(\d+)\r\n/.exec(reply) ?? []
    if (reply.length > REPLY_BYTES_MAX) return void socket?.destroy()
    if (header === undefined ? !reply.endsWith('\r\n') : reply.length < header.length + Number(length) + 2) return
    const [role, term = '?'] = [/^role:(\w+)/m.exec(reply)?.[1], /^term:(\d+)/m.exec(reply)?.[1]]
    reply = undefined
    if (role !== undefined) report({ role, term })
  }
  const timer = setInterval(() => {
    if (socket === undefined || socket.destroyed) {
      socket = connect(port, '127.0.0.1').setEncoding('latin1').on('data', receive)
      socket.on('error', () => {}) // the node is not listening yet, or has died
      reply = undefined
    }
    if (reply === undefined) socket.write(INFO)
    reply ??= ''
  }, POLL_MS)
  return () => {
    clearInterval(timer)
    socket?.destroy()
  }
}
