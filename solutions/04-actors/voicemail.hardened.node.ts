/**
 * Turns voicemails into text messages. There is only one worker, and systemd
 * starts it again whenever it ends. Its jobs are in three lists in Redis:
 *
 *   waiting   the switchboard appends a job for each voicemail
 *   active    a job stays here until it is done, so that none is ever lost
 *   failed    a person listens to these, and types the text by hand
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { Redis } from 'ioredis'

const BATCH_SIZE = 2
const ATTEMPTS_MAX = 3
const TIMEOUT_MS = 5_000
const IDLE_MS = 1_000
const PAUSE_MS = 2_000

interface Job {
  readonly id: string
  readonly to: string
  readonly attempt: number
}

/** What the worker is given. */
export interface Setup {
  readonly redisUrl: string
  /** The phone company, which stores the recordings and sends the texts. */
  readonly carrierUrl: string
  /** A vendor's library, in C++. Throws if it can't make out any words. */
  readonly transcribe: (recording: Uint8Array) => string
}

// Redis runs a Lua script as one step. Unlike MULTI, this one is safe when
// ioredis sends it again after a broken connection.
const MOVE = `-- move a job to another list, unless it has already left
  if redis.call('LREM', KEYS[1], 1, ARGV[1]) == 1 then
    redis.call('RPUSH', KEYS[2], ARGV[2])
  end`

async function callCarrier(url: string, init = {}): Promise<Uint8Array> {
  try {
    const signal = AbortSignal.timeout(TIMEOUT_MS)
    const response = await fetch(url, { ...init, signal })
    const body = new Uint8Array(await response.arrayBuffer())
    if (!response.ok) throw new Error(`${url} returned ${response.status}`)
    return body
  } catch (error) {
    // Without a pause, a short outage would use up every job's attempts.
    await sleep(PAUSE_MS)
    throw error
  }
}

/** Runs the worker for as long as its process lives. */
export async function runWorker(setup: Setup): Promise<never> {
  const { redisUrl, carrierUrl } = setup
  const options = { maxRetriesPerRequest: null, socketTimeout: TIMEOUT_MS }
  const redis = new Redis(redisUrl, options)
  redis.on('error', (error) => console.error(`redis: ${error.message}`))

  async function deliver({ id, to }: Job): Promise<void> {
    const recording = await callCarrier(`${carrierUrl}/recordings/${id}`)
    const body = setup.transcribe(recording)
    await callCarrier(`${carrierUrl}/texts/${to}`, { method: 'POST', body })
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
      await redis.eval(MOVE, 2, 'active', list, entry, next)
    }
  }

  async function takeBatch(): Promise<string[]> {
    const batch: string[] = []
    while (batch.length < BATCH_SIZE) {
      const entry = await redis.lmove('waiting', 'active', 'LEFT', 'RIGHT')
      if (entry === null) break
      batch.push(entry)
    }
    return batch
  }

  // Any of these jobs may have killed the last process. Each is counted before
  // it can do so again, and runs alone, so that no other job gets the blame.
  async function recover(): Promise<void> {
    for (const entry of await redis.lrange('active', 0, -1)) {
      const recoveries = await redis.hincrby('recoveries', entry, 1)
      if (recoveries <= ATTEMPTS_MAX) await handle(entry)
      else await redis.eval(MOVE, 2, 'active', 'failed', entry, entry)
      await redis.hdel('recoveries', entry)
    }
  }

  for (;;) {
    // Not only at the start: if the reply to an LMOVE is lost, its job is in
    // `active` without being in any batch.
    await recover()
    const batch = await takeBatch()
    if (batch.length === 0) await sleep(IDLE_MS)
    await Promise.all(batch.map(handle))
  }
}
