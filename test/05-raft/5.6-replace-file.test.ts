import { expect, test } from 'vitest'
import { draftOf, replaceFile } from '#raft/replace-file'
import { SimulatedDisk } from '#raft/simulated/disk'
import { showOnFailure } from '../harness/input.ts'
import { CrashingDisk, everyChoice } from './fixtures/wal-history.ts'

const encoded = (text: string) => new TextEncoder().encode(text)
const textOf = (disk: SimulatedDisk) =>
  disk.names.includes('state') ? new TextDecoder().decode(disk.file('state').visible) : 'no file'

const OLD = 'the old state'
const NEW = 'something new'

/** Returns a disk on which these files are durable. */
function diskWith(files: Readonly<Record<string, string>>): SimulatedDisk {
  const disk = new SimulatedDisk()
  for (const [name, text] of Object.entries(files)) disk.create(name, encoded(text))
  disk.crash((count) => count - 1)
  return disk
}

/**
 * Replaces the file, with every possible power failure after each operation. Returns each resulting content and when it
 * occurred.
 */
async function contentsAfterPowerFailures(
  files: Readonly<Record<string, string>>,
): Promise<ReadonlyMap<string, string>> {
  const found = new Map<string, string>()
  const whole = new CrashingDisk(diskWith(files).open())
  await replaceFile(whole, 'state', encoded(NEW))
  for (let operations = 0; operations <= whole.operations.length; operations++) {
    await everyChoice(async (choose) => {
      const disk = diskWith(files)
      const crashing = new CrashingDisk(disk.open(), operations)
      await Promise.race([replaceFile(crashing, 'state', encoded(NEW)), crashing.crashed])
      disk.crash(choose)
      found.set(textOf(disk), `the power failed after: ${crashing.operations.at(-1) ?? 'nothing'}`)
    })
  }
  return found
}

test('after a power failure at any point, the file is the complete old one or the complete new one', async () => {
  const found = await contentsAfterPowerFailures({ state: OLD })
  for (const [text, when] of found)
    expect(
      [OLD, NEW],
      `the bytes must be written to an empty draft and synced before the draft is renamed (${when}, and the file contains "${text}")`,
    ).toContain(text)
  expect([...found.keys()].toSorted(), 'both outcomes must occur').toEqual([NEW, OLD])
})

test('after a power failure at any point, a new file is complete or absent', async () => {
  const found = await contentsAfterPowerFailures({})
  for (const [text, when] of found)
    expect(
      ['no file', NEW],
      `the bytes must be written to an empty draft and synced before the draft is renamed (${when}, and the file contains "${text}")`,
    ).toContain(text)
})

test('once replaceFile resolves, no power failure brings back the old file', async () => {
  await everyChoice(async (choose) => {
    const disk = diskWith({ state: OLD })
    await replaceFile(disk.open(), 'state', encoded(NEW))
    disk.crash(choose)
    expect(
      textOf(disk),
      'replaceFile must await a sync of the directory after the rename, or a power failure can undo the rename',
    ).toBe(NEW)
  })
})

test('a draft left by an earlier crash neither blocks the write nor ends up in the file', async () => {
  const left = { state: OLD, [draftOf('state')]: 'a longer text than the one that is to be written' }
  const disk = diskWith(left)
  await replaceFile(disk.open(), 'state', encoded(NEW))
  expect(
    textOf(disk),
    'a draft that an earlier crash left behind must be emptied before the new bytes are appended',
  ).toBe(NEW)
  for (const [text, when] of await contentsAfterPowerFailures(left)) {
    expect(
      [OLD, NEW],
      `the bytes must be written to an empty draft and synced before the draft is renamed (${when}, and the file contains "${text}")`,
    ).toContain(text)
  }
})

test('if a disk operation fails, the file stays complete, and replaceFile resolves only if the new one is durable', async () => {
  for (const files of [{ state: OLD }, { state: OLD, [draftOf('state')]: 'a draft' }]) {
    const whole = new CrashingDisk(diskWith(files).open())
    await replaceFile(whole, 'state', encoded(NEW))
    for (const [failing, operation] of whole.operations.entries()) {
      await everyChoice(async (choose) => {
        const disk = diskWith(files)
        let operations = 0
        const failsOnce = async (): Promise<void> => {
          if (operations++ === failing) throw new Error(`EIO: the disk failed to ${operation}`)
        }
        const [{ status }] = await Promise.allSettled([replaceFile(disk.open(failsOnce), 'state', encoded(NEW))])
        disk.crash(choose)
        if (status === 'rejected' && textOf(disk) === OLD) return
        const result = status === 'fulfilled' ? 'resolves' : 'rejects'
        showOnFailure(
          () => `Input: the operation "${operation}" fails, replaceFile ${result}, and then the power fails`,
        )
        expect(
          textOf(disk),
          'replaceFile must await each disk operation, and stop if one fails: the file must stay complete, and be the new one if replaceFile resolved',
        ).toBe(NEW)
      })
    }
  }
})
