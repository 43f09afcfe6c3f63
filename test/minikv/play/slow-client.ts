/** Asks for 300 MB of replies, and reads them slowly for 30 seconds. */
import { connect } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { port, send } from './client.ts'

console.log('SET:', await send('SET', 'big', 'x'.repeat(200_000)))
const socket = connect(port, '127.0.0.1')
socket.write('*2\r\n$3\r\nGET\r\n$3\r\nbig\r\n'.repeat(1500))

for (let tick = 1; tick <= 1500; tick++) {
  await sleep(20)
  socket.read()
  const megabytes = Math.round(socket.bytesRead / 1e6)
  if (tick % 100 === 0) console.log(`read ${megabytes} of 300 MB`)
}
socket.destroy()
