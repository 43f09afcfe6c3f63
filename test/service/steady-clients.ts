/** Clients that read and write continuously through chapter 7's client library, and record their history. */
import { setTimeout } from 'node:timers/promises'
import { Agent } from 'undici'
import { expect } from 'vitest'
import { checkLinearizability, explainVerdict } from '#key-value-service/checker/check-history'
import { type Completion, History } from '#key-value-service/checker/history'
import { type KeyInput, type KeyOutput, keyModel } from '#key-value-service/checker/history-model'
import { KeyValueClient } from '#key-value-service/client/client'
import { httpRequester } from '#key-value-service/client/client.node'
import type { Credentials } from '#key-value-service/client/credentials.node'
import type { SendRequest } from '#key-value-service/client/request'
import { RealClock } from '#message-passing/clock.node'
import { Random } from '#message-passing/random'

const CLIENTS = 4

/** The number of operations on one key before the clients move on. Each key's history is checked separately. */
const OPERATIONS_OF_KEY = 60

const encoder = new TextEncoder()
const decoder = new TextDecoder()

export class SteadyClients {
  readonly #history = new History<KeyInput, KeyOutput>()
  /** The errors that the clients received. */
  readonly failures: string[] = []
  readonly #agents: Agent[] = []
  #pass: Partial<Credentials> = {}
  readonly #ended: Promise<unknown>
  readonly #pauseMs: number
  #count = 0
  #isOver = false

  /**
   * `nodes` are addresses such as `http://127.0.0.1:8380`. Unless the clients pause after each operation, they take all
   * the CPU time that they can get, which slows a long test down.
   */
  constructor(nodes: readonly string[], pass: Partial<Credentials> = {}, { pauseMs = 0 } = {}) {
    this.#pauseMs = pauseMs
    this.useCredentials(pass)
    const clients = Array.from({ length: CLIENTS }, (_, place) => {
      const client = new KeyValueClient({
        clock: new RealClock(),
        random: new Random(place + 1),
        nodes: [...nodes.slice(place % nodes.length), ...nodes.slice(0, place % nodes.length)],
        ask: (node, request, context) => this.#send(node, request, context),
      })
      return this.#work(`client ${place + 1}`, client)
    })
    this.#ended = Promise.all(clients)
  }

  /** Uses these credentials for all later requests. */
  useCredentials(pass: Partial<Credentials>): void {
    this.#pass = pass
    this.#agents.push(new Agent({ ...(pass.tls && { connect: pass.tls }) }))
  }

  readonly #send: SendRequest = (node, request, context) => {
    const agent = this.#agents.at(-1) ?? expect.fail('the constructor creates an agent')
    return httpRequester(agent)(node, { ...request, headers: { ...this.#pass.headers, ...request.headers } }, context)
  }

  /** The number of operations completed so far. */
  get answers(): number {
    return this.#count
  }

  async #work(name: string, client: KeyValueClient): Promise<void> {
    while (!this.#isOver) {
      const key = `k${Math.floor(this.#count / OPERATIONS_OF_KEY)}`
      const value = `${name} ${this.#count}`
      const input: KeyInput = this.#count % 3 === 0 ? { kind: 'get', key } : { kind: 'set', key, value }
      const end = this.#history.begin(name, input)
      end(await this.#ask(client, input))
      this.#count += 1
      if (this.#pauseMs > 0) await setTimeout(this.#pauseMs)
    }
  }

  async #ask(client: KeyValueClient, input: KeyInput): Promise<Completion<KeyOutput>> {
    try {
      if (input.kind === 'set') {
        await client.set(encoder.encode(input.key), encoder.encode(input.value))
        return { kind: 'done', output: true }
      }
      const found = await client.get(encoder.encode(input.key))
      return { kind: 'done', output: found === undefined ? null : decoder.decode(found.value) }
    } catch (error) {
      this.failures.push(error instanceof Error ? error.message : String(error))
      return { kind: 'perhaps done' }
    }
  }

  /** Stops the clients. Fails if any of them received an error, or if the history is not linearizable. */
  async verify(): Promise<void> {
    this.#isOver = true
    await this.#ended
    await Promise.all(this.#agents.map((agent) => agent.close()))
    expect(this.failures, 'the errors that clients received').toEqual([])
    const verdict = checkLinearizability(keyModel, this.#history.operations)
    if (verdict.kind !== 'linearizable') expect.fail(explainVerdict(keyModel, verdict))
  }
}
