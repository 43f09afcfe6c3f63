/**
 * A cluster of real processes, with TCP and real files. The processes are repeatedly killed, paused and partitioned
 * while commands arrive, and their logs are compared at the end. `npm run campaign 5` runs this for minutes
 * (`PROCESS_SECONDS`).
 */
// @module-tag exhaustive
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { sleep } from '#message-passing/clock'
import { RealClock } from '#message-passing/clock.node'
import { Random } from '#message-passing/random'
import { ServerProcesses } from '../fixtures/processes/cluster.ts'

const SECONDS = Number(process.env.PROCESS_SECONDS ?? 4)
const WAIT_MS_MAX = 60_000
const members = ['a', 'b', 'c']

const clock = new RealClock()

let folder = ''
let cluster: ServerProcesses | undefined
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorum-processes-'))
})
afterEach(async () => {
  await cluster?.killAll()
  await rm(folder, { recursive: true })
})

test(
  'servers that are killed, paused and partitioned lose no committed entry, and end with identical logs',
  async () => {
    const seed = Date.now() % 1e6
    const random = new Random(seed)
    const servers = await ServerProcesses.start(folder, members)
    cluster = servers
    const stopWriting = writeTo(servers)
    await until('a leader is elected', () => servers.leader !== undefined)
    const endMs = clock.now() + 1_000 * SECONDS
    while (clock.now() < endMs) await injectFault(servers, random)
    const { size } = servers.committed
    await until('the cluster commits again', () => servers.committed.size > size)
    const isCompacted = (id: string) => (servers.states.get(id)?.startIndex ?? 0) > 0
    await until('the logs are compacted', () => members.every(isCompacted))
    stopWriting()
    for (let round = 0; round < 2; round++) {
      await until('all servers have the same entries', () => servers.isAtRest)
      servers.states.clear() // their next reports are newer than everything that was in flight
    }
    await until('all servers have the same entries', () => servers.isAtRest)
    await servers.killAll()

    expect(servers.failures, `seed ${seed}: no process may exit on its own`).toEqual([])
    const [first = [], ...others] = await Promise.all(members.map((id) => servers.numbersOnDisk(id)))
    for (const other of others) expect(other, `seed ${seed}: the logs must be identical`).toEqual(first)
    const found = new Set(first)
    const lost = [...servers.committed].filter((number) => !found.has(number))
    expect(lost, `seed ${seed}: numbers that were reported as committed but are missing`).toEqual([])
    const numbers = first.filter((number) => number > 0)
    expect(found.size - (found.has(0) ? 1 : 0), `seed ${seed}: no number may appear twice`).toBe(numbers.length)
  },
  1_000 * SECONDS + 2 * WAIT_MS_MAX,
)

/** Keeps proposing numbers until the returned function is called. */
function writeTo(servers: ServerProcesses): () => void {
  let cancel = () => {}
  const write = () => {
    servers.propose(20)
    cancel = clock.schedule(5, write)
  }
  write()
  return () => cancel()
}

/** Injects one fault into one server or all of them, and then repairs it. */
async function injectFault(servers: ServerProcesses, random: Random): Promise<void> {
  const victim = members[random.integer(0, members.length)] ?? ''
  const forMs = random.integer(0, 1_000)
  const fault = random.integer(0, 7)
  if (fault === 0) {
    await servers.killAll()
    for (const id of members) servers.startServer(id)
  } else if (fault < 4) {
    await servers.kill(victim)
    await sleep(clock, forMs)
    servers.startServer(victim)
  } else {
    const set = (condition: boolean) => (fault < 6 ? servers.pause(victim, condition) : servers.cut(victim, condition))
    set(true)
    await sleep(clock, forMs)
    set(false)
  }
  await sleep(clock, random.integer(0, 500))
}

async function until(what: string, condition: () => boolean): Promise<void> {
  const endMs = clock.now() + WAIT_MS_MAX
  while (!condition()) {
    expect(cluster?.failures, `a process exited while waiting until ${what}`).toEqual([])
    if (clock.now() > endMs) throw new Error(`timed out after ${WAIT_MS_MAX / 1_000} s waiting until ${what}`)
    await sleep(clock, 20)
  }
}
