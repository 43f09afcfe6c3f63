import { describe, expect } from 'vitest'
import { gateRuns } from '../../harness/exhaustive.ts'
import { outputOf } from '../../harness/program.ts'
import { enoughForAll } from '../programs/enough-for-all.ts'
import { fixedTimeout } from '../programs/fixed-timeout.ts'
import { risingPhi } from '../programs/rising-phi.ts'
import { suspicion } from '../programs/suspicion.ts'
import { tooManyClients } from '../programs/too-many-clients.ts'

describe('each program on the pages about pools and heartbeats prints the output that its page shows', () => {
  gateRuns('too-many-clients', 'enough-for-all', 'fixed-timeout', 'rising-phi').each([
    ['too-many-clients', tooManyClients],
    ['enough-for-all', enoughForAll],
    ['fixed-timeout', fixedTimeout],
    ['rising-phi', risingPhi],
    ['suspicion', suspicion],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
