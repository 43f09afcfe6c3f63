import { describe, expect, test } from 'vitest'
import { SimulatedDisk } from '#raft/simulated/disk'
import {
  CrashingDisk,
  everyChoice,
  filesOf,
  type History,
  historyOf,
  runHistory,
  statesOf,
} from './fixtures/wal-history.ts'

/**
 * Gives three segments: the second starts with the record that replaces an entry, and the third with the long record.
 */
const SEGMENT_BYTES_MAX = 130
const history = historyOf(
  [{ term: 1, votedFor: 'a' }],
  [{ term: 1, votedFor: 'a', from: 1, commands: ['one', 'two'] }],
  [
    { term: 2 },
    { term: 2, from: 2, commands: ['zwei'] },
    { term: 3, votedFor: 'b', from: 3, commands: ['drei', 'vier'] },
  ],
  [{ term: 3, votedFor: 'b', from: 5, commands: ['x'.repeat(700)] }],
)
const more = historyOf([{ term: 4, votedFor: 'c' }])

describe('after a power failure', () => {
  test('at any operation, with any unsynced data lost, the log has a prefix of the saves that includes all acknowledged ones', async () => {
    const states = statesOf(history)
    await atEachOperation(history, async (operationsMax) => {
      await everyChoice(async (choose) => {
        const disk = new SimulatedDisk()
        const crashing = new CrashingDisk(disk.open(), operationsMax)
        const { done } = await runHistory(crashing, history, SEGMENT_BYTES_MAX)
        disk.crash(choose)
        const { found = '' } = await runHistory(new CrashingDisk(disk.open()), [], SEGMENT_BYTES_MAX)
        expectPrefix(states, done, found, `the power failed ${lastOf(crashing)}`)
      })
    })
  })

  test('the log accepts new saves, in segments whose names match their records', async () => {
    const states = statesOf(history)
    await atEachOperation(history, async (operationsMax) => {
      await everyChoice(async (choose) => {
        const disk = new SimulatedDisk()
        const crashing = new CrashingDisk(disk.open(), operationsMax)
        await runHistory(crashing, history, SEGMENT_BYTES_MAX)
        disk.crash(choose)
        const { found = '', done } = await runHistory(new CrashingDisk(disk.open()), more, SEGMENT_BYTES_MAX)
        const when = `the power failed ${lastOf(crashing)}, and then the log was opened with ${found}`
        expect(states, when).toContain(found)
        expect(done, `${when}, and a new save must succeed`).toBe(1)
        disk.crash(nothingSurvives)
        const { found: later = '' } = await runHistory(new CrashingDisk(disk.open()), [], SEGMENT_BYTES_MAX)
        const expected = found.replace(/^.*?(:|$)/, 'term 4, vote for c:').replace(/:$/, ': no entries')
        const rule = `${when}, and a save was acknowledged. It must survive a second power failure (${filesOf(disk)})`
        expect(later, rule).toBe(expected)
      })
    })
  })

  test('a second power failure during recovery loses no acknowledged save', async () => {
    const states = statesOf(history)
    const { length } = await operationsOf(history)
    for (const operationsMax of [length - 1, length]) {
      for (let second = 1; second <= 8; second++) {
        await everyChoice(async (choose) => {
          const disk = new SimulatedDisk()
          const { done } = await runHistory(new CrashingDisk(disk.open(), operationsMax), history, SEGMENT_BYTES_MAX)
          disk.crash(choose)
          const reading = new CrashingDisk(disk.open(), second)
          await runHistory(reading, [], SEGMENT_BYTES_MAX)
          disk.crash(nothingSurvives)
          const { found = '' } = await runHistory(new CrashingDisk(disk.open()), [], SEGMENT_BYTES_MAX)
          expectPrefix(states, done, found, `the second power failure happened ${lastOf(reading)}`)
        }, 6)
      }
    }
  })
})

describe('a server that is killed while the machine keeps running', () => {
  test('syncs the records that it recovers before it relies on them', async () => {
    await atEachOperation(history, async (operationsMax) => {
      const disk = new SimulatedDisk()
      const crashing = new CrashingDisk(disk.open(), operationsMax)
      await runHistory(crashing, history, SEGMENT_BYTES_MAX)
      const { found } = await runHistory(new CrashingDisk(disk.open()), [], SEGMENT_BYTES_MAX)
      disk.crash(nothingSurvives)
      const { found: later } = await runHistory(new CrashingDisk(disk.open()), [], SEGMENT_BYTES_MAX)
      const when = `the server was killed ${lastOf(crashing)}`
      const why = 'The server reports recovered entries to other servers, so sync the segment first'
      const rule = `${when} and restarted, and then the power failed. ${why}`
      expect(later, rule).toBe(found)
    })
  })

  test('loses nothing that it saves after a restart', async () => {
    await atEachOperation(history, async (operationsMax) => {
      const disk = new SimulatedDisk()
      const crashing = new CrashingDisk(disk.open(), operationsMax)
      await runHistory(crashing, history, SEGMENT_BYTES_MAX)
      await runHistory(new CrashingDisk(disk.open()), more, SEGMENT_BYTES_MAX)
      disk.crash(nothingSurvives)
      const { found } = await runHistory(new CrashingDisk(disk.open()), [], SEGMENT_BYTES_MAX)
      const when = `the server was killed ${lastOf(crashing)}`
      const why = "The last segment's directory entry may not be durable, so sync the directory during recovery"
      expect(found, `${when} and restarted, a save was acknowledged, and then the power failed. ${why}`).toMatch(
        /^term 4, vote for c/,
      )
    })
  })
})

function nothingSurvives(): number {
  return 0
}

/** Describes the last disk operation for use in a sentence, such as `after: sync 0000000000000001.wal`. */
function lastOf({ operations }: CrashingDisk): string {
  const last = operations.at(-1)
  return last === undefined ? 'before the first operation' : `after: ${last}`
}

async function operationsOf(history: History): Promise<readonly string[]> {
  const disk = new CrashingDisk(new SimulatedDisk().open())
  await runHistory(disk, history, SEGMENT_BYTES_MAX)
  return disk.operations
}

async function atEachOperation(history: History, play: (operationsMax: number) => Promise<void>): Promise<void> {
  const { length } = await operationsOf(history)
  for (let operationsMax = 0; operationsMax <= length; operationsMax++) await play(operationsMax)
}

function expectPrefix(states: readonly string[], done: number, found: string, when: string): void {
  expect(states, `${when}, and the log must contain a prefix of the saves and nothing else`).toContain(found)
  const rule = `${when}, and the log must contain at least the ${done} acknowledged saves`
  expect(states.lastIndexOf(found), rule).toBeGreaterThanOrEqual(done)
}
