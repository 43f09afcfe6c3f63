import { describe, expect, test } from 'vitest'
import { outputOf } from '../../harness/program.ts'
import { badLink, heartbeatCost } from '../programs/bad-link.ts'
import { closedCart } from '../programs/closed-cart.ts'
import { forgottenDelete, hashesSent } from '../programs/forgotten-delete.ts'
import { moduloKeys, ringBalance } from '../programs/modulo-keys.ts'
import { oversoldCounter, returningWine } from '../programs/returning-wine.ts'
import { keptSiblings, skewedClock } from '../programs/skewed-clock.ts'
import { staleQuorum } from '../programs/stale-quorum.ts'

describe('the example programs print the output that the pages show', () => {
  test.each([
    ['closed-cart', closedCart],
    ['modulo-keys', moduloKeys],
    ['ring-balance', ringBalance],
    ['skewed-clock', skewedClock],
    ['kept-siblings', keptSiblings],
    ['stale-quorum', staleQuorum],
    ['returning-wine', returningWine],
    ['oversold-counter', oversoldCounter],
    ['forgotten-delete', forgottenDelete],
    ['hashes-sent', hashesSent],
    ['heartbeat-cost', heartbeatCost],
    ['bad-link', badLink],
  ])('%s', async (name, program) => {
    await expect(await outputOf(program)).toMatchFileSnapshot(`../golden/${name}.txt`)
  })
})
