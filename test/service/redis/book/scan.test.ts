import { beforeEach, describe, expect, test } from 'vitest'
import { ClientMemory } from '#key-value-service/limits/client-memory'
import { SCANS_MAX } from '#key-value-service/redis/cursors'
import type { Outcome } from '#key-value-service/service'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import { NOT_DONE } from '../conversation.ts'
import { RespClient } from '../redis-client.ts'

let client: RespClient

beforeEach(() => {
  client = new RespClient()
})

/** Sends lines, and returns the replies with `|` between their lines. */
async function ask(...lines: readonly string[]): Promise<string> {
  const replies = await client.ask(lines.map((line) => `${line}\r\n`).join(''))
  return replies.replace(/\r\n$/, '').replaceAll('\r\n', '|')
}

/** The cursor for the next page. */
function cursorIn(page: string): string {
  return page.split('|')[2] ?? ''
}

describe('SCAN', () => {
  test('returns every key once, page by page, while other scans run', async () => {
    const names = Array.from({ length: 95 }, (_, index) => `key:${index}`)
    await ask(...names.map((name) => `SET ${name} x`), 'SET other x')
    const found: string[] = []
    let cursor = '0'
    do {
      const [, , next = '0', , ...lines] = (await ask(`SCAN ${cursor} MATCH key:* COUNT 20`)).split('|')
      await ask('SCAN 0') // a concurrent scan
      found.push(...lines.filter((line) => line.startsWith('key:')))
      cursor = next
    } while (cursor !== '0')
    expect(found.toSorted()).toEqual(names.toSorted())
  })

  test('resumes after a deleted key, and accepts the same cursor twice', async () => {
    await ask('MSET a 1 b 1 c 1 d 1')
    const [, , cursor] = (await ask('SCAN 0 COUNT 2')).split('|')
    await ask('DEL c')
    for (let time = 0; time < 2; time++) expect(await ask(`SCAN ${cursor}`)).toBe('*2|$1|0|*1|$1|d')
  })

  test('holds only its last two cursors, so that a long scan does not evict other scans', async () => {
    await ask('MSET a 1 b 1 c 1 d 1')
    const next = async (cursor: string) => cursorIn(await ask(`SCAN ${cursor} COUNT 1`))
    const first = await next('0')
    await next(await next(first))
    expect(await ask(`SCAN ${first}`)).toContain('invalid cursor')
  })

  test('loses an idle cursor once many other scans have started', async () => {
    await ask('MSET a 1 b 1')
    const [first, second] = [cursorIn(await ask('SCAN 0 COUNT 1')), cursorIn(await ask('SCAN 0 COUNT 1'))]
    for (let begun = 2; begun <= SCANS_MAX; begun++) await client.ask('SCAN 0 COUNT 1\r\n')
    expect(await ask(`SCAN ${second}`)).toContain('|b')
    expect(await ask(`SCAN ${first}`)).toBe('-ERR invalid cursor: restart the scan with cursor 0')
  })
})

describe('a KEYS of several pages', () => {
  const page = (keys: readonly string[], next?: string): Outcome => ({
    kind: 'keys',
    keys: keys.map(fromBinaryString),
    next: next === undefined ? undefined : fromBinaryString(next),
  })

  /** Starts a listing on a new connection, and answers its first page, which is not the last. */
  function startListing(memory: ClientMemory, pattern = '*'): RespClient {
    const lister = new RespClient({ unsentBytesMax: 2_000 }, undefined, { memory })
    lister.send(`KEYS ${pattern}\r\n`)
    lister.service.held.shift()?.settle(page([], 'a'))
    return lister
  }

  test.each<[string, string, Outcome, RegExp]>([
    ['its last page', '*', page(['a']), /^\*1\r\n/],
    ['a page that fails', '*', NOT_DONE, /^-NOTDONE /],
    ['a reply that is too large', '*', page(['a'.repeat(1_000)]), /^-ERR .*\(limit: 1000\)/],
    ['a pattern that is too costly', `*${'a'.repeat(3_000)}b`, page(['a'.repeat(6_000)], 'b'), /^-ERR .*backtracking/],
  ])('lets the next one run after %s', async (_, pattern, outcome, reply) => {
    const memory = new ClientMemory({ clock: client.clock })
    const [first, second] = [startListing(memory, pattern), startListing(memory)]
    expect(await second.settle(), 'the second listing waits').toBe('')
    first.service.held.shift()?.settle(outcome)
    expect(await first.receive()).toMatch(reply)
    expect(await second.settle()).toBe('*0\r\n')
    expect(await startListing(memory).settle(), 'a listing that has waited gives back its turn too').toBe('*0\r\n')
  })

  test('lets the next one run although its client and a waiting client have left', async () => {
    const memory = new ClientMemory({ clock: client.clock })
    const [running, waiting, last] = [startListing(memory), startListing(memory), startListing(memory)]
    for (const each of [running, waiting]) each.leave()
    for (const each of [running, waiting]) await each.settle()
    expect(await last.settle()).toBe('*0\r\n')
  })

  test('neither delays a KEYS of one page, nor loses its turn to it', async () => {
    const memory = new ClientMemory({ clock: client.clock })
    const [, waiting] = [startListing(memory), startListing(memory)]
    expect(await new RespClient({}, undefined, { memory }).ask('KEYS *\r\n')).toBe('*0\r\n')
    expect(await waiting.settle()).toBe('')
  })
})
