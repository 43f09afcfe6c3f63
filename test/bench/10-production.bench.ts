/** The benchmark of chapter 10: the CPU cost of TLS. */
import { join } from 'node:path'
import { createAuthority, saveSigned, sign } from '#operations/deployment/certificate-authority.node'
import { startNodes } from './09-streams-and-shards/nodes.ts'
import { CONNECTIONS, KEYS, processorTimeOf } from './09-streams-and-shards/processor-time.ts'
import { fill, setCommand } from './key-value/fill.ts'
import type { Skipped, Table } from './measure.ts'

const VALUE_BYTES = 256

/** The commands to measure, each with the length of its reply unless that is `OK`. */
const COMMANDS = {
  SET: { commandFor: (key: number) => setCommand(key, VALUE_BYTES), replyBytes: undefined },
  GET: { commandFor: getCommand, replyBytes: VALUE_BYTES },
} as const

const [CLEAR, ENCRYPTED] = ['plaintext', 'with TLS']

export function tables(): readonly Table[] {
  const cases = (['SET', 'GET'] as const).flatMap((name) =>
    [CLEAR, ENCRYPTED].map((how) => ({
      name: `${name}: ${how}`,
      comparedWith: `${name}: ${CLEAR}`,
      measure: () => measure(name, how === ENCRYPTED),
    })),
  )
  const note = `Values of ${VALUE_BYTES} bytes, ${CONNECTIONS} commands at a time at each node, all on one machine.`
  return [{ title: 'CPU time of a command, three nodes together', note, unit: 'µs', digits: 0, cases }]
}

async function measure(name: keyof typeof COMMANDS, isEncrypted: boolean): Promise<number | Skipped> {
  const { commandFor, replyBytes } = COMMANDS[name]
  const nodes = await startNodes(1, isEncrypted ? signAll : undefined)
  try {
    await fill(nodes.leader, { keys: KEYS, valueBytes: VALUE_BYTES }, nodes.ca)
    return await processorTimeOf(nodes, commandFor, replyBytes)
  } finally {
    await nodes.end()
  }
}

function getCommand(key: number): Buffer {
  const name = `k${String(key).padStart(8, '0')}`
  return Buffer.from(`*2\r\n$3\r\nGET\r\n$${name.length}\r\n${name}\r\n`)
}

async function signAll(folder: string, ids: readonly string[]): Promise<string> {
  const authority = await createAuthority('bench')
  for (const name of ids) {
    const signed = await sign(authority, { cluster: 'bench', kind: 'node', name }, { hosts: ['127.0.0.1'] })
    await saveSigned(join(folder, name), 'node', signed, [authority.certificate])
  }
  return authority.certificate
}
