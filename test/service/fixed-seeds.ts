/** Makes the programs that run inside a test's process deterministic. */
import crypto from 'node:crypto'
import { syncBuiltinESMExports } from 'node:module'
import { onTestFinished, vi } from 'vitest'

/** Until the end of the test, the programs that seed their generators with `randomInt` get the seeds 1, 2, 3 and so on. */
export function useFixedSeeds(): void {
  if (vi.isMockFunction(crypto.randomInt)) return // two nodes of one test must get different seeds
  let seed = 0
  const randomInt = vi.spyOn(crypto, 'randomInt').mockImplementation(() => ++seed)
  syncBuiltinESMExports()
  onTestFinished(() => {
    randomInt.mockRestore()
    syncBuiltinESMExports()
  })
}
