/**
 * `npx tsx test/bench/backups.ts` runs the bank workload on three nodes with four shards, whose clocks and whose clients'
 * clocks are an hour apart. It downloads twenty backups slowly, and restores each into a cluster with two shards. Then a
 * coordinator is killed, and another one frozen, while all shards are paused. The program prints how long the leaders
 * paused their writes, and then the peak memory of `backup` and `restore` for two sizes of data.
 * It needs Linux, and fails if a restored total is wrong or writes don't resume.
 */
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { randomBytes, randomInt } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { promisify } from 'node:util'
import { ClusterTransactions } from '#client/transactions/transactions'
import { RealClock } from '#message-passing/clock.node'
import { Random } from '#message-passing/random'
import { restoreFromFile } from '#operations/backup/backup.node'
import { balancesOf, OPENING_BALANCE, openAccounts, totalOf, transfer } from '#transactions/simulated/bank'
import { connect, TransactionAborted, transactions } from '../../chapters/client.ts'
import { LimitedNodes } from '../service/limits/heavy-requests/limited-nodes.ts'
import { call } from '../service/limits/heavy-requests/wire.ts'
import { folderOnDisk } from './key-value/child-processes.ts'
import type { Change } from './key-value/program.ts'

const [MIB, HOUR_MS] = [1_024 ** 2, 3_600_000]
const [BACKUPS, CLIENTS, SHARDS] = [20, 8, 4]
const ACCOUNTS = Array.from({ length: 64 }, (_, at) => `account:${at}`)

/** More than the sockets buffer, so that a slow download holds up the node. */
const PADDING_MIB = 16
const DOWNLOAD_MS = 2_000

/** Runs a statement before a piece of the nodes' program. */
const before = (from: string, statement: string): Change => ({ from, to: `${statement}; ${from}` })

const INSTRUMENTS = [
  before('this.#callers.add(caller)', 'if (!this.isActive) this.pausedMs = performance.now()'),
  before('this.#callers.clear()', 'console.log("write pause " + (performance.now() - this.pausedMs))'),
  {
    from: 'wallClockMs: () => Date.now()',
    to: `wallClockMs: () => Date.now() + (/--id[=,]n(\\d)/.exec(process.argv.join())[1] - 1) * ${HOUR_MS}`,
  },
]

/** Returns the pauses that the nodes have logged, in ms and in ascending order. */
function pausesOf({ log }: LimitedNodes): readonly number[] {
  return Array.from(log.matchAll(/write pause ([\d.]+)/g), ([, ms]) => Math.round(Number(ms))).sort((a, b) => a - b)
}

async function withNodes(planned: Promise<LimitedNodes>, work: (nodes: LimitedNodes) => Promise<void>): Promise<void> {
  const nodes = await planned
  const stop = () => void nodes.close().then(() => process.exit(1))
  process.once('SIGINT', stop).once('SIGTERM', stop)
  try {
    await nodes.start()
    await work(nodes)
  } finally {
    process.off('SIGINT', stop).off('SIGTERM', stop)
    await nodes.close()
  }
}

async function download(address: string | undefined, file: string): Promise<void> {
  const { body, status } = await fetch(`http://${address}/backup`)
  assert.ok(status === 200 && body !== null, `GET /backup returned ${status}`)
  const chunks: Uint8Array[] = []
  for await (const chunk of body) {
    chunks.push(chunk)
    await sleep((DOWNLOAD_MS * chunk.length) / (PADDING_MIB * MIB))
  }
  writeFileSync(file, Buffer.concat(chunks))
}

async function backUpUnderLoad(nodes: LimitedNodes, files: readonly string[]): Promise<void> {
  const kv = await connect({ nodes: nodes.httpAddresses, timeoutMs: 60_000 })
  for (let at = 0; at < 4 * PADDING_MIB; at++) await kv.set(`padding:${at}`, randomBytes(MIB / 4))
  await openAccounts(transactions(kv), ACCOUNTS)
  let [transfers, saved] = [0, 0]
  const pay = async (client: number) => {
    const wallClockMs = () => Date.now() + ((client % 3) - 1) * HOUR_MS
    const environment = { clock: new RealClock(), random: new Random(client), wallClockMs }
    const bank = new ClusterTransactions(kv, environment, { retentionMs: 0 }) // leaves nothing for a repair
    while (saved < files.length) {
      const from = randomInt(ACCOUNTS.length)
      const to = (from + randomInt(1, ACCOUNTS.length)) % ACCOUNTS.length
      try {
        await bank.run((each) => transfer(each, ACCOUNTS[from] ?? '', ACCOUNTS[to] ?? '', randomInt(1, 1_000)))
        transfers += 1
      } catch (error) {
        if (!(error instanceof TransactionAborted)) throw error
      }
    }
  }
  const backUp = async () => {
    for (const file of files) await download(nodes.httpAddresses[saved % 3], file).then(() => saved++)
  }
  await Promise.all([...Array.from({ length: CLIENTS }, (_, client) => pay(client)), backUp()])
  await kv.close()
  const pauses = pausesOf(nodes)
  console.log(`${saved} backups during ${transfers} transfers`)
  console.log(`${pauses.length} pauses: median ${pauses[pauses.length >> 1]} ms, longest ${pauses.at(-1)} ms`)
}

