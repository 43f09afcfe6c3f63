/** Which node a data directory belongs to, and the errors that a node reports if it cannot use one. */
import { readFileSync, statSync } from 'node:fs'
import {
  chmod,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rename,
  rm,
  stat,
  symlink,
  writeFile,
} from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import {
  type DataDirectoryOptions,
  openDataDirectory,
  retireDirectory,
} from '#key-value-service/process/data-directory.node'
import { DirectoryRefused, toDirectoryError } from '#key-value-service/process/data-directory-errors'
import { pidOfHolder } from '#key-value-service/process/data-directory-lock.node'
import { isLocalProcess, processIdentity } from '#key-value-service/process/data-directory-process.node'
import { NodeFolders } from '#raft/disk/folders.node'
import { notOnWindows } from '../../harness/windows.ts'

const defaults: DataDirectoryOptions = { cluster: 'blue', id: 'a', members: ['a', 'b', 'c'] }

let path = ''
beforeEach(async () => {
  path = join(await mkdtemp(join(tmpdir(), 'quorum-directory-')), 'a')
})
afterEach(() => rm(join(path, '..'), { recursive: true }))

/** Creates the directory in the state in which a node leaves it after its first run. */
async function createUsedDirectory(options = defaults): Promise<void> {
  const directory = await openDataDirectory(path, options)
  await writeFile(join(directory.logPath, '1.wal'), 'an entry')
  await directory.close()
}

/** Returns the directory's file names, and the text of its `cluster.json`. */
async function contents(): Promise<readonly string[]> {
  const names = (await readdir(path)).toSorted()
  return names.includes('cluster.json') ? [...names, await readFile(join(path, 'cluster.json'), 'latin1')] : names
}

/** Asserts that the directory is rejected and unchanged. Returns the error code and message, with the path as `DIR`. */
async function refused(options: DataDirectoryOptions = defaults): Promise<string> {
  const before = await contents()
  const error = await openDataDirectory(path, options).catch((reason: unknown) => reason)
  if (!(error instanceof DirectoryRefused)) throw new Error(`the directory was not rejected: ${error}`)
  expect(await contents(), 'the directory must be unchanged').toEqual(before)
  expect(error.message, 'one line').not.toContain('\n')
  return `${error.code}: ${error.message.replace(path, 'DIR').replaceAll('\\', '/')}`
}

