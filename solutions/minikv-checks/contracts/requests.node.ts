/** The direct checks of `deadline.ts`, `load-shedder.ts` and `deduplication.ts`. */

import { isDeepStrictEqual } from 'node:util'
import type { Command } from '#minikv/command'
import type * as Deadline from '#minikv/deadline'
import type * as Deduplication from '#minikv/deduplication'
import type * as Shedding from '#minikv/load-shedder'
import type { Reply } from '#minikv/reply'
import type { Session } from '#minikv/sessions'
import { type Contract, contractsOf, type Demand, type Demands } from '#minikv-checks/contracts/contract'
import { product, range, sequences } from '#minikv-checks/contracts/inputs'
import { NOTHING, type Probe, show } from '#minikv-checks/contracts/probe.node'
import { areErrors } from '#minikv-checks/contracts/replies'
import { betweenCalls } from '#minikv-checks/contracts/shared-state.node'
import { countOf, listOf, spanOf } from '#minikv-checks/contracts/wording'

const ENDINGS = ['resolves', 'rejects'] as const
const TIMEOUT_MS = 100
/** The lengths at which a session's size is checked. Code may prune only above a round size, such as 10,000. */
const SESSION_LENGTHS = [3_000, 6_000, 9_000, 12_000]
/** The requests that overtake one slow request, which keeps `oldest` from rising. */
const OVERTAKING = 2_100
/** The limit that `ClusterNode` uses. */
const REAL_LIMIT = 500

const deadline = contractsOf<typeof Deadline>('deadline.ts')
const shedding = contractsOf<typeof Shedding>('load-shedder.ts')
const deduplication = contractsOf<typeof Deduplication>('deduplication.ts')

function newSession(): Session {
  return { oldest: 0, applied: new Set() }
}

function showSession({ oldest, applied }: Session): string {
  return `session.oldest is ${oldest}, and session.applied ${applied.size === 0 ? 'is empty' : `holds the ${applied.size === 1 ? 'number' : 'numbers'} ${listOf([...applied])}`}`
}

function countTimers({ life }: Probe): number {
  return [...life.host.handles].filter((isActive) => isActive()).length
}

/** Every waiting request has its own call, and either call may end first, in either way. */
async function checkTwoDeadlines(
  probe: Probe,
  withTimeout: typeof Deadline.withTimeout,
  { settles, clearsTimer }: Pick<Demands<'6a.1'>, 'settles' | 'clearsTimer'>,
): Promise<void> {
  const durationsMs = [30, 60, 3 * TIMEOUT_MS]
  for (const worksMs of product(durationsMs, durationsMs)) {
    probe.begin(
      'withTimeout',
      `two calls, 10 ms apart, each with a limit of ${TIMEOUT_MS} ms. The work of call 1 resolves to 1 after ${worksMs[0]} ms, and that of call 2 to 2 after ${worksMs[1]} ms`,
    )
    const timers = countTimers(probe)
    const calls = worksMs.map(async (workMs, at) => {
      await probe.sleep(10 * at)
      const call = probe.watch(
        () =>
          withTimeout(
            probe.sleep(workMs).then(() => at + 1),
            TIMEOUT_MS,
          ),
        `call ${at + 1}`,
      )
      const [dueMs, value] = workMs < TIMEOUT_MS ? [workMs, at + 1] : [TIMEOUT_MS, undefined]
      await probe.sleep(dueMs - 3)
      const isEarly = call.state !== 'pending'
      await probe.sleep(6)
      const isRight = !isEarly && call.state === 'resolved' && call.value === value
      const seen = call.state === 'pending' ? `call ${at + 1} was still waiting after ${dueMs} ms` : undefined
      return {
        isRight,
        expected: `resolve call ${at + 1} to ${value}, ${dueMs} ms after it began`,
        seen: isEarly ? `call ${at + 1} ended too early` : seen,
      }
    })
    for (const { isRight, expected, seen } of await Promise.all(calls)) betweenCalls(settles)(isRight, expected, seen)
    const lateWorks = worksMs.filter((workMs) => workMs > TIMEOUT_MS).length
    betweenCalls(clearsTimer)(
      countTimers(probe) <= timers + lateWorks,
      'clear the timers of both calls',
      'a timer is still set',
    )
    await probe.sleep(3 * TIMEOUT_MS)
  }
}

