/** The direct checks of `durable.ts` and `replace-file.ts`, on the simulated disk. */
import fs from 'node:fs'
import { join } from 'node:path'
import type * as Durable from '#minikv/durable'
import type * as Replace from '#minikv/replace-file'
import { type Contract, contractsOf, type Demand, type Demands } from '#minikv-checks/contracts/contract'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'
import { DIR } from '#minikv-checks/harness/program.node'
import { diskOf } from '#minikv-checks/single/disk-faults.node'

const FAULTS = { writes: 'the first write fails', syncs: 'the first sync fails' } as const
const [LOG, DRAFT] = ['data/log', 'data/draft']
/** Leaves a check enough time for a solution that syncs after every chunk. */
const SLOW_SYNC_MS = 35_000
const CHUNKS = ['one ', 'two ', 'three']
const PASS_ERROR_ON = 'reject with that error: await every step, and neither swallow the error nor try again'
const WRITE_ALL = 'write() may take only some of the bytes, whereas appendFile() and writeFile() take all'
const DRAFT_ADVICE: Readonly<Record<string, string>> = {
  none: 'write all chunks, and then sync the file before it resolves',
  older: "replace the older draft's whole contents",
  short: WRITE_ALL,
}
const DRAFT_SITUATIONS = {
  none: 'there is no draft yet',
  older: 'an older draft exists',
  short: 'the first write takes only one byte',
  ...FAULTS,
}

const durable = contractsOf<typeof Durable>('durable.ts')
const replace = contractsOf<typeof Replace>('replace-file.ts')

function contentsOf({ lab }: Probe, path: string): string | undefined {
  const { disk } = lab.program()
  return disk.files().includes(path) ? Buffer.from(disk.read(path)).toString() : undefined
}

/** Discards whatever is not synced, and returns what remains of a file. The process keeps running. */
function afterPowerFailure(probe: Probe, path: string): string | undefined {
  if (probe.lab.program().disk.pendingSyncs > 0) probe.note('a sync had begun, but was not awaited')
  diskOf(probe.lab).losePower(true)
  const contents = contentsOf(probe, path)
  probe.note(`after a power failure, the ${path === LOG ? 'file' : 'draft'} holds ${show(contents)}`)
  return contents
}

/** Makes the next write stop after one byte, without an error. */
function shortenNextWrite({ lab }: Probe): void {
  const disk = diskOf(lab)
  const { admitWrite } = disk
  disk.admitWrite = (_, length) => {
    disk.admitWrite = admitWrite
    return Math.min(1, length)
  }
}

/** The simulator numbers its descriptors consecutively, so those of a call lie between two of our own. */
function nextDescriptor(): number {
  const descriptor = fs.openSync(DIR, 'r')
  fs.closeSync(descriptor)
  return descriptor
}

function hasOpenFile(after: number): boolean {
  for (let descriptor = nextDescriptor() - 1; descriptor > after; descriptor--) {
    try {
      fs.fstatSync(descriptor)
      return true
    } catch (error) {
      if (Object(error).code !== 'EBADF') throw error
    }
  }
  return false
}

async function perform(
  probe: Probe,
  call: () => Promise<void>,
  fails: boolean,
  works: Demand,
  rejects: Demand,
): Promise<void> {
  const descriptor = nextDescriptor()
  const { state } = await probe.outcome(call)
  if (fails) rejects(state === 'rejected', PASS_ERROR_ON)
  else works(state === 'resolved', 'resolve, because the disk reports no failure here')
  rejects(
    !hasOpenFile(descriptor),
    'close every file that it opens, even if a step fails',
    'a file is still open',
    'Each snapshot would leak a file descriptor, until the node can accept no connection and open no file.',
  )
}

/** No clause forbids giving up on a slow sync with an error, but a promise that resolves must have waited for it. */
async function checkSlowSync(probe: Probe, name: string, demand: Demand, call: () => Promise<void>): Promise<void> {
  const { disk } = probe.lab.program()
  diskOf(probe.lab).syncDelayMs = SLOW_SYNC_MS
  probe.begin(name, `a disk on which a sync takes ${SLOW_SYNC_MS / 1_000} s`)
  const startMs = performance.now()
  const { state } = await probe.outcome(call)
  const hasWaited = disk.pendingSyncs === 0 || performance.now() - startMs >= SLOW_SYNC_MS
  demand(
    state === 'rejected' || hasWaited,
    'resolve only after the sync, however long that takes',
    'the sync had not finished',
  )
  await probe.sleep(disk.pendingSyncs === 0 ? 0 : SLOW_SYNC_MS)
}

