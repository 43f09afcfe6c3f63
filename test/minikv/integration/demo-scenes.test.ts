/** The scenes that the reader's minikv plays in a demo, and what the demo says if it is wrong. */
import { expect, test } from 'vitest'
import { openTask } from '../../../chapters/commands/minikv/backups/start.ts'
import { raftDemo } from '../../../chapters/commands/minikv/demo/raft-demo.ts'
import { reachOf } from '../../../chapters/commands/minikv/demo/reached.ts'
import { stageDemo } from '../../../chapters/commands/minikv/demo/stage-demo.ts'
import { findStep } from '../../../chapters/commands/minikv/find-step.ts'
import { readState } from '../../../chapters/commands/minikv/progress/passes.ts'
import { gateRuns } from '../../harness/exhaustive.ts'
import { edit, recordFailure, startedAt } from '../core-reader.ts'

const ON_VOTE = 'node.role.votes.add(voter)'
const EXHAUSTIVE = { tags: 'exhaustive' }

/** Returns what the demo prints, and the real time that it would take. */
async function play(root: string, options: Readonly<Record<string, string>> = {}, seed = 1) {
  const lines: string[] = []
  let pausedMs = 0
  const hasFinished = await raftDemo(root, reachOf(readState(root)) ?? expect.unreachable(), {
    seed,
    options,
    print: (line) => lines.push(line),
    pause: async (durationMs) => (pausedMs += durationMs),
  })
  return { hasFinished, text: lines.join('\n'), pausedMs }
}

function withEdit(root: string, file: string, text: string, replacement: string): string {
  expect(edit(root, file, (code) => code.replace(text, replacement))).toContain(replacement)
  return root
}

test('a finished Raft plays five scenes at a readable pace, in 80 columns', async () => {
  const { hasFinished, text, pausedMs } = await play(startedAt('5d'))
  expect([hasFinished, text.match(/^\d(?=\. )/gm)]).toEqual([true, [...'12345']])
  expect(text, 'two leaders during the partition').toMatch(
    /leader +of term 1 +log: 1 1 1 1 \| 1 1\n.*GET x at \w returns "5"/s,
  )
  expect(text).not.toMatch(/.{81}/)
  expect(pausedMs).toBeGreaterThan(5_000)
})

gateRuns().for([
  ['5a.7', 1, 'Checkpoint 5b.3 brings scene 2'],
  ['5b.4', 3, 'Checkpoint 5b.6 brings scene 4'],
  ['5b.7', 4, 'Step 5c brings scene 5'],
  ['7e', 5, 'npm run minikv check 7d.7'],
] as const)('the program before %s plays %i scenes', async ([id, count, ending]) => {
  const { hasFinished, text } = await play(startedAt(id))
  expect([hasFinished, text.match(/^\d\. /gm)?.length, text]).toEqual([true, count, expect.stringContaining(ending)])
})

test('the flags choose the nodes, the loss and the seed', EXHAUSTIVE, async () => {
  const root = startedAt('5a.7')
  const eventsOf = async (...args: [Record<string, string>?, number?]) =>
    (await play(root, ...args)).text.split('---\n')[1]
  const [usual, ...others] = [await eventsOf(), await eventsOf({ loss: '40' }), await eventsOf({}, 7)]
  expect(others).not.toContain(usual)
  expect((await eventsOf({ servers: '9' }))?.match(/ of term /g)).toHaveLength(9)
  await expect(play(root, { servers: '2' })).rejects.toThrow('--servers takes a number from 3 to 9, not 2')
})

gateRuns('throws under its supervisor').for([
  [
    'throws under its supervisor',
    "throw new Error('boom')",
    /threw an exception on node \w, at election\.ts:\d+:\nError: boom\n/,
  ],
  ['rejects a promise', "void Promise.reject(new Error('late'))", /at election\.ts:\d+.*Error: late/s],
  ['counts no vote', 'void voter', /a majority elects a leader.*It read their answers/s],
  ['loops', 'while (true) {}', /endless loop.*at election\.ts:\d+/s],
  ['prints in a loop', 'while (true) console.log(voter)', /endless loop.*at election\.ts:\d+/s],
  ['exits', 'process.exit(3)', /exited with code 3/],
  ['has a syntax error', 'if ((', /cannot be loaded.*at election\.ts:\d+/s],
] as const)('a program that %s gets a short account, and the check to run', async ([, code, account]) => {
  const { hasFinished, text } = await play(withEdit(startedAt('5a.7'), 'election.ts', ON_VOTE, code))
  const [, ending = ''] = text.split('The demo stops here.\n')
  expect([hasFinished, ending]).toEqual([false, expect.stringMatching(account)])
  expect(ending).toMatch(/npm run minikv check 5a\.6$/)
  expect(text.split('\n').length).toBeLessThan(40)
})

test('the demo mentions a few printed lines too, and none for a silent program', { tags: 'exhaustive' }, async () => {
  expect((await play(startedAt('5a.7'))).text).not.toContain('Your program printed')
  const { text } = await play(withEdit(startedAt('5a.7'), 'election.ts', ON_VOTE, `${ON_VOTE}; console.log('a vote')`))
  expect(text).toMatch(/printed (?:a line|at least 1?\d lines), which the demo leaves out/)
})

test('a program that keeps printing still plays, and its output is only counted', EXHAUSTIVE, async () => {
  const code = `${ON_VOTE}; setInterval(() => console.log('tick'), 1)`
  const { text } = await play(withEdit(startedAt('5d'), 'election.ts', ON_VOTE, code))
  expect(text).toMatch(/printed at least [\d,]+ lines/)
  expect(text).not.toContain('tick')
})

test('scenes that finish don’t hide a check that has failed', EXHAUSTIVE, async () => {
  const root = startedAt('5a.7')
  recordFailure(root, '5a.5')
  expect((await play(root)).text).toContain('Checkpoint 5a.5 failed its last check')
})

test('an unwritten task that the given code calls is not reported as a mistake', EXHAUSTIVE, async () => {
  const root = startedAt('5b.3')
  openTask(root, findStep('5b.3'))
  expect((await play(root)).text).toMatch(/calls your unwritten task of\scheckpoint 5b\.3\.\n.*minikv check$/)
})

test('a wrong reply ends the scene of a stage', async () => {
  const root = withEdit(startedAt('2a.1'), 'store.ts', 'return this.#increment(command.key)', 'return OK')
  expect(await stageDemo(root, 1, true)).toMatch(
    /^Your minikv .*INCR sold returned OK, but should return \(integer\) 1\..*minikv check 1b\.2$/s,
  )
})
