/**
 * `npx tsx test/bench/full-store.ts [--quota MIB] [--shards N] [--type strings|hashes] [--value-bytes N]` checks the
 * sizing rule where the data needs the most memory.
 *
 * It fills three nodes almost to their quota, and overwrites all data several times:
 * first while a backup is open, and then while a node is frozen, which afterwards has to install a snapshot. It needs
 * Linux, and fails if a node exits or exceeds the rule.
 */
import { parseArgs } from 'node:util'
import { shardOf, slotOf } from '#streams-and-shards/sharding/slots'
import { LimitedNodes, sizingRule } from '../service/limits/heavy-requests/limited-nodes.ts'
import { call, send, type Words } from '../service/limits/heavy-requests/wire.ts'

const MIB = 1_024 ** 2

/** What a value counts against the quota besides its bytes, rounded up so that the store never rejects a write. */
const OVERHEAD_BYTES = 150

const { values } = parseArgs({
  options: {
    quota: { type: 'string', default: '256' },
    shards: { type: 'string', default: '1' },
    type: { type: 'string', default: 'hashes' },
    'value-bytes': { type: 'string', default: '2000' },
  },
})
const [quotaBytes, valueBytes] = [Number(values.quota) * MIB, Number(values['value-bytes'])]
if (!(quotaBytes >= 8 * MIB && valueBytes >= 1 && valueBytes <= MIB / 4 && /^(strings|hashes)$/.test(values.type)))
  throw new RangeError(
    `expected 8 MiB or more, strings or hashes, and values of up to 256 KiB; got ${Object.values(values)}`,
  )

const shards = Number(values.shards)
if (!(Number.isInteger(shards) && shards >= 1 && shards <= quotaBytes / (8 * MIB)))
  throw new RangeError(`expected at most one shard for every 8 MiB of the quota; got ${values.shards}`)

/** A hash tag for each shard, so that all shards fill evenly. */
const tags = Array.from({ length: shards }, (_, shard) => {
  let tag = 0
  while (shardOf(slotOf(Buffer.from(String(tag))), shards) !== shard) tag += 1
  return `{${tag}}`
})

/** Returns a command that writes up to half a MiB. */
function writeOf(part: number): Words {
  const count = Math.floor(MIB / 2 / (valueBytes + OVERHEAD_BYTES))
  const name = `${tags[part % shards]}${part}`
  const pairs = Array.from({ length: count }, (_, at) => [`${name}:${at}`, 'x'.repeat(valueBytes)]).flat()
  return values.type === 'hashes' ? ['HSET', name, ...pairs] : ['MSET', ...pairs]
}

const nodes = await LimitedNodes.plan(3, quotaBytes, { shards })
const report = (step: string) => console.log(`${step.padEnd(36)} peak ${Math.round(nodes.peakBytes() / MIB)} MiB`)

/** Writes all data, and repeats a write that an election interrupts. */
async function writeAll(afterEach: () => unknown = () => {}): Promise<void> {
  for (let part = 0; part < (2 * quotaBytes) / MIB - 3 - shards;) {
    const { head } = await call(nodes.ports.redis, writeOf(part))
    if (head.startsWith('-OOM')) throw new Error(`the store is full after ${part} writes`)
    if (!head.startsWith('-')) part += 1
    afterEach()
  }
}

for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => void nodes.close().then(() => process.exit(1)))
try {
  await nodes.start()
  await writeAll()
  report('filled')
  const backup = await send(nodes.ports.http, [Buffer.from('GET /backup HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n')])
  for (let round = 0; round < 2; round++) await writeAll(() => backup.read(32_768)) // too slowly to finish
  report('overwritten during a slow backup')
  backup.destroy()
  const port = await nodes.withLastFrozen(async () => {
    for (let round = 0; round < 2; round++) await writeAll()
  })
  await writeAll()
  while (!(await call(port, ['DBSIZE'])).head.startsWith(':'));
  report('a frozen node has caught up')
  console.log(`the rule allows ${sizingRule(quotaBytes, shards) / MIB} MiB`)
  process.exitCode = nodes.peakBytes() <= sizingRule(quotaBytes, shards) ? 0 : 1
} finally {
  await nodes.close()
}
