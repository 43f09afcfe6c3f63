import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { endlessQueue, shortQueue } from '../programs/endless-queue.ts'
import { fixedWindow, tokenBucket } from '../programs/fixed-window.ts'

describe('the programs on the limits page match their golden files', () => {
  test.each([
    ['endless-queue', endlessQueue],
    ['short-queue', shortQueue],
    ['fixed-window', fixedWindow],
    ['token-bucket', tokenBucket],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
