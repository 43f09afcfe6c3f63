/** Step 7e without faults: commands for one seat arrive together. */
import { audit, boot, read } from '#minikv-checks/cluster/moves.node'
import { requireResult } from '#minikv-checks/cluster/retries.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import { type Check, simulated } from '#minikv-checks/harness/check'
import { SERVER_ARGS } from '#minikv-checks/harness/program.node'
import { type Command, isSuccess } from '#minikv-checks/harness/reply'
import { expectAll, startServer, verifyAfter } from '#minikv-checks/single/server.node'

/** The promise that a wrong reply or a wrong value breaks. */
export const ONE_BUYER = 'a free seat goes to one buyer, and only that buyer gets OK'

/** Returns the command with which a client buys a seat. */
export function buy(seat: string, buyer: string): Command {
  return ['SET', seat, buyer, 'NX']
}

/** Each race is for a seat of its own. A command without a condition must take its turn among the others too. */
const RACES: readonly ((seat: string) => readonly Command[])[] = [
  (seat) => [buy(seat, 'ada'), buy(seat, 'ben')],
  (seat) => [buy(seat, 'sold'), buy(seat, 'sold'), buy(seat, 'sold')],
  (seat) => [['SET', seat, 'staff'], buy(seat, 'ada')],
  (seat) => [['INCR', seat], buy(seat, '7')],
  (seat) => [buy(seat, 'ada'), ['DEL', seat], buy(seat, 'ben'), buy(seat, 'cy')],
]
const SEATS = RACES.map((_, index) => `seat:${index + 1}`)

const PIPELINE: readonly Command[] = [
  ['GET', 'box'],
  buy('box', 'ada'),
  buy('box', 'ben'),
  ['GET', 'box'],
  ['DEL', 'box'],
  buy('box', 'cy'),
  buy('box', 'ada'),
]
const IN_ORDER = "each of a connection's commands sees the effects of those before it"

/** The races at a single server, whose log must then give the same store. */
export const SERVER_RACE_CHECK: Check = simulated<number>({
  name: 'a single server sells a seat once, and a restart keeps the buyer',
  seeds: 4,
  plan: (_, seed) => seed,
  async run(lab, seed) {
    const client = await startServer(lab, seed > 2 ? [...SERVER_ARGS, '--log-bytes', '200'] : SERVER_ARGS)
    for (const [index, seat] of SEATS.entries()) {
      // While the server saves this write, the racing commands queue up, and may be handled as one batch.
      const busy = seed % 2 === 0 ? client.send('INCR', 'n') : undefined
      const send = async (command: Command, place: number) => {
        const buyer = lab.connect(undefined, { name: `client ${place + 1}` })
        await buyer.send(...command)
        buyer.close()
      }
      await Promise.all([busy, ...(RACES[index]?.(seat) ?? []).map(send)])
      await client.send('GET', seat)
      lab.requireLinearizable(ONE_BUYER)
    }
    const replies = client.pipeline(PIPELINE)
    await expectAll(
      lab,
      IN_ORDER,
      PIPELINE,
      PIPELINE.map(async (_, index) => (await replies)[index] ?? ''),
    )
    await verifyAfter(lab, 'power failure', [...SEATS, 'box'], ONE_BUYER)
  },
})

/** The races in a cluster, whose nodes must all reach the same verdicts. */
export const CLUSTER_RACE_CHECK: Check = scenario({
  name: 'a cluster sells a seat once, at whichever nodes the buyers ask',
  seeds: 4,
  promise: ONE_BUYER,
  async run(cluster, seed) {
    const { lab } = cluster
    const [leader, follower, other] = await boot(cluster)
    const nodes = variant(seed, [[leader], [follower, other], [leader, follower, other], [follower]])
    for (const [index, seat] of SEATS.entries()) {
      const send = async ([name, , ...rest]: Command, place: number) => {
        await lab.sleep(place * (seed > 2 ? 1 : 0.1))
        await requireResult(cluster, variant(place + 1, nodes), seat, name, ...rest)
      }
      await Promise.all((RACES[index]?.(seat) ?? []).map(send))
      await read(cluster, seat)
      lab.requireLinearizable(ONE_BUYER)
    }
    const client = lab.connect(nodes[0], { name: `at ${nodes[0]}` })
    const replies = await client.pipeline(PIPELINE)
    client.close()
    if (replies.every(isSuccess))
      await expectAll(
        lab,
        IN_ORDER,
        PIPELINE,
        replies.map(async (reply) => reply),
      )
    if (seed % 2 === 0) await cluster.reboot('power failure', ...cluster.nodes)
    await audit(cluster, follower, ...SEATS, 'box')
  },
})
