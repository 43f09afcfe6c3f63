/** Runs the bank workload through `quorum/client` on real processes, while coordinators and nodes are killed. */
// @module-tag exhaustive
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Namespace } from '#client/transactions/namespace'
import { Random } from '#message-passing/random'
import { formatAddress } from '#networking/transport'
import { membersAt } from '#operations/local-cluster/options'
import { balancesOf, OPENING_BALANCE, openAccounts, totalOf, transfer } from '#transactions/simulated/bank'
import { Participant } from '#transactions/simulated/participant'
import * as quorum from '../../../chapters/client.ts'
import { ClusterCommand, freePort } from '../../service/cluster-command.ts'
import { EtcdServers, NO_ETCD } from '../../service/etcd/etcd-server.ts'
import { NodeSet, retryUntilSuccess } from '../../service/shards/node-set.ts'

const TIMEOUT_MS = 240_000
const BUSY = ['ada', 'ben', 'cleo', 'dan', 'eve', 'finn']
/** Only the killed coordinators write these accounts, so the test knows what they left behind. */
const QUIET = ['gus', 'hana', 'ida', 'jon']
const ACCOUNTS = [...BUSY, ...QUIET]

async function killCoordinator(nodes: readonly string[], from: string, to: string, writes: number): Promise<void> {
  const program = join(import.meta.dirname, '../killed-coordinator.ts')
  const child = spawn(process.execPath, ['--import', 'tsx', program, nodes.join(), from, to, String(writes)], {
    stdio: 'inherit',
  })
  const [code] = await once(child, 'exit')
  expect(code, 'the coordinator must be killed before it finishes').not.toBe(0)
}

/** Transfers and audits until `disturb` has finished. Every snapshot must have the opening total. */
async function runBank(nodes: readonly string[], disturb: () => Promise<void>): Promise<void> {
  await using client = await connectTo(nodes)
  const bank = quorum.transactions(client, { lockTimeoutMs: 1_000 })
  await openAccounts(bank, ACCOUNTS)
  await Promise.all([killCoordinator(nodes, 'gus', 'hana', 4), killCoordinator(nodes, 'ida', 'jon', 5)])
  const records = new Namespace(client, 'txn:')
  for (const key of ['hana', 'jon'])
    expect((await records.load(key)).record.lock, `${key} was left locked`).not.toBeNull()

  const random = new Random(1)
  const totals: number[] = []
  let [isOver, commits] = [false, 0]
  const repeat = async (work: () => Promise<unknown>) => {
    while (!isOver) await work().catch(rethrowUnexpected)
  }
  const pay = async () => {
    const first = random.integer(0, BUSY.length)
    const [from = '', to = ''] = [BUSY[first], BUSY[(first + random.integer(1, BUSY.length)) % BUSY.length]]
    await bank.run((each) => transfer(each, from, to, random.integer(1, 50)))
    commits += 1
  }
  const audit = async () => totals.push(totalOf(await bank.run((each) => balancesOf(each, ACCOUNTS))))
  const workload = Promise.all([repeat(pay), repeat(pay), repeat(audit)])
  try {
    await Promise.race([workload, Promise.all([disturb(), killCoordinator(nodes, 'ada', 'ben', 3)])])
    const [commitsBefore, auditsBefore] = [commits, totals.length]
    const hasProgressed = () => commits > commitsBefore + 10 && totals.length > auditsBefore + 3
    await expect.poll(hasProgressed, { timeout: 60_000 }).toBe(true)
  } finally {
    isOver = true
    await workload
  }
  expect(new Set(totals)).toEqual(new Set([ACCOUNTS.length * OPENING_BALANCE]))
  const rule = 'the first transfer is rolled back, and the second is rolled forward'
  expect(await bank.run((each) => balancesOf(each, QUIET)), rule).toEqual([100, 100, 93, 107])
  await useLockAndSaga(client)
}

async function useLockAndSaga(client: quorum.Client): Promise<void> {
  const [lock, plan] = [quorum.distributedLock(client, 'plan'), quorum.fencedValue(client, 'plan')]
  const first = (await lock.acquire(100, 0)) ?? expect.fail('the lock is free')
  const second = (await lock.acquire(60_000, 60_000)) ?? expect.fail('the first lease expires')
  await plan.write(second.token, 'new')
  await expect(plan.write(first.token, 'old')).rejects.toThrow(quorum.StaleToken)
  expect([await lock.release(first), await lock.release(second)]).toEqual([false, true])
  expect(await quorum.saga(client, 'order', [new Participant('charge')])).toBe('completed')
  await expect(quorum.fencedValue(client, '\ud800').read(1)).rejects.toThrow('must be valid Unicode')
}

async function connectTo(nodes: readonly string[]): Promise<quorum.Client & AsyncDisposable> {
  const client = await quorum.connect({ nodes, timeoutMs: 30_000 })
  return Object.assign(client, { [Symbol.asyncDispose]: () => client.close() })
}

function rethrowUnexpected(error: unknown): void {
  const isUnavailable = error instanceof quorum.QuorumError && error.code === 'UNAVAILABLE'
  if (!(isUnavailable || error instanceof quorum.TransactionAborted || error instanceof quorum.CommitUnknown))
    throw error
}

test(
  'the total holds on five nodes with eight shards, while a leader is killed and shards move',
  async () => {
    const cluster = await NodeSet.start({ nodeCount: 5, shards: 8, copies: 3 })
    onTestFinished(() => cluster.stop())
    await cluster.untilReady()
    const nodes = cluster.members.map(({ forHttp }) => formatAddress(forHttp))
    const shardMap = async () => (await fetch(`http://${nodes[0]}/shards`)).text()
    await runBank(nodes, async () => {
      const { shards }: { shards: readonly { leader: string }[] } = JSON.parse(await shardMap())
      const leader = shards.find((shard) => shard.leader)?.leader ?? expect.fail('no shard has a leader')
      await cluster.killNode(leader)
      await cluster.untilReady()
      cluster.startNode(leader)
      await cluster.untilReady()
      const replicasOnE = async () => JSON.stringify(JSON.parse(await shardMap()).shards).includes('"e"')
      expect(await replicasOnE()).toBe(true)
      await retryUntilSuccess(async () => {
        const response = await fetch(`http://${nodes[0]}/cluster/members/e`, { method: 'DELETE' })
        expect(response.ok, await response.text()).toBe(true)
      })
      await expect.poll(replicasOnE, { timeout: 120_000, interval: 200 }).toBe(false)
    })
  },
  TIMEOUT_MS,
)

test(
  'the total holds on etcd, while a node is killed',
  async (context) => {
    await using servers = await EtcdServers.start()
    if (servers === undefined) return context.skip(NO_ETCD)
    const port = await freePort()
    const etcd = servers.addresses.map(formatAddress).join()
    const command = new ClusterCommand('', port, ['--engine', 'etcd', '--etcd', etcd, '--nodes', '3'])
    onTestFinished(() => command.kill())
    await command.says('curl')
    const nodes = membersAt(port, ['a', 'b', 'c']).map(({ forHttp }) => formatAddress(forHttp))
    await runBank(nodes, async () => {
      command.killNode('a')
      await command.says('is back')
    })
    await command.stop()
  },
  TIMEOUT_MS,
)
