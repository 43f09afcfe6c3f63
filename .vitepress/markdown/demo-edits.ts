/** The edit that the book suggests for each demo. A page shows it, and the demo's test makes it. */
import type { LineEdit } from './line-edits.ts'

/** Replaces or deletes one line of a demo. */
export interface DemoEdit extends LineEdit {
  /** Words from the heading of the scene that shows the effect. */
  readonly scene: string
}

/** The edits, by the chapter's folder. */
export const DEMO_EDITS: Readonly<Record<string, DemoEdit>> = {
  '01-message-passing': {
    line: 'await sleep(clock, delayMs, signal)',
    replacement: ['await sleep(clock, delayMs)'],
    scene: 'fetches fails',
  },
  '02-serialization': {
    line: 'const TaskWithOwner = struct({ title: string, done: u32, owner: optional(string) })',
    replacement: ['const TaskWithOwner = struct({ title: string, owner: optional(string), done: u32 })'],
    scene: 'rolling upgrade',
  },
  '03-networking': {
    line: 'await listen(host, transport, { find: (key, context) => store.call.find(key, context) })',
    replacement: ['await listen(host, transport, { find: (key) => store.call.find(key, { timeoutMs: 1_000 }) })'],
    scene: 'A client waits',
  },
  '04-actors': {
    line: 'waiting.unshift(...left)',
    replacement: [],
    scene: 'warehouse closes',
  },
  '05-raft': {
    line: 'show.world.crash(second)',
    replacement: ["for (const id of [second, 'a', 'b']) show.world.crash(id)"],
    scene: 'crashes and restarts',
  },
  '06-resilience': {
    line: 'const call = layered([circuitBreaker(breaker), timeout(clock, 200)], service)',
    replacement: ['const call = layered([timeout(clock, 200)], service)'],
    scene: 'circuit breaker',
  },
  '07-key-value-service': {
    line: "const output = Number(await client.increment('visits'))",
    replacement: [
      'const stored = await client.get(VISITS)',
      'const output = Number(new TextDecoder().decode(stored?.value)) + 1',
      'await client.set(VISITS, new TextEncoder().encode(String(output)))',
    ],
    scene: 'every response',
  },
  '08-observability': {
    line: 'const TESTERS = 4',
    replacement: ['const TESTERS = 16'],
    scene: 'latency of a page',
  },
  '09-streams-and-shards': {
    line: 'await log.append(partition, id, event) // a retry after a lost acknowledgement',
    replacement: ["await log.append(partition, { ...id, sender: 'retry queue' }, event)"],
    scene: 'every bill',
  },
  '10-production': {
    line: 'for (const trust of rotationSteps) {',
    replacement: ['for (const trust of rotationSteps.slice(0, 2)) {'],
    scene: 'An attacker',
  },
  '11-transactions': {
    line: 'await plan.read(lease.token)',
    replacement: [],
    scene: 'lock holder',
  },
  '12-eventual-consistency': {
    line: 'const CART_QUORUM = 1',
    replacement: ['const CART_QUORUM = 2'],
    scene: 'One cart',
  },
}
