/** Planted mistakes in the circuit breaker, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const window = 'solutions/06-resilience/sliding-window.ts'
const file = 'solutions/06-resilience/circuit-breaker.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'never expires a failure',
    file: window,
    find: 'this.#slices.filter(({ number }) => number > end - SLICES)',
    replace: 'this.#slices.filter(({ number }) => number <= end)',
    caughtBy: 'a call expires when it is older than the window',
  },
  {
    name: 'expires old calls only when a new call is added',
    file: window,
    find: 'for (const slice of this.#recent(nowMs)) {',
    replace: 'for (const slice of nowMs < 0 ? [] : this.#slices) {',
    caughtBy: 'a call expires when it is older than the window',
  },
  {
    name: 'admits every call while half-open',
    file,
    find: "if (state.probes === this.#limits.probesMax) throw refusal('half-open', 0)\n",
    replace: '',
    caughtBy: 'admits exactly that many calls',
    sources: ['nodeshift/opossum#119'],
  },
  {
    name: 'extends the open period whenever an earlier call fails',
    file,
    find: 'if (state !== admitted) return\n    const nowMs = this.#clock.now()\n',
    replace: `const nowMs = this.#clock.now()
    if (state.kind === 'open' && outcome === 'failure') this.#open(nowMs)
    if (state !== admitted) return
`,
    caughtBy: 'stays open for exactly openMs, even if earlier calls fail meanwhile',
    sources: ['nodeshift/opossum#385'],
  },
  {
    name: 'closes the circuit on the success of a call from before it opened',
    file,
    find: 'if (state !== admitted) return\n',
    replace: "if (state !== admitted && outcome !== 'success') return\n",
    caughtBy: 'a success from before the circuit opened doesn’t close it',
    sources: ['nodeshift/opossum#381'],
  },
  {
    name: 'opens on the first failure',
    file,
    find: 'calls >= this.#limits.callsMin && ',
    replace: '',
    caughtBy: 'stays closed until it has seen callsMin calls',
  },
  {
    name: 'opens on a success',
    file,
    find: "outcome === 'failure' && this.#isTooMuch",
    replace: 'this.#isTooMuch',
    caughtBy: 'opens only on a failure',
  },
  {
    name: 'stays half-open when a probe fails',
    file,
    find: "if (outcome === 'failure') this.#open(nowMs)\n      else if",
    replace: 'if',
    caughtBy: 'opens again for openMs when a probe fails',
  },
  {
    name: 'frees a probe slot for each call that it rejects',
    file,
    find: `    const admitted = breaker.admit()
    try {
`,
    replace: `    let admitted = breaker.state
    try {
      admitted = breaker.admit()
`,
    caughtBy: 'a rejected call does not free a probe slot',
  },
  {
    name: 'counts a cancelled call as a failure of the service',
    file: 'solutions/06-resilience/outcome.ts',
    find: "if (signal.aborted || code === 'CANCELLED') return 'unknown'\n",
    replace: '',
    caughtBy: 'a cancelled call does not count as a failure of the service',
  },
  {
    name: 'leaks the slot of a cancelled probe',
    file,
    find: "      if (outcome === 'unknown') state.probes -= 1\n",
    replace: '',
    caughtBy: 'admits another probe if a probe’s outcome is unknown',
  },
  {
    name: 'frees the slot of a successful probe',
    file,
    find: "if (outcome === 'unknown') state.probes -= 1",
    replace: 'state.probes -= 1',
    caughtBy: 'admits no further probe in place of one that has succeeded',
  },
  {
    name: 'counts the half-open period from the end of the open one',
    file,
    find: "'half-open', untilMs: nowMs",
    replace: "'half-open', untilMs: this.#state.untilMs",
    caughtBy: 'after a long time without any',
  },
  {
    name: 'settles only the errors that are failures',
    file,
    find: 'breaker.settle(admitted, outcomeOf(error, context))',
    replace: "if (outcomeOf(error, context) === 'failure') breaker.settle(admitted, 'failure')",
    caughtBy: 'does not block the next call',
  },
  {
    name: 'closes the circuit while a probe is still in flight',
    file,
    find: 'state.successes === this.#limits.probesMax',
    replace: 'state.probes === this.#limits.probesMax',
    caughtBy: 'counts each of two probes that are in flight together',
  },
  {
    name: 'replaces the state for each probe, and so ignores the earlier ones',
    file,
    find: 'state.probes += 1\n    return state',
    replace: 'this.#state = { ...state, probes: state.probes + 1 }\n    return this.#state',
    caughtBy: 'counts each of two probes that are in flight together',
  },
  {
    name: 'rejects with an indefinite error while half-open',
    file,
    find: "refusal('half-open', 0)",
    replace: "new Error('the circuit is half-open')",
    caughtBy: 'rejects a further call with CallRefused',
  },
  {
    name: 'reuses an expired half-open state',
    file,
    find: '    if (nowMs >= this.#state.untilMs) {',
    replace:
      "    if (nowMs >= this.#state.untilMs && this.#state.kind === 'half-open') {\n      Object.assign(this.#state, { untilMs: nowMs + this.#limits.openMs, probes: 0, successes: 0 })\n    } else if (nowMs >= this.#state.untilMs) {",
    caughtBy: 'of an expired probe is ignored',
  },
  {
    name: 'frees the slots of all probes after an unknown outcome',
    file,
    find: 'state.probes -= 1',
    replace: 'state.probes = 0',
    caughtBy: 'frees exactly one slot',
  },
  {
    name: 'settles a call with the current state of the breaker',
    file,
    find: "breaker.settle(admitted, 'success')",
    replace: "breaker.settle(breaker.state, 'success')",
    caughtBy: 'settled with the state that admitted it',
  },
  {
    name: 'does not settle a call that an inner layer refused',
    file,
    find: '      breaker.settle(admitted, outcomeOf',
    replace: '      if (!(error instanceof CallRefused)) breaker.settle(admitted, outcomeOf',
    caughtBy: 'every admitted call is settled once',
  },
  {
    name: 'creates a slice for every call',
    file: window,
    find: 'slice?.number !== number',
    replace: 'slice?.number !== number || slice.calls > 0',
    caughtBy: 'does not grow with the traffic',
  },
  {
    name: 'keeps the slices in a variable that is shared by all windows',
    file: window,
    find: '  #slices: readonly Slice[] = []\n',
    replace:
      '  get #slices() { return TimeWindow.slices }\n  set #slices(slices) { TimeWindow.slices = slices }\n  #reset = (TimeWindow.slices = [])\n',
    caughtBy: 'two windows',
  },
  {
    name: 'counts the probes in a variable that is shared by all breakers',
    file,
    find: 'probes: 0, successes: 0 }\n',
    replace:
      'successes: 0,\nget probes() { return CircuitBreaker.probes }, set probes(count) { CircuitBreaker.probes = count } }\nCircuitBreaker.probes = 0\n',
    caughtBy: 'two breakers',
  },
]
