/** No legal request takes a node down. `test/bench/heavy-requests.ts` runs the same requests at full scale. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { onlyOnLinux } from '../../../harness/windows.ts'
import { LimitedNodes, sizingRule } from '../heavy-requests/limited-nodes.ts'
import { HeavyRequests, MODES, type Scale } from '../heavy-requests/run.ts'
import { call } from '../heavy-requests/wire.ts'

const MIB = 1_024 ** 2
const QUOTA_BYTES = 48 * MIB
const SCALE: Scale = {
  elements: 5_000,
  depth: 100,
  clients: 8,
  bytes: MIB / 2,
  isShort: true,
  modes: { large: [], small: MODES },
}

test('a node stays within the sizing rule for the largest requests of every command and route, and restarts', async (context) => {
  onlyOnLinux(context, 'reports the peak memory of a process')
  const nodes = await LimitedNodes.plan(1, QUOTA_BYTES)
  try {
    await nodes.start()
    const requests = new HeavyRequests(nodes, SCALE)
    const listed = (await call(nodes.ports.redis, ['COMMAND', 'COUNT'])).head
    const covered = new Set(Array.from(requests.commands, (name) => name.split('|')[0]))
    expect(covered.size, 'add the metadata of the new commands to redis-requests.ts').toBe(
      Number.parseInt(listed.slice(1), 10),
    )
    for await (const { name, mode, run } of requests.steps()) {
      expect.soft(await run(), `clients that read were disconnected by ${name} ${mode}`).toBe(0)
      expect(nodes.peakBytes(), `the peak memory after ${name} ${mode}`).toBeLessThan(sizingRule(QUOTA_BYTES))
    }
    expect.soft(requests.illegal, 'teach redis-requests.ts the form of these arguments').toEqual([])
    await nodes.kill()
    await nodes.start()
    expect(await requests.damaged(), 'the values after a restart').toEqual([])
    expect(nodes.peakBytes(), 'the peak memory of the restart').toBeLessThan(sizingRule(QUOTA_BYTES))
  } finally {
    await nodes.close()
  }
}, 600_000)
