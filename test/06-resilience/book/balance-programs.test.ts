import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { failsFastest, leftOut } from '../programs/fails-fastest.ts'
import { oldNews } from '../programs/old-news.ts'

describe('the programs on the load balancing page match their golden files', () => {
  test.each([
    ['fails-fastest', failsFastest],
    ['left-out', leftOut],
    ['old-news', oldNews],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
