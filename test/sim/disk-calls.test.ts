/** The functions of `node:fs` on a simulated disk, and what the timeline says about them. */
import fs from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, test } from 'vitest'
import { onlyOnLinux } from '../harness/windows.ts'
import { makeRandomCalls } from './random-file-calls.ts'
import { inProcess } from './single-run.ts'
import { application } from './support.ts'

const DISK = { disk: '/data' }
/** Node can be built without `Temporal`, and the first releases of Node 26 have no instants in `Stats`. */
const HAS_INSTANTS = 'Temporal' in globalThis && 'mtimeInstant' in fs.statSync(import.meta.filename)

test("calls in every style have the results and error codes of Linux's disk", async (context) => {
  onlyOnLinux(context, 'has these error codes')
  const callsIn = async (folder: string) => {
    const lines: string[] = []
    for (let seed = 0; seed < 8; seed++) lines.push(...(await makeRandomCalls(folder, seed)))
    return lines
  }
  const real = await callsIn(application({}))
  await inProcess(async () => expect(await callsIn('/data')).toEqual(real), DISK)
})

test("temporary folders, attributes and a handle's other methods have the results of Linux's disk", async (context) => {
  onlyOnLinux(context, 'has these permissions')
  const source = join(application({ lines: 'a\nb' }), 'lines')
  const callsIn = async (folder: string) => {
    const [first, second] = [fs.mkdtempSync(`${folder}/`), fs.mkdtempSync(`${folder}/`)]
    const path = join(first, 'x')
    const seen: unknown[] = [first === second, fs.statSync(path, { throwIfNoEntry: false })]
    fs.copyFileSync(source, path)
    const file = await fs.promises.open(path)
    await Promise.all([file.chmod(0o600), file.utimes(1, 2)])
    const stats = await file.stat()
    if (HAS_INSTANTS) seen.push(String(stats.mtimeInstant))
    seen.push(
      stats.mode,
      stats.mtimeMs,
      (await file.read({ length: 1 })).bytesRead,
      await fs.promises.readFile(file, 'utf8'),
    )
    for await (const line of file.readLines({ start: 0 })) seen.push(line)
    await file.close()
    await fs.promises.writeFile(path, ['c', 'd'])
    return [...seen, await file.stat().catch(({ code }) => code), fs.readFileSync(path, 'utf8')]
  }
  const real = await callsIn(application({}))
  await inProcess(async () => expect(await callsIn('/data')).toEqual(real), DISK)
})

test('rmdir rejects the option recursive in every style, as Node does', async () => {
  const callsIn = async (folder: string) => {
    const path = join(folder, 'a')
    fs.mkdirSync(join(path, 'b'), { recursive: true })
    for (const options of [{ recursive: true }, { recursive: false }]) {
      const error = expect.objectContaining({ code: 'ERR_INVALID_ARG_VALUE' })
      const rmdir = (call: typeof fs.rmdir | typeof fs.rmdirSync) => Reflect.apply(call, fs, [path, options, () => {}])
      expect(() => rmdir(fs.rmdirSync)).toThrow(error)
      expect(() => rmdir(fs.rmdir)).toThrow(error)
      await expect(rmdir(fs.promises.rmdir)).rejects.toThrow(error)
    }
    expect(fs.readdirSync(path)).toEqual(['b'])
  }
  await callsIn(application({}))
  await inProcess(() => callsIn('/data'), DISK)
})

test('preparing a disk in the setup function is not a fault that excuses an exit', async () => {
  const run = inProcess(
    () => process.exit(3),
    DISK,
    (sim) => sim.disk('a').write('log', ''),
  )
  await expect(run).rejects.toThrow('exited with code 3 before any fault')
})

test('the functions that are not simulated fail with ENOSYS, and permissions are not enforced', () =>
  inProcess(async () => {
    fs.writeFileSync('/data/x', '1', { mode: 0 })
    fs.appendFileSync('/data/x', '2')
    expect(fs.readFileSync('/data/x', 'utf8')).toBe('12')
    for (const call of [
      async () => fs.symlinkSync('x', '/data/y'),
      async () => fs.cpSync(import.meta.filename, '/data/y'),
      async () => fs.mkdtempDisposableSync('/data/'),
      ...('mkstempSync' in fs ? [async () => Object(fs).mkstempSync('/data/')] : []), // missing in early Node 26
      async () => fs.globSync('/data/*'),
      async () => fs.openAsBlob('/data/x'),
      async () => (await fs.promises.open('/data/x')).readableWebStream(),
      async () => fs.watchFile('/data/x', () => {}),
      async () => fs.promises.watch('/data'),
    ])
      await expect(call(), String(call)).rejects.toMatchObject({ code: 'ENOSYS' })
  }, DISK))

test('a disk hides the real folder, and leaves a path that only begins like it real', async () => {
  const disk = join(application({ 'data/real': '' }), 'data')
  await inProcess(
    () => {
      fs.writeFileSync(join(disk, 'list'), JSON.stringify(fs.readdirSync(disk)))
      fs.copyFileSync(join(disk, 'list'), `${disk}-copy`)
    },
    { disk },
  )
  expect([fs.readdirSync(disk), fs.readFileSync(`${disk}-copy`, 'utf8')]).toEqual([['real'], '[]'])
})

test('calls that overlap finish in any order, within 0.25 ms', () =>
  inProcess(async () => {
    const [names, finished, startMs] = [[...'abcdefgh'], Array.of<string>(), performance.now()]
    await Promise.all(names.map((name) => fs.promises.mkdir(`/data/${name}`).then(() => finished.push(name))))
    expect(finished).not.toEqual(names)
    expect(performance.now() - startMs).toSatisfy((ms) => ms > 0.15 && ms <= 0.25)
  }, DISK))

test('fsyncSync passes stalled syncs, and the timeline shows each sync, loss and damage', async () => {
  const write = () => {
    fs.writeFileSync('/data/log', 'ab', { flush: true })
    fs.fsyncSync(fs.openSync('/data', 'r'))
    fs.appendFileSync('/data/log', 'cde')
    fs.renameSync('/data/log', '/data/old')
    setInterval(() => {}, 60_000)
  }
  const timeline = await inProcess(write, DISK, (sim) => {
    sim.disk('a').delaySyncs(Infinity)
    sim.at(10, () => [sim.disk('a').powerFailure({ loseAll: true }), sim.disk('a').write('/data/log', 'x')])
  })
  expect(timeline.slice(1, 7).map((line) => line.replace(resolve('/data'), '/data'))).toMatchInlineSnapshot(`
    [
      "a has synced log (2 new bytes)",
      "a has synced the directory /data",
      "*** a loses power",
      "*** the disk of a loses the renaming of log to old",
      "*** the disk of a loses 3 unsynced bytes of log",
      "*** the disk of a has its file /data/log written by the test",
    ]
  `)
})
