/**
 * `npx tsx test/bench/backups/lost-coordinator.ts` kills one backup's coordinator, and freezes another's, while shards
 * are paused. It prints how long the other leaders paused their writes, and fails if writes don't resume.
 */

import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '../../../chapters/client.ts'
import { pausesOf, planObserved, withNodes } from './nodes.ts'

const KEYS = Array.from({ length: 16 }, (_, at) => `account:${at}`)

function loseCoordinator(signal: NodeJS.Signals): Promise<void> {
  return withNodes(planObserved({ COORDINATOR_SIGNAL: signal }), async (nodes) => {
    const [coordinator, ...others] = nodes.httpAddresses
    const kv = await connect({ nodes: others })
    await sleep(3_000) // until the leaders have spread over the nodes
    fetch(`http://${coordinator}/backup`).catch(() => {})
    let longestMs = 0
    for (const endMs = performance.now() + 3_000; performance.now() < endMs;) {
      const startMs = performance.now()
      await Promise.all(KEYS.map((key) => kv.set(key, '1')))
      longestMs = Math.max(longestMs, Math.round(performance.now() - startMs))
    }
    await kv.close()
    assert.ok(pausesOf(nodes).length > 0, 'no other node ended a pause')
    console.log(
      `${signal}: the other leaders paused for ${pausesOf(nodes).join(', ')} ms; slowest write ${longestMs} ms`,
    )
  })
}

for (const signal of ['SIGKILL', 'SIGSTOP'] as const) await loseCoordinator(signal)
