/** Checkpoint 7d.6: no change may leave the cluster without a working majority. */
import { lastIndexAt, needsSnapshot } from '#minikv-checks/cluster/aims.node'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { bootWithData, requireLeaderStays, requireNoResult, requireStepDown } from '#minikv-checks/cluster/demands.node'
import type { Change } from '#minikv-checks/cluster/membership'
import { bulk, ROUND_MS, read, serve } from '#minikv-checks/cluster/moves.node'
import { list } from '#minikv-checks/cluster/network.node'
import { writeMany } from '#minikv-checks/cluster/replication.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import type { Check } from '#minikv-checks/harness/check'
import { errorCode, showCommand, showReply } from '#minikv-checks/harness/reply'
import {
  add,
  ask,
  commandFor,
  commit,
  removeFollower,
  requireAgreement,
  startSpare,
  UNDISTURBED,
} from '#minikv-checks/members/operator.node'
import { WRONG_ADDRESS_CHECK } from '#minikv-checks/members/wrong-address.node'
import { bootWith, fill } from '#minikv-checks/snapshots/moves.node'

const CATCH_UP_FIRST = 'the leader adds a node only once it has nearly caught up'
const NO_CHANGE = 'a command that got NOTDONE or ERR changes nothing'
/** The promise that a removal breaks if it stops the cluster. */
export const KEEPS_MAJORITY = 'the leader refuses a removal after which no majority would be up'
/** The 2 s after which a node counts as down, and some tolerance. */
export const DOWN_MS = 2_300

/** Sends a change to the leader a few times, and fails unless it is refused each time. `why` is a clause. */
export async function requireRefused(cluster: Cluster, promise: string, change: Change, why: string): Promise<void> {
  for (let tries = 0; tries < 2; tries++) {
    const reply = await ask(cluster, await cluster.leader(), change)
    if (!['NOTDONE', 'ERR'].includes(errorCode(reply) ?? '')) {
      const result = `${showCommand(commandFor(change))} returned ${showReply(reply)}`
      const expected = change[0] === 'ADD' ? 'NOTDONE' : 'NOTDONE or ERR'
      cluster.lab.fail(promise, `${why}, so the reply should be ${expected}. But ${result}.`)
    }
    await cluster.lab.sleep(ROUND_MS)
  }
}

function bytesOn(cluster: Cluster, node: string): number {
  const { disk } = cluster.lab.program(node)
  return disk.files().reduce((sum, file) => sum + disk.read(file).length, 0)
}

/** The new node replies to the leader's first messages, and then receives nothing more. */
async function interruptCatchUp(cluster: Cluster, seed: number): Promise<void> {
  const { lab, network } = cluster
  const [leader] = await bootWithData(cluster)
  for (const key of 'pqrs') await serve(cluster, 'SET', key, bulk(key))
  await writeMany(cluster, leader, 150, 2_000)
  await startSpare(cluster, 'd')
  const first = ask(cluster, leader, ['ADD', 'd'])
  await lab.until(() => network.sent('d', leader) >= variant(seed, [2, 1]), 1_000)
  cluster.block(cluster.members, ['d'])
  const reply = await first
  const isFarBehind = !network.isOpen(leader, 'd') && 2 * bytesOn(cluster, 'd') < bytesOn(cluster, leader)
  lab.aimsAt('the new node has replied, and is far behind', isFarBehind && network.sent('d', leader) > 0)
  if (isFarBehind) {
    const why = 'd had received less than half of the data'
    if (reply === 'OK') lab.fail(CATCH_UP_FIRST, `${why}, and yet MEMBER ADD returned OK.`)
    await requireRefused(cluster, CATCH_UP_FIRST, ['ADD', 'd'], why)
  }
  cluster.heal()
  await commit(cluster, ['ADD', 'd'])
}

/** The new node has confirmed some entries. While its change waits, the leader deletes those that it needs next. */
async function compactDuringCatchUp(cluster: Cluster): Promise<void> {
  const { lab, monitor, network } = cluster
  const [leader] = await bootWith(cluster, 220_000)
  await fill(cluster, 8, 25_000)
  await startSpare(cluster, 'd')
  const first = ask(cluster, leader, ['ADD', 'd'])
  await lab.until(() => network.sent('d', leader) >= 2, 1_000)
  cluster.block(cluster.members, ['d'])
  await lab.sleep(4 * ROUND_MS)
  monitor.refresh(leader)
  await lab.sleep(ROUND_MS)
  // A design may accept this lag. It then shows the new member by now.
  const isWaiting = monitor.members(leader) === cluster.membership.founders.join()
  const isBehind = isWaiting && !network.isOpen(leader, 'd') && 2 * bytesOn(cluster, 'd') < bytesOn(cluster, leader)
  await requireLeaderStays(cluster, UNDISTURBED, leader, async () => {
    const hasWritten = (await fill(cluster, 4, 230_000)) === 4
    const hasConfirmed = isBehind && lastIndexAt(cluster, 'd') > 0
    lab.aimsAt('the new node has entries, and needs deleted ones', hasConfirmed && needsSnapshot(cluster, 'd', leader))
    if ((await first) === 'OK' && isBehind && hasWritten)
      lab.fail(CATCH_UP_FIRST, 'd received none of the writes that followed, and yet MEMBER ADD returned OK.')
  })
  cluster.heal()
  await commit(cluster, ['ADD', 'd'])
}

