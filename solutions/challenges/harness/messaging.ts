/** Implements `Node` on any platform that can carry Maelstrom's messages: the simulator, or a process. */
import { formatValue } from '#challenges/harness/workload'
import { type Body, type Disk, ErrorCode, type Fields, type Handler, type Node, RpcError } from '#challenges/node'
import { type CancelTimer, type Clock, sleep } from '#message-passing/clock'
import type { Random } from '#message-passing/random'

/** What a node needs from the place where it runs. */
export interface Platform extends Pick<Node, 'id' | 'ids' | 'clock' | 'random' | 'disk' | 'wallClockMs' | 'log'> {
  /** Differs between a node's starts, so that a late reply can't match a request of a later start. */
  readonly firstMessageId: number
  send(to: string, body: Body): void
  /** Whether a message without a handler is its sender's mistake, as it is for a service. */
  readonly rejectsUnknownTypes?: boolean
  /** Compares a value with those of other nodes. Only the simulator can. */
  agree?(name: string, json: string): void
  /** Whether an `RpcError` has the place of its `rpc` call as its cause, which is too slow for every run. */
  readonly tracesCalls?: boolean
  /** Reports a bug in the node's program. */
  fail(error: unknown): void
}

const RPC_TIMEOUT_MS = 1_000

/** Dispatches a node's messages to its handlers, and matches replies with requests. */
export class MessagingNode implements Node {
  readonly id: string
  readonly ids: readonly string[]
  readonly peers: readonly string[]
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  inspect?: () => unknown
  readonly #platform: Platform
  readonly #handlers = new Map<string, Handler<never>>()
  readonly #waiting = new Map<unknown, (reply: Body) => void>()
  #nextMessageId: number

  constructor(platform: Platform) {
    this.#platform = platform
    this.id = platform.id
    this.ids = [...platform.ids]
    this.peers = platform.ids.filter((id) => id !== platform.id)
    this.clock = platform.clock
    this.random = platform.random
    this.disk = platform.disk
    this.#nextMessageId = platform.firstMessageId
  }

  // The public methods are arrow functions, so that a solution can destructure the node.
  readonly wallClockMs = (): number => this.#platform.wallClockMs()
  readonly log = (text: string): void => this.#platform.log(String(text))
  readonly sleep = (delayMs: number): Promise<void> => sleep(this.clock, delayMs)

  readonly agree = (name: string, value: unknown): void => {
    if (typeof name !== 'string') throw new TypeError(`node.agree needs a string as the name, not ${formatValue(name)}`)
    this.#platform.agree?.(name, toJson(value ?? null))
  }

