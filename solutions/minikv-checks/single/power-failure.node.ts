/** Step 2b: power failures and kills at any moment. */
import { join } from 'node:path'
import { sublists } from '#message-passing/simulation/explore'
import { type Check, simulated } from '#minikv-checks/harness/check'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { DIR } from '#minikv-checks/harness/program.node'
import type { Command } from '#minikv-checks/harness/reply'
import { beforeDiskCalls, type Crash, crash, readFiles, replaceFile } from '#minikv-checks/single/disk-faults.node'
import { commands, Prompt } from '#minikv-checks/single/prompt.node'
import { KEYS, pick, randomCommands, several, smallerLists } from '#minikv-checks/single/workload'

const DURABLE = 'what a reply has confirmed or shown survives a power failure'
const STARTS = 'the program starts after any power failure or kill'
/** How many of a record's bytes reach the disk. A negative number counts from the end. */
const TORN_LENGTHS: readonly number[] = [1, 3, 4, 6, 8, 9, 12, 16, -40, -3, -1]

/** One process: its commands, and its end. */
interface Life {
  readonly commands: readonly Command[]
  readonly crash: Crash
  /** The process ends before this write or sync, counted from 1, or at the latest right after its last reply. */
  readonly atCall?: number
}

async function live(lab: Lab, { commands: list, crash: how, atCall }: Life, args: readonly string[]): Promise<void> {
  let calls = 0
  const stop = beforeDiskCalls(lab, (call) => {
    if (++calls !== atCall) return
    lab.note(`minikv is about to ${call}`)
    crash(lab, how)
  })
  const prompt = await Prompt.start(lab, args)
  for (const command of list) await prompt.send(command)
  if (list.length === 0) await lab.until(() => !lab.program().isRunning, 100)
  stop()
  if (lab.program().isRunning) crash(lab, how)
}

async function runLives(lab: Lab, lives: readonly Life[], folder = ''): Promise<void> {
  const args = ['--dir', join(DIR, folder)]
  if (folder !== '') lab.note(`every start has --dir DIR/${folder}`)
  lab.program().promiseToRun = STARTS
  for (const life of lives) await live(lab, life, args)
  const prompt = await Prompt.start(lab, args)
  const keys = new Set(lab.history.operations.map(({ input: [, key = ''] }) => key))
  for (const key of keys) await prompt.send(['GET', key])
  lab.requireLinearizable(DURABLE)
}

function smaller(lives: readonly Life[]): Iterable<readonly Life[]> {
  return smallerLists(lives, function* (life) {
    for (const fewer of sublists(life.commands)) yield { ...life, commands: fewer }
  })
}

function listed(name: string, cases: readonly (readonly Life[])[], folder = ''): Check {
  const plan = (_: unknown, seed: number) => cases[(seed - 1) % cases.length] ?? []
  return simulated({
    name,
    seeds: cases.length,
    isExhaustive: true,
    plan,
    run: (lab, lives) => runLives(lab, lives, folder),
    smaller,
  })
}

function untilPowerFails(...lines: readonly string[]): Life {
  return { commands: commands(...lines), crash: 'total loss' }
}

/** Cuts the power before a write's sync, and leaves a part of what the write appended to each file. */
export async function tearWrite(
  lab: Lab,
  prompt: Prompt,
  length: number,
  hasZeros: boolean,
  valueBytes = 80,
): Promise<void> {
  const before = readFiles(lab)
  let written = before
  const stop = beforeDiskCalls(lab, (call) => {
    if (call !== 'sync') return
    written = readFiles(lab)
    const { length: events } = lab.world.recording
    crash(lab, 'total loss')
    lab.world.recording.length = events + 1 // the loss is described below
  })
  await prompt.send(['SET', 'b', 'x'.repeat(valueBytes)])
  stop()
  if (lab.program().isRunning) return crash(lab, 'total loss')
  for (const [path, old] of readFiles(lab)) {
    const bytes = written.get(path)
    if (bytes === undefined || bytes.length <= old.length || !old.equals(bytes.subarray(0, old.length))) continue
    const added = bytes.length - old.length
    const kept = Math.max(0, Math.min(added, length < 0 ? added + length : length))
    replaceFile(lab, path, hasZeros ? bytes.fill(0, old.length + kept) : bytes.subarray(0, old.length + kept))
    lab.noteFault(`${path} keeps ${kept} of ${added} unsynced bytes${hasZeros ? ', then zeros' : ''}`)
  }
}

