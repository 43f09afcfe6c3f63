/** The private copy of the files outside a node's disk behaves like the real files, and changes none of them. */
import fs from 'node:fs'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { OutsideFiles } from '#minikv-checks/harness/outside-files.node'
import { currentProcess } from '#sim/host-process.node'
import { onlyOnLinux } from '../../harness/windows.ts'
import { makeRandomCalls } from '../../sim/random-file-calls.ts'
import { inProcess } from '../../sim/single-run.ts'
import { application } from '../../sim/support.ts'

const SEEDS = Number(process.env.DISK_SEEDS ?? 40)

/** Runs `program` in a process that has the guard, and requires that nothing in `folder` changes. */
async function guarded<T>(folder: string, program: () => Promise<T>): Promise<T | undefined> {
  const stateOf = (name: string) => {
    const { mode, size, mtimeMs, ctimeMs } = fs.lstatSync(join(folder, name))
    return { name, mode, size, mtimeMs, ctimeMs }
  }
  const state = () => ['.', ...fs.readdirSync(folder, { recursive: true, encoding: 'utf8' })].map(stateOf)
  const before = state()
  const disk = join(folder, 'disk')
  let result: T | undefined
  const main = async () => {
    const host = currentProcess.getStore() ?? expect.unreachable()
    host.files &&= new OutsideFiles(disk).wrap(host, host.files)
    result = await program()
  }
  await inProcess(main, { disk })
  expect(state(), 'the real files').toEqual(before)
  return result
}

test('random calls on existing files, folders and links have the same results as in Node', {
  tags: 'exhaustive',
}, async (context) => {
  onlyOnLinux(context, 'has these error codes')
  const parent = application({})
  for (let seed = 0; seed < SEEDS; seed++) {
    const at = (name: string) => join(parent, String(seed), name)
    fs.mkdirSync(at('d/e'), { recursive: true })
    for (const name of ['a', 'd/a', 'target']) fs.writeFileSync(at(name), `the text of ${name}`)
    fs.symlinkSync(seed % 2 === 0 ? at('target') : 'target', at('b'))
  }
  const makeCalls = async () => {
    const lines: string[] = []
    for (let seed = 0; seed < SEEDS; seed++) lines.push(...(await makeRandomCalls(parent, seed)))
    return lines
  }
  const inCopy = await guarded(parent, makeCalls)
  expect(inCopy).toEqual(await makeCalls())
})

const PROGRAMS: Readonly<Record<string, (at: (name: string) => string) => Promise<unknown>>> = {
  async 'changes attributes through a handle for reading'(at) {
    const handle = await fs.promises.open(at('d/file'))
    await handle.chmod(0o600)
    fs.futimesSync(handle.fd, 1, 2)
    await handle.close()
    const { mode, mtimeMs } = fs.statSync(at('d/file'))
    return [mode, mtimeMs]
  },
  async "changes attributes of its disk's parent"(at) {
    const handle = await fs.promises.open(at('.'), 'rs')
    await handle.chmod(0o700)
    fs.futimesSync(handle.fd, 1, 2)
    return handle.close()
  },
  'creates a temporary folder beside its disk': async (at) => fs.existsSync(fs.mkdtempSync(at('disk'))),
  'only reads': async (at) => [fs.readFileSync(at('d/file')), await text(fs.createReadStream(at('d/file')))],
  async 'inspects files after it has opened one for reading'(at) {
    fs.closeSync(fs.openSync(at('d/file'), 'r'))
    const denied = await fs.promises.access(at('d/file'), fs.constants.X_OK).catch(({ code }) => code)
    const names = fs.readdirSync(at('.'), { recursive: true }).sort()
    return [denied, names, fs.statSync('/dev/null').isCharacterDevice(), fs.readFileSync(at('d/file'))]
  },
  async 'writes through a link to a folder'(at) {
    fs.appendFileSync(at('link/file'), '!')
    const paths = [fs.readlinkSync(at('link')), fs.realpathSync(at('link/file'))]
    return [paths, fs.lstatSync(at('link')).isSymbolicLink(), fs.readFileSync(at('d/file'), 'utf8')]
  },
  async 'inspects a linked folder after a write'(at) {
    fs.writeFileSync(at('new'), '')
    const ends = ['/', '/.', '//']
    const target = await fs.promises.readlink(at('link/')).catch(({ code }) => code)
    return [target, ends.map((end) => fs.lstatSync(at('link') + end).isDirectory())]
  },
  async 'reads what it has created in unusual ways'(at) {
    fs.writeFileSync(at('new'), 'text')
    const handle = await fs.promises.open(at('new'))
    const streamed = await text(handle.readableWebStream())
    await handle.close()
    const missing = await fs.promises.statfs(at('missing')).catch(({ code }) => code)
    return [streamed, missing, fs.statfsSync(at('new')).type, (await fs.openAsBlob(at('new'))).size]
  },
  async 'reads a file of /proc after a write'(at) {
    fs.writeFileSync(at('new'), '')
    return fs.readFileSync('/proc/version', 'utf8')
  },
  async 'appends to a file of 8 GiB'(at) {
    const handle = await fs.promises.open(at('large'), 'a+')
    await handle.write('line')
    const { buffer } = await handle.read(Buffer.alloc(6, 1), 0, 6, 2 ** 33 - 2)
    await handle.close()
    return [buffer, fs.statSync(at('large')).size]
  },
}

test.for(['../other', '../other/deep/file', 'missing', '.', 'link'])(
  'after a write, a recursive listing with a link to %s is the same as in Node',
  async (target, context) => {
    onlyOnLinux(context, 'follows 40 links in a path')
    const folder = application({ 'd/file': '', 'other/deep/file': '' })
    const listed = join(folder, 'd')
    fs.symlinkSync(target, join(listed, 'link'))
    const list = async () => {
      fs.writeFileSync(join(listed, 'new'), '')
      const entries = await fs.promises.readdir(listed, { recursive: true, withFileTypes: true })
      const names = [
        fs.readdirSync(listed, { recursive: true }),
        await fs.promises.readdir(listed, { recursive: true }),
      ]
      return [...names, entries.map(({ name }) => name)].map((each) => each.sort())
    }
    expect(await guarded(folder, list)).toEqual(await list())
  },
)

test.for(Object.entries(PROGRAMS))(
  'a program that %s gets the same results as in Node',
  async ([, program], context) => {
    onlyOnLinux(context, 'has /proc, these permissions and sparse files')
    const folder = application({ 'd/file': 'text', large: '' })
    const at = (name: string) => join(folder, name)
    fs.symlinkSync('d', at('link'), 'junction')
    fs.truncateSync(at('large'), 2 ** 33)
    const inCopy = await guarded(folder, () => program(at))
    expect(inCopy).toEqual(await program(at))
  },
)
