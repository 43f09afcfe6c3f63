/** The simulated disk's rules, without a process. `hosts.test.ts` reaches them through `node:fs`. */
import { constants } from 'node:fs'
import { resolve } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { Random } from '#message-passing/random'
import { Disk } from '#sim/disk/disk'
import { createHostDisk } from '#sim/disk/host-disk.node'
import { Mount } from '#sim/disk/mount.node'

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
  test('of a file covers only the writes before it began, even if it is not the first', () => {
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
  expect(() => handle.write('../outside', '')).toThrow('is outside')
  expect(survivors()).toEqual(['a/b/c=x', 'log='])
})

test('a sync takes 1 to 5 ms, and any other step up to 0.25 ms', () => {
  const { disk } = setUp()
  const draw = (kind: 'sync' | 'access') => Array.from({ length: 100 }, () => disk.drawLatencyMs(kind))
  const [syncs, others] = [draw('sync'), draw('access')]
  expect([Math.floor(4 * Math.min(...syncs)) / 4, Math.ceil(4 * Math.max(...syncs)) / 4]).toEqual([1, 5])
  expect(Math.max(...others)).toBeLessThanOrEqual(0.25)
})

test('half of the power failures lose everything, and the others may tear a write', () => {
  const { disk, handle, append } = setUp()
  const kept = Array.from({ length: 1_000 }, () => {
    handle.write('log', '')
    for (let write = 0; write < 20; write++) append('ab')
    disk.losePower(false)
    return Buffer.from(handle.read('log')).toString().replaceAll('\0', '')
  })
  expect(kept.filter((text) => text === '').length / kept.length).toBeCloseTo(0.5, 1)
  expect(kept.filter((text) => text.endsWith('a'))).not.toEqual([])
})

