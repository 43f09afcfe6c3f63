/** Planted mistakes in the load test, and the check that finds each. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/08-observability/load/arrivals.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'spaces arrivals evenly, so that requests never queue',
    file,
    find: '(-Math.log(1 - random.uniform()) * 1_000) / perSecond',
    replace: '(random.chance(1) ? 1_000 : 0) / perSecond',
    caughtBy: 'are exponentially spaced, not evenly spaced',
  },
  {
    name: 'draws the gap between arrivals from a uniform distribution',
    file,
    find: '(-Math.log(1 - random.uniform()) * 1_000) / perSecond',
    replace: '(2 * random.uniform() * 1_000) / perSecond',
    caughtBy: 'are exponentially spaced, not evenly spaced',
  },
  {
    name: 'sends each request only after the previous response',
    file,
    find: 'Array.from({ length: underWayMax }, connection)',
    replace: 'Array.from({ length: Math.min(1, underWayMax) }, connection)',
    caughtBy: 'sends each request when it is due, without waiting for earlier responses',
  },
  {
    name: 'measures latency from the moment of sending',
    file,
    find: 'const atMs = startMs + next.value',
    replace: 'const atMs = Math.max(clock.now(), startMs + next.value)',
    caughtBy: 'measures latency from the time when the request was due',
    sources: ['jetty-project/jetty-load-generator#87'],
  },
  {
    name: 'skips a request that is overdue',
    file,
    find: 'if (earlyMs > 0) await',
    replace: 'if (earlyMs < 0) continue\n      await',
    caughtBy: 'keeps at most underWayMax requests in flight',
  },
  {
    name: 'records a long delay as a single measurement',
    file,
    find: 'missedMs > 0;',
    replace: 'missedMs > Infinity;',
    caughtBy: 'adds the measurements that were missed',
    sources: ['nodejs/node#34661'],
  },
  {
    name: 'records the full delay for every missed measurement',
    file,
    find: 'waits.observe(missedMs)',
    replace: 'waits.observe(waitMs)',
    caughtBy: 'adds the measurements that were missed',
  },
  {
    name: 'treats due times as absolute, as if the clock started at 0',
    file,
    find: 'const startMs = clock.now()',
    replace: 'const startMs = 0',
    caughtBy: 'counts due times from the moment of the call',
  },
  {
    name: 'assigns the requests to the connections in turn, so that one slow response delays a whole queue',
    file,
    find: '  const times = dueMs[Symbol.iterator]()\n  const connection = async () => {\n',
    replace:
      '  const all = [...dueMs]\n  const connection = async (_: unknown, own: number) => {\n    const times = all.filter((_, n) => n % underWayMax === own).values()\n',
    caughtBy: 'sends an overdue request on whichever connection is free first',
  },
  {
    name: 'rounds arrival times to whole milliseconds',
    file,
    find: 'yield dueMs',
    replace: 'yield Math.floor(dueMs)',
    caughtBy: 'form a Poisson process',
  },
  {
    name: 'measures latency from the moment when its timer fires',
    file,
    find: 'const atMs = startMs + next.value\n      const earlyMs = atMs - clock.now()\n      if (earlyMs > 0) await sleep(clock, earlyMs)',
    replace:
      'let atMs = startMs + next.value\n      const earlyMs = atMs - clock.now()\n      if (earlyMs > 0) atMs = await sleep(clock, earlyMs).then(() => clock.now())',
    caughtBy: 'measures from the due time even if its timer fires late',
  },
  {
    name: 'sleeps before each request in turn, even if the request is overdue',
    file,
    find: '  const connection = async () => {\n    for (let next = times.next(); !next.done; next = times.next()) {\n      const atMs = startMs + next.value\n      const earlyMs = atMs - clock.now()\n      if (earlyMs > 0) await sleep(clock, earlyMs)',
    replace:
      '  let turn = Promise.resolve()\n  const connection = async () => {\n    for (let next = times.next(); !next.done; next = times.next()) {\n      const atMs = startMs + next.value\n      turn = turn.then(() => sleep(clock, Math.max(0, atMs - clock.now())))\n      await turn',
    caughtBy: 'sends requests that are due together',
  },
  {
    name: 'reads the clock again for the delay, which can be negative by then',
    file,
    find: 'await sleep(clock, earlyMs)',
    replace: 'await sleep(clock, atMs - clock.now())',
    caughtBy: 'becomes due between two readings of the clock',
  },
]
