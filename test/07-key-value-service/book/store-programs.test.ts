import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { clockInTheLog } from '../programs/clock-in-the-log.ts'
import { ownClock } from '../programs/own-clock.ts'
import { soldOnce } from '../programs/sold-once.ts'
import { soldTwice } from '../programs/sold-twice.ts'

describe('the store and session examples print the output that the pages show', () => {
  test.each([
    ['own-clock', ownClock],
    ['clock-in-the-log', clockInTheLog],
    ['sold-twice', soldTwice],
    ['sold-once', soldOnce],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
