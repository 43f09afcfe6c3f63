/** One client's connection: reads its bytes, and writes the replies. */
import type { Socket } from 'node:net'

/** Sends what `respond` yields for each chunk. Resolves when the client has left. */
export async function serveConnection(
  socket: Socket,
  respond: (chunk: string) => AsyncIterable<string>,
): Promise<void> {
  socket.on('error', () => {}) // without a listener, a reset would end the process
  try {
    for await (const chunk of socket.iterator({ destroyOnReturn: false })) {
      for await (const bytes of respond(chunk)) await send(socket, bytes)
    }
    socket.end()
  } catch (error) {
    if (!socket.destroyed) throw error // the connection works, so this is our bug
  }
}

/** Resolves once the operating system takes the bytes. A slow client delays that. */
function send(socket: Socket, bytes: string): Promise<void> {
  return new Promise((resolve, reject) => {
    socket.write(bytes, (error) => (error ? reject(error) : resolve()))
  })
}
