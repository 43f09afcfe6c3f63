/**
 * `npx tsx test/07-key-value-service/play/increments.ts` increments a counter in the cluster that `npm run kv` started,
 * for `--seconds` (default: 20). It then prints the outcomes and the final count.
 */
import '../../../chapters/commands/require-node.mjs'
import { parseArgs } from 'node:util'
import { connectClient } from '#key-value-service/client/client.node'
import { RpcError } from '#networking/rpc/status'

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: { seconds: { type: 'string', default: '20' }, port: { type: 'string', default: '8380' } },
  })
  const port = Number(values.port)
  const nodes = [port, port + 1, port + 2].map((each) => `http://127.0.0.1:${each}`)
  const { client, close } = connectClient(nodes)
  const key = `increments-${process.pid}`
  const outcomes = { done: 0, 'not done': 0, 'perhaps done': 0 }

  const endMs = performance.now() + 1_000 * Number(values.seconds)
  let longestMs = 0
  while (performance.now() < endMs) {
    const startMs = performance.now()
    try {
      await client.increment(key)
      outcomes.done += 1
    } catch (error) {
      if (!(error instanceof RpcError)) throw error
      outcomes[error.mayHaveHappened ? 'perhaps done' : 'not done'] += 1
      console.log(error.message)
    }
    longestMs = Math.max(longestMs, performance.now() - startMs)
  }
  console.log('outcomes:', outcomes)
  console.log('final count:', Number(await client.increment(key, 0n)))
  console.log(`highest latency: ${longestMs.toFixed(0)} ms`)
  await client.delete(new TextEncoder().encode(key))
  await close()
}

await main()
