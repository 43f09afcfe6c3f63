/** Compares random sequences of calls to locks, fenced values and sagas with a model of what the handbook promises. */
import { expect, test, vi } from 'vitest'
import { distributedLock, fencedValue, type Lease, withLock } from '#client/locks/locks.node'
import type { StepDefinition } from '#client/sagas/saga-orchestrator'
import { forgetSaga, listSagas, type SagaStatus, saga, sagaStatus } from '#client/sagas/sagas.node'
import { Random } from '#message-passing/random'
import type { FencedState } from '#transactions/fencing'
import { after, clock, setUp, useFakeTime } from './mock-client.ts'
import { outcomeOf } from './scripted-client.ts'

useFakeTime()

const SEEDS = [1, 2, 3]
const HOUR_MS = 3_600_000

/** Returns a store with three clients, and an empty model of it that has one `State` for each name. */
function withModel<State>(seed: number) {
  const [{ kv, entries, keys }, random, model] = [setUp(), new Random(seed), new Map<string, State>()]
  const pick = <T>(choices: readonly T[]) => choices[random.integer(0, choices.length)] ?? expect.fail('no choice')
  const clients = [kv, { ...kv }, { ...kv }]
  const backUp = () => ({ states: [...model], values: new Map(keys().map((key) => [key, entries.get(key)?.value])) })
  let backup = backUp()
  /** A restore gives each key a new revision. It keeps no TTL here, so a backup must not have a lease. */
  async function maybeBackUpOrRestore(mayBackUp = true): Promise<void> {
    if (mayBackUp && random.chance(0.1)) backup = backUp()
    if (!random.chance(0.04)) return
    entries.clear()
    model.clear()
    for (const [key, value = ''] of backup.values) await kv.set(key, value)
    for (const [name, state] of backup.states) model.set(name, state)
  }
  return { model, pick, keys, client: () => pick(clients), maybeBackUpOrRestore }
}

test.each(SEEDS)('a lock accepts each lease of its last holder, and no other, with seed %i', async (seed) => {
  const { model, pick, keys, client, maybeBackUpOrRestore } = withModel<{ token: number; endMs: number }>(seed)
  const leases: Lease[] = []
  let highest = 0
  function grant({ token }: { readonly token: number }) {
    expect(token).toBeGreaterThan(highest)
    highest = token
  }
  function hold(lease: Lease, leaseMs: number) {
    model.set('job', { token: highest, endMs: clock.now() + leaseMs })
    expect(lease).toMatchObject({ token: highest, leaseMs })
    leases.push(lease)
  }
  for (let count = 0; count < 300; count++) {
    await maybeBackUpOrRestore(model.size === 0)
    const [lock, { token = 0, endMs = -Infinity } = {}] = [distributedLock(client(), 'job'), model.get('job')]
    const action = pick(['acquire', 'acquire', 'withLock', 'wait', 'wait', 'renew', 'renew', 'renew', 'release'])
    const [label, isFree] = [`call ${count}: ${action}`, clock.now() >= endMs]
    if (action === 'acquire' || leases.length === 0) {
      const leaseMs = pick([100, 700])
      const lease = await lock.acquire(leaseMs, 0)
      expect(lease !== undefined, label).toBe(isFree)
      if (lease === undefined) continue
      grant(lease)
      hold(lease, leaseMs)
    } else if (action === 'withLock') {
      const outcome = await outcomeOf(withLock(client(), 'job', { waitMs: 0 }, grant))
      expect(outcome, label).toBe(isFree ? 'no error' : 'LOCK_HELD false')
      if (isFree) model.clear()
    } else if (action === 'wait') {
      await vi.advanceTimersByTimeAsync(Math.max(0, endMs + pick([-50, -1, 0, HOUR_MS - 1, HOUR_MS + 1]) - clock.now()))
    } else {
      const lease = pick(leases.slice(-pick([1, 3, 6])))
      const result = await (action === 'renew' ? lock.renew(lease) : lock.release(lease))
      expect(Boolean(result), label).toBe(lease.token === token && clock.now() < endMs + HOUR_MS)
      if (result === true) model.clear()
      else if (result) hold(result, lease.leaseMs)
    }
    if (model.size === 0) expect(keys(), label).toEqual([])
  }
})

test.each(SEEDS)('a fenced value rejects exactly the tokens below its highest, with seed %i', async (seed) => {
  const { model, pick, client, maybeBackUpOrRestore } = withModel<FencedState>(seed)
  for (let count = 0; count < 150; count++) {
    await maybeBackUpOrRestore()
    const [name, value, isRead] = [pick(['a', 'ab']), pick(['', `${count}`]), pick([true, false])]
    const fenced = fencedValue(client(), name)
    const state: FencedState = model.get(name) ?? { token: 0 }
    const token = Math.max(0, state.token + pick([-2, -1, 0, 1, 2 ** 32]))
    const result = await (isRead ? fenced.read(token) : fenced.write(token, value)).catch((error) => error.name)
    const accepted = isRead ? state.value : undefined
    expect(result, `call ${count}`).toBe(token < state.token ? 'StaleToken' : accepted)
    if (token >= state.token) model.set(name, isRead ? { ...state, token } : { token, value })
  }
})