/** A request that ends frees its own place, and no other. */
async function checkStaggered(
  probe: Probe,
  shedder: Shedding.LoadShedder,
  { admits, refuses, frees }: Demands<'6a.2'>,
): Promise<void> {
  probe.begin(
    'LoadShedder.admit',
    'the limit is 2. Request 1 takes 100 ms, and request 2 takes 10 ms. After 50 ms, requests 3 and 4 arrive',
  )
  const repliesTo = (id: number): Reply[] => [{ type: 'bulk', value: `reply ${id}` }]
  const admit = (id: number, runMs: number) => {
    const run = () => probe.sleep(runMs).then(() => repliesTo(id))
    return probe.watch(() => shedder.admit([{ name: 'GET', key: 'n' }], run), `request ${id}`)
  }
  const earlier = [admit(1, 100), admit(2, 10)]
  await probe.sleep(50)
  const [third, fourth] = [admit(3, 10), admit(4, 10)]
  await probe.sleep(100)
  frees(!areErrors(third.value, 1, 'NOTDONE'), 'run request 3, in the place that request 2 has freed')
  refuses(areErrors(fourth.value, 1, 'NOTDONE'), 'refuse request 4, because requests 1 and 3 hold the two places')
  for (const [at, { value }] of [...earlier, third].entries())
    admits(isDeepStrictEqual(value, repliesTo(at + 1)), `resolve request ${at + 1} to the replies of its own run()`)
}

async function checkSlowRequest(
  probe: Probe,
  shedder: Shedding.LoadShedder,
  { admits, refuses }: Pick<Demands<'6a.2'>, 'admits' | 'refuses'>,
): Promise<void> {
  probe.begin('LoadShedder.admit', 'the limit is 1, and request 2 arrives when request 1 has been running for minutes')
  const admit = () => shedder.admit([{ name: 'INCR', key: 'n' }], () => new Promise(() => {}))
  const first = probe.watch(admit, 'request 1')
  await probe.stall()
  admits(first.state === 'pending', 'wait for the outcome of run(), however long that takes')
  const second = probe.watch(admit, 'request 2')
  await probe.sleep(0)
  refuses(
    areErrors(second.value, 1, 'NOTDONE'),
    'refuse request 2, because request 1 still holds its place',
    'request 2 got no NOTDONE',
  )
}

/** Ends once the code has pruned, so that a solution which takes quadratic time stays quick. */
async function checkLongSession(
  probe: Probe,
  shouldApply: typeof Deduplication.shouldApply,
  remembers: Demand,
): Promise<void> {
  const session = newSession()
  let sent = 0
  for (const length of SESSION_LENGTHS) {
    probe.begin('shouldApply', `${length} requests in order, whose oldest rises in steps of 10`)
    for (const number of range(sent + 1, length)) shouldApply(session, number, number - (number % 10))
    sent = length
    if (session.applied.size < length / 2) return
    await probe.sleep(0) // so that slow code is not taken for an endless loop
  }
  remembers(
    false,
    'delete the numbers below session.oldest from session.applied',
    `session.applied has ${session.applied.size} numbers`,
  )
}

