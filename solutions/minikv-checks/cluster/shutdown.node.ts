/** Step 6c: a graceful stop. */
import { connect } from 'node:net'
import type { Cluster } from '#minikv-checks/cluster/cluster.node'
import { boot, ROUND_MS, read } from '#minikv-checks/cluster/moves.node'
import { scenario, variant } from '#minikv-checks/cluster/scenario.node'
import { type Check, simulated } from '#minikv-checks/harness/check'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { PORT } from '#minikv-checks/harness/program.node'
import { encode, errorCode, isSuccess, isUnanswered, showReply } from '#minikv-checks/harness/reply'

const IDLE_EXIT_MS = 1_000
const EXIT_MS = 10_000
const ANSWERS = 'a node that stops answers every command that it has begun, and begins no other'

/** Sends a signal, and requires an exit with code 0 in time. */
async function stop(lab: Lab, node: string, signal: NodeJS.Signals, timeoutMs: number): Promise<void> {
  const program = lab.program(node)
  program.signal(signal)
  const exit = await program.exited(timeoutMs)
  if (exit === undefined) {
    const when = timeoutMs === IDLE_EXIT_MS ? 'with nothing in flight' : 'in any case'
    lab.fail(`${when}, a node exits within ${timeoutMs / 1_000} s of the signal`, `${node} was still running.`)
  }
  if (exit.code !== 0) program.failWithExit(`after ${signal}, a node exits with code 0`)
}

/** Stops a node while clients count, one command at a time. Returns how many commands succeeded. */
async function stopUnderLoad(lab: Lab, node: string, delayMs: number, signal: NodeJS.Signals): Promise<number> {
  let [count, signalMs] = [0, Infinity]
  const work = async (name: string) => {
    const client = lab.connect(node, { name, isUnrecorded: true })
    for (;;) {
      const sentMs = lab.sim.nowMs
      const reply = await client.send('INCR', 'n')
      if (errorCode(reply) === 'UNCERTAIN') lab.fail(ANSWERS, `INCR n returned ${showReply(reply)} without any fault.`)
      if (!isSuccess(reply)) return
      if (sentMs > signalMs + 1) lab.fail(ANSWERS, `${node} executed an INCR n that was sent after the signal.`)
      count++
    }
  }
  const clients = Promise.all(['ada', 'ben'].map(work))
  await lab.sleep(delayMs)
  signalMs = lab.sim.nowMs
  const countAtSignal = count
  const stopping = stop(lab, node, signal, EXIT_MS)
  await lab.sleep(1)
  if (lab.program(node).isListening)
    lab.fail('a node that stops accepts no new connection', `${node} was still listening after ${signal}.`)
  await Promise.all([stopping, clients])
  lab.aimsAt('a command is in progress at the signal', count > countAtSignal)
  return count
}

function requireCount(lab: Lab, reply: string, count: number): void {
  if (isSuccess(reply) && reply !== (count === 0 ? '(nil)' : `"${count}"`))
    lab.fail(ANSWERS, `Clients got ${count} results of INCR n, but GET n returned ${showReply(reply)}.`)
}

async function restartInTurn(cluster: Cluster, seed: number): Promise<void> {
  const { lab, random } = cluster
  const [leader, first, second] = await boot(cluster)
  let count = 0
  for (const node of variant(seed, [
    [leader, first],
    [first, leader],
    [second, first],
  ])) {
    await cluster.leader()
    await lab.sleep(cluster.patienceMs)
    count += await stopUnderLoad(lab, node, 20 + random.uniform() * 30, variant(seed, ['SIGTERM', 'SIGINT']))
    await cluster.start(node)
  }
  await read(cluster, 'other')
  requireCount(lab, await cluster.request(await cluster.leader(), ['GET', 'n'], { isUnrecorded: true }), count)
}

