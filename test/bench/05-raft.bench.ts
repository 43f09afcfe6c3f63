/** The benchmarks of chapter 5. */
import { coreCases } from './05-raft/cores.ts'
import { logFileCases } from './05-raft/log-files.ts'
import { memoryCases } from './05-raft/memory.ts'
import { simulatedCases } from './05-raft/simulated-clusters.ts'
import type { Table } from './measure.ts'

export function tables(): readonly Table[] {
  return [
    {
      title: 'Entries committed by three cores in memory, without a network or a disk',
      note: 'Per second of CPU time of all three together.',
      unit: 'thousand/s',
      digits: 0,
      cases: coreCases(),
    },
    {
      title: 'Five servers in a simulation with all invariants, 100 commands a second',
      note: 'Simulated seconds per second of CPU time.',
      unit: 's/s',
      digits: 0,
      cases: simulatedCases(),
    },
    {
      title: 'Memory of a server with 1,000,000 entries of 100 bytes',
      note: 'Whole process means resident memory, including Node itself and freed memory not yet returned to the OS.',
      unit: 'MB',
      digits: 0,
      cases: memoryCases(),
    },
    {
      title: 'Saves of one entry of 100 bytes to the disk of this machine',
      note: 'Wall-clock time. The cost of an fsync depends on the disk more than on the program.',
      unit: 'saves/s',
      digits: 0,
      cases: logFileCases(),
    },
  ]
}