/** With two of five down, a removal would leave two of four. Once one of those is removed, it leaves two of three. */
async function removeWithTwoDown(cluster: Cluster): Promise<void> {
  const [, first, second] = await bootWithData(cluster)
  cluster.crash('kill', first, second)
  await cluster.lab.sleep(DOWN_MS)
  await serve(cluster, 'SET', 'x', '2')
  if (cluster.working.length > 3) return
  const [follower = ''] = cluster.others(first, second, await cluster.leader())
  const why = `${list([first, second])} had been down for more than 2 s. Without ${follower}, only two of four members would be up`
  await requireRefused(cluster, KEEPS_MAJORITY, ['REMOVE', follower], why)
  if (!(await removeFollower(cluster, first)) || !(await removeFollower(cluster, follower))) return
  await requireAgreement(cluster, NO_CHANGE)
  await read(cluster, 'x')
}

/** The checks of checkpoint 7d.6, the simplest first. */
export const CATCH_UP_FIRST_CHECKS: readonly Check[] = [
  scenario({
    name: 'adding an address at which nothing runs changes nothing',
    seeds: 2,
    spares: 2,
    async run(cluster, seed) {
      const [, follower] = await bootWithData(cluster)
      await requireRefused(cluster, CATCH_UP_FIRST, ['ADD', 'd'], 'No node was running on the host d')
      if (seed % 2 === 0) {
        await startSpare(cluster, 'd') // too late, because NOTDONE has promised that nothing changes
        await cluster.lab.sleep(1_500)
      }
      await requireAgreement(cluster, NO_CHANGE)
      cluster.crash('kill', follower)
      await serve(cluster, 'INCR', 'x')
      if (seed % 2 === 1) await add(cluster, 'e')
      await requireAgreement(cluster, NO_CHANGE)
    },
  }),
  scenario({ name: 'a node that is still far behind is not added', seeds: 1, spares: 1, run: interruptCatchUp }),
  scenario({
    name: 'a node that needs deleted entries is not added yet',
    seeds: 1,
    spares: 1,
    run: compactDuringCatchUp,
  }),
  WRONG_ADDRESS_CHECK,
  scenario({
    name: 'a node that is catching up counts toward no majority',
    seeds: 2,
    spares: 1,
    async run(cluster, seed) {
      const [leader] = await bootWithData(cluster)
      await startSpare(cluster, 'd')
      if (seed % 2 === 0) cluster.split([leader, 'd'])
      await Promise.all([
        ask(cluster, leader, ['ADD', 'd'], { timeoutMs: ROUND_MS / 2 }),
        cluster.lab.sleep(ROUND_MS / 2),
      ])
      cluster.split([leader, 'd'])
      cluster.lab.aimsAt('the new node replies to the leader', cluster.network.sent('d', leader) > 0)
      const promise = 'only members count toward a majority'
      await Promise.all([
        requireNoResult(cluster, promise, leader, ['GET', 'x']),
        requireNoResult(cluster, promise, leader, ['SET', 'x', '2']),
        requireStepDown(cluster, promise, leader),
      ])
    },
  }),
  scenario({
    name: 'while one follower is down, the other cannot be removed',
    seeds: 3,
    async run(cluster, seed) {
      const [leader, down] = await bootWithData(cluster)
      if (seed % 3 === 2) cluster.isolate(down)
      else cluster.crash('kill', down)
      await cluster.lab.sleep(DOWN_MS)
      if (seed % 3 === 0) await cluster.reboot('kill', leader) // that follower has never replied to the next leader
      await serve(cluster, 'SET', 'x', '2')
      const isNeeded = cluster.majority?.includes(down) === false
      cluster.lab.aimsAt('the majority needs the other follower', isNeeded)
      if (!isNeeded) return
      const [follower = ''] = cluster.others(down, await cluster.leader())
      await requireRefused(cluster, KEEPS_MAJORITY, ['REMOVE', follower], `${down} had been down for more than 2 s`)
      await serve(cluster, 'SET', 'x', '3')
      await removeFollower(cluster, down)
      await requireAgreement(cluster, NO_CHANGE)
      await read(cluster, 'x')
    },
  }),
  scenario({
    name: 'while two of five members are down, no third can be removed',
    seeds: 1,
    size: 5,
    run: removeWithTwoDown,
  }),
]
