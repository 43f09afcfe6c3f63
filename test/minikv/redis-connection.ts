/** A client's connection to the simulated host a. */
import { connect } from 'node:net'
import { setTimeout } from 'node:timers/promises'

/** Encodes one command for each line. */
export function encode(...lines: string[]): string {
  const bulk = (word: string) => `$${word.length}\r\n${word}\r\n`
  return lines.map((line) => `*${line.split(' ').length}\r\n${line.split(' ').map(bulk).join('')}`).join('')
}

/** `exchange` sends bytes, waits, and returns what has arrived since its last call, including the connection's end. */
export function openConnection() {
  const socket = connect({ host: 'a', port: 6379, allowHalfOpen: true }).setEncoding('latin1')
  const received: string[] = []
  socket.on('data', (chunk) => received.push(String(chunk)))
  socket.on('end', () => received.push('END'))
  socket.on('error', (error: NodeJS.ErrnoException) => received.push(`${error.code}`))
  async function exchange(bytes: string, waitMs = 50): Promise<string> {
    if (bytes !== '') socket.write(bytes, 'latin1')
    await setTimeout(waitMs)
    return received.splice(0).join('').replaceAll('\r\n', ' ').trim()
  }
  return { socket, exchange }
}