describe('a program', () => {
  const [LOG, NEW] = [resolve('log'), resolve('new')]

  /** Also returns the calls of a process whose timers are fired by hand. */
  function mounted() {
    const parts = setUp()
    const timers = new Map<() => void, number>()
    const schedule = (delayMs: number, task: () => void) => {
      timers.set(task, delayMs)
      return () => timers.delete(task)
    }
    const host = { nowMs: 0, wallMs: 0, cleanups: new Set<() => void>(), handles: new Set(), schedule }
    const mount = new Mount(Object(host), parts.disk)
    return { ...parts, host, timers, mount, call: (method: string, ...args: unknown[]) => mount.callSync(method, args) }
  }

  test.each([
    [constants.O_WRONLY | (constants.O_SYNC ?? 0x10_1000), 'log=12'],
    ['as+', 'log=12'],
    ['r+', 'log='],
  ])('that writes with the flags %s leaves %s after a power failure', (flags, expected) => {
    const { call, survivors } = mounted()
    const descriptor = call('open', LOG, flags)
    call('write', descriptor, '1')
    call('writev', descriptor, [Buffer.from('2')])
    call('close', descriptor)
    expect(survivors()).toEqual([expected])
  })

  test('gets EIO from as many syncs as are set to fail, and no longer reads what they lost', () => {
    const { call, handle } = mounted()
    const append = (text: string) => call('appendFile', LOG, text, { flush: true })
    handle.failSyncs(2)
    for (const text of '12') expect(() => append(text)).toThrow('EIO')
    append('3')
    expect(call('readFile', LOG, 'utf8')).toBe('3')
  })

  test('never has an append succeed in part on a full disk', () => {
    const { call, handle } = mounted()
    handle.failWrites(Infinity)
    for (let round = 0; round < 10; round++) expect(() => call('appendFile', LOG, 'abcd')).toThrow('ENOSPC')
    expect(handle.read('log').length).toBeGreaterThan(0)
  })

  test('may write up to the last byte of 1 GiB', () => {
    const { call, handle } = mounted()
    handle.failWrites(1) // so that the file needs no memory
    expect(() => call('write', call('open', LOG, 'w'), 'x', 2 ** 30 - 1)).toThrow('ENOSPC')
  })

  test('makes nothing durable by a sync of another directory or file', () => {
    const { call, handle, survivors } = mounted()
    handle.write('other/file', '')
    call('appendFile', LOG, '1')
    call('writeFile', NEW, '2')
    for (const path of ['other', 'other/file']) call('fsync', call('open', resolve(path), 'r'))
    expect(survivors()).toEqual(['log=', 'other/file='])
  })

  test('finds a renamed file under exactly one name after a power failure', () => {
    const { call, disk, handle } = mounted()
    const outcomes = new Set<string>()
    for (let round = 0; round < 60; round++) {
      call('rename', ...(handle.files().includes('log') ? [LOG, NEW] : [NEW, LOG]))
      disk.losePower(false)
      outcomes.add(handle.files().join())
    }
    expect([...outcomes].sort()).toEqual(['log', 'new'])
  })

  test('waits longer for a sync in progress that is delayed, and its end drops that sync', () => {
    const { call, mount, handle, timers, host } = mounted()
    mount.call('fsync', [call('open', LOG, 'a')], () => {})
    const [usualMs = 0] = timers.values()
    handle.delaySyncs(300)
    expect([usualMs >= 1, [...timers.values()], handle.pendingSyncs]).toEqual([true, [usualMs + 300], 1])
    for (const cleanUp of host.cleanups) cleanUp()
    expect(handle.pendingSyncs).toBe(0)
    expect(() => call('appendFile', LOG, '1')).toThrow('has exited')
  })

  test('gets ENOSYS from a function that is not simulated, and EFBIG beyond 1 GiB', () => {
    const { call } = mounted()
    for (const method of ['symlink', 'opendir', 'cp', 'statfs']) expect(() => call(method, LOG)).toThrow('ENOSYS')
    expect(() => call('truncate', LOG, 2 ** 30 + 1)).toThrow('EFBIG')
    expect(() => call('write', call('open', LOG, 'w'), 'x', 2 ** 30)).toThrow('EFBIG')
  })

  const [DIRECTORY, EMPTY] = [resolve('d'), resolve('empty')]

  test.each<[string, string, ...unknown[]]>([
    ['EEXIST', 'open', LOG, 'wx'],
    ['EEXIST', 'mkdir', DIRECTORY],
    ['EEXIST', 'link', resolve('d/x'), LOG],
    ['EEXIST', 'copyFile', resolve('d/x'), LOG, constants.COPYFILE_EXCL],
    ['ENOENT', 'open', NEW, 'r+'],
    ['ENOENT', 'unlink', NEW],
    ['ENOENT', 'rm', NEW],
    ['ENOENT', 'access', NEW],
    ['ENOENT', 'writeFile', resolve('new/x'), ''],
    ['ENOTDIR', 'writeFile', resolve('log/x'), ''],
    ['ENOTDIR', 'rmdir', LOG],
    ['ENOTDIR', 'rename', EMPTY, LOG],
    ['EISDIR', 'open', DIRECTORY, 'a'],
    ['EISDIR', 'unlink', EMPTY],
    ['EISDIR', 'rename', LOG, EMPTY],
    ['EISDIR', 'rm', DIRECTORY],
    ['ENOTEMPTY', 'rmdir', DIRECTORY],
    ['ENOTEMPTY', 'rename', EMPTY, DIRECTORY],
    ['EINVAL', 'rename', DIRECTORY, resolve('d/below')],
    ['EXDEV', 'rename', LOG, `${process.cwd()}-other`],
    ['EBADF', 'writeFile', LOG, '1', { flag: 'r' }],
    ['EBADF', 'readFile', LOG, { flag: 'a' }],
    ['ENAMETOOLONG', 'writeFile', resolve('x'.repeat(256)), ''],
  ])('gets %s from %s as on Linux, and changes no file, case %#', (code, method, ...args) => {
    const { call, handle } = mounted()
    handle.write('d/x', 'x')
    call('mkdir', EMPTY)
    expect(() => call(method, ...args)).toThrow(code)
    expect([handle.files(), handle.read('log').length]).toEqual([['d/x', 'log'], 0])
  })

  test('continues after a short write at the count that it got', () => {
    const { call, disk } = mounted()
    const descriptor = call('open', LOG, 'w')
    vi.spyOn(disk, 'admitWrite').mockReturnValueOnce(1)
    expect([call('write', descriptor, 'abc'), call('write', descriptor, 'bc')]).toEqual([1, 2])
    expect(call('readFile', LOG, 'utf8')).toBe('abc')
  })

  test('keeps its position through a read or a write at another one, and its descriptor until it closes it', () => {
    const { call } = mounted()
    const descriptor = call('open', LOG, 'w+')
    call('write', descriptor, 'ab')
    call('write', descriptor, 'x', 0)
    call('read', descriptor, Buffer.alloc(1), { position: 0 })
    call('write', descriptor, 'c')
    expect(call('readFile', LOG, 'utf8')).toBe('xbc')
    call('close', descriptor)
    for (const method of ['close', 'fsync']) expect(() => call(method, descriptor)).toThrow('EBADF')
  })

  test('may reuse a buffer before its sync, and reads zeros where a file has grown again', () => {
    const { call, survivors } = mounted()
    const [descriptor, bytes] = [call('open', LOG, 'w'), Buffer.from('ab')]
    call('write', descriptor, bytes)
    bytes.fill('x')
    for (const size of [1, 2]) call('ftruncate', descriptor, size)
    call('fsync', descriptor)
    call('write', descriptor, 'lost')
    expect(survivors()).toEqual(['log=a\0'])
  })

  test('that syncs a move between directories gets the last name of the file, and no earlier one', () => {
    const { call, handle, survivors } = mounted()
    handle.write('d/x', '')
    call('rename', LOG, NEW)
    call('rename', NEW, resolve('d/moved'))
    call('fsync', call('open', DIRECTORY, 'r'))
    expect(survivors()).toEqual(['d/moved=', 'd/x='])
  })
})