/** The checks of step 2b. */
export const POWER_FAILURE_CHECKS: readonly Check[] = [
  listed('an acknowledged write survives a power failure', [
    [untilPowerFails('SET seat Ada')],
    [untilPowerFails('SET a 1', 'SET a 2'), untilPowerFails('INCR a'), untilPowerFails('GET a', 'DEL a')],
  ]),
  simulated({
    name: 'a torn write is dropped, and later writes survive',
    seeds: 2 * TORN_LENGTHS.length,
    isExhaustive: true,
    plan: (_, seed) => ({
      length: TORN_LENGTHS[(seed - 1) % TORN_LENGTHS.length] ?? 1,
      hasZeros: seed > TORN_LENGTHS.length,
    }),
    run: async (lab, { length, hasZeros }) => {
      const prompt = await Prompt.start(lab)
      await prompt.send(['SET', 'a', '1'])
      await tearWrite(lab, prompt, length, hasZeros)
      await runLives(lab, [untilPowerFails('GET b', 'INCR a')])
    },
  }),
  simulated({
    name: 'a torn write is also dropped if it is long, or the very first',
    seeds: 4,
    isExhaustive: true,
    run: async (lab) => {
      const prompt = await Prompt.start(lab)
      const [isFirst, hasZeros] = [(lab.sim.seed - 1) % 4 >= 2, lab.sim.seed % 2 === 0]
      await prompt.send(isFirst ? ['GET', 'a'] : ['SET', 'a', '1'])
      await (isFirst ? tearWrite(lab, prompt, -40, hasZeros) : tearWrite(lab, prompt, 70_000, hasZeros, 150_000))
      await runLives(lab, [untilPowerFails('GET b', 'INCR a')])
    },
  }),
  listed(
    'what the program finds after a kill is synced before it is used',
    [1, 2, 3, 4, 5, 6, 7].flatMap((atCall) =>
      ['GET a', 'SET b 1'].map((next): readonly Life[] => [
        { commands: commands('SET a 1', 'SET a 2'), crash: 'kill', atCall },
        untilPowerFails(next),
      ]),
    ),
  ),
  listed(
    'a new directory and its new parents survive a power failure',
    [
      [untilPowerFails('SET a 1')],
      ...[1, 2, 3, 4].map((atCall): readonly Life[] => [
        { commands: [], crash: 'kill', atCall },
        untilPowerFails('SET a 1'),
      ]),
    ],
    'x/y/z',
  ),
  listed(
    'a power failure during recovery loses nothing',
    [1, 2, 3, 4, 5].map((atCall) => [
      untilPowerFails('SET a 1'),
      { commands: commands('SET b 2'), crash: 'power failure', atCall },
      { commands: commands('INCR a'), crash: 'power failure', atCall },
    ]),
  ),
  simulated<readonly Life[]>({
    name: 'no series of kills and power failures loses a write',
    seeds: 8,
    plan: (random) => [
      ...several(random, 3, 5, () => ({
        commands: randomCommands(random, 1, 4),
        crash: pick<Crash>(random, ['kill', 'power failure', 'power failure']),
        atCall: random.integer(1, 9),
      })),
      untilPowerFails(...KEYS.map((key) => `GET ${key}`)),
    ],
    run: runLives,
    smaller,
  }),
]