  readonly on = <T extends object>(type: string, handler: Handler<T>): void => {
    if (typeof handler !== 'function') throw new TypeError(`node.on(${formatValue(type)}) needs a handler function`)
    if (this.#handlers.has(type)) throw new RangeError(`there is already a handler for ${formatValue(type)}`)
    this.#handlers.set(type, handler)
  }

  readonly send = (to: string, body: Body): void => {
    this.#platform.send(to, withoutIds(requireBody(body)))
  }

  readonly rpc = <T extends object>(to: string, body: Body, timeoutMs: number = RPC_TIMEOUT_MS): Promise<T> => {
    const id = this.#nextMessageId++
    this.#platform.send(to, { ...withoutIds(requireBody(body)), msg_id: id })
    const call = this.#platform.tracesCalls ? new Error('rpc') : undefined
    const reply = new Promise<T>((resolve, reject) => {
      const cancel = this.clock.schedule(timeoutMs, () => {
        this.#waiting.delete(id)
        reject(
          causedBy(call, new RpcError(ErrorCode.timeout, `${to} did not answer ${body.type} within ${timeoutMs} ms`)),
        )
      })
      this.#waiting.set(id, ({ msg_id: _id, in_reply_to: _to, ...answer }) => {
        cancel()
        this.#waiting.delete(id)
        if (answer.type !== 'error') return resolve(answer as T) // the caller states the reply's type
        const { type: _type, code, text, ...rest } = answer
        reject(causedBy(call, new RpcError(Number(code), String(text ?? `error ${code}`), rest)))
      })
    })
    reply.catch(() => {}) // a caller may ignore the outcome
    return reply
  }

  readonly every = (intervalMs: number, task: () => unknown): CancelTimer => {
    if (!(intervalMs > 0)) throw new RangeError(`node.every needs an interval above 0 ms, not ${intervalMs}`)
    let isCancelled = false
    const wait = (): void => {
      this.clock.schedule(intervalMs, () => {
        if (!isCancelled)
          settle(task, wait, (error) => (error instanceof RpcError ? wait() : this.#platform.fail(error)))
      })
    }
    wait()
    return () => {
      isCancelled = true
    }
  }

  /** Runs the node's program. */
  start(program: (node: Node) => unknown): void {
    settle(
      () => program(this),
      () => {},
      (error) => this.#platform.fail(error),
    )
  }

  /** Handles a message that has arrived. */
  receive(from: string, body: Body): void {
    if (body.in_reply_to !== undefined) return this.#waiting.get(body.in_reply_to)?.(body)
    const { type, msg_id: id } = body
    const handler = this.#handlers.get(type)
    if (handler === undefined) {
      if (this.#platform.rejectsUnknownTypes)
        return this.#reply(
          from,
          id,
          { code: ErrorCode.notSupported, text: `${this.id} has no request ${formatValue(type)}` },
          'error',
        )
      const advice = `call node.on(${formatValue(type)}, …) in start, before any await`
      return this.#platform.fail(new Error(`no handler for the ${formatValue(type)} message from ${from}: ${advice}`))
    }
    settle(
      () => handler(body as never, from), // the handler states the body's type
      (result) => {
        if (id !== undefined) this.#reply(from, id, replyFields(type, result), `${type}_ok`)
      },
      (error) => {
        if (error instanceof RpcError)
          this.#reply(from, id, { ...error.fields, code: error.code, text: error.message }, 'error')
        else this.#platform.fail(error)
      },
    )
  }

  #reply(to: string, id: unknown, fields: Fields, type: string): void {
    if (id !== undefined) this.#platform.send(to, { ...fields, type, in_reply_to: id })
  }
}

function causedBy(cause: Error | undefined, error: RpcError): RpcError {
  return cause === undefined ? error : Object.assign(error, { cause })
}

/** Passes the result of `work` to `done`, without a delay if it is synchronous. `failed` gets the errors of both. */
function settle(work: () => unknown, done: (result: unknown) => void, failed: (error: unknown) => void): void {
  try {
    const result = work()
    if (result instanceof Promise) result.then(done).catch(failed)
    else done(result)
  } catch (error) {
    failed(error)
  }
}

/** A forwarded message still has its IDs. */
function withoutIds(body: Body): Body {
  if (body.msg_id === undefined && body.in_reply_to === undefined) return body
  const { msg_id: _id, in_reply_to: _to, ...fields } = body
  return fields
}

function requireBody(body: Body): Body {
  if (typeof body?.type === 'string') return body
  throw new TypeError(`a message's body must be an object with a string \`type\`, not ${formatValue(body)}`)
}

/** A handler such as `() => set.add(x)` returns a value by accident, so only plain objects become fields. */
function replyFields(type: string, result: unknown): Fields {
  if (Array.isArray(result)) throw new TypeError(`the ${type} handler returned an array: return an object of fields`)
  if (typeof result !== 'object' || result === null) return {}
  return { ...result }
}

/** Serializes a body. Throws for values that JSON would silently lose. */
export function toJson(body: unknown): string {
  const text = JSON.stringify(body)
  if (!text.includes('{}')) return text // the common case needs no replacer, which is slow
  return JSON.stringify(body, (key, value: unknown) => {
    if (!(value instanceof Set || value instanceof Map || value instanceof Promise)) return value
    const advice = value instanceof Promise ? 'await it first' : 'convert it to an array or an object'
    throw new TypeError(
      `${key === '' ? 'the value' : `the field "${key}"`} is a ${value.constructor.name}, which JSON can't carry: ${advice}`,
    )
  })
}
