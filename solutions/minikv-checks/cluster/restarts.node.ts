/** Step 5c: surviving restarts. Most scenarios leave a restarted node as the only witness of what a majority promised. */
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { audit, boot, offer, ROUND_MS, read, serve, startLoad } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import { countUp, reachTermTen, TEN } from '#minikv-checks/cluster/two-digits.node'
import type { Check } from '#minikv-checks/harness/check'
import { isUnanswered, showReply } from '#minikv-checks/harness/reply'

const DURABLE = 'an acknowledged write survives restarts'

/** One node wins a term, and a node that voted for it restarts. A third, which missed all that, then asks for the same term. */
async function forgetVote(cluster: Cluster, seed: number): Promise<void> {
  const { lab, monitor } = cluster
  const [late = '', ...pair] = cluster.others()
  const fault = variant(seed, [undefined, undefined, 'stalls', 'stalls', 'is full', undefined])
  await cluster.start(...pair)
  await lab.sleep(ROUND_MS)
  // A candidate needs its own disk, so the fault hits the other node as soon as there is a candidate.
  await lab.until(() => pair.some((node) => monitor.term(node) > 0), cluster.patienceMs)
  const [winner = '', voter = ''] = pair.toSorted((one, other) => monitor.term(other) - monitor.term(one))
  const [victim, absent] = seed % 2 === 1 ? [voter, winner] : [winner, voter]
  if (fault !== undefined) cluster.breakDisk(victim, fault)
  await lab.until(() => monitor.lastTerm >= 0, fault === undefined ? cluster.patienceMs : ROUND_MS)
  cluster.isolate(absent)
  cluster.crash('power failure', victim)
  cluster.repairDisks(victim)
  lab.note(`${late} starts`)
  await cluster.start(late)
  await lab.sleep(cluster.patienceMs / 8) // a head start for its election timer
  await cluster.start(victim)
  await cluster.leader()
}

/** A bare majority takes a write while one of its disks has a fault. That node loses power, and meets only the third. */
async function loseACopy(cluster: Cluster, seed: number): Promise<void> {
  const [leader, follower, absent] = await boot(cluster)
  const [victim, other] = seed % 2 === 1 ? [follower, leader] : [leader, follower]
  const fault = variant(Math.ceil(seed / 2), ['stalls', 'is full', 'fails a sync', 'kill'])
  await serve(cluster, 'SET', 'x', '1')
  cluster.isolate(absent)
  cluster.breakDisk(victim, fault === 'kill' ? 'stalls' : fault)
  const writing = cluster.send(leader, 'SET', 'x', '2')
  await cluster.within(fault === 'fails a sync' ? 1_000 : 2 * ROUND_MS, writing)
  if (fault === 'kill') {
    await cluster.reboot('kill', victim) // it finds the write in its file, but not yet on its disk
    await cluster.within(4 * ROUND_MS, writing)
  }
  cluster.reset(absent)
  cluster.isolate(other)
  await cluster.reboot('power failure', victim)
  await read(cluster, 'x')
}

async function damageAFile(cluster: Cluster): Promise<void> {
  const { lab, random } = cluster
  const [leader, victim, absent] = await boot(cluster)
  const program = lab.program(victim)
  const contents = () => new Map(program.disk.files().map((file) => [file, Buffer.from(program.disk.read(file))]))
  await serve(cluster, 'SET', 'y', '1')
  cluster.isolate(absent)
  const before = contents()
  await serve(cluster, 'SET', 'x', 'precious')
  const after = contents()
  for (const value of ['2', '3']) await serve(cluster, 'SET', 'y', value)
  program.kill()
  const damaged = contents()
  // The bytes that the write added, unless a later write has changed them.
  const places = [...after].flatMap(([file, bytes]) =>
    [...bytes.keys()]
      .filter((at) => before.get(file)?.[at] !== bytes[at] && damaged.get(file)?.[at] === bytes[at])
      .map((at) => ({ file, at })),
  )
  const { file = '', at = 0 } = cluster.pick(places) ?? {}
  const bytes = damaged.get(file)
  if (bytes === undefined || (await cluster.leader()) !== leader) return
  bytes.writeUInt8(bytes.readUInt8(at) ^ (1 << random.integer(0, 8)), at)
  program.disk.write(file, bytes)
  lab.noteFault(`one bit changes in byte ${at} of ${victim}'s ${file}`)
  cluster.reset(absent)
  cluster.isolate(leader)
  await program.start(undefined, { mayExit: true })
  const exit = await program.exited(1_000)
  if (exit === undefined) return read(cluster, 'x', 'y')
  const promise = 'a node that refuses damaged files says so, and leaves them unchanged'
  if (exit.code === 0 || program.life?.stderr === '') program.failWithExit(promise)
  if (!contents().get(file)?.equals(bytes)) program.failWithExit(promise, `The file ${file} has changed.`)
}

