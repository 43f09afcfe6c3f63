/**
 * The demo of chapter 7: clients increment a shared counter on three nodes. The leader crashes, another node is
 * partitioned, and at the end the history is checked for linearizability.
 */

import { checkLinearizability, explainVerdict } from '#key-value-service/checker/check-history'
import { clientNetwork } from '#key-value-service/checker/client-network'
import { History } from '#key-value-service/checker/history'
import { type KeyInput, type KeyOutput, keyModel } from '#key-value-service/checker/history-model'
import { SimulatedService } from '#key-value-service/checker/simulated-service'
import { KeyValueClient } from '#key-value-service/client/client'
import type { Outcome } from '#key-value-service/service'
import { exponential } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import { RpcError } from '#networking/rpc/status'
import { SEGMENT_OPTIONS, type Segment } from '#networking/transport/segment'
import { runIfMain } from '../commands/run-if-main.ts'
import { type DemoContext, heading, numberWithin } from '../demo-context.ts'
import { legend, type Playback, printEvent, runUntil, suggest } from '../demo-scenes.ts'

/** The demo's command-line flags, with their defaults. */
export const flags = {
  clients: 'number of clients, from 1 to 20 (default: 5)',
  broken: 'percentage of connections that break before the response, from 0 to 30 (default: 5)',
} as const

const NODES = ['a', 'b', 'c']
const VISITS = new TextEncoder().encode('visits')
const MINUTE_MS = 60_000
const PLAYBACK: Playback = { stepMs: 20, slowness: 4, waitMsMax: MINUTE_MS }

/** The minimum number of increments in each part. */
const COUNT = 40

/** Runs the demo, part by part. */
export async function demo(context: DemoContext): Promise<void> {
  const show = new Show(context)
  heading(context, '1. Three nodes elect a leader')
  legend(context, 'The nodes a, b and c run the book’s full key-value service. Times are simulated.')
  await show.until('a leader', () => show.leader !== undefined)
  show.say(`${show.leader} is the leader`)
  heading(context, `2. ${show.clientCount} clients count visits together`)
  legend(context, 'A visit increments one shared counter. A client retries if its connection breaks.')
  show.startClients()
  await show.countTo(COUNT)
  const first = show.leader ?? ''
  heading(context, `3. ${first} crashes`)
  show.world.crash(first)
  await show.until('a leader', () => show.leader !== undefined)
  show.say(`${show.leader} is the new leader`)
  await show.countTo(2 * COUNT)
  show.world.restart(first)
  const cut = NODES.find((id) => id !== first && id !== show.leader) ?? ''
  heading(context, `4. ${first} is back, and ${cut} is partitioned`)
  await show.ask(cut, 0)
  show.world.network.partition(
    [cut],
    NODES.filter((id) => id !== cut),
  )
  await show.countTo(3 * COUNT)
  await show.ask(cut, 0)
  await show.ask(cut, MINUTE_MS)
  heading(context, '5. Was every response correct?')
  legend(
    context,
    'The history is the record of all requests and responses. It is linearizable if one server, which runs',
    'each request at some instant between its start and its response, could have produced it.',
  )
  await show.end()
}

/** Runs the simulated service and its clients, and prints events as they happen. */
class Show {
  readonly clientCount: number
  readonly world: Simulation<Segment>
  readonly #context: DemoContext
  readonly #service: SimulatedService
  readonly #history = new History<KeyInput, KeyOutput>()
  readonly #broken: number
  /** The highest counter value that a client has received. */
  #latest = 0
  #answers = 0
  /** The number of increments with an unknown outcome. */
  #unknown = 0
  #isOver = false
  #running = 0

  constructor(context: DemoContext) {
    this.#context = context
    this.clientCount = numberWithin(context.options, 'clients', { usual: 5, least: 1, most: 20 })
    this.#broken = numberWithin(context.options, 'broken', { usual: 5, least: 0, most: 30 }) / 100
    this.world = new Simulation({ seed: context.seed, ...SEGMENT_OPTIONS, link: { latencyMs: exponential(2) } })
    this.#service = new SimulatedService(this.world, NODES)
  }

  say(text: string): void {
    printEvent(this.#context, this.world.nowMs, text)
  }

  get leader(): string | undefined {
    return NODES.find((id) => this.#service.node(id)?.status.role === 'leader')
  }

  until(awaited: string, condition: () => boolean): Promise<void> {
    return runUntil(this.#context, this.world, PLAYBACK, awaited, condition)
  }

  /** Waits until the counter reaches `count`, and prints the progress. */
  async countTo(count: number): Promise<void> {
    while (this.#latest < count) {
      const [before, beganMs] = [this.#latest, this.world.nowMs]
      await this.until('the counter to grow', () => this.#latest >= Math.min(count, before + COUNT / 2))
      this.say(`${this.#latest} visits, ${this.#latest - before} of them in the last ${this.world.nowMs - beganMs} ms`)
    }
  }

  startClients(): void {
    const ask = clientNetwork(this.world, this.#service, this.#broken)
    for (let number = 1; number <= this.clientCount; number++) {
      const name = `client ${number}`
      this.#running += 1
      this.world.host(name, async ({ clock, random }) => {
        const client = new KeyValueClient({ clock, random, nodes: NODES, ask })
        while (!this.#isOver) await this.#count(name, client)
        this.#running -= 1
      })
    }
  }

  async #count(name: string, client: KeyValueClient): Promise<void> {
    const end = this.#history.begin(name, { kind: 'increment', key: 'visits', by: 1 })
    try {
      const output = Number(await client.increment('visits'))
      this.#latest = Math.max(this.#latest, output)
      this.#answers += 1
      end({ kind: 'done', output })
    } catch (error) {
      if (!(error instanceof RpcError)) throw error
      if (error.mayHaveHappened) this.#unknown += 1
      end({ kind: error.mayHaveHappened ? 'perhaps done' : 'not done' })
    }
  }

  /** Reads the counter from one node, accepting a value that is up to `ageMsMax` old. */
  async ask(id: string, ageMsMax: number): Promise<void> {
    let answer: string | undefined
    const settle = (outcome: Outcome, ageMs = 0) => {
      if (outcome.kind !== 'value') answer = 'times out'
      else
        answer = `returns ${new TextDecoder().decode(outcome.value)}${ageMs === 0 ? '' : `, which is at most ${Math.ceil(ageMs)} ms old`}`
    }
    this.#service.node(id)?.read({ kind: 'get', key: VISITS }, settle, ageMsMax)
    await this.until(`an answer from ${id}`, () => answer !== undefined)
    this.say(`${id}, asked for ${ageMsMax === 0 ? 'the latest count' : 'a count up to a minute old'}, ${answer}`)
  }

  async end(): Promise<void> {
    this.#isOver = true
    await this.until('the clients to finish', () => this.#running === 0)
    const verdict = checkLinearizability(keyModel, this.#history.operations)
    const isRight = this.#latest >= this.#answers && this.#latest <= this.#answers + this.#unknown
    const mistake = this.#latest < this.#answers ? 'some were lost' : 'some were counted twice'
    const meaning = isRight ? 'none was lost or counted twice' : mistake
    this.say(`${this.#answers} visits were acknowledged, and the final count is ${this.#latest}: ${meaning}`)
    this.say(`the history of all clients is ${explainVerdict(keyModel, verdict)}`)
    suggest(this.#context, '07-key-value-service', {
      'npm run kv': 'the same service on real processes',
      'npm run chapter 7 -- --broken 30': '30% of the connections break',
    })
  }
}

runIfMain(7, import.meta.url)
