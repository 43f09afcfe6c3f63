/** The simulated disk's rules, without a process. `hosts.test.ts` reaches them through `node:fs`. */
import { describe, expect, test } from 'vitest'
import { Random } from '#message-passing/random'
import { Disk } from '#sim/disk/disk'
import { createHostDisk } from '#sim/disk/host-disk.node'

/** Returns a disk whose file `log` is durable and empty. */
function setUp() {
  const disk = new Disk({ nowMs: 0, random: new Random(1), recording: [] }, 'a', process.cwd(), 0)
  const handle = createHostDisk(disk, { hasStarted: () => true, wallMs: () => 0, powerFailure: () => {} })
  const { root } = disk.tree
  const file = disk.createFile(0o644, 0)
  disk.tree.change('a creation', [root, 'log', file])
  disk.beginSync(root, '.')()
  const append = (text: string) => file.write(file.bytes.length, Buffer.from(text))
  const survivors = () => {
    disk.losePower(true)
    return handle.files().map((path) => `${path}=${Buffer.from(handle.read(path))}`)
  }
  return { disk, handle, root, append, survivors, beginSync: () => disk.beginSync(file, 'log') }
}

describe('a sync', () => {
  test('of a file covers only the writes before it began, also if it is not the first', () => {
    const { append, beginSync, survivors } = setUp()
    append('1')
    beginSync()()
    append('2')
    const earlier = beginSync()
    append('3')
    const later = beginSync()
    append('45')
    append('6')
    expect([later(), earlier(), survivors()]).toEqual([true, true, ['log=123']])
  })

  test('fails if an overlapping one has failed and lost its data', () => {
    const { handle, append, beginSync, survivors } = setUp()
    append('1')
    const [first, second] = [beginSync(), beginSync()]
    handle.failSyncs(1)
    expect(first()).toBe(false)
    append('2')
    expect([second(), survivors()]).toEqual([false, ['log=']])
  })

  test('of a directory covers only the names before it began, and none if it fails', () => {
    const { disk, handle, root, survivors } = setUp()
    const create = (name: string) => disk.tree.change('a creation', [root, name, disk.createFile(0o644, 0)])
    create('before')
    const finish = disk.beginSync(root, '.')
    create('after')
    finish()
    handle.failSyncs(1)
    expect([disk.beginSync(root, '.')(), survivors()]).toEqual([false, ['before=', 'log=']])
  })
})

test.each(['failWrites', 'failSyncs', 'delaySyncs'] as const)('%s ends when the faults heal, or with 0', (method) => {
  const { disk, handle } = setUp()
  for (const end of [() => disk.heal(), () => handle[method](0)]) {
    handle[method](Infinity)
    end()
    expect([disk.failing, disk.syncDelayMs]).toEqual([{ writes: 0, syncs: 0 }, 0])
  }
})

test('healing releases the syncs that are stalled', () => {
  const { disk, handle } = setUp()
  const delays: number[] = []
  handle.delaySyncs(Infinity)
  disk.pendingSyncs.add(() => delays.push(disk.syncDelayMs))
  disk.heal()
  expect(delays).toEqual([0])
})

test('a partial write is followed by a failing one, and does not count as a failure', () => {
  const { disk, handle } = setUp()
  handle.failWrites(20)
  const results = Array.from({ length: 41 }, () => disk.admitWrite('log', 2) ?? 'x').join('')
  expect(results).toMatch(/^(?:1?x){20}2+$/)
  expect(results).toContain('1')
})

test('a test replaces a file durably, in any folder, and reads a copy', () => {
  const { handle, survivors } = setUp()
  handle.write('a/b/c', 'long')
  handle.write('a/b/c', 'x')
  handle.read('a/b/c').fill(0)
  expect(survivors()).toEqual(['a/b/c=x', 'log='])
})

test('a sync takes 1 to 5 ms, and any other step up to 0.25 ms', () => {
  const { disk } = setUp()
  const draw = (kind: 'sync' | 'access') => Array.from({ length: 100 }, () => disk.drawLatencyMs(kind))
  const [syncs, others] = [draw('sync'), draw('access')]
  expect([Math.floor(Math.min(...syncs)), Math.ceil(Math.max(...syncs))]).toEqual([1, 5])
  expect(Math.max(...others)).toBeLessThanOrEqual(0.25)
})