/** The checks of a request's deadline, its admission and its copies. */
export const REQUEST_CONTRACTS: readonly Contract[] = [
  deadline('6a.1', async (probe, { withTimeout }, { settles, clearsTimer, ignoresLate }) => {
    const error = new Error('the work failed')
    let isUnhandled = false
    probe.life.host.events.on('unhandledRejection', () => {
      isUnhandled = true
    })
    for (const [ending, workMs] of product(ENDINGS, [0, TIMEOUT_MS - 10, TIMEOUT_MS + 10])) {
      probe.begin(
        'withTimeout',
        `work that ${ending === 'resolves' ? 'resolves to 0' : ending} after ${workMs} ms, and a limit of ${TIMEOUT_MS} ms`,
      )
      const [timers, startMs] = [countTimers(probe), performance.now()]
      const work = probe.sleep(workMs).then(() => (ending === 'resolves' ? 0 : Promise.reject(error)))
      const outcome = await probe.outcome(() => withTimeout(work, TIMEOUT_MS))
      const tookMs = Math.round(performance.now() - startMs)
      const isLate = workMs > TIMEOUT_MS
      if (outcome.state !== 'pending') probe.note(`that took ${tookMs} ms`)
      const asWork = ending === 'resolves' ? "resolve to the work's value, 0," : "reject with the work's error"
      const expected = isLate ? `resolve to undefined after ${TIMEOUT_MS} ms` : `${asWork} after ${workMs} ms`
      settles(Math.abs(tookMs - Math.min(workMs, TIMEOUT_MS)) <= 2, expected)
      if (isLate) settles(outcome.state === 'resolved' && outcome.value === undefined, expected)
      else
        settles(
          ending === 'resolves' ? outcome.value === 0 : outcome.error === error,
          expected,
          outcome.state === 'resolved' ? `its value was ${show(outcome.value)}` : undefined,
        )
      await probe.sleep(0)
      clearsTimer(
        countTimers(probe) <= timers + Number(isLate),
        `clear its timer when the work ${ending}`,
        'a timer is still set',
      )
      await probe.sleep(2 * TIMEOUT_MS)
      ignoresLate(
        !isUnhandled,
        'handle the rejection of every promise that it creates. work.then(f) and work.finally(f) each return a new promise, which rejects when the work does',
        'a promise rejected without a handler',
      )
    }
    await checkTwoDeadlines(probe, withTimeout, { settles, clearsTimer })
  }),

  shedding('6a.2', async (probe, { LoadShedder }, { admits, refuses, frees }) => {
    const error = new Error('the request failed')
    for (const [limit, size, ending] of [...product([1, 2], [1, 3], ENDINGS), [REAL_LIMIT, 1, 'resolves'] as const]) {
      const newCommands = () => range(1, size).map((): Command => ({ name: 'INCR', key: 'n' }))
      const replies = range(1, size).map((): Reply => ({ type: 'integer', value: 1n }))
      probe.begin('LoadShedder.constructor', `limit ${limit}`)
      const shedder = new LoadShedder(limit)
      for (const isFirst of [true, false]) {
        const burst = `${limit + 2} requests arrive at once, each with ${countOf(size, 'command')}, and with a run() that ${ending} after 10 ms`
        probe.begin(
          'LoadShedder.admit',
          `the limit is ${limit}, and ${burst}${isFirst ? '' : '. An equal burst came before, and all of its requests have ended'}`,
        )
        const started: number[] = []
        const requests = range(1, limit + 2).map((id) => {
          const run = () => {
            started.push(id)
            probe.note(`request ${id} ran`)
            return probe.sleep(10).then(() => (ending === 'resolves' ? replies : Promise.reject(error)))
          }
          return probe.watch(() => shedder.admit(newCommands(), run), `request ${id}`)
        })
        await probe.sleep(0)
        const refused = spanOf(limit + 1, limit + 2, 'request', 'requests')
        const hasRoom = isFirst ? admits : frees
        hasRoom(
          range(1, limit).every((id) => started.includes(id)),
          `run ${spanOf(1, limit, 'request', 'requests')} at once${isFirst ? '' : `, because all places are free again: a request gives its place back when run() ${ending}, and a refused one holds none`}`,
        )
        refuses(
          started.length === limit,
          `refuse ${refused} without calling run(). A request holds its place from the call of admit until the promise of its run() has settled, and a refusal frees no place`,
        )
        refuses(
          requests.slice(limit).every(({ value }) => areErrors(value, size, 'NOTDONE')),
          `resolve ${refused} at once, each to an array of ${countOf(size, 'NOTDONE error')}: one for each command`,
          requests[limit]?.state === 'resolved' && requests[limit].value === undefined
            ? `admit returned ${NOTHING}`
            : undefined,
        )
        await probe.sleep(50)
        refuses(started.length === limit, `never run ${refused}, which it has refused`)
        for (const request of requests.slice(0, limit))
          admits(
            ending === 'resolves' ? isDeepStrictEqual(request.value, replies) : request.error === error,
            ending === 'resolves' ? 'return the replies to which run() resolves' : 'reject with the error of run()',
            () =>
              `admit ${request.state === 'resolved' ? `returned ${request.value === undefined ? NOTHING : show(request.value)}` : `is ${request.state}`} for a request that ran`,
          )
      }
    }
    await checkStaggered(probe, new LoadShedder(2), { admits, refuses, frees })
    await checkSlowRequest(probe, new LoadShedder(1), { admits, refuses })
  }),

  deduplication('7a.5', async (probe, { shouldApply }, { once, refusesOld, remembers, deterministic }) => {
    const decide = (session: Session, number: number, oldest: number) => {
      const before = { ...session, applied: new Set(session.applied) }
      const input = () => `${showSession(before)}. Request number ${number} arrives, and carries oldest ${oldest}`
      const result = probe.call('shouldApply', input, () => shouldApply(session, number, oldest))
      probe.note(() => `now ${showSession(session)}`)
      deterministic(
        Object.keys(session).length === 2,
        'add no field to the session',
        () => `the session has the fields ${listOf(Object.keys(session))}`,
      )
      return result
    }
    const first = decide(newSession(), 1, 1)
    deterministic(
      decide(newSession(), 1, 1) === first,
      'give equal sessions the same answer, so it must keep no state in the module',
      'an equal session got the other answer before',
    )
    const requests = product(range(0, 3), range(0, 3)).filter(([number, oldest]) => oldest <= number)
    for (const log of sequences(requests, 1, 3)) {
      // A copy carries the same `oldest` as its original.
      if (log.some(([number, oldest]) => log.some((other) => other[0] === number && other[1] !== oldest))) continue
      const session = newSession()
      const accepted: number[] = []
      let highest = 0
      for (const [number, oldest] of log) {
        const result = decide(session, number, oldest)
        highest = Math.max(highest, oldest)
        if (accepted.includes(number))
          once(result === false, () => `return false, because it has accepted number ${number} before`)
        else
          refusesOld(result === number >= highest, () =>
            number >= highest
              ? `return true, because number ${number} is new, and not below the highest oldest so far, ${highest}`
              : `return false, because number ${number} is below session.oldest`,
          )
        refusesOld(
          session.oldest === highest,
          () => `end with session.oldest ${highest}, the higher of its old value and the request's oldest`,
        )
        if (result) accepted.push(number)
        remembers(
          accepted.every((each) => each < highest || session.applied.has(each)),
          () =>
            `have ${listOf(accepted.filter((each) => each >= highest))} in session.applied, because it may forget only the numbers below session.oldest`,
        )
      }
    }
    await checkLongSession(probe, shouldApply, remembers)

    probe.begin(
      'shouldApply',
      `the requests 1 to ${OVERTAKING}, which all carry oldest 0 because request 0 is slow, and then a copy of request 1, and request 0`,
    )
    const busy = newSession()
    const refused = range(1, OVERTAKING).find((number) => !shouldApply(busy, number, 0))
    refusesOld(refused === undefined, 'accept the first copy of each request', `it refused request ${refused}`)
    const keepAll = 'keep every number from session.oldest on, however many there are'
    once(!shouldApply(busy, 1, 0), `refuse the copy, and so ${keepAll}`, 'it accepted request 1 twice')
    remembers(busy.applied.size >= OVERTAKING, keepAll, `session.applied has only ${busy.applied.size} numbers`)
    refusesOld(shouldApply(busy, 0, 0), 'accept request 0, which is new', 'it refused request 0')
  }),
]
