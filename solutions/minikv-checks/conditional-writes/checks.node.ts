/** The checks of step 7e. */
import { FAULT_CHECKS } from '#minikv-checks/conditional-writes/faults.node'
import { CLUSTER_RACE_CHECK, SERVER_RACE_CHECK } from '#minikv-checks/conditional-writes/races.node'
import { type Check, simulated } from '#minikv-checks/harness/check'
import type { Command } from '#minikv-checks/harness/reply'
import { commands } from '#minikv-checks/single/prompt.node'
import { expectEach, startServer } from '#minikv-checks/single/server.node'
import { typed } from '#minikv-checks/single/store.node'

const EMPTY_VALUE = 'a key with an empty value exists'
const AFTER_EMPTY_VALUE: readonly Command[] = [
  ['SET', 'seat', '', 'NX'],
  ['SET', 'seat', 'ben', 'NX'],
  ['GET', 'seat'],
]

/** The checks of step 7e, the simplest first. */
export const CONDITIONAL_WRITE_CHECKS: readonly Check[] = [
  typed(
    'SET with NX sets a key only if it does not exist',
    commands(
      ...['SET seat ada NX', 'SET seat ben NX', 'SET seat ada NX', 'GET seat'],
      ...['DEL seat', 'SET seat ben NX', 'GET seat', 'SET seat cy', 'GET seat'],
      ...['INCR n', 'SET n 5 NX', 'INCR n', 'SET constructor 0 NX', 'SET constructor 1 NX'],
    ),
  ),
  typed(
    'NX follows the value in either case, and an unknown option gets ERR',
    commands(
      ...['SET a 1 nx', 'set a 2 Nx', 'GET a', 'SET a NX', 'GET a', 'SET NX NX NX', 'GET NX'],
      ...['SET b 1 NOPE', 'SET b 1 NX NOPE', 'SET b NX 1', 'GET b'],
    ),
  ),
  simulated({
    name: EMPTY_VALUE,
    isExhaustive: true,
    run: async (lab) => expectEach(lab, await startServer(lab), EMPTY_VALUE, AFTER_EMPTY_VALUE),
  }),
  SERVER_RACE_CHECK,
  CLUSTER_RACE_CHECK,
  ...FAULT_CHECKS,
]
