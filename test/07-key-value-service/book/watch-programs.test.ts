import { expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { missedChange } from '../programs/missed-change.ts'

test('the watch example prints the output that its page shows', async () => {
  await expect(await outputOf(missedChange)).toMatchFileSnapshot('../golden/missed-change.txt')
})
