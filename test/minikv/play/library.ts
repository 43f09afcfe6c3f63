/** Uses the store through a client library. */
import { Redis } from 'ioredis'
import { port } from './client.ts'

const redis = new Redis(port, '127.0.0.1')
console.log('sold:', await redis.incr('sold'))
redis.disconnect()