test('a new directory is created, and its cluster.json starts with the format version', async () => {
  const directory = await openDataDirectory(path, defaults)
  expect(directory.identity).toEqual({ cluster: 'blue', id: 'a', members: ['a', 'b', 'c'] })
  expect(directory.logPath).toBe(join(path, 'log'))
  const files = (await readdir(path)).filter((name) => !/^lock(?:\.(?:open|pid|.+\.socket))?$/.test(name)) // these vary by platform
  expect(files.toSorted()).toEqual(['cluster.json', 'log'])
  expect(await pidOfHolder(path)).toBe(process.pid)
  expect(await readFile(join(path, 'cluster.json'), 'utf8')).toMatch(/^\{\n {2}"format": 1,\n {2}"cluster": "blue",/)
  await directory.close()
  expect((await readdir(path)).toSorted()).toEqual(['cluster.json', 'log'])
})

test('a directory has its own ID, and persists the IDs of the other members’ directories', async () => {
  const first = await openDataDirectory(path, defaults)
  const { directory } = first.storageIdentity
  expect(first.storageIdentity.directories.size).toBe(0)
  await writeFile(join(first.logPath, '1.wal'), '')
  const known = new Map([
    ['a', directory],
    ['b', 'another'],
  ])
  await Promise.all([first.storageIdentity.write(new Map([['a', directory]])), first.storageIdentity.write(known)])
  expect(readFileSync(join(path, 'cluster.json'), 'utf8'), 'written when the call resolves').toContain('another')
  await first.close()
  const again = await openDataDirectory(path, defaults)
  expect([again.storageIdentity.directory, again.storageIdentity.directories]).toEqual([directory, known])
  await again.close()
  await rm(join(path, 'log', '1.wal'))
  await writeFile(join(path, 'log', '.DS_Store'), 'macOS creates this file when a user opens the folder')
  expect(await refused(), 'a member must have a log').toMatch(/^LOST: DIR has lost its log/)
})

test('a directory whose node never joined a cluster can be reused, and gets a new ID for a different node', async () => {
  const names: string[] = []
  for (const options of [
    defaults,
    defaults,
    { ...defaults, cluster: 'red', members: ['a'] },
    { ...defaults, id: 'b' },
  ]) {
    const directory = await openDataDirectory(path, options)
    names.push(directory.storageIdentity.directory)
    await directory.close()
  }
  const [first, again, renamed, other] = names
  expect([again, renamed]).toEqual([first, first])
  expect(other).not.toBe(first)
  expect(await readFile(join(path, 'cluster.json'), 'utf8')).toContain('"id": "b"')
})

test('the directory of a node that was removed before it joined can be reused by another node', async () => {
  const first = await openDataDirectory(path, defaults)
  await first.markRemoved()
  await first.close()
  expect(await refused()).toBe('REMOVED: DIR belongs to a node that was removed from its cluster')
  for (const _ of ['at first', 'again']) await (await openDataDirectory(path, { ...defaults, id: 'e' })).close()
})

test('a directory from a release without directory IDs gets an ID, and is otherwise unchanged', async () => {
  await createUsedDirectory()
  const file = join(path, 'cluster.json')
  const { directory, ...before } = JSON.parse(await readFile(file, 'utf8'))
  await writeFile(file, JSON.stringify(before))
  const opened = await openDataDirectory(path, defaults)
  await opened.close()
  const { directory: name, ...after } = JSON.parse(await readFile(file, 'utf8'))
  expect(after).toEqual(before)
  expect(name).toBe(opened.storageIdentity.directory)
  expect(name).not.toBe(directory)
})

test('the same node can reopen its directory, with the members in any order', async () => {
  await createUsedDirectory()
  const again = await openDataDirectory(path, { ...defaults, members: ['c', 'a', 'b'], mustExist: true })
  await again.close()
})

test('files left by a crash during the first start do not block the next start', async () => {
  await mkdir(join(path, 'log'), { recursive: true })
  await writeFile(join(path, 'cluster.json.new'), '{ "form')
  await createUsedDirectory()
  expect((await readdir(path)).toSorted()).toEqual(['cluster.json', 'log'])
})

describe('a directory is rejected and left unchanged', () => {
  beforeEach(() => createUsedDirectory())

  test('when it belongs to another cluster, node or set of members', async () => {
    expect(await refused({ ...defaults, cluster: 'red' })).toBe(
      'OTHER_CLUSTER: DIR belongs to the cluster blue, not to red',
    )
    expect(await refused({ ...defaults, id: 'b' })).toBe('OTHER_NODE: DIR belongs to the node a, not to b')
    expect(await refused({ ...defaults, members: ['a', 'b', 'c', 'd', 'e'] })).toBe(
      'OTHER_MEMBERS: DIR was created for the members a, b, c, not for a, b, c, d, e',
    )
  })

  test('when it is a copy of another node’s directory with the node name edited', async () => {
    const file = join(path, 'cluster.json')
    const { directory, ...rest } = JSON.parse(await readFile(file, 'utf8'))
    await writeFile(file, JSON.stringify({ ...rest, directory, directories: { b: directory } }))
    expect(await refused()).toBe('OTHER_NODE: DIR is a copy of the directory of b: a needs its own')
  })

  test('when a later release wrote it, whatever else the format changed', async () => {
    await writeFile(join(path, 'cluster.json'), '{ "format": 3, "id": 7 }')
    expect(await refused()).toBe(
      'NEWER_FORMAT: DIR/cluster.json has format 3, and this release reads up to 2: start the release that wrote it',
    )
  })

  test.each([
    ['', 'offset 0: expected "{", found the end of the input'],
    ['{ "format": 1, "cluster": "blue"', 'offset 32: expected ","'],
    ['{ "format": 1, "cluster": "blue", "id": "a" }', 'the field "members"'],
    ['{ "format": "1" }', 'offset 12, in format: expected a number'],
    ['\0'.repeat(90), 'offset 0: expected "{"'],
  ])('when its cluster.json is damaged: %j', async (text, reason) => {
    await writeFile(join(path, 'cluster.json'), text)
    const message = await refused()
    expect(message).toMatch(/^DAMAGED: DIR\/cluster\.json is damaged: at /)
    expect(message).toContain(reason)
  })

  test.each(['cluster.json', 'log'])('when its %s is missing', async (name) => {
    await rm(join(path, name), { recursive: true })
    expect(await refused()).toBe(
      `LOST: DIR has lost its ${name}: check that its disk is mounted. If the data is gone, replace the node while the others are running, or restore a backup into a new cluster`,
    )
  })

  test('when a regular file is at the path of the lock', async (context) => {
    notOnWindows(context, 'uses a regular file as the lock')
    await writeFile(join(path, 'lock'), '')
    expect(await refused()).toMatch(/^DAMAGED: DIR\/lock is a file, .* delete it if no process uses the directory$/)
  })
})

test('a node that has run before rejects a missing or empty directory, and does not create it', async () => {
  const again = { ...defaults, mustExist: true }
  await expect(openDataDirectory(path, again)).rejects.toMatchObject({ code: 'LOST' })
  await expect(readdir(path)).rejects.toThrow(/ENOENT/)
  await mkdir(path)
  expect(await refused(again)).toMatch(/^LOST: DIR has lost its cluster\.json: /)
})

test('a path that is a file, or is below a file, is rejected', async () => {
  await writeFile(path, 'a letter')
  for (const each of [path, join(path, 'a')]) {
    await expect(openDataDirectory(each, defaults)).rejects.toThrow(
      "can't be used: expected a directory, but found a file",
    )
  }
  expect(await readFile(path, 'utf8')).toBe('a letter')
})

test('system errors are translated into readable messages', () => {
  const systemError = (code: string) => Object.assign(new Error(`${code}: open '/x'`), { code })
  expect(toDirectoryError('x', systemError('ENOSPC')).message).toBe("x can't be used: the disk is full (ENOSPC)")
  expect(toDirectoryError('x', systemError('EROFS')).message).toBe("x can't be used: the disk is read-only (EROFS)")
  expect(toDirectoryError('x', systemError('EACCES')).message).toBe("x can't be used: permission denied (EACCES)")
  expect(toDirectoryError('x', systemError('EIO')).message).toBe("x can't be used: Error: EIO: open '/x'")
})

describe('a cluster.json that was saved in an editor is read', () => {
  const written = (text: string) => Buffer.from(text.replaceAll('\n', '\r\n'), 'utf16le')
  test.each<[how: string, saved: (text: string) => Uint8Array]>([
    ['with an unknown field', (text) => Buffer.from(text.replace('{', '{ "note": ["rack 7"],'))],
    ['with CRLF', (text) => Buffer.from(text.replaceAll('\n', '\r\n'))],
    ['with a BOM', (text) => Buffer.from(`\ufeff${text}`)],
    ['as UTF-16', (text) => written(`\ufeff${text}`)],
    ['as big-endian UTF-16', (text) => written(`\ufeff${text}`).swap16()],
  ])('%s', async (_, saved) => {
    await createUsedDirectory()
    const file = join(path, 'cluster.json')
    await writeFile(file, saved(await readFile(file, 'utf8')))
    const directory = await openDataDirectory(path, defaults)
    expect(await pidOfHolder(path)).toBe(process.pid)
    await directory.close()
  })
})

describe('permissions', () => {
  const modeOf = async (name: string) => ((await stat(join(path, name))).mode & 0o777).toString(8)

  test('a new data directory is private, with its logs and its shards', async (context) => {
    notOnWindows(context, 'has no file modes')
    for (const location of [path, join(path, 'shards/1')]) await (await openDataDirectory(location, defaults)).close()
    const folders = new NodeFolders(path)
    await (await folders.open('log-9')).create('snapshot')
    await folders.close()
    for (const name of ['.', 'log', 'log-9', 'shards', 'shards/1']) expect(await modeOf(name), name).toBe('700')
    for (const name of ['cluster.json', 'log-9/snapshot']) expect(await modeOf(name), name).toBe('600')
  })

  test('other users lose access to an existing log, and the directory keeps the mode it was given', async (context) => {
    notOnWindows(context, 'has no file modes')
    await createUsedDirectory()
    await mkdir(join(path, 'log-9'))
    for (const name of ['.', 'log', 'log-9']) await chmod(join(path, name), 0o755)
    await (await openDataDirectory(path, defaults)).close()
    expect([await modeOf('.'), await modeOf('log'), await modeOf('log-9')]).toEqual(['755', '750', '750'])
  })
})

describe('when a flag or a variable overrides the directory in the settings file', () => {
  const open = async (options: DataDirectoryOptions) =>
    (await openDataDirectory(join(path, '../state'), { ...options, overriddenDirectory: path })).close()

  test('an empty directory is rejected while the overridden one has the data of the node', async () => {
    await createUsedDirectory()
    await expect(open(defaults)).rejects.toThrow(`is empty, but node a has a data directory at ${path}`)
    expect(await readdir(join(path, '..'))).toEqual(['a'])
    await writeFile(join(path, 'cluster.json'), '')
    await expect(open(defaults), 'an unreadable one may have data too').rejects.toThrow('is empty, but node a')
  })

  test("the node starts if the overridden directory is absent or another node's", async () => {
    await expect(open(defaults)).resolves.toBeUndefined()
    await createUsedDirectory()
    await expect(open({ ...defaults, id: 'b' })).resolves.toBeUndefined()
  })

  test('the node starts if it has data in both', async () => {
    await open(defaults)
    await writeFile(join(path, '../state/log/1.wal'), 'an entry')
    await createUsedDirectory()
    await expect(open(defaults)).resolves.toBeUndefined()
  })
})

test.each([
  [1, 1],
  [2, 2],
])('with --shards %i, a new directory has format %i', async (shards, format) => {
  await createUsedDirectory({ ...defaults, shards, copies: 3 })
  expect(await readFile(join(path, 'cluster.json'), 'utf8')).toContain(`"format": ${format}`)
})

test('a directory with shards has format 2, and keeps its numbers of shards and replicas', async () => {
  await createUsedDirectory({ ...defaults, shards: 4, copies: 3 })
  expect(await readFile(join(path, 'cluster.json'), 'utf8')).toContain('"format": 2')
  for (const other of [{ shards: 1 }, { shards: 8 }, { copies: 1 }, { copies: 5 }])
    expect(await refused({ ...defaults, ...other })).toMatch(/^OTHER_SHARDS/)
  const again = await openDataDirectory(path, defaults)
  await again.close()
  expect(again.identity).toMatchObject({ shards: 4, copies: 3 })
})

test.each([
  [undefined, 3],
  [5, 5],
])('an older directory without a number of replicas records that of its first start: %s', async (copies, recorded) => {
  await createUsedDirectory({ ...defaults, shards: 4 })
  const file = join(path, 'cluster.json')
  await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), copies: undefined }))
  await (await openDataDirectory(path, { ...defaults, copies })).close()
  expect(await refused({ ...defaults, copies: 1 })).toContain(`has ${recorded} replicas per shard, not 1`)
})

