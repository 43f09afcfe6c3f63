/** Sends one command on each of 600 connections, and counts the replies. */
import { type Client, connectMany } from './client.ts'

async function sell(client: Client) {
  const startMs = performance.now()
  const reply = await client.send('INCR', 'sold').finally(client.close)
  const kind = /^\d+$/.test(reply) ? 'a number' : reply
  return { kind, ms: Math.round(performance.now() - startMs) }
}

const results = await Promise.all((await connectMany(600)).map(sell))
const byTime = results.toSorted((one, other) => one.ms - other.ms)
for (const kind of new Set(byTime.map((result) => result.kind))) {
  const same = byTime.filter((result) => result.kind === kind)
  console.log(`${same.length} within ${same.at(-1)?.ms} ms: ${kind}`)
}
