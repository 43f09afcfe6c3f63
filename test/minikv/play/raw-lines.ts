/** Sends each argument as a line, and prints the bytes that come back. */
import { connect } from 'node:net'
import { port, words } from './client.ts'

const socket = connect(port, '127.0.0.1')
socket.write(words.map((word) => `${word}\r\n`).join(''))
socket.setTimeout(2000, () => socket.destroy())
socket.pipe(process.stdout)
