/** Sends one command on each of 600 connections, and counts the replies. */
import { type Client, connect } from './client.ts'

const clients: Client[] = []
while (clients.length < 600) clients.push(await connect())

const startMs = performance.now()
const tally = new Map<string, { count: number; lastMs: number }>()
await Promise.all(
  clients.map(async (client) => {
    const reply = await client.send('INCR', 'sold').finally(client.close)
    const kind = /^\d+$/.test(reply) ? 'a number' : reply
    const count = (tally.get(kind)?.count ?? 0) + 1
    tally.set(kind, { count, lastMs: performance.now() - startMs })
  }),
)
for (const [kind, { count, lastMs }] of tally) {
  console.log(`${count} within ${Math.round(lastMs)} ms: ${kind}`)
}
