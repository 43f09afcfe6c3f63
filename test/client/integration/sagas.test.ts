/** The sagas of `quorum/client` on a simulated cluster: crashes, shutdowns and outages. */
import http from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect, listSagas, type StepDefinition, saga } from 'quorum/client'
import { type Sim, simulate } from 'quorum/sim'
import { describe, expect, test } from 'vitest'
import { gateRuns } from '../../harness/exhaustive.ts'
import { CALM, failureOf, inClient } from '../../sim/support.ts'

const open = () => connect({ nodes: ['db-1:8380', 'db-2:8380', 'db-3:8380'] })
const withStore = (sim: Sim) => sim.kv('db')
const stepsThat = (run: () => unknown = () => {}): StepDefinition[] => [
  { name: 'charge', run: () => Promise.resolve(run()).then(() => 'done'), compensate: async () => {} },
]

describe('a saga', { timeout: 60_000 }, () => {
  const crashingShop = (resumes: boolean) => (sim: Sim) => {
    let charges = 0
    const steps = stepsThat(() => sleep(1_000).then(() => charges++))
    withStore(sim)
    sim.server('shop', async () => {
      const kv = await open()
      http.createServer((_, response) => saga(kv, 'order', steps).then(() => response.end())).listen(80)
      if (resumes) for await (const { id } of listSagas(kv)) await saga(kv, id, steps)
    })
    sim.client('ada', async () => {
      fetch('http://shop').catch(() => {})
      await sleep(500)
      sim.restart('shop')
    })
    sim.atEnd('the order is paid', () => charges === 1)
  }

  test('is recovered before the checks, although settleMs is shorter than the lease', {
    tags: 'exhaustive',
  }, async () => {
    const options = { ...CALM, settleMs: undefined }
    expect((await simulate(options, crashingShop(true))).runs).toBe(1)
    expect((await failureOf(options, crashingShop(false))).invariant).toBe('the order is paid')
  })

  gateRuns().each([
    [800, 800],
    [25_000, 1_500],
  ])('whose client closes during a step of %i ms passes on as soon as that step ends', async (stepMs, closeMs) => {
    const seen = await inClient(async (sim) => {
      const [leaving, staying, startMs] = [await open(), await open(), sim.nowMs]
      const times = { closed: 0, ended: 0, repeated: 0 }
      const note = (event: keyof typeof times) => () => Object.assign(times, { [event]: sim.nowMs - startMs })
      const charge = stepsThat(() => sleep(stepMs).then(note('ended')))
      const left = saga(leaving, 'order', charge).catch(({ code }) => code)
      await sleep(500)
      await leaving.close().then(note('closed'))
      const outcomes = [await saga(staying, 'order', stepsThat(note('repeated'))), await left]
      return { ...times, outcomes, keys: (await staying.list('')).entries.map(({ key }) => key) }
    }, withStore)
    expect(seen).toMatchObject({ outcomes: ['completed', 'CLOSED'], keys: ['saga:order'] })
    expect(seen.closed - closeMs).toSatisfy((ms: number) => ms >= 0 && ms < 200)
    expect(seen.repeated - seen.ended).toSatisfy((ms: number) => ms > 0 && ms < 400)
  })

  test('whose step outlasts a close by 30 s rejects, which only a function that awaits it has to handle', {
    tags: 'exhaustive',
  }, async () => {
    const hanging = stepsThat(() => new Promise(() => {}))
    const code = await inClient(async () => {
      const kv = await open()
      void saga(kv, 'ignored', hanging)
      const order = async () => await saga(kv, 'awaited', hanging)
      const outcome = order().catch(({ code }) => code)
      await sleep(500)
      await kv.close()
      await sleep(31_000)
      return outcome
    }, withStore)
    expect(code).toBe('CLOSED')
  })

  test.each(['crash', 'partition', 'pause'] as const)(
    'keeps its runner through a long %s of the store',
    { tags: 'exhaustive' },
    async (fault) => {
      await simulate({ ...CALM, seeds: 4 }, (sim) => {
        let calls = 0
        const [{ nodes }, outageMs] = [sim.kv('db'), 11_000 + 1_370 * sim.seed]
        const steps = stepsThat(() => sleep(outageMs + 15_000 * ++calls))
        sim.client('ada', async () => saga(await open(), 'order', steps))
        sim.client('ben', async () => {
          const kv = await open()
          await sleep(1_000)
          for (const node of nodes) sim[fault](node)
          await sleep(outageMs)
          sim.heal()
          if (fault !== 'partition') for (const node of nodes) sim[fault === 'crash' ? 'restart' : 'resume'](node)
          while (!(await saga(kv, 'order', steps, { signal: AbortSignal.timeout(2_000) }).catch(() => false)));
        })
        sim.always('the step runs once', () => calls <= 1)
      })
    },
  )
})
