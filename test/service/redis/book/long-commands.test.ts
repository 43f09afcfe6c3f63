import { beforeEach, expect, test } from 'vitest'
import { ClientMemory } from '#key-value-service/limits/client-memory'
import { respApi } from '#key-value-service/redis/connection'
import { VirtualClock } from '#message-passing/virtual-clock'
import type { Connection, ConnectionHandler } from '#networking/transport'
import { PromptService } from '../redis-client.ts'

const mebibyte = 2 ** 20
const beginning = new TextEncoder().encode(`*3\r\n$3\r\nSET\r\n$1\r\na\r\n$${mebibyte}\r\n${'x'.repeat(100_000)}`)
const rest = new TextEncoder().encode(`${'x'.repeat(mebibyte - 100_000)}\r\n`)

let clock: VirtualClock
let accept: ConnectionHandler

beforeEach(() => {
  clock = new VirtualClock()
  const memory = new ClientMemory({ clock, limitBytes: 512 * mebibyte })
  accept = respApi(new PromptService(), { clock, memoryBytes: () => 0, memory })
})

/** A client that sends bytes, and reads all replies. */
class Sender implements Connection {
  readonly remote = 'a client'
  readonly unsentBytes = 0
  readonly events = accept(this)
  isPaused = false
  aborted: string | undefined
  replies = ''

  constructor(bytes = beginning) {
    this.events.onBytes(bytes)
  }

  write(bytes: Uint8Array): boolean {
    this.replies += new TextDecoder().decode(bytes)
    return true
  }

  pause(): void {
    this.isPaused = true
  }

  resume(): void {
    this.isPaused = false
  }

  abort({ message }: Error): void {
    this.aborted = message
    this.events.onClose(undefined)
  }

  end(): void {}
}

function senders(length: number): readonly Sender[] {
  return Array.from({ length }, () => new Sender())
}

test('all clients together upload large values of at most a quarter of the budget at a time, and the others wait', async () => {
  const clients = senders(140)
  expect(clients.filter(({ isPaused }) => isPaused)).toEqual(clients.slice(128))
  for (const { events } of clients.slice(0, 65)) events.onBytes(rest)
  expect(clients.filter(({ isPaused }) => isPaused)).toEqual([])
  for (const { events } of clients.slice(65)) events.onBytes(rest)
  await new Promise((resolve) => setImmediate(resolve))
  expect(new Set(clients.map(({ replies }) => replies))).toEqual(new Set(['+OK\r\n']))
})

test('a small command bypasses the waiting large ones', async () => {
  const clients = senders(129)
  expect(clients.at(-1)?.isPaused).toBe(true)
  const quick = new Sender(new TextEncoder().encode('SET a 1\r\n'))
  await new Promise((resolve) => setImmediate(resolve))
  expect(quick.replies).toBe('+OK\r\n')
})

test('a client that holds upload budget for 30 s is disconnected, but only if others are waiting', async () => {
  const slow = new Sender()
  await clock.advance(60_000)
  expect(slow.aborted).toBeUndefined()
  const others = senders(130)
  expect(others.filter(({ isPaused }) => isPaused)).toHaveLength(3)
  await clock.advance(30_000)
  expect(slow.aborted).toBe(
    'a client took more than 30 s to send a command of 1048580 bytes, while other clients were waiting',
  )
})

test('a client that disconnects releases its budget', () => {
  const clients = senders(129)
  expect(clients.at(-1)?.isPaused).toBe(true)
  for (const { events } of clients.slice(0, 65)) events.onClose(undefined)
  expect(clients.at(-1)?.isPaused).toBe(false)
})

test('a client that has sent its large command is not disconnected when others wait later', async () => {
  const done = new Sender()
  done.events.onBytes(rest)
  await clock.advance(1_000)
  senders(129)
  await clock.advance(29_500)
  expect([done.replies, done.aborted]).toEqual(['+OK\r\n', undefined])
})

test('a client that disconnects while it waits takes no budget afterwards', () => {
  const clients = senders(130)
  for (const { events } of clients.toReversed()) events.onClose(undefined)
  expect(senders(128).filter(({ isPaused }) => isPaused)).toEqual([])
})

test('only a command over 64 KiB waits for upload budget', () => {
  senders(128)
  const setOf = (bytes: number) => new Sender(Buffer.from(`*3\r\n$3\r\nSET\r\n$1\r\na\r\n$${bytes - 4}\r\nx`))
  expect([setOf(65_536).isPaused, setOf(65_537).isPaused]).toEqual([false, true])
})
