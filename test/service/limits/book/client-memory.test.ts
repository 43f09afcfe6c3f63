import * as fc from 'fast-check'
import { beforeEach, describe, expect, test, vi } from 'vitest'
import { queryThroughGate } from '#key-value-service/limits/answer-gate'
import { ClientMemory, FULL_MS_MAX, STALL_MS } from '#key-value-service/limits/client-memory'
import type { Query, Update } from '#key-value-service/operation'
import { respApi } from '#key-value-service/redis/connection'
import { KEYS_PAGE } from '#key-value-service/redis/keys-command'
import type { Outcome, OutcomeCallback, Service, Status } from '#key-value-service/service'
import { Store } from '#key-value-service/store'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Connection, ConnectionEvents } from '#networking/transport'

const [KIB, MIB] = [1_024, 1_024 ** 2]

let clock: VirtualClock

/** Like a replica, it executes all operations that are ready in one turn, a millisecond after they were submitted. */
class BatchingService implements Service {
  readonly store = new Store()
  /** How many answers it has built in each turn. */
  readonly built: number[] = []
  isFull = false
  readonly #ready: (() => void)[] = []

  get status(): Status {
    const keys = { count: this.store.size, expiring: 0 }
    return { id: 'a', members: ['a'], role: 'leader', leader: 'a', term: 1, commitIndex: 0, appliedIndex: 0, keys }
  }

  update(update: Update, settle: OutcomeCallback): void {
    const refusal: Outcome = { kind: 'refused', reason: 'out of memory' }
    this.#later(() => settle(this.isFull ? refusal : this.store.apply(0, update)))
  }

  query(query: Query, settle: OutcomeCallback): void {
    const counting = (asked: Query) => {
      this.built.push((this.built.pop() ?? 0) + 1)
      return this.store.query(asked)
    }
    this.#later(() => settle(queryThroughGate({ query: counting }, query)))
  }

  read(query: Query, settle: OutcomeCallback): void {
    this.query(query, settle)
  }

  set(key: string, value: string): void {
    this.store.apply(0, { kind: 'set', key: Buffer.from(key), value: new Uint8Array(Buffer.from(value)) })
  }

  #later(task: () => void): void {
    if (this.#ready.push(task) > 1) return
    clock.schedule(1, () => {
      this.built.push(0)
      for (const each of this.#ready.splice(0)) each()
    })
  }
}

let service: BatchingService
let memory: ClientMemory
let accept: (connection: Connection) => ConnectionEvents

function startNode(limitBytes: number): void {
  clock = new VirtualClock()
  service = new BatchingService()
  memory = new ClientMemory({ clock, limitBytes, nextTurn: (task) => void clock.schedule(1, task) })
  accept = respApi(service, { clock, memoryBytes: () => 0, memory })
}

beforeEach(() => startNode(64 * MIB))

/** A client that reads `bytesPerMs` bytes each millisecond. */
class Client implements Connection {
  readonly remote = 'a client'
  readonly events = accept(this)
  readonly #chunks: Uint8Array[] = []
  readonly #bytesPerMs: number
  unsentBytes = 0
  receivedBytes = 0
  aborted: string | undefined
  hasEnded = false

  constructor(commands: string, bytesPerMs = MIB) {
    this.#bytesPerMs = bytesPerMs
    this.events.onBytes(Buffer.from(commands))
  }

