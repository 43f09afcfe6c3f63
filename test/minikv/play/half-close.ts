/** Sends a command, and closes its own half of the connection. */
import { connect } from 'node:net'
import { port } from './client.ts'

const socket = connect(port, '127.0.0.1')
socket.end('*2\r\n$4\r\nINCR\r\n$4\r\nsold\r\n')
socket.pipe(process.stdout)
