/** Step 3a: Redis' protocol. */
import { type Check, simulated } from '#minikv-checks/harness/check'

/** The checks of step 3a. */
export const PROTOCOL_CHECKS: readonly Check[] = [
  simulated({
    name: 'the server answers PING',
    run: async (lab) => {
      await lab.program().start()
      await lab.listening()
      lab.expect('PING returns PONG', ['PING'], await lab.connect().send('PING'), 'PONG')
    },
  }),
]
