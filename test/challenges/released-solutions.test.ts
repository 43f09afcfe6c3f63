/** Tests that what a reader has solved stays solved. */
import { expect, test } from 'vitest'
import { runLevel } from '#challenges/harness/level'
import { echo } from '#challenges/levels/echo'
import { withVerdicts } from '../../chapters/commands/progress/level-progress.ts'
import { program, solutionOf } from './solutions.ts'

test("a solution may read the frames of an error's stack", async () => {
  const source = program(
    `node.log(new Error('x').stack.split('\\n')[1].trim()); node.on('echo', ({ echo }) => ({ echo }))`,
  )
  expect((await runLevel(echo, 1, await solutionOf(source))).failure?.text).toBeUndefined()
})

test('a challenge that gets a new level stays passed until a level fails or the code changes', () => {
  const first = [{ level: 1, isPassed: true }]
  const solved = withVerdicts(undefined, { files: 'code' }, 1, first)
  expect(withVerdicts(solved, { files: 'code' }, 2, first).state).toBe('passed')
  expect(withVerdicts(solved, { files: 'code' }, 2, [{ level: 2, isPassed: false }]).state).toBe('failed')
  expect(withVerdicts(solved, { files: 'other code' }, 2, first).state).toBe('failed')
})
