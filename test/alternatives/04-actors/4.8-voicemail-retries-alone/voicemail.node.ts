/** Counts the interruptions of a job in the job itself, and moves it to a list whose jobs run alone. */
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'

const BATCH_SIZE = 2
const ATTEMPTS_MAX = 3
const TIMEOUT_MS = 5_000
const IDLE_MS = 1_000

interface Job {
  readonly id: string
  readonly to: string
  readonly attempt: number
  readonly interruptions?: number
}

/** What the worker is given. */
export interface Setup {
  readonly redisUrl: string
  /** The phone company, which stores the recordings and sends the texts. */
  readonly carrierUrl: string
  /** A vendor's library, in C++. Throws if it can't make out any words. */
  readonly transcribe: (recording: Uint8Array) => string
}

/** Runs the worker for as long as its process lives. */
export async function runWorker(setup: Setup): Promise<never> {
  const redis = new Redis(setup.redisUrl, { maxRetriesPerRequest: null })
  redis.on('error', (error) => console.error(`redis: ${error.message}`))

  async function callCarrier(path: string, init = {}): Promise<Uint8Array> {
    const url = `${setup.carrierUrl}${path}`
    const signal = AbortSignal.timeout(TIMEOUT_MS)
    const response = await fetch(url, { ...init, signal })
    const body = new Uint8Array(await response.arrayBuffer())
    if (!response.ok) throw new Error(`${path} returned ${response.status}`)
    return body
  }

  async function deliver({ id, to }: Job): Promise<void> {
    const recording = await callCarrier(`/recordings/${id}`)
    const text = setup.transcribe(recording)
    await callCarrier(`/texts/${to}`, { method: 'POST', body: text })
  }

  async function handle(entry: string): Promise<void> {
    const job: Job = JSON.parse(entry)
    try {
      await deliver(job)
      await redis.lrem('active', 1, entry)
      console.log(`${job.id} is done`)
    } catch (error) {
      console.error(`${job.id} failed in attempt ${job.attempt}: ${error}`)
      const list = job.attempt < ATTEMPTS_MAX ? 'waiting' : 'failed'
      const next = JSON.stringify({ ...job, attempt: job.attempt + 1 })
      await redis.multi().lrem('active', 1, entry).rpush(list, next).exec()
    }
  }

  async function takeBatch(): Promise<string[]> {
    const suspect = await redis.lmove('suspects', 'active', 'LEFT', 'RIGHT')
    if (suspect !== null) return [suspect]
    const batch: string[] = []
    while (batch.length < BATCH_SIZE) {
      const entry = await redis.lmove('waiting', 'active', 'LEFT', 'RIGHT')
      if (entry === null) break
      batch.push(entry)
    }
    return batch
  }

  for (const entry of await redis.lrange('active', 0, -1)) {
    const job: Job = JSON.parse(entry)
    const interruptions = (job.interruptions ?? 0) + 1
    const list = interruptions < ATTEMPTS_MAX ? 'suspects' : 'failed'
    const next = JSON.stringify({ ...job, interruptions })
    await redis.multi().lrem('active', 1, entry).rpush(list, next).exec()
  }

  for (;;) {
    const batch = await takeBatch()
    if (batch.length === 0) await sleep(IDLE_MS)
    await Promise.all(batch.map(handle))
  }
}
