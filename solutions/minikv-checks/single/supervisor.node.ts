/** Step 4a: writes and syncs that fail. */
import { sublists } from '#message-passing/simulation/explore'
import { type Check, inCheckpoints, simulated } from '#minikv-checks/harness/check'
import type { Client } from '#minikv-checks/harness/client.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { SERVER_ARGS } from '#minikv-checks/harness/program.node'
import { type Command, isSuccess, isUnanswered, showCommand, showReply } from '#minikv-checks/harness/reply'
import {
  crash,
  failSyncAfterSaving,
  failSyncKeepingCache,
  runOutOfSpace,
  slowDownAccess,
} from '#minikv-checks/single/disk-faults.node'
import { tearWrite } from '#minikv-checks/single/power-failure.node'
import { commands, Prompt } from '#minikv-checks/single/prompt.node'
import { startServer, verifyAfter } from '#minikv-checks/single/server.node'
import { KEYS, pick, randomCommands, several, smallerLists } from '#minikv-checks/single/workload'

const REPLY_MS_MAX = 2_000
const RECOVERY_MS_MAX = 2_000
const TRUTHFUL = 'replies stay true when the disk fails, and after a restart'
const ANSWERS = 'while the disk fails, every command gets a reply within 2 s'
const RECOVERS = 'writes succeed again within 2 s after the disk works'

type Failure = 'one write' | 'one sync' | 'all writes'

async function start(lab: Lab): Promise<Client> {
  await startServer(lab, SERVER_ARGS)
  lab.program().promiseToRun = 'the process outlives a failed write or sync'
  const client = lab.connect(undefined, { timeoutMs: REPLY_MS_MAX })
  await succeed(lab, client, ['SET', 'a', '1'], 'a write to a working disk succeeds')
  return client
}

function inject(lab: Lab, failure: Failure): void {
  const { disk } = lab.program()
  if (failure === 'one sync') disk.failSyncs(1)
  else disk.failWrites(failure === 'one write' ? 1 : Infinity)
}

async function repair(lab: Lab, client: Client, command: Command): Promise<void> {
  lab.program().disk.failWrites(0)
  lab.program().disk.failSyncs(0)
  await lab.sleep(RECOVERY_MS_MAX)
  await succeed(lab, client, command, RECOVERS)
}

async function succeed(lab: Lab, client: Client, command: Command, promise: string): Promise<void> {
  const reply = await client.send(...command)
  if (!isSuccess(reply)) lab.fail(promise, `${showCommand(command)} returned ${showReply(reply)}.`)
}

async function attempt(lab: Lab, client: Client, list: readonly Command[]): Promise<void> {
  const replies = await client.pipeline(list)
  const index = replies.findIndex(isUnanswered)
  if (index >= 0) lab.fail(ANSWERS, `${showCommand(list[index] ?? [])} returned ${showReply(replies[index] ?? '')}.`)
}

/** The cases differ in what the program does between the failure and the crash. */
function failsOnce(name: string, failure: Failure, seeds: number): Check {
  return simulated({
    name,
    seeds,
    run: async (lab) => {
      const [client, variant] = [await start(lab), (lab.sim.seed - 1) % 5]
      if (variant >= 3) slowDownAccess(lab, 40) // the kill precedes any repair that follows the replies
      if (failure === 'one write' && lab.sim.seed <= 5) runOutOfSpace(lab)
      else if (failure === 'one sync' && variant === 4) failSyncAfterSaving(lab)
      else inject(lab, failure)
      const long = ['SET', 'b', 'x'.repeat(100)]
      await attempt(lab, client, variant % 4 === 0 ? commands('INCR a') : [['INCR', 'a'], ['INCR', 'n'], long])
      if (variant < 3) await succeed(lab, client, ['GET', 'a'], 'a GET on its own is answered after a failed write')
      if (variant < 2) await repair(lab, client, ['SET', 'n', '5'])
      lab.program().disk.failWrites(0)
      lab.program().promiseToRun = 'the program starts again after a failed write or sync'
      await verifyAfter(lab, variant >= 3 ? 'kill' : 'total loss', KEYS, TRUTHFUL)
    },
  })
}

/** Concurrent clients during one failure. Then the disk is repaired, or the power fails. */
interface Round {
  readonly failure: Failure
  readonly clients: readonly (readonly Command[])[]
  readonly losesPower: boolean
}

