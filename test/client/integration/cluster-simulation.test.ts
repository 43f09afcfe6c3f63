/** The client library's transactions under random faults, in virtual time. A failure names its seed. */

import { expect, test } from 'vitest'
import type { ClusterTransactions } from '#client/transactions/transactions'
import { hasCode } from '#client/translate-error'
import { sleep } from '#message-passing/clock'
import { CommitUnknown, TransactionAborted } from '#transactions/errors'
import type { Transaction } from '#transactions/transaction'
import { gateRuns } from '../../harness/exhaustive.ts'
import { MemoryCluster, SHARDS } from '../memory-cluster.ts'

const SEEDS = Array.from({ length: Number(process.env.SEEDS ?? 25) }, (_, index) => index + 1)
const ACCOUNTS = ['a', 'b', 'c', 'd', 'e', 'f']
const DURATION_MS = 3_000

/** An empty account is deleted, so that records are removed and created again all the time. */
async function balances(each: Transaction, accounts = ACCOUNTS): Promise<number[]> {
  return (await Promise.all(accounts.map((account) => each.get(account)))).map((value) => Number(value ?? 0))
}

const totalIn = async (each: Transaction) => (await balances(each)).reduce((sum, balance) => sum + balance)

function isExpected(error: unknown): boolean {
  return error instanceof TransactionAborted || hasCode(error, 'UNAVAILABLE', 'QUOTA_EXCEEDED')
}

/** Runs transfers, audits and `disturb` at once. Returns whether each receipt's transfer was reported as committed. */
async function runBank(
  cluster: MemoryCluster,
  retentionMs: number,
  disturb: (bank: ClusterTransactions) => Promise<unknown>,
) {
  const { clock, random } = cluster
  const connect = () => cluster.transactions({ lockTimeoutMs: 50, attemptsMax: 3, retentionMs })
  await connect().run((each) => ['a', 'b', 'c'].map((account) => each.set(account, '2')))
  const [outcomes, totals] = [new Map<string, boolean>(), new Set<number>()]
  let receipts = 0
  const pay = async (bank: ClusterTransactions) => {
    const [receipt, first] = [`receipt ${receipts++}`, random.integer(0, ACCOUNTS.length)]
    const [from = '', to = ''] = [ACCOUNTS[first], ACCOUNTS[(first + random.integer(1, 6)) % ACCOUNTS.length]]
    outcomes.set(receipt, false)
    const paying = bank.run(async (each) => {
      const [source = 0, target = 0] = await balances(each, [from, to])
      if ((await each.get(receipt)) !== undefined) throw new Error(`${receipt} was retried after it had committed`)
      if (source === 1) each.delete(from)
      else each.set(from, String(source - 1))
      if (target === -1) each.delete(to)
      else each.set(to, String(target + 1))
      each.set(receipt, '')
    })
    await paying.then(
      () => outcomes.set(receipt, true),
      (error: unknown) => (error instanceof CommitUnknown ? outcomes.delete(receipt) : Promise.reject(error)),
    )
  }
  const audit = async (bank: ClusterTransactions) =>
    totals.add(await bank.run(totalIn, { readOnly: random.chance(0.5) }))
  const repeat = async (work: (bank: ClusterTransactions) => Promise<unknown>) => {
    for (const bank = connect(); clock.now() < DURATION_MS; await sleep(clock, random.integer(0, 60)))
      await work(bank).catch((error: unknown) => isExpected(error) || Promise.reject(error))
  }
  await Promise.all([pay, pay, pay, audit, audit, disturb].map(repeat))
  cluster.faultRate = 0
  cluster.full.clear()
  totals.add(await connect().run(totalIn))
  expect([...totals], 'the totals of all snapshots').toEqual([6])
  return outcomes
}

gateRuns().each(SEEDS)(
  'reported outcomes hold while shards fill and garbage is collected, with seed %i',
  async (seed) => {
    const cluster = new MemoryCluster(seed)
    const { random, full } = cluster
    const scenario = async () => {
      const outcomes = await runBank(cluster, 20, (bank) => {
        cluster.faultRate = 0.02
        cluster.hasHeadroom = random.chance(0.5)
        full.clear()
        for (let shard = 0; shard < SHARDS; shard++) if (random.chance(0.15)) full.add(shard)
        return random.chance(0.3) ? bank.collectGarbage() : sleep(cluster.clock, 50)
      })
      const final = await cluster.transactions().begin()
      for (const [receipt, isPaid] of outcomes) expect((await final.get(receipt)) !== undefined, receipt).toBe(isPaid)
      expect([...outcomes.values()]).toContain(true)
    }
    await cluster.finish(scenario())
  },
)

gateRuns().each(SEEDS)('the total holds while backups under load are restored, with seed %i', async (seed) => {
  const cluster = new MemoryCluster(seed)
  const running = runBank(cluster, 5_000, async () => {
    cluster.faultRate = 0.005
    const backup = await cluster.backUp(cluster.random.integer(1, 150))
    await sleep(cluster.clock, 100)
    cluster.restore(backup)
    await sleep(cluster.clock, 400)
  })
  await cluster.finish(running)
})

test.each([1, 200])(
  '200 increments of one key succeed with the default settings, from %i clients',
  { tags: 'exhaustive' },
  async (count) => {
    const cluster = new MemoryCluster()
    const banks = Array.from({ length: count }, () => cluster.transactions())
    const increment = async (each: Transaction) => each.set('n', String(Number((await each.get('n')) ?? 0) + 1))
    const all = Promise.all(Array.from({ length: 200 }, (_, index) => banks[index % count]?.run(increment)))
    expect(await cluster.finish(all.then(() => cluster.transactions().run((each) => each.get('n'))))).toBe('200')
  },
)
