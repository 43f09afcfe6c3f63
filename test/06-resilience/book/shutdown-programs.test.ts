import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { askedAgain } from '../programs/asked-again.ts'
import { stoppedAtOnce } from '../programs/stopped-at-once.ts'
import { stoppedInOrder } from '../programs/stopped-in-order.ts'

describe('the programs on the shutdown page match their golden files', () => {
  test.each([
    ['stopped-at-once', stoppedAtOnce],
    ['stopped-in-order', stoppedInOrder],
    ['asked-again', askedAgain],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