async function runRounds(lab: Lab, rounds: readonly Round[]): Promise<void> {
  let client = await start(lab)
  for (const { failure, clients, losesPower } of rounds) {
    const injected = lab.sleep(Math.random() * 20).then(() => inject(lab, failure))
    const tasks = clients.map(async (list, index) => {
      const own = lab.connect(undefined, { name: `client ${index + 1}`, timeoutMs: REPLY_MS_MAX })
      for (let at = 0; at < list.length; at += index + 1) await attempt(lab, own, list.slice(at, at + index + 1))
      own.close()
    })
    await Promise.all([injected, ...tasks])
    if (losesPower) {
      crash(lab, 'power failure')
      lab.program().disk.failWrites(0)
      lab.program().disk.failSyncs(0)
      client = await startServer(lab)
    } else await repair(lab, client, ['INCR', 'n'])
    for (const key of KEYS) await succeed(lab, client, ['GET', key], RECOVERS)
  }
  await verifyAfter(lab, 'total loss', KEYS, TRUTHFUL)
}

/** The checks of step 4a. */
export const SUPERVISOR_CHECKS: readonly Check[] = inCheckpoints(
  [
    failsOnce('the server survives a failed write, and tells the truth about it', 'one write', 10),
    failsOnce('the server survives a failed sync, and tells the truth about it', 'one sync', 5),
    simulated<Failure>({
      name: 'the log stays whole when failures follow a recovery, or each other',
      seeds: 2,
      plan: (_, seed) => (seed % 2 === 1 ? 'one write' : 'one sync'),
      run: async (lab, failure) => {
        const prompt = await Prompt.start(lab)
        await prompt.send(['SET', 'a', '0'])
        await tearWrite(lab, prompt, -3, false)
        const client = await start(lab)
        await succeed(lab, client, ['SET', 'b', 'é'.repeat(50)], 'a write to a working disk succeeds')
        for (let round = 0; round < 2; round++) {
          if (failure === 'one write') runOutOfSpace(lab)
          else inject(lab, failure)
          await attempt(lab, client, [['SET', 'n', '1'.repeat(200)]])
          await repair(lab, client, ['INCR', 'a'])
        }
        lab.program().promiseToRun = 'the program starts again after a failed write or sync'
        await verifyAfter(lab, 'total loss', KEYS, TRUTHFUL)
      },
    }),
    simulated({
      name: 'a full disk stops only the writes, and only while it is full',
      seeds: 2,
      run: async (lab) => {
        const client = await start(lab)
        inject(lab, 'all writes')
        for (let round = 0; round < 12; round++) {
          await attempt(lab, client, [round % 2 === 0 ? ['INCR', 'a'] : ['SET', 'a', `${round}00`]])
          await succeed(lab, client, ['GET', 'a'], 'a GET on its own is answered while the disk is full')
          await lab.sleep(lab.sim.seed % 2 === 0 ? 3_000 : 0)
        }
        lab.note('40 writes are sent together')
        const crowd = lab.connect(undefined, { timeoutMs: REPLY_MS_MAX, isQuiet: true })
        const sentMs = lab.sim.nowMs
        await attempt(
          lab,
          crowd,
          Array.from({ length: 40 }, () => ['SET', 'b', '1']),
        )
        if (lab.sim.nowMs - sentMs > REPLY_MS_MAX)
          lab.fail(ANSWERS, `The last of 40 pipelined writes waited ${Math.round(lab.sim.nowMs - sentMs)} ms.`)
        await repair(lab, client, ['INCR', 'n'])
        await verifyAfter(lab, 'total loss', KEYS, TRUTHFUL)
      },
    }),
    simulated<readonly Round[]>({
      name: 'concurrent clients stay linearizable while the disk fails',
      seeds: 6,
      plan: (random) =>
        several(random, 3, 3, () => ({
          failure: pick<Failure>(random, ['one write', 'one sync', 'all writes']),
          clients: several(random, 2, 3, () => randomCommands(random, 2, 4)),
          losesPower: random.chance(0.3),
        })),
      run: runRounds,
      smaller: (rounds) =>
        smallerLists(rounds, function* (round) {
          for (const clients of smallerLists(round.clients, sublists)) yield { ...round, clients }
        }),
    }),
  ],
  [
    simulated({
      name: 'what a failed sync leaves in the page cache is not trusted',
      seeds: 3,
      isExhaustive: true,
      run: async (lab) => {
        // The file is then shorter after the recovery than the program has found it.
        if (lab.sim.seed === 3) {
          const prompt = await Prompt.start(lab)
          await prompt.send(['SET', 'a', '0'])
          await tearWrite(lab, prompt, -3, false)
        }
        const client = await start(lab)
        failSyncKeepingCache(lab)
        await attempt(lab, client, commands('SET a 2'))
        await succeed(lab, client, ['GET', 'a'], 'a GET on its own is answered after a failed sync')
        if (lab.sim.seed % 2 === 0) await repair(lab, client, ['SET', 'b', '1'])
        lab.program().promiseToRun = 'the program starts again after a failed write or sync'
        await verifyAfter(lab, 'total loss', ['a', 'b'], TRUTHFUL)
      },
    }),
  ],
)