test.each([
  [{}, { shards: undefined, copies: undefined }],
  [{ shards: 4 }, { shards: 4, copies: 3 }],
])('a directory that never joined forgets its numbers of shards and replicas: %o', async (corrected, identity) => {
  await (await openDataDirectory(path, { ...defaults, shards: 8, copies: 1 })).close()
  await createUsedDirectory({ ...defaults, ...corrected })
  const { shards, copies } = JSON.parse(await readFile(join(path, 'cluster.json'), 'utf8'))
  expect({ shards, copies }).toEqual(identity)
})

test('a directory whose log is compacted still belongs to its node, and needs its cluster.json', async () => {
  await createUsedDirectory()
  await rename(join(path, 'log'), join(path, 'log-9'))
  expect(await refused({ ...defaults, id: 'b' })).toMatch(/^OTHER_NODE/)
  await rm(join(path, 'cluster.json'))
  expect(await refused()).toMatch(/^LOST/)
})

test('a directory is in use while its holder runs, and free if only the pid has been reused', async (context) => {
  notOnWindows(context, 'uses a regular file as the lock')
  const first = await openDataDirectory(path, defaults)
  expect(await refused()).toBe(`IN_USE: DIR is used by process ${process.pid}`)
  const holder = await readlink(join(path, 'lock'))
  await first.close()
  await symlink(`${process.pid}-0`, join(path, 'lock'))
  const second = await openDataDirectory(path, defaults)
  expect(await readlink(join(path, 'lock'))).toBe(holder)
  await second.close()
})

