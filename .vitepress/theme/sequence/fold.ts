/** Shortens a run: it leaves out the polls that bring no news, and cuts a loop after its second round. */
import { isQuoted, type Step, type StepOf } from './steps.ts'

const ROUNDS_SHOWN = 2
const ROUND_STEPS_MAX = 80
/** A shorter repetition is easier to read than a remark about it. */
const FOLDED_STEPS_MIN = 4

/** Leaves out the steps with these IDs, their replies and their arrivals. */
export function without(steps: readonly Step[], ids: Iterable<number>): readonly Step[] {
  const gone = new Set(ids)
  return steps.filter((step) => {
    const cause = step.kind === 'send' ? step.request : step.kind === 'arrival' ? step.sent : undefined
    if (cause !== undefined && gone.has(cause)) gone.add(step.id)
    return !gone.has(step.id)
  })
}

/** Keeps a poll if it is the first, if its outcome differs from the last one's, or if it changes a state or causes a log line. */
export function foldPolls(steps: readonly Step[], quotes: readonly string[]): readonly Step[] {
  const sends = steps.filter((step) => step.kind === 'send')
  const replies = new Map(sends.map((step) => [step.request, step]))
  const effects = new Set(steps.flatMap((step) => ('host' in step ? [`${step.host} ${step.atMs}`] : [])))
  const hasEffect = (step?: StepOf<'send'>) => effects.has(`${step?.to} ${step?.arrivedMs}`)
  const drawn = new Map<string, { readonly id: number; readonly outcome: string }>()
  const times = new Map<number, number>()
  const folded: number[] = []
  for (const poll of sends.filter((step) => !step.isReply && isQuoted(step, quotes))) {
    const reply = replies.get(poll.id)
    const key = `${poll.from} ${poll.to} ${poll.text}`
    const outcome = [poll.arrivedMs === undefined, reply?.arrivedMs === undefined, reply?.text].join()
    const last = drawn.get(key)
    if (last?.outcome === outcome && !hasEffect(poll) && !hasEffect(reply)) {
      times.set(last.id, (times.get(last.id) ?? 1) + 1)
      folded.push(poll.id)
    } else drawn.set(key, { id: poll.id, outcome })
  }
  return without(steps, folded).map((step) => {
    const count = times.get(step.id)
    return count === undefined ? step : { ...step, times: count }
  })
}

/** The steps from `start` to `end` repeat those before them, `rounds` times. */
interface Loop {
  readonly start: number
  readonly end: number
  readonly rounds: number
  readonly remark: string
}

/** Replaces each loop's later rounds with a remark. With `keepsEnd`, the run's last round stays, because a check failed in it. */
export function cutLoops(steps: readonly Step[], keepsEnd: boolean): readonly Step[] {
  const limit = keepsEnd ? steps.length - 1 : steps.length
  const kept: Step[] = []
  const cut = new Set<number>()
  for (let at = 0; at < steps.length;) {
    const loop = repeatedLives(steps, at, limit) ?? repeatedSteps(steps, at, limit)
    const first = steps[loop?.start ?? -1]
    kept.push(...steps.slice(at, loop?.start ?? at + 1))
    if (loop !== undefined && first !== undefined) {
      const name = `${loop.remark} ${loop.rounds === 1 ? 'once more' : `${loop.rounds} more times`}`
      kept.push({ id: first.id, atMs: first.atMs, kind: 'fold', name, subjects: [] })
      for (const { id } of steps.slice(loop.start, loop.end)) cut.add(id)
    }
    at = loop?.end ?? at + 1
  }
  return kept.filter((step) => step.kind !== 'arrival' || !cut.has(step.sent))
}

/** Finds a process that does the same in each of its lives. The order may differ, because the network's timing does. */
function repeatedLives(steps: readonly Step[], at: number, limit: number): Loop | undefined {
  const death = steps[at]
  if (death?.kind !== 'process' || death.isUp) return undefined
  const deaths = [...steps.keys()].filter((index) => index >= at && index < limit && steps[index]?.name === death.name)
  const lifeOf = (round: number) =>
    steps
      .slice(deaths[round], deaths[round + 1])
      .flatMap(({ kind, name }) => (kind === 'arrival' ? [] : [name]))
      .sort()
      .join('\n')
  let lives = 1
  while (lives + 1 < deaths.length && lifeOf(lives) === lifeOf(0)) lives++
  // The life that ended at `at` was the first round.
  const [second, last] = [deaths[ROUNDS_SHOWN - 1], deaths[lives]]
  if (lives < ROUNDS_SHOWN || second === undefined || last === undefined) return undefined
  const isEndless = limit === steps.length && last === deaths.at(-1) && isPartOf(steps.slice(last), lifeOf(0))
  const remark = `${death.host} restarts, and all of that happens`
  return { start: second + 1, end: isEndless ? limit : last + 1, rounds: lives + 1 - ROUNDS_SHOWN, remark }
}

function isPartOf(steps: readonly Step[], life: string): boolean {
  return steps.every(({ kind, name }) => kind === 'arrival' || life.includes(name))
}

function repeatedSteps(steps: readonly Step[], at: number, limit: number): Loop | undefined {
  for (let period = 1; period <= ROUND_STEPS_MAX; period++) {
    if (steps[at + period - 1]?.kind === 'process') return undefined
    let end = at + period
    while (end < limit && isSame(steps[end], steps[end - period])) end++
    const rounds = Math.floor((end - at) / period) - ROUNDS_SHOWN
    if (rounds * period < FOLDED_STEPS_MIN) continue
    const start = at + ROUNDS_SHOWN * period
    const remark = period === 1 ? 'That happens' : `The last ${period} events happen`
    return { start, end: start + rounds * period, rounds, remark }
  }
  return undefined
}

/** A message's name doesn't say whether it was lost. */
function isSame(one: Step | undefined, other: Step | undefined): boolean {
  return one?.name === other?.name && isLost(one) === isLost(other)
}

function isLost(step: Step | undefined): boolean {
  return step?.kind === 'send' && step.fate === 'lost'
}
