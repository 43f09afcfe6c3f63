import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { billedOnce } from '../programs/billed-once.ts'
import { fifthServer } from '../programs/fifth-server.ts'
import { highestHash } from '../programs/highest-hash.ts'
import { plannedMoves } from '../programs/planned-moves.ts'
import { removedFirst } from '../programs/removed-first.ts'
import { secondTicket } from '../programs/second-ticket.ts'
import { stepByStep } from '../programs/step-by-step.ts'
import { thirdWorker } from '../programs/third-worker.ts'
import { twoWrites } from '../programs/two-writes.ts'
import { billedOrders, unbilledOrders } from '../programs/unbilled-orders.ts'

describe('the example programs print the output that the pages show', () => {
  test.each([
    ['third-worker', thirdWorker],
    ['fifth-server', fifthServer],
    ['highest-hash', highestHash],
    ['planned-moves', plannedMoves],
    ['removed-first', removedFirst],
    ['step-by-step', stepByStep],
    ['unbilled-orders', unbilledOrders],
    ['billed-orders', billedOrders],
    ['two-writes', twoWrites],
    ['billed-once', billedOnce],
    ['second-ticket', secondTicket],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
