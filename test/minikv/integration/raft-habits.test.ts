/** Of the habits that readers bring from other Raft code, the direct checks reject only those that break given code. */
import { describe, expect, test } from 'vitest'
import type { Failure } from '#minikv-checks/report'
import { root } from '../../../chapters/commands/files/root.ts'
import { programAfter } from '../../../chapters/commands/minikv/versions/program.ts'
import type { Edit } from '../other-core/mistakes.ts'
import { coreChecker } from './core-programs.ts'

const check = coreChecker()

/** Edits our solution of a task, and runs only that task's direct check, for a reader at `position`. */
async function checkEdited(step: string, file: string, edit: Edit, position: string): Promise<Failure | undefined> {
  const [find, replace] = edit
  const text = programAfter(root, step).get(file) ?? ''
  expect(text).toContain(find)
  const files = [...programAfter(root, position), [file, text.replace(find, replace)] as const]
  return (await check(files, { step, position, only: true, filter: `${file} keeps the rules` }))?.failure
}

describe("a winner's timer", { timeout: 120_000 }, () => {
  const WIN = 'node.becomeLeader()'
  const OWN_VOTE = 'onVote(node, node.id)'
  const checkEdit = (edit: Edit, position = '5a.7') => checkEdited('5a.7', 'election.ts', edit, position)

  test.for<[string, Edit]>([
    ['before becomeLeader', [WIN, `{ node.restartTimer(); ${WIN} }`]],
    ['at the end of startElection', [OWN_VOTE, `${OWN_VOTE}; node.restartTimer()`]],
    ['after a win by its own vote', [WIN, `{ ${WIN}; if (voter === node.id) node.restartTimer() }`]],
  ])('may restart %s', async ([, edit]) => {
    expect(await checkEdit(edit)).toBeUndefined()
  })

  test.for(['5a.7', '5b.6'])('must not restart after becomeLeader at %s', async (position) => {
    const { violation } = (await checkEdit([WIN, `{ ${WIN}; node.restartTimer() }`], position)) ?? {}
    expect(violation).toMatchObject({ clause: 'winnerKeepsTimer', subject: expect.stringMatching(/^onVote\b/) })
    expect(violation?.actual).toContain('called becomeLeader and then restarted its timer')
  })
})

describe('a reply at 5b.3', { timeout: 120_000 }, () => {
  const MATCH = 'follower.matchIndex = Math.max(follower.matchIndex, reply.index)'
  const checkWithLine = (line: string, position = '5b.3') =>
    checkEdited('5b.3', 'indexes.ts', [MATCH, `${MATCH}\n${line}`], position)

  test.for([
    'follower.nextIndex = Math.max(follower.nextIndex, follower.matchIndex + 1)',
    'if (!reply.accepted) follower.nextIndex = reply.index + 1',
    'if (reply.index < follower.matchIndex) follower.nextIndex -= 1',
  ])('may be handled with %s', async (line) => {
    expect(await checkWithLine(line)).toBeUndefined()
  })

  test("must not move nextIndex by the paper's rule, until 5b.4 replaces that clause", async () => {
    const line = 'follower.nextIndex = follower.matchIndex + 1'
    expect((await checkWithLine(line))?.violation?.clause).toBe('keepsNext')
    expect(await checkWithLine(line, '5b.4')).toBeUndefined()
  })

  test('is shown with the field accepted only from 5b.4 on', async () => {
    const line = 'follower.matchIndex = reply.index'
    expect((await checkWithLine(line))?.violation?.input).toContain('the reply { index: 0 }')
    expect((await checkWithLine(line, '5b.4'))?.violation?.input).toContain('the reply { accepted: true, index: 0 }')
  })
})
