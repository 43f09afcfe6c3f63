/**
 * Measures how long a server takes to catch up after the others compacted their logs, and the effect on clients:
 *
 *     npx tsx test/bench/key-value/catch-up.ts --megabytes 100 [--cpu-prof folder]
 *
 * The data is written twice to two of three servers, so that they take a snapshot. Then the third starts with an empty
 * disk. Prints JSON with the durations, and the write latency before and during the snapshot transfer.
 */
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { Tally } from '../../../chapters/commands/tally.ts'
import { Caller } from './caller.ts'
import { flagsOf, folderOnDisk, freeAddresses, keep, type ManagedProcess } from './child-processes.ts'
import { fill, setCommand } from './fill.ts'
import { leaderAmong } from './leader.ts'
import { programIn } from './program.ts'

const IDS = ['a', 'b', 'c'] as const
const VALUE_BYTES = 1_000
const CONNECTIONS = 16
const POLL_MS = 5
const LOAD_MS = 4_000
/** Shorter than the snapshot transfer. */
const MOVING_MS = 800

const { values } = parseArgs({
  options: { megabytes: { type: 'string', default: '100' }, 'cpu-prof': { type: 'string' } },
})
const keys = (Number(values.megabytes) * 1e6) / VALUE_BYTES

interface Server {
  readonly address: string
  readonly data: string
  start(): ManagedProcess
}

const addresses = await freeAddresses(2 * IDS.length)
const members = IDS.map((id, place) => `${id}=${addresses[place]}`).join(',')
const servers = IDS.map((id, place): Server => {
  const [address = '', data] = [addresses[place + IDS.length], folderOnDisk()]
  const profile = values['cpu-prof']
  const profiling = profile === undefined ? [] : ['--cpu-prof', `--cpu-prof-dir=${join(profile, id)}`]
  const flags = flagsOf({ id, data: join(data, id), cluster: 'bench', members, listen: address })
  const command = [process.execPath, ...profiling, programIn(data), ...flags]
  return { address, data, start: () => keep(data, command, profile === undefined ? 'KILL' : 'TERM') }
})

/** Sends writes for `forMs`, one at a time on each connection. */
async function load(address: string, forMs: number): Promise<Tally['result']> {
  const tally = new Tally(performance.now(), forMs)
  const next = () => setCommand(Math.floor(Math.random() * keys), VALUE_BYTES)
  const options = { inFlight: 1, replyBytes: undefined, next, tally }
  const callers = await Promise.all(Array.from({ length: CONNECTIONS }, () => Caller.connect(address, options)))
  await Promise.all(callers.map((caller) => caller.run()))
  return tally.result
}

/** Polls a server with `GET` until it returns the value. */
async function answers(address: string): Promise<void> {
  for (;;) {
    const tally = new Tally(0, Infinity)
    let isAsked = false
    const next = () => {
      if (isAsked) return undefined
      isAsked = true
      return Buffer.from('*2\r\n$3\r\nGET\r\n$9\r\nk00000000\r\n')
    }
    const isAnswered = await Caller.connect(address, { inFlight: 1, replyBytes: VALUE_BYTES, next, tally })
      .then((caller) => caller.run())
      .then(
        () => true,
        () => false,
      )
    if (isAnswered) return
    await new Promise((resolve) => setTimeout(resolve, POLL_MS))
  }
}

/** Returns the size in bytes of the largest snapshot under a folder. */
function snapshotBytes(folder: string): number {
  try {
    const names = readdirSync(folder).filter((name) => name.startsWith('log-'))
    return Math.max(0, ...names.map((name) => statSync(join(folder, name, 'snapshot')).size))
  } catch {
    return 0
  }
}

/** A stopwatch that returns the seconds since its previous reading. */
class Laps {
  #sinceMs = performance.now()

  next(): number {
    const nowMs = performance.now()
    const seconds = (nowMs - this.#sinceMs) / 1_000
    this.#sinceMs = nowMs
    return Number(seconds.toFixed(3))
  }
}

/** Reports when a server starts to receive a snapshot, and how many seconds it takes to reach `wanted` bytes. */
function watchSnapshot(folder: string, wanted: number) {
  const grown = async (bytes: number) => {
    while (snapshotBytes(folder) < bytes) await new Promise((resolve) => setTimeout(resolve, POLL_MS))
    return performance.now()
  }
  const began = grown(1)
  return { began, movedIn: began.then(async (beganMs) => ((await grown(wanted)) - beganMs) / 1_000) }
}

async function main(): Promise<void> {
  const [one, two, late] = servers
  if (one === undefined || two === undefined || late === undefined) throw new Error('expected three servers')
  const kept = [one.start(), two.start()]
  const leader = await leaderAmong([one.address, two.address])
  const laps = new Laps()
  for (let time = 0; time < 2; time++) await fill(leader, { keys, valueBytes: VALUE_BYTES })
  const filledIn = laps.next()
  const wanted = snapshotBytes(leader === one.address ? join(one.data, 'a') : join(two.data, 'b'))
  const quiet = await load(leader, LOAD_MS)
  laps.next()
  kept.push(late.start())
  const { began, movedIn } = watchSnapshot(join(late.data, 'c'), wanted)
  const caughtUp = answers(late.address).then(() => laps.next())
  await began
  const meanwhile = await load(leader, MOVING_MS)
  const caughtUpIn = await caughtUp
  const report = { filledIn, snapshotMb: wanted / 1e6, snapshotMovedIn: await movedIn, caughtUpIn, quiet, meanwhile }
  await Promise.all(kept.map((each) => each.end()))
  process.stdout.write(`${JSON.stringify(report, undefined, 1)}\n`)
}

await main()
