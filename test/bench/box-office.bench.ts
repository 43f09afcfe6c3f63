/** The wait for the box office's page and for the lessons' checks, and its bank client under overload. */
import { Bank } from '#networking/bank/server.node'
import { BankClient } from '#networking/bank-client.node'
import { listenOnLoopback } from '#networking/http/loopback.node'
import { decisionsPerSecond } from '../03-networking/fixtures/bank-rush.ts'
import { startBoxOffice } from '../07-key-value-service/fixtures/running-box-office.ts'
import type { Table } from './measure.ts'
import { secondsOf } from './self-check.bench.ts'

const CONNECTIONS = 8
const BANK_MS = 120

export function tables(): readonly Table[] {
  const checks = ['3.7', '2.8', '3.8', '4.7', '7.6'].map((number) => ({
    name: `npm run check ${number}`,
    hasOwnProcesses: true,
    measure: async () => secondsOf(`npm run check ${number}`, number),
  }))
  const start = { name: 'until the page is served', hasOwnProcesses: true, measure: secondsToStart }
  const rushes = [2, 1, 20].map((factor) => ({
    name: `${factor * CONNECTIONS} callers`,
    measure: () => measureRush(factor * CONNECTIONS),
  }))
  return [
    { title: 'Starting the box office', unit: 'seconds', digits: 1, cases: [start] },
    { title: 'Checking the lessons', unit: 'seconds', digits: 1, cases: checks },
    {
      title: `A rush on ${CONNECTIONS} connections, at a bank that takes ${BANK_MS} ms`,
      unit: 'decisions per second',
      digits: 1,
      cases: rushes,
    },
  ]
}

async function measureRush(callers: number): Promise<number> {
  const bank = new Bank()
  bank.delayMs = BANK_MS
  const server = bank.createServer()
  try {
    return await decisionsPerSecond(
      new BankClient(await listenOnLoopback(server), { connections: CONNECTIONS }),
      callers,
    )
  } finally {
    server.close()
  }
}

async function secondsToStart(): Promise<number> {
  const startedMs = performance.now()
  const { address, stop } = await startBoxOffice()
  try {
    await (await fetch(address)).text()
    return (performance.now() - startedMs) / 1_000
  } finally {
    await stop()
  }
}
