/** `lock-holder.ts NODES LEASE_MS` holds the lock `job` until it is killed, and prints its fencing token. */
import { once } from 'node:events'
import { connect, withLock } from '../../chapters/client.ts'

const [nodes = '', leaseMs] = process.argv.slice(2)
const kv = await connect({ nodes: nodes.split(',') })
await withLock(kv, 'job', { leaseMs: Number(leaseMs) }, async ({ token, signal }) => {
  console.log(`${token} is the token`)
  await once(signal, 'abort')
})
