import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { allOrNothing, atLeastThree, whatThereIs } from '../programs/all-or-nothing.ts'
import { slowNowAndThen } from '../programs/slow-now-and-then.ts'

describe('the programs on the hedging page match their golden files', () => {
  test.each([
    ['all-or-nothing', allOrNothing],
    ['what-there-is', whatThereIs],
    ['at-least-three', atLeastThree],
    ['slow-now-and-then', slowNowAndThen],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
