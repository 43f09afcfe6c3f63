import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { anomalies } from '../programs/anomalies.ts'
import { deadEnd } from '../programs/dead-end.ts'
import { lastWord } from '../programs/last-word.ts'
import { newDisk } from '../programs/new-disk.ts'
import { twoCopies } from '../programs/two-copies.ts'

describe('the example programs print the output that the pages show', () => {
  test.each([
    ['two-copies', twoCopies],
    ['dead-end', deadEnd],
    ['last-word', lastWord],
    ['new-disk', newDisk],
    ['anomalies', anomalies],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
