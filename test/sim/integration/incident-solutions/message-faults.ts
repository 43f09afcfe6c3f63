/**
 * Runs a scenario once for each of its messages, with a fault at that message. The incidents' hardened versions
 * must survive these faults, which the checks don't demand of a reader's fix.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { errorMessage } from '#message-passing/error-message'
import { type Departure, expectToPass, type Scenario } from '../../../harness/incident.ts'
import { PATIENCE_MS } from '../../../harness/incident-client.ts'

/**
 * - A broken connection loses the message, which may be a reply. ioredis then resends its command.
 * - A late message stalls its connection, and arrives after its sender has given up or resent it.
 * - An outage breaks every connection on which the same two hosts send anything, for `OUTAGE_MS`.
 */
const FAULTS = ['a broken connection', 'a late message', 'a short outage'] as const
type Fault = (typeof FAULTS)[number]

const OUTAGE_MS = 3_000
const TRIES_MAX = 6

/** Ends a step of a script. A late message arrives at the end of the step after its own, and so after a newer change. */
export type EndStep = () => Promise<void>

/** Selects messages. */
export type Filter = (message: Departure) => boolean

/** A scenario, and where its faults happen. */
export interface Sweep {
  scenario(endStep: EndStep): Scenario
  readonly at: Filter
  /** The gate tries only these messages, and an exhaustive test the others. */
  readonly inGate: Filter
}

/** Selects the messages to and from a host. */
export function involving(host: string): Filter {
  return ({ from, to }) => from === host || to === host
}

/** Declares the tests. Each name is `claim`, followed by the fault. */
export function testFaults(claim: string, { scenario, at, inGate }: Sweep): void {
  for (const fault of FAULTS) {
    test(`${claim}, despite ${fault}`, () => sweep(scenario, fault, (message) => at(message) && inGate(message)))
    test(`${claim}, despite ${fault} anywhere else`, { tags: 'exhaustive', timeout: 600_000 }, () =>
      sweep(scenario, fault, (message) => at(message) && !inGate(message)),
    )
  }
}

async function sweep(scenario: Sweep['scenario'], fault: Fault, isTarget: Filter): Promise<void> {
  let hits = 0
  while (await runWithFault(scenario, fault, isTarget, hits)) hits++
  expect(hits, 'the number of messages that the fault hit').toBeGreaterThan(0)
}

/** Returns false if the run had no target with that index, and so no fault. */
async function runWithFault(build: Sweep['scenario'], fault: Fault, isTarget: Filter, index: number): Promise<boolean> {
  let hit: { readonly message: Departure; readonly atMs: number } | undefined
  let targets = 0
  let stepsSinceHit = 0
  let deliverLate = () => {}
  const scenario = build(async () => {
    if (hit !== undefined && ++stepsSinceHit === 2) deliverLate()
    await sleep(100)
  })
  const setup: Scenario['setup'] = (sim, network) => {
    scenario.setup(sim, network)
    const usualDelayMs = network.delayMs
    network.delayMs = (message) => {
      if (['', 'FIN', 'RST'].includes(message.type)) return usualDelayMs(message)
      if (hit === undefined && isTarget(message) && targets++ === index) {
        hit = { message, atMs: sim.nowMs }
        if (fault === 'a late message') {
          return new Promise<void>((resolve) => {
            deliverLate = resolve
          })
        }
        message.cut()
      } else if (hit !== undefined && fault === 'a short outage' && sim.nowMs < hit.atMs + OUTAGE_MS) {
        if (involving(message.from)(hit.message) && involving(message.to)(hit.message)) message.cut()
      }
      return usualDelayMs(message)
    }
  }
  await expectToPass({ ...scenario, setup }).catch((cause) => {
    const where = hit && `${fault} at ${hit.atMs} ms (${hit.message.from} → ${hit.message.to}: ${hit.message.type})`
    throw new Error(`After ${where ?? 'no fault'}: ${errorMessage(cause)}`, { cause })
  })
  return hit !== undefined
}

/** Sends a request as a customer does. Returns the status and the body, or `no response`. */
export type Client = (method: string, url: string, body?: string) => Promise<string>

async function send(url: string, init: RequestInit): Promise<string> {
  try {
    const response = await fetch(url, { ...init, signal: AbortSignal.timeout(PATIENCE_MS) })
    return `${response.status} ${await response.text()}`
  } catch {
    return 'no response'
  }
}

/** Makes one attempt, so the service has to hide the fault. */
export const tryOnce: Client = (method, url, body) => send(url, { method, body: body ?? null })

/** Repeats the request with the same idempotency key, while it gets a 5xx or no response. */
export const keepTrying: Client = async (method, url, body) => {
  const init = { method, body: body ?? null, headers: { 'idempotency-key': crypto.randomUUID() } }
  for (let tries = 1; ; tries++) {
    const answer = await send(url, init)
    if (/^[24]/.test(answer) || tries === TRIES_MAX) return answer
    await sleep(1_000)
  }
}
