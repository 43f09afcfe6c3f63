import { test } from 'vitest'
import { runWorker } from '#actors/voicemail.node'
import { importAfresh } from '../harness/fresh-module.ts'
import { expectToPass } from '../harness/incident.ts'
import { atSwitchboard, KEEPS_UP, type RunWorker, theIncident, type Voicemail } from './fixtures/switchboard.ts'

const NAMES = ['Ada', 'Ben', 'Grace', 'Edsger', 'Barbara', 'Alan', 'Cleo', 'Dan']
const MODULE_COPIES = 8
const RESTARTS_MAX = 30

// A restart loses the module's variables too, so each start gets another copy of the module.
const copies: RunWorker[] = [runWorker]
while (copies.length < MODULE_COPIES)
  copies.push((await importAfresh(() => import('#actors/voicemail.node'))).runWorker)
let starts = 0
const runAfresh: RunWorker = (setup) => copies[starts++ % MODULE_COPIES]?.(setup)

const run = (name: string, script: Parameters<typeof atSwitchboard>[2]) =>
  expectToPass(atSwitchboard(runAfresh, name, script))

const named = (voicemails: readonly Omit<Voicemail, 'to'>[]): Voicemail[] =>
  voicemails.map((each, at) => ({ ...each, to: NAMES[at] ?? '' }))

const runNight = (name: string, night: readonly Omit<Voicemail, 'to'>[]) =>
  run(name, (switchboard, network) => {
    network.latencyMs = () => 2 // two recordings that take equally long arrive together
    return switchboard.leave(named(night))
  })

/** Restarts the worker once in each run: after its first request that may change something, then after its second, and so on. */
async function restartAtEachStep(...voicemails: Voicemail[]): Promise<void> {
  const canBeSent = voicemails.some(({ defect }) => defect === undefined)
  for (let step = 1, hasRestarted = true; hasRestarted && step <= RESTARTS_MAX; step++) {
    hasRestarted = false
    await run('restart', (switchboard, network) => {
      const { sim } = switchboard
      let steps = 0
      network.delayMs = ({ from, to, type }) => {
        const isStep = to === 'worker' && (from === 'carrier' ? canBeSent : isChange(type))
        if (!isStep || ++steps !== step) return 0
        hasRestarted = true
        switchboard.circumstances = `A deploy killed the worker once, while it waited for the reply to ${type.split(': ')[0]?.trim() || 'a request'}.`
        sim.at(sim.nowMs + 1, () => sim.restart('worker'))
        return 50
      }
      return switchboard.leave(voicemails)
    })
  }
}

/** Whether a reply from Redis may confirm a change. A read doesn't, and nor does a poll that found nothing. */
function isChange(type: string): boolean {
  return type.includes(': ') && !/^(?:HELLO|CLIENT|INFO|LRANGE|LLEN|H?GET)|: (?:[$*]-1|_)$/.test(type)
}

test('the night of the complaint', () => expectToPass(theIncident(runAfresh)))

test('other nights, with other voicemails in other orders', async () => {
  const quick = { downloadMs: 60 }
  const slow = { downloadMs: 600 }
  const defect = 'segfaults'
  const nights: Omit<Voicemail, 'to'>[][] = [
    [{ ...quick, defect }, quick],
    [slow, { ...quick, defect }],
    [{ ...slow, defect }, quick, quick, quick],
    [{ ...quick, defect }, { ...slow, defect }, slow, quick, { downloadMs: 300, defect }],
  ]
  for (const night of nights) await runNight('other-night', night)
})

test('a voicemail still gets three attempts, and then goes to a person', () =>
  run('attempts', (switchboard) =>
    switchboard.leave(
      named([
        { refusedDownloads: 2 },
        { refusedTexts: 2 },
        { refusedDownloads: Number.POSITIVE_INFINITY },
        { defect: 'throws' },
      ]),
    ),
  ))

test('a deploy still loses no voicemail', async () => {
  await restartAtEachStep({ to: 'Ada' })
  await restartAtEachStep({ to: 'Ada', defect: 'segfaults' })
})

test('a deploy on the night of the complaint is no reason to give up', () =>
  restartAtEachStep({ to: 'Ada' }, { to: 'Ben', downloadMs: 300, defect: 'segfaults' }))

test('two errors from the carrier on such a night are no reason to give up', async () => {
  const nights: Omit<Voicemail, 'to'>[][] = [
    [{ downloadMs: 600, refusedTexts: 2 }, { defect: 'segfaults' }],
    [{ refusedTexts: 2 }, { defect: 'segfaults' }],
    [{ defect: 'segfaults' }, { refusedTexts: 2 }],
  ]
  for (const night of nights) await runNight('errors-that-night', night)
})

test('the worker still keeps up on the next morning', () =>
  run('morning', async (switchboard) => {
    await switchboard.leave([{ to: 'Eve', defect: 'segfaults' }])
    const sentMs = await switchboard.leave(NAMES.map((to) => ({ to })))
    const tookMs = Math.round(Math.max(...sentMs) - Math.min(...sentMs))
    if (tookMs > 5_000) switchboard.violate(KEEPS_UP, `The last text left ${tookMs} ms after the first.`)
  }))