  get received(): string {
    return Buffer.concat(this.#chunks).toString('latin1')
  }

  write(bytes: Uint8Array): boolean {
    if (this.unsentBytes === 0 && this.#bytesPerMs > 0) clock.schedule(1, () => this.#read())
    this.#chunks.push(bytes)
    this.receivedBytes += bytes.length
    this.unsentBytes += bytes.length
    return this.unsentBytes <= MIB
  }

  #read(): void {
    this.unsentBytes = Math.max(0, this.unsentBytes - this.#bytesPerMs)
    if (this.unsentBytes > 0) clock.schedule(1, () => this.#read())
    else this.events.onDrain?.()
  }

  abort({ message }: Error): void {
    this.aborted = message
  }

  end(): void {
    this.hasEnded = true
  }

  pause(): void {}
  resume(): void {}
}

function bulk(text: string): string {
  return `$${text.length}\r\n${text}\r\n`
}

function command(...words: readonly string[]): string {
  return `*${words.length}\r\n${words.map(bulk).join('')}`
}

/** Advances the clock, and returns the most output that the node held. */
async function peakOutputDuring(ms: number): Promise<number> {
  let peak = 0
  for (let at = 0; at < ms; at++) {
    await clock.advance(1)
    peak = Math.max(peak, memory.measure().output)
  }
  return peak
}

describe('large replies', () => {
  const value = 'x'.repeat(MIB)
  beforeEach(() => service.set('a', value))

  test('of a deep pipeline all arrive, while the node holds only a few of them', async () => {
    const client = new Client('GET a\r\n'.repeat(200))
    expect(await peakOutputDuring(1_000)).toBeLessThan(8 * MIB)
    expect(client.receivedBytes).toBe(200 * bulk(value).length)
  })

  test('between writes arrive too, although such a read cannot run again', async () => {
    const client = new Client('GET a\r\nSET b 1\r\n'.repeat(100))
    expect(await peakOutputDuring(1_000)).toBeLessThan(8 * MIB)
    expect(client.receivedBytes).toBe(100 * `${bulk(value)}+OK\r\n`.length)
  })

  test.each([
    ['reads', 'MGET a a\r\n', `*2\r\n`],
    ['transactions', 'MULTI\r\nMGET a a\r\nEXEC\r\n', '+OK\r\n+QUEUED\r\n*1\r\n*2\r\n'],
  ])('to the %s of many clients take turns, and no client is disconnected', async (_, commands, head) => {
    const clients = Array.from({ length: 100 }, () => new Client(commands))
    expect(await peakOutputDuring(1_000)).toBeLessThan(memory.limitBytes / 2)
    expect(clients.map(({ receivedBytes }) => receivedBytes)).toEqual(
      clients.map(() => head.length + 2 * bulk(value).length),
    )
    expect(memory.evictions).toBe(0)
  })

  test('are not built beyond the allowance of one turn', async () => {
    for (let count = 0; count < 50; count++) new Client('MGET a a\r\n')
    await clock.advance(1_000)
    expect(Math.max(...service.built), 'answers of 2 MiB in one turn').toBeLessThanOrEqual(2)
  })

  test('are kept for clients that do not read, until another client has to wait for them', async () => {
    const stalled = Array.from({ length: 16 }, () => new Client('GET a\r\n', 0))
    await clock.advance(10 * STALL_MS)
    expect(memory.evictions).toBe(0)
    const [small, large] = [new Client('GET b\r\n'), new Client('GET a\r\n')]
    await clock.advance(20)
    expect(small.received).toBe('$-1\r\n')
    expect(large.receivedBytes).toBe(bulk(value).length)
    expect(stalled.flatMap(({ aborted }) => aborted ?? [])).toEqual([
      `the node's memory for clients (67108864 bytes) is exhausted, and this connection held ${bulk(value).length} bytes of unread output and 0 bytes of unfinished requests`,
    ])
  })

  test('that are read very slowly keep other clients waiting for a limited time', async () => {
    const slow = new Client(`MGET ${'a '.repeat(20)}\r\n`, 1_000)
    await clock.advance(10)
    const other = new Client('GET a\r\n')
    await clock.advance(FULL_MS_MAX - 100)
    expect([slow.aborted, other.receivedBytes]).toEqual([undefined, 0])
    await clock.advance(200)
    expect(slow.aborted).toContain('is exhausted')
    expect(other.receivedBytes).toBe(bulk(value).length)
  })
})

test('a pipeline gets the replies of sequential execution, whichever of its reads run again', async () => {
  const step = fc.record({
    name: fc.constantFrom('GET', 'GET', 'MGET', 'MGET', 'SET', 'PING'),
    length: fc.constantFrom(1, 20 * KIB),
  })
  const property = fc.asyncProperty(fc.array(step, { maxLength: 40, size: 'max' }), async (steps) => {
    startNode(256 * MIB)
    service.set('hog', 'x'.repeat(MIB))
    let value = 'x'.repeat(20 * KIB)
    service.set('a', value)
    const exchanges = steps.map(({ name, length }, at) => {
      if (name === 'SET') value = String(at).padEnd(length, '.')
      if (name === 'SET') return [command(name, 'a', value), '+OK\r\n']
      return name === 'PING'
        ? [command(name), '+PONG\r\n']
        : [command(name, 'a'), `${name === 'MGET' ? '*1\r\n' : ''}${bulk(value)}`]
    })
    for (let count = 0; count < 30; count++) new Client('MGET hog hog hog\r\nGET hog\r\n'.repeat(3), 200 * KIB)
    const client = new Client(exchanges.map(([sent]) => sent).join(''))
    await clock.advance(1_000)
    expect(client.received === exchanges.map(([, reply]) => reply).join('')).toBe(true)
    expect(memory.waits).toBeGreaterThan(0)
  })
  await fc.assert(property, { numRuns: 15, seed: 53 })
})

test.each([
  ['a queued transaction', (text: string) => `MULTI\r\n${command('SET', 'a', text)}`],
  ['a name', (text: string) => command('CLIENT', 'SETNAME', text)],
  [
    'watched keys',
    (text: string) =>
      command('WATCH', ...Array.from({ length: 100 }, (_, at) => at + text.slice(0, text.length / 200))),
  ],
])(
  'the client with the most memory in %s gets an error and is disconnected when the budget runs out',
  async (_, commandsWith) => {
    startNode(4 * MIB)
    service.store.apply(0, { kind: 'countRevisions' })
    const clients = []
    for (const length of [700, 1_000, 800, 700]) {
      clients.push(new Client(commandsWith('x'.repeat(length * KIB))))
      await clock.advance(5)
    }
    expect(clients.map(({ hasEnded }) => hasEnded)).toEqual([false, true, false, false])
    expect(clients[1]?.received).toMatch(
      /\n-NOTDONE closing the connection: the node's memory for clients \(4194304 bytes\) is exhausted/,
    )
    for (const { events } of clients) events.onClose(undefined)
    expect(memory.measure()).toEqual({ uploads: 0, output: 0, state: 0 })
  },
)

test('a transaction that gets no answer does not hold up the transactions of other clients', async () => {
  const { update } = service
  service.update = () => {}
  new Client('MULTI\r\nGET a\r\nEXEC\r\n')
  service.update = update
  const client = new Client('MULTI\r\nGET a\r\nEXEC\r\n')
  await clock.advance(1_000)
  expect(client.received).toBe('+OK\r\n+QUEUED\r\n*1\r\n$-1\r\n')
})

test('commands with many arguments are parsed over several turns, and all get their replies', async () => {
  const wide = command('EXISTS', ...Array.from({ length: 9_999 }, () => 'a'))
  const clients = Array.from({ length: 20 }, () => new Client(wide + wide))
  await clock.advance(100)
  expect(Math.max(...service.built)).toBeLessThanOrEqual(4)
  expect(clients.map(({ received }) => received)).toEqual(clients.map(() => ':0\r\n:0\r\n'))
})

test('long patterns are parsed over several turns, and all get their replies', async () => {
  const list = command('COMMAND', 'LIST', 'FILTERBY', 'PATTERN', '[a-z]'.repeat(400_000))
  const clients = Array.from({ length: 8 }, () => new Client(list.slice(0, -1_000)))
  for (const { events } of clients) events.onBytes(Buffer.from(list.slice(-1_000)))
  await clock.advance(0)
  expect(clients.filter(({ received }) => received !== '')).toHaveLength(3)
  await clock.advance(100)
  expect(clients.map(({ received }) => received)).toEqual(clients.map(() => '*0\r\n'))
})

test('SETRANGE commands for one key take turns, so none has to write the value twice', async () => {
  service.store.apply(0, { kind: 'countRevisions' })
  service.set('a', '.'.repeat(10))
  using update = vi.spyOn(service, 'update')
  const clients = Array.from({ length: 10 }, (_, at) => new Client(`SETRANGE a ${at} ${at}\r\n`))
  await clock.advance(100)
  expect(clients.map(({ received }) => received)).toEqual(clients.map(() => ':10\r\n'))
  expect(update).toHaveBeenCalledTimes(10)
  service.isFull = true
  const rejected = clients.map(() => new Client('SETRANGE a 0 x\r\nGET a\r\n'))
  await clock.advance(8)
  for (const { received } of rejected)
    expect(received, 'after an error, the others run at once').toMatch(/^-OOM.*0123456789/s)
})

test('KEYS lists a large store in pages, for each of several clients', { tags: 'exhaustive' }, async () => {
  const keys = Array.from({ length: 2.5 * KEYS_PAGE }, (_, at) => `key:${100_000 + at}`)
  for (const key of keys) service.set(key, '1')
  const clients = [new Client('KEYS *\r\nPING\r\n'), new Client('KEYS *7\r\n')]
  await clock.advance(100)
  const replyOf = (found: readonly string[]) => `*${found.length}\r\n${found.map(bulk).join('')}`
  expect(clients[0]?.received === `${replyOf(keys)}+PONG\r\n`).toBe(true)
  expect(clients[1]?.received === replyOf(keys.filter((key) => key.endsWith('7')))).toBe(true)
  expect(service.built.filter((count) => count > 0).length, 'turns that listed a page').toBeGreaterThanOrEqual(6)
})

test('INFO reflects the commands before it and none after it, and is a verbatim string in RESP3', async () => {
  const client = new Client('HELLO 3\r\nSET a 1\r\nINFO keyspace\r\nSET b 1\r\n')
  await clock.advance(10)
  const text = 'txt:# Keyspace\r\ndb0:keys=1,expires=0,avg_ttl=0\r\n'
  expect(client.received).toContain(`+OK\r\n=${text.length}\r\n${text}\r\n+OK\r\n`)
})

test.each(['SET a 1', 'SETRANGE a 1 x'])('in a full store, EXEC after %s fails with EXECABORT', async (write) => {
  service.store.apply(0, { kind: 'countRevisions' })
  service.isFull = true
  const client = new Client(`MULTI\r\n${write}\r\nEXEC\r\n${write}\r\n`)
  await clock.advance(10)
  const full = "OOM command not allowed when used memory > 'maxmemory'.\r\n"
  expect(client.received).toBe(`+OK\r\n+QUEUED\r\n-EXECABORT Transaction discarded because of: ${full}-${full}`)
})