test('a process counts as local only if its start time matches too', async () => {
  const names = [await processIdentity(process.pid), `${process.pid}-0`]
  expect(await Promise.all(names.map((name) => isLocalProcess(process.pid, name)))).toEqual([true, false])
})

test('a directory whose cluster.json cannot be written is unlocked again', async () => {
  await (await openDataDirectory(path, defaults)).close()
  await mkdir(join(path, 'cluster.json.new'))
  expect(await refused()).toMatch(/^UNUSABLE/)
})

test('a stale lock is left to the process that is taking it over, and a lock is released only by its holder', async (context) => {
  notOnWindows(context, 'uses a regular file as the lock')
  const [first, lock, stale] = [await openDataDirectory(path, defaults), join(path, 'lock'), `${process.pid}-0`]
  await rename(lock, `${lock}.${stale}`)
  await symlink(stale, lock)
  expect(await refused()).toMatch(/^IN_USE/)
  await first.close()
  expect(await readlink(lock)).toBe(stale)
})

test('the directory that remove-node creates for a lost node is private', async (context) => {
  notOnWindows(context, 'has no file modes')
  await retireDirectory(path)
  expect([path, join(path, 'removed')].map((each) => statSync(each).mode & 0o777)).toEqual([0o700, 0o600])
})

test('a removed member stays rejected as removed after its log is deleted, and no other node gets its directory', async () => {
  const first = await openDataDirectory(path, defaults)
  await first.storageIdentity.write(new Map([['a', first.storageIdentity.directory]]))
  await first.markRemoved()
  await first.close()
  await rm(first.logPath, { recursive: true })
  expect(await readFile(join(path, 'removed'), 'utf8')).toBe('')
  expect(await refused()).toMatch(/^REMOVED/)
  expect(await refused({ ...defaults, id: 'e' })).toMatch(/^OTHER_NODE/)
})
