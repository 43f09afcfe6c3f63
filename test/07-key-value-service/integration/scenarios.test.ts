/**
 * The scenarios of the key-value labs in MIT's course 6.5840, in simulated time and over several seeds. MIT's checker
 * passes a history if it times out. This one always reaches a verdict.
 */
// @module-tag exhaustive
import { test } from 'vitest'
import { type Faults, runScenario, type Scenario } from '../fixtures/scenario.ts'

const unreliable: Faults = { loss: 2, delay: 2, duplication: 1 }
const crashes: Faults = { crash: 5 }
const partitions: Faults = { partition: 4, 'one-way partition': 2 }

test.each<Scenario>([
  { name: 'one client', clients: 1, servers: 5 },
  { name: 'a network that loses messages', clients: 5, servers: 5, faults: unreliable },
  { name: 'one client and partitions', clients: 1, servers: 5, faults: partitions },
  { name: 'many clients and partitions', clients: 5, servers: 5, faults: partitions },
  { name: 'servers that crash, one client', clients: 1, servers: 5, faults: crashes },
  { name: 'servers that crash', clients: 5, servers: 5, faults: crashes },
  {
    name: 'all faults, many clients, random keys',
    clients: 15,
    servers: 7,
    faults: { ...unreliable, ...crashes, ...partitions },
    keys: 10,
  },
  {
    name: 'all faults, snapshots',
    clients: 15,
    servers: 7,
    faults: { ...unreliable, ...crashes, ...partitions },
    keys: 10,
    logBytesMin: 1_000,
  },
])('$name', runScenario, 120_000)
