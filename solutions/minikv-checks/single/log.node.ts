/** Step 2a: data that outlives the process, and damage that is detected. */
import { join } from 'node:path'
import { sublists } from '#message-passing/simulation/explore'
import { type Check, inCheckpoints, simulated } from '#minikv-checks/harness/check'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { DIR } from '#minikv-checks/harness/program.node'
import { type Command, isUnanswered, utf8 } from '#minikv-checks/harness/reply'
import { type Files, readFiles, replaceFile } from '#minikv-checks/single/disk-faults.node'
import { commands, Expectations, Prompt } from '#minikv-checks/single/prompt.node'
import { KEYS, pick, randomCommands, several } from '#minikv-checks/single/workload'

const SURVIVES = 'an acknowledged write survives a restart'
/** The promise that a reply from a damaged log breaks. */
export const DETECTED = 'after damage, the program has all its data or refuses to start'
const UNTOUCHED = 'a program that refuses to start says why, and changes no damaged file'
/** Of a longer file, the check damages the first bytes, and a sample of the others. */
const POSITIONS_MAX = 72

type Script = readonly (Command | 'exit' | 'kill')[]

async function runScript(lab: Lab, script: Script): Promise<void> {
  const expected = new Expectations()
  let prompt = await Prompt.start(lab)
  for (const step of script) {
    if (step === 'exit') await prompt.end()
    else if (step === 'kill') lab.program().kill()
    if (typeof step === 'string') prompt = await Prompt.start(lab)
    else await prompt.expect(SURVIVES, [step], expected)
  }
}

function scripted(name: string, script: Script): Check {
  return simulated({ name, isExhaustive: true, plan: () => script, run: runScript, smaller: sublists })
}

const ODD_WRITES: readonly Command[] = [
  ['SET', '__proto__', '1'],
  ['SET', utf8('座席'), utf8('voilà🎭')],
  ['SET', 'a,b:c|d=e', '{[0]};#%20'],
  ['SET', 'k'.repeat(300), utf8('é€'.repeat(30_000))],
  ['SET', 'last', '1'],
]

/** Returns the bytes that precede the later writes. In a file that was rewritten, the earlier data may be anywhere. */
function positionsOf(earlier: Files, files: Files): readonly (readonly [path: string, offset: number])[] {
  return [...files].flatMap(([path, bytes]) => {
    const old = earlier.get(path)
    const changed = old?.findIndex((byte, offset) => byte !== bytes[offset]) ?? 0
    const length = changed < 0 ? (old?.length ?? 0) : Math.min(bytes.length, changed + POSITIONS_MAX)
    const stride = Math.ceil((2 * length) / POSITIONS_MAX)
    const offsets = Array.from({ length }, (_, offset) => offset)
    return offsets
      .filter((offset) => length <= POSITIONS_MAX || offset < POSITIONS_MAX / 2 || (length - 1 - offset) % stride === 0)
      .map((offset) => [path, offset] as const)
  })
}

/** Starts the program on a damaged file. Fails unless it has the keys `a`, `n` and `b`, or exits and leaves that file alone. */
export async function startDamaged(lab: Lab, path: string, expected: Expectations): Promise<void> {
  const program = lab.program()
  const bytes = Buffer.from(program.disk.read(path))
  const prompt = new Prompt(lab, await program.start(['--dir', DIR], { mayExit: true }))
  for (const command of commands('GET a', 'GET n', 'GET b')) {
    const reply = await prompt.send(command)
    if (!isUnanswered(reply)) lab.expect(DETECTED, command, reply, expected.next(command))
  }
  if (program.isRunning) return program.kill()
  if (program.exit?.code === 0) program.failWithExit(DETECTED, 'Its exit code should not be 0.')
  if (program.life?.stderr.trim() === '') program.failWithExit(UNTOUCHED, 'Standard error is empty.')
  const now = readFiles(lab).get(path)
  const change = now === undefined ? 'is gone' : `has changed: it had ${bytes.length} bytes, and has ${now.length}`
  if (!now?.equals(bytes)) lab.fail(UNTOUCHED, `${path} ${change}.`)
}

/** Flips the bits of `mask` in one byte of the earlier data at a time, starts the program, and reads `a`, `n` and `b`. */
export async function damageBytes(
  lab: Lab,
  earlier: Files,
  expected: Expectations,
  mask: number,
  stride = 1,
): Promise<void> {
  const [files, { length }] = [readFiles(lab), lab.world.recording]
  for (const [path, offset] of positionsOf(earlier, files).filter((_, index) => index % stride === 0)) {
    const bytes = Buffer.from(files.get(path) ?? [])
    bytes.writeUInt8(bytes.readUInt8(offset) ^ mask, offset)
    const damaged = new Map([...files, [path, bytes]])
    for (const [each, content] of damaged) replaceFile(lab, each, content)
    lab.world.recording.length = length // the story needs only the last attempt
    lab.noteFault(`one bit flips in ${path}, at offset ${offset} of ${bytes.length} bytes`)
    await startDamaged(lab, path, expected)
  }
}

/** The check of 2a.2, which also demonstrates a mistake in the task of 2b. */
export const DAMAGED_BYTE_CHECK: Check = simulated({
  name: 'a damaged byte is detected, and nothing is erased',
  plan: (_, seed) => 1 << ((seed + 1) % 8),
  run: async (lab, mask) => {
    const [prompt, expected] = [await Prompt.start(lab), new Expectations()]
    await prompt.expect(SURVIVES, commands('SET a 1', 'INCR n', 'SET b 2'), expected)
    const earlier = readFiles(lab)
    await prompt.expect(SURVIVES, commands('SET c 3'), expected)
    await prompt.end()
    await damageBytes(lab, earlier, expected, mask)
  },
})

/** The checks of step 2a. */
export const LOG_CHECKS: readonly Check[] = inCheckpoints(
  [
    scripted('a value survives the end of the program', [['SET', 'seat', 'Ada'], 'exit', ['GET', 'seat']]),
    scripted('every kind of write survives a kill, and a failed one has no effect', [
      ...commands('SET a 1', 'SET b tea', 'INCR n', 'INCR b', 'SET b', 'INCR n 5', 'FLY b', 'DEL a'),
      'kill',
      ...commands('GET a', 'GET b', 'INCR n'),
      'kill',
      'exit',
      ...commands('GET a', 'GET b', 'GET n'),
    ]),
    scripted('long values and unusual keys survive a restart', [
      ...ODD_WRITES,
      'exit',
      ...ODD_WRITES.map(([, key = '']) => ['GET', key]),
    ]),
    simulated({
      name: 'the data is in --dir, which is created with its parents',
      isExhaustive: true,
      run: async (lab) => {
        const [first, second] = [new Expectations(), new Expectations()]
        for (const [folder, expected] of [
          ['x/y/one', first],
          ['x/y/two', second],
          ['x/y/one', first],
        ] as const) {
          lab.note(`the next start has --dir DIR/${folder}`)
          const prompt = await Prompt.start(lab, ['--dir', join(DIR, folder)])
          await prompt.expect('each --dir holds its own data', commands('INCR n'), expected)
          await prompt.end()
        }
      },
    }),
    simulated<Script>({
      name: 'the data survives many restarts',
      seeds: 2,
      plan: (random) => [
        ...several(random, 4, 5, () => [
          ...randomCommands(random, 0, 8),
          pick<'exit' | 'kill'>(random, ['exit', 'kill']),
        ]).flat(),
        ...KEYS.map((key) => ['GET', key]),
      ],
      run: runScript,
      smaller: sublists,
    }),
  ],
  [DAMAGED_BYTE_CHECK],
)
