/** A Socket.IO server that relays each message to the clients of all replicas. It keeps a counter in a module, so it is a process. */
import { createAdapter } from '@socket.io/redis-adapter'
import { Redis } from 'ioredis'
import { Server } from 'socket.io'

const open = () => new Redis('cache', { maxRetriesPerRequest: null }).on('error', () => {})

new Server(80, { adapter: createAdapter(open(), open()) }).on('connection', (socket) =>
  socket.on('say', (text) => socket.broadcast.emit('say', text)),
)
