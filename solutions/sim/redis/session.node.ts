/**
 * One client's connection to the engine. The engine's own server doesn't read while a command blocks, so it would hand a job
 * to a worker that has disconnected.
 */
import {
  ClientSession,
  type ClientSessionOptions,
  encodeRedisResult,
  isResponseStream,
  RedisResult,
  type RedisTurnHandle,
  type RedisTurnQueue,
  Resp2CommandDecoder,
  type Resp2CommandFrame,
} from 'js-redis-server/core'
import type { Clock } from '#message-passing/clock'
import type { Connection, ConnectionEvents } from '#networking/transport'

export class Session extends ClientSession implements ConnectionEvents {
  readonly #connection: Connection
  readonly #clock: Clock
  readonly #decoder = new Resp2CommandDecoder()
  readonly #output: Buffer[] = []
  /** Resolves when all commands that have arrived are answered. A bug in the engine rejects it, which fails the run. */
  #answered = Promise.resolve()

  constructor(connection: Connection, clock: Clock, options: ClientSessionOptions) {
    super({ ...options, clientAddress: connection.remote })
    this.#connection = connection
    this.#clock = clock
  }

  onBytes(bytes: Uint8Array): void {
    const { frames, error } = this.#decoder.push(Buffer.from(bytes))
    this.#answered = this.#answered.then(async () => {
      try {
        for (const frame of frames) await this.#answer(frame)
      } catch (cause) {
        if (!this.signal.aborted) throw cause
      }
      if (!error) return
      this.#send(RedisResult.error(error.message, 'ERR'))
      this.disconnect()
    })
  }

  /** Commands that arrived in the same event still run. */
  onEnd(): void {
    this.#clock.schedule(0, () => this.disconnect())
  }

  onClose(): void {
    this.onEnd()
  }

  override disconnect(): void {
    if (this.signal.aborted) return
    this.close()
    this.#clock.schedule(0, () => this.#connection.end())
  }

  override enqueuePush(result: RedisResult): void {
    this.#send(result)
  }

  async #answer({ command, args }: Resp2CommandFrame): Promise<void> {
    const result = await this.execute(command, args)
    if (isResponseStream(result)) {
      for await (const frame of result.frames(this.signal)) this.#send(frame)
      return
    }
    if (!result.options?.omitReply) this.#send(result)
    result.options?.afterReply?.()
    if (result.options?.close || result.options?.disconnect) this.disconnect()
  }

  /** Writes in an event of its own, because a write can trigger a fault, and no fault may interrupt a transaction. */
  #send(result: RedisResult): void {
    if (this.signal.aborted) return
    if (this.#output.push(encodeRedisResult(result, { version: this.protocolVersion })) > 1) return
    this.#clock.schedule(0, () => this.#connection.write(Buffer.concat(this.#output.splice(0))))
  }
}

/** Runs one command at a time. As in Redis, the client that has been blocked longest is served first. */
export class FairTurnQueue implements RedisTurnQueue {
  #released = Promise.resolve()

  async waitTurn(): Promise<RedisTurnHandle> {
    const previous = this.#released
    const { promise, resolve: release } = Promise.withResolvers<void>()
    this.#released = promise
    await previous
    const suspend = async (woken: Promise<unknown>) => {
      release()
      await woken
      return this.waitTurn()
    }
    return { release, suspend }
  }
}
