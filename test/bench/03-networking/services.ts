/** Compares our HTTP service and transports with the libraries that they wrap. */

import type { Case, Table } from '../measure.ts'
import { BANK_CONNECTIONS } from './bank-contenders.ts'
import { BANK_CALLS, BARE_WS, ECHOES, GREETINGS, OVER_WEBSOCKET } from './contenders.ts'
import { measureLatency, measureThroughput, type Workload } from './workload.ts'

const FIFTY: Workload = { connections: 50, inFlight: 1 }
const MANY_ON_ONE: Workload = { connections: 1, inFlight: 64 }
const ONE_POOL: Workload = { connections: 1, inFlight: BANK_CONNECTIONS }

/** Returns the tables for the chapter's services and transports. */
export function serviceTables(): readonly Table[] {
  return [
    latencies('Median latency of GET /hello/Ada, one at a time', [...GREETINGS.keys()]),
    throughput('GET /hello/Ada on 50 connections', [...GREETINGS.keys()], FIFTY),
    latencies('Median latency of a 64-byte echo, one at a time', [...ECHOES.keys()]),
    throughput('Echoes of 64 bytes on 50 connections', [...ECHOES.keys()], FIFTY),
    throughput('Echoes of 64 bytes, 64 in flight on one connection', [...ECHOES.keys()], MANY_ON_ONE),
    throughput(`Box office: calls to the bank on ${BANK_CONNECTIONS} connections`, [...BANK_CALLS.keys()], ONE_POOL),
  ]
}

/** Each transport is compared with the library that it wraps. */
function baselineOf(name: string): Pick<Case, 'comparedWith'> {
  return name === OVER_WEBSOCKET || name === BARE_WS ? { comparedWith: OVER_WEBSOCKET } : {}
}

function latencies(title: string, names: readonly string[]): Table {
  const cases = names.map((name) => ({ name, ...baselineOf(name), measure: () => measureLatency(name) }))
  return { title, unit: 'ms', digits: 3, cases }
}

function throughput(title: string, names: readonly string[], workload: Workload): Table {
  const cases = names.map((name) => ({ name, ...baselineOf(name), measure: () => measureThroughput(name, workload) }))
  return { title, unit: 'per second', digits: 0, cases }
}
