/** Charges a card through three faults, on real sockets. With `--obvious`, it does so without `BankClient`. */
import '../../../chapters/commands/require-node.mjs'
import { setTimeout as sleep } from 'node:timers/promises'
import { Pool } from 'undici'
import { BankClient } from '#networking/bank-client.node'
import { listenOnLoopback } from '#networking/http/loopback.node'
import { readCommand, runMain } from '../../../chapters/commands/command-line.ts'
import { drip, FaultyBank, LARGE_PAGE, lostResponse, reply, type Treatment } from '../fixtures/faulty-bank.ts'
import { capture } from '../fixtures/obvious-capture.ts'

const WAIT_MS = 5_000
const FAULTS: Readonly<Record<string, Treatment>> = {
  'a lost response': lostResponse,
  'a large error page': reply(503, LARGE_PAGE),
  'a dripping response': drip(200),
}

async function payThrough(fault: Treatment, isObvious: boolean): Promise<string> {
  const order = 'ada-1'
  const bank = new FaultyBank()
  bank.ledger.submit('/authorize', undefined, { order, seat: 'A12', card: '4242424242424242', cents: 4_500 })
  bank.script = [fault]
  const server = bank.createServer()
  const origin = await listenOnLoopback(server)
  const pool = new Pool(origin, { connections: 1 })
  const client = new BankClient(origin, { connections: 1 })
  try {
    const paying = isObvious ? capture(pool, order) : client.capture(order).then(({ approved }) => approved)
    return await Promise.race([
      paying.then((isPaid) => `${isPaid ? 'paid' : 'refused'}; charges on the card: ${bank.chargesFor(order)}`),
      sleep(WAIT_MS, `still waiting after ${WAIT_MS / 1_000} s`, { ref: false }),
    ])
  } finally {
    await Promise.all([pool.destroy(), client.close()])
    server.close().closeAllConnections()
  }
}

runMain(async () => {
  const { values } = readCommand(process.argv.slice(2), {
    name: 'npx tsx test/03-networking/play/bank.ts',
    options: { obvious: { type: 'boolean', default: false } },
    positionals: [0, 'no arguments'],
  })
  const lines = Object.entries(FAULTS).map(
    async ([name, fault]) => `${name.padEnd(22)}${await payThrough(fault, values.obvious)}`,
  )
  console.log((await Promise.all(lines)).join('\n'))
  return 0
})
