/** Tempting fixes of the car park's service, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/06-resilience/car-park.node.ts'
const CHOICES = 'const choices = usable.size > 0 ? [...usable] : hosts'
const START = 'for (const host of hosts) void watch(host)'

/** Gives the balancer's polls other limits, and takes away its fallback. */
const onlyWatching = (timeoutMs: number, missesMax: number) => ({
  find: START,
  replace: `for (const host of hosts) void (async () => {
    for (let misses = 0; ; ) {
      await sleep(POLL_INTERVAL_MS)
      const [status] = await call('GET', 'http://' + host + '/status', ${timeoutMs})
      misses = status === 200 ? 0 : misses + 1
      if (misses < ${missesMax}) usable.add(host)
      else usable.delete(host)
    }
  })()
  hosts = []`,
})

export const mutants: readonly Mutant[] = [
  {
    name: 'waits longer for a replica’s status',
    file,
    ...onlyWatching(3_500, 2),
    caughtBy: 'the bank returns errors',
    sources: ['civitai/civitai#2921'],
  },
  {
    name: 'allows a replica a hundred misses',
    file,
    ...onlyWatching(1_000, 100),
    caughtBy: 'silent for a long time',
  },
  {
    name: 'always reports that a replica is well',
    file,
    find: `(await callBank('GET', '/account'))`,
    replace: 'true',
    caughtBy: 'loses its line to the bank',
  },
  {
    name: 'uses every replica, whatever its status',
    file,
    find: CHOICES,
    replace: 'const choices = hosts',
    caughtBy: 'a replica hangs',
  },
  {
    name: 'opens the barrier when no replica is usable',
    file,
    find: CHOICES,
    replace: `if (usable.size === 0) return [200, 'open']\nconst choices = [...usable]`,
    caughtBy: 'the evening of the complaint',
  },
  {
    name: 'falls back on all replicas only for season passes',
    file,
    find: CHOICES,
    replace: `const choices = usable.size > 0 || method === 'POST' ? [...usable] : hosts`,
    caughtBy: 'the evening of the complaint',
  },
  {
    name: 'never takes a replica back',
    file,
    find: 'if (misses < MISSES_MAX) usable.add(host)',
    replace: 'if (misses < MISSES_MAX) continue',
    caughtBy: 'a replica hangs',
  },
  {
    name: 'sends every car to the first usable replica',
    file,
    find: 'choices[turn++ % choices.length]',
    replace: 'choices[0]',
    caughtBy: 'and then recovers',
  },
  {
    name: 'lets the pause after the bank’s errors grow to a minute',
    file,
    find: 'const [status] = await call(method, bankUrl + path, BANK_TIMEOUT_MS)',
    replace: `const { errors = 0, untilMs = 0 } = callBank
    const isPaused = errors >= 5 && performance.now() < untilMs
    const [status] = isPaused ? [503] : await call(method, bankUrl + path, BANK_TIMEOUT_MS)
    if (!isPaused) {
      callBank.errors = status === 200 ? 0 : errors + 1
      callBank.untilMs = performance.now() + Math.min(2 ** errors * 10, 60_000)
    }`,
    caughtBy: 'and then recovers',
  },
  {
    name: 'lets the pause between a broken replica’s polls grow to a minute',
    file,
    find: 'await sleep(POLL_INTERVAL_MS)',
    replace: 'await sleep(Math.min(POLL_INTERVAL_MS * 2 ** Math.max(0, misses - 6), 60_000))',
    caughtBy: 'a replica recovers',
  },
]
