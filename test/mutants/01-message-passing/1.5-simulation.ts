/** Planted mistakes in the simulation, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const folder = 'solutions/01-message-passing'

export const mutants: readonly Mutant[] = [
  {
    name: 'takes the logarithm of 0 once in four billion draws',
    file: `${folder}/distributions.ts`,
    find: '-mean * ln(1 - random.uniform())',
    replace: '-mean * ln(random.uniform())',
    caughtBy: 'gives a finite value in range',
  },
  {
    name: 'uses Math.random, so runs cannot be reproduced',
    file: `${folder}/distributions.ts`,
    find: '-mean * ln(1 - random.uniform())',
    replace: '-mean * ln(1 - Math.random())',
    caughtBy: 'samples come only from the given `Random`, so the same seed gives the same samples',
  },
  {
    name: 'never reorders messages on an unordered link',
    file: `${folder}/simulation/link.ts`,
    find: 'if (!ordered) return arrivalMs',
    replace: '',
    caughtBy: 'on an unordered link, the second of two simultaneous messages arrives first half of the time',
  },
  {
    name: 'reorders messages on an ordered link',
    file: `${folder}/simulation/link.ts`,
    find: 'this.#lastArrivalMs = Math.max(this.#lastArrivalMs, arrivalMs)',
    replace: 'this.#lastArrivalMs = arrivalMs',
    caughtBy: 'on an ordered link a message is delayed only until the earlier ones arrive',
  },
  {
    name: 'tracks the previous message on an ordered link instead of the latest arrival',
    file: `${folder}/simulation/link.ts`,
    find: `this.#lastArrivalMs = Math.max(this.#lastArrivalMs, arrivalMs)
    return this.#lastArrivalMs`,
    replace: `const heldMs = Math.max(this.#lastArrivalMs, arrivalMs)
    this.#lastArrivalMs = arrivalMs
    return heldMs`,
    caughtBy: 'on an ordered link a message waits for all earlier messages, not only the previous one',
  },
  {
    name: 'sets timers on the real clock instead of the simulated one',
    file: `${folder}/simulation/simulation.ts`,
    find: 'new HostTimer(this.#nowMs + delayMs',
    replace: 'new HostTimer(performance.now() + delayMs',
    caughtBy: 'on a host is simulation time, not real time',
  },
  {
    name: 'waits for one microtask instead of letting all promises settle',
    file: `${folder}/simulation/simulation.ts`,
    find: 'if (this.#step()) await macrotask()',
    replace: 'if (this.#step()) await undefined',
    caughtBy: 'all promises settle, however long the chain',
  },
  {
    name: 'checks the invariants only at the end of the run',
    file: `${folder}/simulation/simulation.ts`,
    find: `this.#throwFailure()
      this.#checkRules()`,
    replace: 'this.#throwFailure()',
    caughtBy: 'are checked after every event, so even a brief violation is found',
  },
  {
    name: 'fires a crashed host’s timers after its machine restarts',
    file: `${folder}/simulation/simulation.ts`,
    find: '() => machine.runs(host)',
    replace: '() => machine.isUp',
    caughtBy: 'cancels the host’s timers, even if the machine restarts before they are due',
  },
  {
    name: 'gives the receiver the sender’s object instead of a copy',
    file: `${folder}/simulation/network.ts`,
    find: '(message) => structuredClone(message)',
    replace: '(message) => message',
    caughtBy: 'is not affected when the sender later mutates it',
  },
  {
    name: 'checks the invariants only after events that let promises settle',
    file: `${folder}/simulation/simulation.ts`,
    find: 'if (this.#step()) await macrotask()\n      this.#throwFailure()\n      this.#checkRules()',
    replace:
      'const mustSettle = this.#step()\n      if (mustSettle) await macrotask()\n      this.#throwFailure()\n      if (mustSettle) this.#checkRules()',
    caughtBy: 'are also checked after each event of a host whose program is not async',
  },
  {
    name: 'starts a run before promises have settled',
    file: `${folder}/simulation/simulation.ts`,
    find: 'await macrotask()\n    this.#throwFailure()\n    for',
    replace: 'this.#throwFailure()\n    for',
    caughtBy: 'promises also settle before the first event of the next run',
  },
  {
    name: 'overlooks a program that failed between two runs',
    file: `${folder}/simulation/simulation.ts`,
    find: 'this.#throwFailure()\n    for',
    replace: 'for',
    caughtBy: 'at a restart between two runs, even if no event follows',
  },
]
