/** Nodes whose responses come from a function, for tests of operator commands. No socket is opened. */
import { sleep } from '#message-passing/clock'
import { VirtualClock } from '#message-passing/virtual-clock'
import { AdminClient } from '#operations/admin/admin-client.node'

/** A status, or a status with a JSON body. The status 0 stands for a node that does not respond. */
export type ScriptedResponse = number | readonly [status: number, body: object]

/** Computes the response to a request such as `a GET /cluster`. */
export type Script = (request: string, nowMs: number) => ScriptedResponse

/** The nodes a, b and c. */
export class ScriptedNodes {
  readonly clock = new VirtualClock()
  readonly client: AdminClient
  readonly requests: string[] = []

  /** Each response takes `latencyMs`. A high latency keeps the number of requests in a long wait low. */
  constructor(script: Script, latencyMs = 0) {
    const fetch = async (url: string, { method = 'GET' }: RequestInit) => {
      const { hostname, pathname } = new URL(url)
      const request = `${hostname} ${method} ${pathname}`
      this.requests.push(request)
      if (latencyMs > 0) await sleep(this.clock, latencyMs)
      const response = script(request, this.clock.now())
      const [status, body] = typeof response === 'number' ? [response, {}] : response
      if (status === 0) throw new TypeError('fetch failed')
      const fake = { status, ok: status < 300, json: async () => body, clone: () => fake }
      return fake as unknown as Response // much cheaper than a real one
    }
    const nodes = [...'abc'].map((id) => ({ id, forHttp: { host: id, port: 1 } }))
    this.client = new AdminClient(1, undefined, { pass: { headers: {}, fetch }, nodes }, this.clock)
  }

  /** Runs the clock until the command ends. Returns its result or error message, and the whole seconds that it took. */
  async finish(command: Promise<unknown>): Promise<[text: string, seconds: number]> {
    const ended = command
      .then(
        (result) => (typeof result === 'string' ? result : 'ok'),
        ({ message }: Error) => message,
      )
      .then((text): [string, number] => [text, Math.floor(this.clock.now() / 1_000)])
    await this.clock.runUntilIdle(10_000)
    return ended
  }
}

/** Returns a script that gives these responses to the requests with a method, and repeats the last one. */
export function inTurn(
  method: string,
  responses: readonly ScriptedResponse[],
  otherwise: ScriptedResponse = 200,
): Script {
  let count = 0
  return (request) => (request.includes(` ${method} `) ? (responses[count++] ?? responses.at(-1) ?? 0) : otherwise)
}
