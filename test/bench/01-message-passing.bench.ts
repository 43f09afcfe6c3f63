/** The benchmarks of chapter 1. */
import { channelPeers } from './channel-peers.ts'
import { channelCases } from './channels.ts'
import { effectCase } from './competitors/effect.ts'
import type { Table } from './measure.ts'
import { rustCases } from './rust.ts'
import { handlerPeers } from './simulation-peers.ts'
import { simulationCases } from './simulations.ts'
import { awaitCase, memoryCases } from './sleepers.ts'
import { threadCases } from './threads.ts'

export function tables(): readonly Table[] {
  return [
    channelTable(1, 'Numbers through a channel of capacity 1,024: one producer, one consumer'),
    channelTable(4, 'Numbers through a channel of capacity 1,024: four producers, one consumer'),
    {
      title: 'Messages to a worker thread, at most 1,024 in flight',
      note: 'Wall-clock time across two threads, so other load on the machine affects the results.',
      unit: 'M/s',
      digits: 2,
      cases: threadCases(),
    },
    {
      title: 'Memory of sleeping tasks, the whole process',
      unit: 'MB',
      digits: 1,
      cases: memoryCases(),
    },
    { title: 'Cost of an await, by CPU time', unit: 'ns', digits: 0, cases: [awaitCase()] },
    {
      title: 'Events of a cluster of five, hosts that are handlers',
      unit: 'M/s',
      digits: 2,
      cases: [...simulationCases(), ...handlerPeers()],
    },
  ]
}

const CLOCKS =
  'CPU time, except for Rust, which uses several threads and is timed by wall clock. Other load makes Rust look slow.'

/** Only the peers with backpressure do the same work as a channel. The unbounded peers are listed for reference. */
function channelTable(producers: number, title: string): Table {
  const cases = [...channelCases(producers), ...channelPeers(producers), effectCase(producers), ...rustCases(producers)]
  return { title, note: CLOCKS, unit: 'M/s', digits: 2, cases }
}