const STEPS = ['a', 'b', 'c', 'd']

/** The position of each saga's point of no return. */
const POINTS: Readonly<Record<string, number>> = { 'gift:1': 0, 'order:1': 2, 'order:10': Infinity }

/** How a step or its compensation behaves in one call of `saga`: it throws `failures` times, and then responds. */
interface Behaviour {
  readonly failures: number
  readonly isRejected?: true
}

const BEHAVIOURS: Behaviour[] = [0, 0, 0, 2, 3].map((failures) => ({ failures }))
BEHAVIOURS.push({ failures: 1, isRejected: true })

/** Returns what a call of `saga` should do. `plan` has the behaviours of the steps, and then of the compensations. */
function predict({ id, phase, step = '', cause }: SagaStatus, plan: readonly Behaviour[]) {
  const calls: string[] = []
  const point = POINTS[id] ?? Infinity
  let at = STEPS.indexOf(step)
  const end = (outcome: string) => ({ outcome, calls, status: { id, steps: STEPS, phase, step: STEPS[at], cause } })
  while (phase === 'running' || phase === 'compensating') {
    const { failures = 0, isRejected }: Partial<Behaviour> = plan[phase === 'running' ? at : at + STEPS.length] ?? {}
    calls.push(...Array(Math.min(failures + 1, 3)).fill(`${phase} ${STEPS[at]} ${id}/${at}`))
    if (phase === 'compensating') {
      if (failures === 3) return end('down 3')
      at -= 1
    } else if (failures < 3 && !isRejected) at += 1
    else if (at > point || (at === point && !isRejected)) return end('SAGA_STALLED')
    else {
      cause = { step: STEPS[at] ?? '', reason: isRejected ? 'rejected' : 'Error: down 3' }
      phase = 'compensating'
      if (at === point) at -= 1
    }
    if (at < 0) phase = 'compensated'
    if (at === STEPS.length) phase = 'completed'
  }
  return end(phase)
}

/** Returns steps that follow the plan, and that append their calls to `calls`. */
function stepsOf(id: string, plan: readonly Behaviour[], calls: string[]): StepDefinition[] {
  async function respond(call: string, { failures, isRejected }: Behaviour = { failures: 0 }) {
    calls.push(call)
    const attempt = calls.filter((each) => each === call).length
    if (attempt <= failures) throw new Error(`down ${attempt}`)
    return isRejected ? 'rejected' : 'done'
  }
  return STEPS.map((name, at) => ({
    name,
    pointOfNoReturn: at === POINTS[id],
    run: (key) => respond(`running ${name} ${key}`, plan[at]),
    compensate: (key) => respond(`compensating ${name} ${key}`, plan[at + STEPS.length]).then(() => {}),
  }))
}

test.each(SEEDS)('sagas continue from their logs until they are forgotten, with seed %i', async (seed) => {
  const { model, pick, client, maybeBackUpOrRestore } = withModel<SagaStatus>(seed)
  const ids = Object.keys(POINTS)
  for (let count = 0; count < 80; count++) {
    await maybeBackUpOrRestore()
    const [id, action, prefix] = [pick(ids), pick(['run', 'forget']), pick(['', 'order:1', 'order:10'])]
    const [label, known] = [`call ${count}: ${action} ${id}`, model.get(id)]
    if (action === 'forget') {
      const result = await forgetSaga(client(), id).catch(({ code }) => code)
      expect(result, label).toBe(known?.step === undefined ? known !== undefined : 'FAILED_PRECONDITION')
      if (result === true) model.delete(id)
    } else {
      const plan = [...STEPS, ...STEPS].map(() => pick(BEHAVIOURS))
      const expected = predict(known ?? { id, steps: STEPS, phase: 'running', step: 'a', cause: undefined }, plan)
      const calls: string[] = []
      const run = () => saga(client(), id, stepsOf(id, plan, calls)).catch(({ code, message }) => code ?? message)
      const length = expected.status.step === undefined ? pick([1, 2]) : 1 // a second call would retry a failure
      const outcomes = await after(pick([4_000, 60_000]), Promise.all(Array.from({ length }, run)))
      expect([outcomes, calls], label).toEqual([Array(length).fill(expected.outcome), expected.calls])
      model.set(id, expected.status)
    }
    expect(await sagaStatus(client(), id), label).toEqual(model.get(id))
    const listed: SagaStatus[] = []
    for await (const status of listSagas(client(), { prefix })) listed.push(status)
    expect(listed, label).toEqual(
      ids.filter((each) => each.startsWith(prefix)).flatMap((each) => model.get(each) ?? []),
    )
  }
})