async function checkPublishing(
  probe: Probe,
  publishDraft: typeof Replace.publishDraft,
  { atomic, announces, rejects }: Demands<'7a.2'>,
): Promise<void> {
  const { disk } = probe.lab.program()
  const [log, draft] = [join(DIR, LOG), join(DIR, DRAFT)]
  const syncsDirectories = process.platform !== 'win32'
  for (const situation of ['the disk works', 'the rename fails', ...(syncsDirectories ? [FAULTS.syncs] : [])]) {
    disk.write(LOG, 'old')
    disk.write(DRAFT, 'new')
    if (situation === 'the rename fails') fs.unlinkSync(draft)
    if (situation === FAULTS.syncs) disk.failSyncs(1)
    probe.begin('publishDraft', `a draft that holds 'new', and a file that holds 'old'; ${situation}`)
    const seen = new Set<string | undefined>()
    let [calls, isLate] = [0, false]
    const stop = probe.lab.afterEachEvent(() => {
      seen.add(contentsOf(probe, LOG))
      isLate ||= seen.has('new') && calls === 0 && disk.pendingSyncs > 0
    })
    const onRenamed = () => {
      probe.note('it called onRenamed')
      announces(
        ++calls === 1 && contentsOf(probe, LOG) === 'new',
        'call onRenamed once, and only after the rename has succeeded',
        `the file held ${show(contentsOf(probe, LOG))}`,
      )
    }
    await perform(probe, () => publishDraft(draft, log, onRenamed), situation !== 'the disk works', atomic, rejects)
    stop()
    for (const contents of seen.add(contentsOf(probe, LOG)))
      atomic(
        contents === 'old' || contents === 'new',
        'replace the file with a single rename, without deleting it or writing to it',
        `at one moment, the file was ${contents === undefined ? 'missing' : show(contents)}`,
      )
    announces(
      !isLate && calls === Number(seen.has('new')),
      'call onRenamed directly after the rename, before it syncs the directory',
      calls === 0 ? 'it never called onRenamed' : 'a sync began before that call',
    )
    if (situation === 'the disk works')
      atomic(
        (syncsDirectories ? afterPowerFailure : contentsOf)(probe, LOG) === 'new',
        "leave 'new' on the disk: await the rename, and then a sync of the directory that contains the file, because a rename changes the directory",
      )
  }
}

/** The checks of appending to a file, and of replacing one. */
export const FILE_CONTRACTS: readonly Contract[] = [
  durable('2b', async (probe, { appendDurably }, { survives, rejects }) => {
    const situations = { none: 'the disk works', short: 'the first write takes only one byte', ...FAULTS }
    for (const [fault, situation] of Object.entries(situations)) {
      probe.lab.program().disk.write(LOG, 'old ')
      const file = await fs.promises.open(join(DIR, LOG), 'a')
      const fails = fault === 'writes' || fault === 'syncs'
      if (fails) diskOf(probe.lab).failing[fault] = 1
      if (fault === 'short') shortenNextWrite(probe)
      probe.begin('appendDurably', `a file that holds 'old ', and the bytes 'new'; ${situation}`)
      const { state } = await probe.outcome(() => appendDurably(file, Buffer.from('new')))
      if (fails) rejects(state === 'rejected', PASS_ERROR_ON)
      else
        survives(
          state === 'resolved' && afterPowerFailure(probe, LOG) === 'old new',
          `leave 'old new' on the disk: ${fault === 'short' ? WRITE_ALL : 'await the write, then await a sync of the file, and only then resolve'}`,
        )
      rejects(
        file.fd >= 0,
        'leave the file open, because the log appends the next batch to it',
        'the file is closed',
        'The next append would fail on the closed file, and with it every write of that batch.',
      )
      await file.close()
    }
    const file = await fs.promises.open(join(DIR, LOG), 'a')
    await checkSlowSync(probe, 'appendDurably', survives, () => appendDurably(file, Buffer.from('new')))
  }),

  replace('7a.2', async (probe, { writeDraft, publishDraft }, demands) => {
    const { holdsChunks, lazily, rejects } = demands
    const { disk } = probe.lab.program()
    const draft = join(DIR, DRAFT)
    const expectPrivate = (when: string) => {
      const mode = fs.statSync(draft).mode & 0o777
      holdsChunks(
        mode === 0o600,
        'create the draft with the mode 0o600',
        `the draft's mode was 0o${mode.toString(8)} ${when}`,
        "The draft has all of the store's data, which other users of the machine could read.",
      )
    }
    function* chunks(): Generator<Buffer> {
      for (const [at, chunk] of CHUNKS.entries()) {
        const written = contentsOf(probe, DRAFT) ?? ''
        lazily(
          written.length >= at,
          'take one chunk at a time from the iterable, and await its write before it takes the next',
          `it took chunk ${at + 1} while the draft held ${show(written)}`,
        )
        if (at > 0) expectPrivate(`while it held ${show(written)}`)
        yield Buffer.from(chunk)
      }
    }

    disk.write(LOG, 'old')
    for (const [fault, situation] of Object.entries(DRAFT_SITUATIONS)) {
      const fails = fault === 'writes' || fault === 'syncs'
      if (fault === 'older') disk.write(DRAFT, 'a longer draft from before a crash')
      if (fault === 'short') shortenNextWrite(probe)
      if (fails) diskOf(probe.lab).failing[fault] = 1
      probe.begin('writeDraft', `the chunks ${show(CHUNKS)}; ${situation}`)
      await perform(
        probe,
        () => writeDraft(draft, fails ? [Buffer.from('one')] : chunks()),
        fails,
        holdsChunks,
        rejects,
      )
      if (fails) continue
      disk.write(LOG, 'old') // this syncs the directory: the draft's name need not be durable
      holdsChunks(
        afterPowerFailure(probe, DRAFT) === CHUNKS.join(''),
        `leave exactly ${show(CHUNKS.join(''))} on the disk: ${DRAFT_ADVICE[fault]}`,
      )
      expectPrivate('at the end')
    }

    await checkPublishing(probe, publishDraft, demands)
    await checkSlowSync(probe, 'writeDraft', holdsChunks, () => writeDraft(draft, [Buffer.from('new')]))
    await checkSlowSync(probe, 'publishDraft', demands.atomic, () => publishDraft(draft, join(DIR, LOG), () => {}))
  }),
]
