/**
 * Simulates a server that crashes while persisting a vote or an entry, with three of the book's Raft servers. a and c
 * can reach b, but not each other. a sends b a request, receives the reply, and is cut off. Then c requests b's vote,
 * and the result depends on what b remembers.
 */
import { constant } from '#message-passing/distributions'
import { Simulation } from '#message-passing/simulation'
import type { Host } from '#message-passing/simulation/host'
import type { Message, ServerId } from '#raft/core/messages'
import { Driver } from '#raft/driver/driver'
import { type DiskRun, Notes } from './notes.ts'
import { BACK_MS, C_ASKS_MS, type DiskSetup, END_MS, GREETING, LATENCY_MS, WRITE_MS } from './setups.ts'
import { SlowDisk } from './slow-disk.ts'

const SERVERS: readonly ServerId[] = ['a', 'b', 'c']
/** By this time all servers have started and, in the entry scenario, a is the leader. */
const BEGINS_MS = 100
/** Long timeouts, so that no server acts on its own. */
const LONG_TIMEOUTS = { electionTimeoutMsMin: 10_000, electionTimeoutMsMax: 20_000, heartbeatMs: 10_000 }

export async function runDisk({ subject, answersAfter, syncMs, crashMs, power }: DiskSetup): Promise<DiskRun> {
  const link = { latencyMs: constant(LATENCY_MS), ordered: true }
  const world = new Simulation<Message>({ seed: 1, copy: (message) => message, link })
  const notes = new Notes(subject, () => world.nowMs - BEGINS_MS)
  const drivers = new Map<ServerId, Driver>()
  const disk = new SlowDisk({
    writeMs: WRITE_MS,
    syncMs,
    doneAfter: answersAfter,
    onWork: (kind, durationMs) => notes.work(kind, durationMs),
    onSaved: (saved) => notes.hold('disk', saved),
  })

  async function start(host: Host<Message>, own: SlowDisk, onFatal: (error: unknown) => void): Promise<void> {
    const { name: id, clock, random } = host
    const driver = new Driver({
      ...LONG_TIMEOUTS,
      id,
      members: SERVERS,
      clock,
      random,
      storage: await own.open(clock, onFatal),
      send: (to, message) => host.send(to, message),
      apply: () => {},
      onStep(state) {
        if (id === 'b') notes.hold('memory', state)
      },
    })
    drivers.set(id, driver)
    host.onMessage((from, message) => {
      notes.recordMessage(from, id, message)
      if (from === 'b' && world.nowMs > BEGINS_MS) cutOff(id)
      driver.receive(from, message)
    })
  }
  const cutOff = (id: ServerId) =>
    world.network.partition(
      [id],
      SERVERS.filter((other) => other !== id),
    )

  for (const id of SERVERS) {
    const own = id === 'b' ? disk : new SlowDisk({ writeMs: 0, syncMs: 0, doneAfter: 'synced' })
    world.host(id, (host) => new Promise((_, fail) => void start(host, own, fail).catch(fail)))
  }
  if (subject === 'entry') world.at(1, () => drivers.get('a')?.campaign())
  await world.run(BEGINS_MS)

  world.network.partition(['a'], ['c'])
  if (subject === 'vote') drivers.get('a')?.campaign()
  else drivers.get('a')?.propose(new TextEncoder().encode(GREETING), () => {})
  world.at(BEGINS_MS + crashMs, () => {
    world.crash('b')
    if (power) disk.cutPower()
  })
  world.at(BEGINS_MS + BACK_MS, () => {
    cutOff('a')
    world.restart('b')
  })
  world.at(BEGINS_MS + C_ASKS_MS, () => drivers.get('c')?.campaign())
  await world.run(BEGINS_MS + END_MS)
  return notes.run
}
