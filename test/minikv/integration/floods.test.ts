/** A program whose nodes flood each other gets its report after a bounded amount of work. */
import { rmSync } from 'node:fs'
import { afterAll, expect, test } from 'vitest'
import { writeFiles } from '../../../chapters/commands/minikv/folder.ts'
import { programAfter } from '../../../chapters/commands/minikv/program.ts'
import { root } from '../../../chapters/commands/root.ts'
import { temporaryFolder } from '../../harness/temporary-folder.ts'
import { checkStepInWarmWorker } from '../warm-worker.ts'

const checkStep = checkStepInWarmWorker()
const folder = temporaryFolder('minikv')
afterAll(() => rmSync(folder, { recursive: true }))

/** Checks our code for a checkpoint with one change in `raft.ts`, and returns its failure on one line. */
async function failureOf(step: string, text: string, replacement: string): Promise<string | undefined> {
  const files = programAfter(root, step)
  const raft = files.get('raft.ts') ?? ''
  expect(raft).toContain(text)
  writeFiles(folder, files.set('raft.ts', raft.replace(text, replacement)))
  const { checks } = await checkStep({ folder, step, only: true, seed: 1 })
  return checks.find(({ state }) => state === 'failed')?.failure?.text.replace(/\s+/g, ' ')
}

test('a leader whose previousIndex is one too high fails with the rejections that it keeps getting', async () => {
  const failure = await failureOf(
    '5b.5',
    'previousIndex = progress.nextIndex - 1',
    'previousIndex = progress.nextIndex',
  )
  expect(failure).toMatch(/^Broken promise: the nodes do not flood each other .* appendReply .*accepted:false/)
})

test('a leader that sends two appends for each reply fails within a simulated second', async () => {
  const send = 'this.#sendAppend(follower, progress)'
  const failure = await failureOf('5b.4', 'if (reply.accepted) {', `${send}\n${send}\nif (reply.accepted) {`)
  expect(failure).toMatch(/do not flood each other .* messages \(.* KB\) in \d{1,3} ms/)
})

test('a heartbeat every millisecond is not a flood', async () => {
  expect(await failureOf('5b.4', 'HEARTBEAT_MS = 100', 'HEARTBEAT_MS = 1')).toBeUndefined()
})