/** The checks of step 5c, the simplest first. */
export const RESTART_CHECKS: readonly Check[] = [
  scenario({
    name: 'the data and the terms survive a crash of all nodes',
    seeds: 4,
    promise: DURABLE,
    async run(cluster, seed) {
      await boot(cluster)
      await cluster.lab.sleep(seed === 1 ? 0 : 4 * ROUND_MS)
      for (let round = 1; round <= 2; round++) {
        await serve(cluster, 'INCR', 'n')
        cluster.crash(variant(seed, ['power failure', 'kill', 'torn write']), ...cluster.nodes)
        await cluster.start(...cluster.nodes)
        await read(cluster, 'n')
        cluster.lab.requireLinearizable(DURABLE)
      }
    },
  }),
  scenario({
    name: 'a restart keeps term 10, entry 10, and the data of a cluster of one',
    seeds: 2,
    size: [3, 1],
    promise: DURABLE,
    async run(cluster) {
      await boot(cluster)
      if (cluster.nodes.length > 1) await reachTermTen(cluster)
      await countUp(cluster, TEN)
      await serve(cluster, 'SET', 'n', '0')
      cluster.crash('power failure', ...cluster.nodes)
      await cluster.recover()
      await read(cluster, 'n')
    },
  }),
  scenario({ name: 'a node that restarts does not vote twice in a term', seeds: 18, run: forgetVote }),
  scenario({
    name: 'INFO shows only a term that is on disk',
    seeds: 2,
    async run(cluster, seed) {
      const [, follower] = await boot(cluster)
      cluster.breakDisk(follower, variant(seed, ['stalls', 'is full']))
      cluster.isolate(follower)
      await cluster.lab.sleep(cluster.patienceMs)
      await cluster.reboot('power failure', follower)
      await cluster.lab.sleep(2 * ROUND_MS)
    },
  }),
  scenario({
    name: 'a write is acknowledged only once a majority has synced it',
    seeds: 8,
    promise: DURABLE,
    run: loseACopy,
  }),
  scenario({
    name: 'entries that were overwritten stay overwritten after a restart',
    seeds: 4,
    async run(cluster, seed) {
      const [old] = await boot(cluster)
      cluster.isolate(old)
      for (let count = 0; count < variant(seed, [6, 2]); count++) await offer(cluster, old, ['INCR', 'y'])
      await cluster.reboot('kill', old) // or it would submit those commands again
      await serve(cluster, 'SET', 'x', 'new')
      const leader = await cluster.leader()
      const [absent = ''] = cluster.others(old, leader)
      cluster.isolate(absent)
      await serve(cluster, 'INCR', 'n')
      await read(cluster, 'y')
      if (seed % 4 === 3) return audit(cluster, old, 'y', 'x')
      cluster.reset(absent)
      cluster.isolate(leader)
      await cluster.reboot(seed % 4 < 2 ? 'kill' : 'power failure', old)
      await read(cluster, 'y', 'x', 'n')
      await audit(cluster, seed % 4 === 1 ? leader : old, 'y', 'x', 'n')
    },
  }),
  scenario({
    name: 'a node whose disk was full keeps its clients, and takes part again',
    seeds: 2,
    async run(cluster, seed) {
      const [leader, follower, other] = await boot(cluster)
      const victim = variant(seed, [leader, follower])
      const client = cluster.lab.connect(victim, { name: `at ${victim}` })
      await serve(cluster, 'INCR', 'n')
      cluster.breakDisk(victim, 'is full')
      for (let count = 0; count < 3; count++) await cluster.within(300, cluster.send(leader, 'INCR', 'n'))
      cluster.repairDisks(victim)
      const reply = await client.send('PING')
      if (isUnanswered(reply))
        cluster.lab.fail("a failed write closes no client's connection", `PING returned ${showReply(reply)}.`)
      cluster.isolate(other)
      await serve(cluster, 'INCR', 'n')
      cluster.split([victim, other])
      await cluster.reboot('power failure', victim)
      await read(cluster, 'n')
      await audit(cluster, victim, 'n')
    },
  }),
  scenario({
    name: 'a node with a damaged file refuses to start, or stays correct',
    seeds: 4,
    promise: DURABLE,
    run: damageAFile,
  }),
  scenario({
    name: 'commands are linearizable while nodes crash, also during recovery',
    seeds: 6,
    async run(cluster) {
      const { lab, random, nodes } = cluster
      await boot(cluster)
      const stop = startLoad(cluster, 200)
      for (let round = 0; round < 4; round++) {
        const leader = await cluster.leader()
        await lab.sleep(cluster.pick([0, random.integer(50, 400)]))
        const victims = cluster.pick([[leader], cluster.others(leader), nodes, [cluster.pick(nodes)]])
        await lab.until(() => victims.some((node) => lab.program(node).disk.pendingSyncs > 0), 300)
        cluster.crash(cluster.pick(['kill', 'power failure', 'torn write']), ...victims)
        await cluster.start(...victims)
        await lab.sleep(random.uniform() * cluster.pick([10, 300]))
        if (random.chance(0.5)) await cluster.reboot('torn write', cluster.pick(victims))
      }
      await stop()
      await audit(cluster, cluster.pick(nodes), 'x', 'n')
    },
  }),
]
