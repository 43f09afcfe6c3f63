import { describe, expect } from 'vitest'
import { gateRuns } from '../../harness/exhaustive.ts'
import { outputOf } from '../../harness/program.ts'
import { failsFastest, leftOut } from '../programs/fails-fastest.ts'
import { oldNews } from '../programs/old-news.ts'

describe('the programs on the load balancing page match their golden files', () => {
  gateRuns('fails-fastest', 'left-out').each([
    ['fails-fastest', failsFastest],
    ['left-out', leftOut],
    ['old-news', oldNews],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
