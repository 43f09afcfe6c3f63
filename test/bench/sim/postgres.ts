/** Measures the wallet service on PostgreSQL, as a program. Its argument is `speed`, `simulated BUG` or `real BUG`. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { setTimeout } from 'node:timers/promises'
import pg from 'pg'
import { SimulationFailure, simulate } from 'quorum/sim'
import { Random } from '#message-passing/random'
import { findPrograms } from '#sim/postgres/programs.node'
import { launch } from '#sim/postgres/server.node'
import { BUGS, CUSTOMERS, checkBalance, deposit, SCHEMA, WALLET, wallets } from '../../sim/postgres/wallet.ts'
import type { Measured } from '../measure.ts'

const ENTRY = '.data/bench/wallet.cjs'
const SEEDS = 100
const ATTEMPTS_MAX = 200

const startMs = performance.now()
const elapsedSeconds = () => (performance.now() - startMs) / 1_000

async function speed(): Promise<Measured> {
  const { answered } = await simulate({ seeds: SEEDS }, wallets(ENTRY))
  return { figure: elapsedSeconds(), besides: { 'statements per seed': (answered.db ?? 0) / SEEDS } }
}

async function simulated(): Promise<Measured> {
  const failure = await simulate({ seeds: SEEDS, replayFolder: '.data/bench/replays' }, wallets(ENTRY)).catch(
    (error) => error,
  )
  if (!(failure instanceof SimulationFailure) || failure.kind !== 'invariant')
    throw new Error(`${SEEDS} seeds did not find the bug`, { cause: failure })
  return { figure: elapsedSeconds(), besides: { attempts: failure.seed } }
}

async function startReplica(DATABASE_URL: string, PORT: string) {
  const child = spawn(process.execPath, [ENTRY], { env: { DATABASE_URL, PORT }, stdio: ['ignore', 'pipe', 'inherit'] })
  return { child, port: String(await once(child.stdout, 'data')).trim() }
}

/**
 * The first two attempts have no fault. In each further one, a replica is killed at a random moment of the deposits, and
 * started again. The other processes are reused, which favours this side of the comparison.
 */
async function real(): Promise<Measured> {
  const { folder } = await launch(findPrograms(process.env, process.platform), ['listen_addresses=', 'port=5432'])
  const url = `postgres://postgres@localhost:5432/postgres?host=${folder}`
  const [db, random] = [new pg.Client(url), new Random(process.pid)]
  await db.connect()
  await db.query(SCHEMA)
  const replicas = await Promise.all(CUSTOMERS.map(() => startReplica(url, '0')))
  const restart = async (index: number) => {
    const victim = replicas[index]
    if (!victim?.child.kill('SIGKILL')) return
    await once(victim.child, 'exit')
    replicas[index] = await startReplica(url, victim.port)
  }
  try {
    for (let attempts = 1, windowMs = 0; attempts <= ATTEMPTS_MAX; attempts++) {
      await db.query('delete from deposits; update accounts set balance = 0')
      const beforeMs = performance.now()
      const fault =
        attempts > 2 && setTimeout(random.uniform() * windowMs, random.integer(0, replicas.length)).then(restart)
      await Promise.all([
        fault,
        ...CUSTOMERS.map((name, index) => deposit(`http://127.0.0.1:${replicas[index]?.port}`, name)),
      ])
      if (!fault) windowMs = performance.now() - beforeMs
      if ((await checkBalance(url)) !== true) return { figure: elapsedSeconds(), besides: { attempts } }
    }
    throw new Error(`${ATTEMPTS_MAX} attempts did not find the bug`)
  } finally {
    for (const { child } of replicas) child.kill()
    await db.end()
  }
}

const [measurement = '', ...bug] = process.argv[2]?.split(' ') ?? []
writeFileSync(ENTRY, Reflect.get(BUGS, bug.join(' ')) ?? WALLET)
console.log(JSON.stringify(await Reflect.get({ speed, simulated, real }, measurement)()))
