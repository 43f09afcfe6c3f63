import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { rightCaller } from '../programs/right-caller.ts'
import { tooLate } from '../programs/too-late.ts'
import { wrongCaller } from '../programs/wrong-caller.ts'

describe('each program on the RPC pages prints the output that its page shows', () => {
  test.each([
    ['wrong-caller', wrongCaller],
    ['right-caller', rightCaller],
    ['too-late', tooLate],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
