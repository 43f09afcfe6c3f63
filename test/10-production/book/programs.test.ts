import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { anyCertificate } from '../programs/any-certificate.ts'
import { authorityAtOnce } from '../programs/authority-at-once.ts'
import { bothEngines } from '../programs/both-engines.ts'
import { byName } from '../programs/by-name.ts'
import { guessedSalary } from '../programs/guessed-salary.ts'
import { letIn } from '../programs/let-in.ts'
import { readThenWrite, seatForTwo } from '../programs/one-seat.ts'
import { removedInTime } from '../programs/removed-in-time.ts'
import { removedTooLate } from '../programs/removed-too-late.ts'
import { rolledOut } from '../programs/rolled-out.ts'
import { stranger } from '../programs/stranger.ts'
import { strangerAgain } from '../programs/stranger-again.ts'
import { whoMay } from '../programs/who-may.ts'

describe('the example programs print the output that the pages show', () => {
  test.each([
    ['let-in', letIn],
    ['stranger', stranger],
    ['any-certificate', anyCertificate],
    ['stranger-again', strangerAgain],
    ['read-then-write', readThenWrite],
    ['seat-for-two', seatForTwo],
    ['both-engines', bothEngines],
    ['guessed-salary', guessedSalary],
    ['who-may', whoMay],
    ['removed-too-late', removedTooLate],
    ['removed-in-time', removedInTime],
    ['by-name', byName],
    ['authority-at-once', authorityAtOnce],
    ['rolled-out', rolledOut],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
