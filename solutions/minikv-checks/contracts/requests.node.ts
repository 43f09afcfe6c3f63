/** The direct checks of `deadline.ts`, `load-shedder.ts` and `deduplication.ts`. */
import { isDeepStrictEqual } from 'node:util'
import type { Command } from '#minikv/command'
import type * as Deadline from '#minikv/deadline'
import type * as Deduplication from '#minikv/deduplication'
import type * as Shedding from '#minikv/load-shedder'
import type { Reply } from '#minikv/reply'
import type { Session } from '#minikv/sessions'
import { type Contract, contractsOf } from '#minikv-checks/contracts/contract'
import { product, range, sequences } from '#minikv-checks/contracts/inputs'
import { show } from '#minikv-checks/contracts/probe.node'
import { areErrors } from '#minikv-checks/contracts/replies'

const ENDINGS = ['resolves', 'rejects'] as const
const TIMEOUT_MS = 100
const LONG_SESSION = 3_000

const deadline = contractsOf<typeof Deadline>('deadline.ts')
const shedding = contractsOf<typeof Shedding>('load-shedder.ts')
const deduplication = contractsOf<typeof Deduplication>('deduplication.ts')

function newSession(): Session {
  return { oldest: 0, applied: new Set() }
}

/** The checks of a request's deadline, its admission and its copies. */
export const REQUEST_CONTRACTS: readonly Contract[] = [
  deadline('6a.1', async (probe, { withTimeout }, { settles, clearsTimer, ignoresLate }) => {
    const { handles, events } = probe.life.host
    const countTimers = () => [...handles].filter((isActive) => isActive()).length
    const error = new Error('the work failed')
    let isUnhandled = false
    events.on('unhandledRejection', () => {
      isUnhandled = true
    })
    for (const [ending, workMs] of product(ENDINGS, [0, TIMEOUT_MS - 10, TIMEOUT_MS + 10])) {
      probe.begin('withTimeout', `work that ${ending} after ${workMs} ms, and a limit of ${TIMEOUT_MS} ms`)
      const [timers, startMs] = [countTimers(), performance.now()]
      const work = probe.sleep(workMs).then(() => (ending === 'resolves' ? 0 : Promise.reject(error)))
      const outcome = await probe.outcome(() => withTimeout(work, TIMEOUT_MS))
      const tookMs = Math.round(performance.now() - startMs)
      const isLate = workMs > TIMEOUT_MS
      probe.note(`that took ${tookMs} ms`)
      settles(Math.abs(tookMs - Math.min(workMs, TIMEOUT_MS)) <= 2)
      if (isLate) settles(outcome.state === 'resolved' && outcome.value === undefined)
      else settles(ending === 'resolves' ? outcome.value === 0 : outcome.error === error)
      await probe.sleep(0)
      clearsTimer(countTimers() <= timers + Number(isLate), 'a timer is still set')
      await probe.sleep(2 * TIMEOUT_MS)
      ignoresLate(!isUnhandled, 'a promise rejected without a handler, which ends a Node process')
    }
  }),

  shedding('6a.2', async (probe, { LoadShedder }, { admits, refuses, frees }) => {
    const error = new Error('the request failed')
    for (const [limit, size, ending] of product([1, 2], [1, 3], ENDINGS)) {
      const commands = range(1, size).map((): Command => ({ name: 'INCR', key: 'n' }))
      const replies = commands.map((): Reply => ({ type: 'integer', value: 1n }))
      probe.begin('LoadShedder.constructor', `limit ${limit}`)
      const shedder = new LoadShedder(limit)
      for (const isFirst of [true, false]) {
        const burst = `${limit + 2} requests at once, of length ${size}, whose run() ${ending} after 10 ms`
        probe.begin('LoadShedder.admit', `limit ${limit}; ${burst}${isFirst ? '' : '; as many have ended before'}`)
        const started: number[] = []
        const requests = range(1, limit + 2).map((id) => {
          const run = () => {
            started.push(id)
            probe.note(`request ${id} ran`)
            return probe.sleep(10).then(() => (ending === 'resolves' ? replies : Promise.reject(error)))
          }
          return probe.watch(() => shedder.admit(commands, run), `request ${id}`)
        })
        await probe.sleep(0)
        const hasRoom = isFirst ? admits : frees
        hasRoom(range(1, limit).every((id) => started.includes(id)))
        refuses(requests.slice(limit).every(({ value }) => areErrors(value, size, 'NOTDONE')))
        await probe.sleep(50)
        refuses(started.length === limit)
        for (const request of requests.slice(0, limit))
          admits(ending === 'resolves' ? isDeepStrictEqual(request.value, replies) : request.error === error)
      }
    }
  }),

  deduplication('7a.5', (probe, { shouldApply }, { once, refusesOld, remembers, deterministic }) => {
    const decide = (session: Session, number: number, oldest: number) => {
      const before = { ...session, applied: new Set(session.applied) }
      const input = () => `the session ${show(before)}, number ${number}, and oldest ${oldest}`
      const result = probe.call('shouldApply', input, () => shouldApply(session, number, oldest))
      probe.note(() => `left ${show(session)}`)
      deterministic(Object.keys(session).length === 2)
      return result
    }
    const first = decide(newSession(), 1, 1)
    deterministic(decide(newSession(), 1, 1) === first, 'an equal session got the other answer')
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
        if (accepted.includes(number)) once(result === false, 'it had accepted that number before')
        else refusesOld(result === number >= highest)
        refusesOld(session.oldest === highest)
        if (result) accepted.push(number)
        remembers(accepted.every((each) => each < highest || session.applied.has(each)))
      }
    }
    probe.begin('shouldApply', `${LONG_SESSION} requests in order, whose oldest rises in steps of 10`)
    const session = newSession()
    for (const number of range(1, LONG_SESSION)) shouldApply(session, number, number - (number % 10))
    remembers(session.applied.size < LONG_SESSION / 2, `session.applied has ${session.applied.size} numbers`)
  }),
]