async function audit(node: LimitedNodes, files: readonly string[]): Promise<void> {
  for (const file of files) {
    await call(node.ports.redis, ['FLUSHALL'])
    await restoreFromFile({ ask: (path, init) => fetch(`http://${node.httpAddresses[0]}${path}`, init) }, file)
    const kv = await connect({ nodes: node.httpAddresses, timeoutMs: 60_000 })
    const locked = (await kv.list('txn:key:')).entries.filter(({ value }) => value.includes('"lock":{'))
    const total = totalOf(await transactions(kv).run((each) => balancesOf(each, ACCOUNTS)))
    await kv.close()
    console.log(`  total ${total}, with ${locked.length} accounts in the middle of a transfer`)
    assert.equal(total, ACCOUNTS.length * OPENING_BALANCE)
  }
}

function loseCoordinator(signal: NodeJS.Signals): Promise<void> {
  const fault = { from: '())).finally(cancelTimer)', to: `())).finally(() => process.kill(process.pid, "${signal}"))` }
  const planned = LimitedNodes.plan(3, 256 * MIB, { shards: SHARDS, changes: [...INSTRUMENTS, fault] })
  return withNodes(planned, async (nodes) => {
    const [coordinator, ...others] = nodes.httpAddresses
    const kv = await connect({ nodes: others })
    await sleep(3_000) // until the leaders have spread over the nodes
    fetch(`http://${coordinator}/backup`).catch(() => {})
    let longestMs = 0
    for (const endMs = performance.now() + 3_000; performance.now() < endMs; ) {
      const startMs = performance.now()
      await Promise.all(ACCOUNTS.slice(0, 16).map((key) => kv.set(key, '1')))
      longestMs = Math.max(longestMs, Math.round(performance.now() - startMs))
    }
    await kv.close()
    assert.ok(pausesOf(nodes).length > 0, 'no other node ended a pause')
    console.log(
      `${signal}: the other leaders paused for ${pausesOf(nodes).join(', ')} ms; slowest write ${longestMs} ms`,
    )
  })
}

/** Runs a `kv` command, and returns its peak resident memory in MB. */
async function peakMbOf(...args: readonly string[]): Promise<number> {
  const probe = 'data:text/javascript,process.on("exit",()=>console.error("peak="+process.resourceUsage().maxRSS))'
  const command = ['--import', probe, 'chapters/commands/launch.mjs', 'chapters/commands/kv.ts', ...args]
  const { stderr } = await promisify(execFile)(process.execPath, command)
  return Math.round((Math.max(...Array.from(stderr.matchAll(/peak=(\d+)/g), ([, kib]) => Number(kib))) * 1_024) / 1e6)
}

async function measureMemory(node: LimitedNodes, file: string): Promise<void> {
  const args = [file, '--host', node.httpAddresses[0] ?? '']
  for (const dataMb of [30, 300]) {
    await call(node.ports.redis, ['FLUSHALL'])
    const kv = await connect({ nodes: node.httpAddresses, timeoutMs: 60_000 })
    for (let at = 0; at < 4 * dataMb; at++) await kv.set(`photo:${at}`, randomBytes(250_000))
    await kv.close()
    const backupMb = await peakMbOf('backup', ...args)
    await call(node.ports.redis, ['FLUSHALL'])
    console.log(
      `${dataMb} MB of data: backup peaks at ${backupMb} MB, restore at ${await peakMbOf('restore', ...args)} MB`,
    )
  }
}

const folder = folderOnDisk()
process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
const files = Array.from({ length: BACKUPS }, (_, at) => join(folder, `backup-${at + 1}`))
const options = { shards: SHARDS, changes: INSTRUMENTS }
await withNodes(LimitedNodes.plan(3, 256 * MIB, options), (nodes) => backUpUnderLoad(nodes, files))
await withNodes(LimitedNodes.plan(1, 256 * MIB, { shards: 2 }), (node) => audit(node, files))
for (const signal of ['SIGKILL', 'SIGSTOP'] as const) await loseCoordinator(signal)
await withNodes(LimitedNodes.plan(1, 512 * MIB), (node) => measureMemory(node, join(folder, 'large')))
