/** The first events of the figures that play a recording, so that they can draw before their simulation has loaded. */
import type { TraceEvent } from '#message-passing/simulation/trace'
import type { ChannelEvent } from '../../.vitepress/theme/figures/channel/events.ts'
import * as channel from '../../.vitepress/theme/figures/channel/presets.ts'
import { simulate as simulateChannel } from '../../.vitepress/theme/figures/channel/simulation.ts'
import { HOME, HOME_FROM_MS } from '../../.vitepress/theme/figures/cluster/home.ts'
import { OUTAGE } from '../../.vitepress/theme/figures/cluster/outage.ts'
import * as cluster from '../../.vitepress/theme/figures/cluster/presets.ts'
import { OPENING } from '../../.vitepress/theme/figures/space-time/note-and-fix.ts'
import * as spaceTime from '../../.vitepress/theme/figures/space-time/presets.ts'
import { CLOCKS_END_MS, FAULTS_END_MS, type Setup } from '../../.vitepress/theme/figures/space-time/setups.ts'
import { simulate as simulateFaults } from '../../.vitepress/theme/figures/space-time/simulate.ts'
import { simulate as simulateClocks } from '../../.vitepress/theme/figures/space-time/simulate-clocks.ts'
import { run as runCluster } from '../figures/cluster/runs.ts'
import { enoughBetween, enoughFor, linesOf } from './cluster-frames.ts'

/** Formats a JSON object whose values are already formatted. */
function objectOf(entries: readonly (readonly [name: string, json: string])[]): string {
  return `{\n${entries.map(([name, json]) => `  "${name}": ${json}`).join(',\n')}\n}\n`
}

function exactLinesOf(events: readonly object[]): string {
  return `[\n${events.map((event) => `    ${JSON.stringify(event)}`).join(',\n')}\n  ]`
}

async function channelEvents(): Promise<string> {
  const entries: [string, string][] = []
  for (const { name, setup } of channel.PRESETS) {
    const events: ChannelEvent[] = []
    await simulateChannel(setup, [], channel.OPENING_MS, (more) => {
      events.push(...more)
      return true
    })
    entries.push([name, exactLinesOf(events)])
  }
  return objectOf(entries)
}

async function clusterEvents(): Promise<string> {
  const entries: [string, string][] = []
  for (const { name, setup, inputs, stillMs } of [...cluster.PRESETS, OUTAGE])
    entries.push([name, linesOf(enoughFor((await runCluster(setup, inputs, 2_000)).events, stillMs))])
  return objectOf(entries)
}

async function homeEvents(): Promise<string> {
  const { events } = await runCluster(HOME.setup, HOME.inputs, 1_000)
  return `${linesOf(enoughBetween(events, HOME_FROM_MS, HOME.stillMs))}\n`
}

async function spaceTimeEvents(setup: Setup): Promise<string> {
  let events: readonly TraceEvent[] = []
  const [simulate, endMs] = setup.show === 'clocks' ? [simulateClocks, CLOCKS_END_MS] : [simulateFaults, FAULTS_END_MS]
  await simulate(setup, [], endMs, (all, _, trouble) => {
    if (trouble !== undefined) throw new Error(`the space-time figure failed: ${JSON.stringify(trouble)}`)
    events = all
    return true
  })
  return exactLinesOf(events)
}

/** The generator of each file, by its path in `.vitepress/theme/figures/`. */
export const FIGURE_EVENTS: Readonly<Record<string, () => Promise<string>>> = {
  'channel/golden/opening.json': channelEvents,
  'cluster/golden/home.json': homeEvents,
  'cluster/golden/opening.json': clusterEvents,
  'space-time/golden/opening.json': async () =>
    objectOf([
      ['clocks', await spaceTimeEvents(OPENING)],
      ['faults', await spaceTimeEvents(spaceTime.PRESETS[0]?.setup ?? OPENING)],
    ]),
}