/** The checks of step 6c, the simplest first. */
export const SHUTDOWN_CHECKS: readonly Check[] = [
  simulated<NodeJS.Signals>({
    name: 'SIGTERM and SIGINT end an idle server with code 0',
    seeds: 2,
    isExhaustive: true,
    plan: (_, seed) => variant(seed, ['SIGTERM', 'SIGINT']),
    async run(lab, signal) {
      await lab.program().start()
      await lab.listening()
      if (signal === 'SIGINT') {
        lab.note('a client connects, sends nothing, and keeps its side open when the server closes')
        connect({ host: lab.program().name, port: PORT, allowHalfOpen: true }).on('error', () => {})
      }
      await lab.connect().send('SET', 'x', '1')
      await stop(lab, lab.program().name, signal, IDLE_EXIT_MS)
    },
  }),
  simulated<number>({
    name: 'a server that stops answers the commands that it has begun',
    seeds: 3,
    plan: (random) => 30 + random.uniform() * 60,
    async run(lab, delayMs) {
      const program = lab.program()
      await program.start()
      await lab.listening()
      await lab.connect().send('GET', 'x')
      program.disk.delaySyncs(15)
      const count = await stopUnderLoad(lab, program.name, delayMs, variant(lab.sim.seed, ['SIGTERM', 'SIGINT']))
      await program.start()
      await lab.listening()
      requireCount(lab, await lab.connect().send('GET', 'n'), count)
    },
  }),
  simulated({
    name: 'a server that is stopping begins no command on an open connection',
    isExhaustive: true,
    async run(lab) {
      const program = lab.program()
      await program.start()
      await lab.listening()
      const [busy, idle] = [lab.connect(undefined, { name: 'ada' }), lab.connect(undefined, { name: 'ben' })]
      await Promise.all([busy.send('GET', 'x'), idle.send('GET', 'x')])
      program.disk.delaySyncs(500)
      const writing = busy.send('SET', 'x', '1')
      await lab.sleep(ROUND_MS)
      lab.aimsAt('a write waits for its sync at the signal', program.disk.pendingSyncs > 0)
      const stopping = stop(lab, program.name, 'SIGTERM', EXIT_MS)
      await lab.sleep(ROUND_MS)
      const [late, begun] = await Promise.all([idle.send('INCR', 'n'), writing, stopping])
      if (!isSuccess(begun)) lab.fail(ANSWERS, `SET x 1 was waiting for its sync, and returned ${showReply(begun)}.`)
      if (isSuccess(late)) lab.fail(ANSWERS, `${program.name} executed an INCR n that was sent after the signal.`)
      program.disk.delaySyncs(0)
      await program.start()
      await lab.listening()
      requireCount(lab, await lab.connect().send('GET', 'n'), 0)
    },
  }),
  simulated({
    name: 'a client that does not read cannot keep a server from stopping',
    isExhaustive: true,
    async run(lab) {
      await lab.program().start()
      await lab.listening()
      const client = lab.connect()
      await client.send('SET', 'x', 'x'.repeat(200_000))
      client.socket.pause()
      client.write(encode(['GET', 'x']).repeat(20))
      lab.note('the client sends GET x 20 times, and reads no reply')
      await lab.sleep(ROUND_MS)
      const signalMs = lab.sim.nowMs
      await stop(lab, lab.program().name, 'SIGTERM', EXIT_MS)
      lab.aimsAt('the server has replies that it cannot send', lab.sim.nowMs - signalMs > IDLE_EXIT_MS)
    },
  }),
  scenario({ name: 'a rolling restart leaves no command applied but unanswered', seeds: 3, run: restartInTurn }),
  scenario({
    name: 'a node stops in time, with idle connections or without a majority',
    seeds: 4,
    async run(cluster, seed) {
      const { lab } = cluster
      const [leader, follower] = await boot(cluster)
      const node = variant(seed, [leader, follower])
      await lab.connect(node).send('PING')
      if (seed % 4 < 2) return stop(lab, node, variant(seed, ['SIGTERM', 'SIGINT']), IDLE_EXIT_MS)
      cluster.block(cluster.others(node), [node])
      const writing = cluster.request(node, ['INCR', 'n'])
      await lab.sleep(ROUND_MS)
      await stop(lab, node, 'SIGTERM', EXIT_MS)
      const reply = await writing
      lab.aimsAt('a command waits for its deadline while the node stops', errorCode(reply) === 'UNCERTAIN')
      await cluster.recover()
      const value = await cluster.request(await cluster.leader(), ['GET', 'n'])
      if (isUnanswered(reply)) requireCount(lab, value, 0)
    },
  }),
]
