/** Checkpoint 7a.1: a single server replaces its log with a snapshot. */
import { awaitAim } from '#minikv-checks/cluster/aims.node'
import { type Check, simulated } from '#minikv-checks/harness/check'
import type { Client } from '#minikv-checks/harness/client.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { SERVER_ARGS } from '#minikv-checks/harness/program.node'
import { type Command, utf8 } from '#minikv-checks/harness/reply'
import { diskOf } from '#minikv-checks/single/disk-faults.node'
import { commands, Expectations } from '#minikv-checks/single/prompt.node'
import { expectEach, startServer } from '#minikv-checks/single/server.node'
import { aimAtSnapshot } from '#minikv-checks/snapshots/disk.node'
import { directoryBytes, noise, requireSmall, showSize } from '#minikv-checks/snapshots/sizes.node'

const SURVIVES = 'all data is there after a snapshot and a restart'
const REJECTS = 'the program rejects a --log-bytes that is not a positive integer'
const DEFAULT_LOG_BYTES_MAX = 8 * 1024 ** 2
const INVALID_VALUES: readonly string[] = ['lots', '0', '-5', '1.5', '10k', '']
/** Long enough for a snapshot in the background. */
export const QUIET_MS = 200

const ODD_WRITES: readonly Command[] = [
  ['SET', '__proto__', '1'],
  ['SET', '', 'the empty key'],
  ['SET', 'empty', ''],
  ['SET', '\xff\x00\r\n', '\x80\xfe\x00\r\n"\\'],
  ['SET', utf8('座席'), utf8('voilà🎭')],
  ['SET', 'zeros', '007'],
  ['SET', 'large', '9007199254740993'],
  ['INCR', 'large'],
]

/** Starts the server with `--log-bytes`. */
export function startWith(lab: Lab, logBytes: number): Promise<Client> {
  return startServer(lab, [...SERVER_ARGS, '--log-bytes', String(logBytes)])
}

/** Overwrites the key `filler`, and keeps the commands and their syncs out of the story. */
export async function overwrite(lab: Lab, count: number, length: number, expected?: Expectations): Promise<void> {
  const [client, disk] = [lab.connect(undefined, { isQuiet: true, isUnrecorded: true }), diskOf(lab)]
  const { note } = disk
  disk.note = (text) => text.startsWith('has synced') || note.call(disk, text)
  const writes = Array.from({ length: count }, (_, index) => ['SET', 'filler', noise(lab.calls.length + index, length)])
  await expectEach(lab, client, 'a write to a working disk succeeds', writes, expected)
  disk.note = note
  client.close()
}

/** Like `overwrite`, with a line in the story. */
async function fill(lab: Lab, count: number, length: number, expected?: Expectations): Promise<void> {
  await overwrite(lab, count, length, expected)
  const size = showSize(directoryBytes(lab))
  lab.note(`${count} × SET filler (${showSize(length)}): the directory holds ${size}`)
}

async function restart(lab: Lab, logBytes: number): Promise<Client> {
  await lab.sleep(QUIET_MS) // a crash during a snapshot is the next checkpoint's subject
  lab.program().kill()
  return startWith(lab, logBytes)
}

async function rejectValue(lab: Lab, value: string): Promise<void> {
  const program = lab.program()
  const life = await program.start([...SERVER_ARGS, '--log-bytes', value], { mayExit: true })
  const exit = await program.exited(1_000)
  const given = `It was started with --log-bytes "${value}".`
  if (exit === undefined || exit.code === 0) program.failWithExit(REJECTS, given)
  if (!life.stderr.includes('log-bytes') && (value === '' || !life.stderr.includes(value)))
    program.failWithExit(REJECTS, `${given} Standard error names neither the flag nor the value.`)
}

/** The checks of checkpoint 7a.1, the simplest first. */
export const COMPACTION_CHECKS: readonly Check[] = [
  simulated({
    name: 'overwriting one key does not fill the disk',
    isExhaustive: true,
    async run(lab) {
      const [length, batch] = [250_000, 20]
      await startServer(lab)
      for (let count = batch; count <= 8 * batch; count += batch) {
        await overwrite(lab, batch, length)
        const bytes = directoryBytes(lab)
        if (bytes < (count * length) / 2) return // the next check follows many snapshots, with a smaller log
        if (count % (2 * batch) === 0) lab.note(`after ${count} writes, the directory holds ${showSize(bytes)}`)
      }
      const contents = { keys: 1, dataBytes: length, logBytes: DEFAULT_LOG_BYTES_MAX }
      await requireSmall(lab, `After ${8 * batch} writes to one key`, contents)
    },
  }),
  simulated({
    name: '--log-bytes limits the log, and the data survives a restart',
    seeds: 3,
    isExhaustive: true,
    plan: (_, seed) => [10_000, 1, 2_500][(seed - 1) % 3] ?? 1,
    async run(lab, logBytes) {
      const expected = new Expectations()
      lab.note(`every start has --log-bytes ${logBytes}`)
      let client = await startWith(lab, logBytes)
      await expectEach(lab, client, SURVIVES, commands('SET seat Ada'), expected)
      for (let round = 0; round < 2; round++) {
        await expectEach(lab, client, SURVIVES, commands('INCR n'), expected)
        await fill(lab, 40, 4_000, expected)
        await requireSmall(lab, `With --log-bytes ${logBytes}`, { keys: 3, dataBytes: 4_020, logBytes })
        await expectEach(lab, client, SURVIVES, commands('INCR n'), expected)
        client = await restart(lab, logBytes)
        await expectEach(lab, client, SURVIVES, commands('GET seat', 'GET n', 'GET filler'), expected)
      }
    },
  }),
  simulated({
    name: 'a snapshot keeps unusual keys and values, and no deleted key',
    isExhaustive: true,
    async run(lab) {
      const expected = new Expectations()
      let client = await startWith(lab, 1_000)
      for (const writes of [[...ODD_WRITES, ['SET', 'gone', '1']], commands('DEL gone', 'INCR large')]) {
        await expectEach(lab, client, SURVIVES, writes, expected)
        const aim = aimAtSnapshot(lab, lab.program().name, 1, () => {}, { isQuiet: true })
        await fill(lab, 4, 2_000, expected)
        aim.stop()
        lab.aimsAt('a snapshot follows the writes', aim.hasStruck)
        client = await restart(lab, 1_000)
        const reads = [...ODD_WRITES.map(([, key = '']) => ['GET', key]), ['GET', 'gone']]
        await expectEach(lab, client, SURVIVES, reads, expected)
      }
    },
  }),
  simulated({
    name: 'a snapshot keeps over a thousand keys, and a value of 1,000,000 bytes',
    isExhaustive: true,
    async run(lab) {
      const [expected, logBytes] = [new Expectations(), 500_000]
      const writes = Array.from({ length: 1_100 }, (_, index) => ['SET', `key-${index}`, `${index}`])
      writes.push(['SET', 'large', noise('large', 1_000_000)])
      const sendAll = async (list: readonly Command[]) => {
        const client = lab.connect(undefined, { isQuiet: true, isUnrecorded: true, timeoutMs: 60_000 })
        for (const [index, reply] of (await client.pipeline(list)).entries())
          lab.expect(SURVIVES, list[index] ?? [], reply, expected.next(list[index] ?? []))
      }
      await startWith(lab, logBytes)
      const aim = aimAtSnapshot(lab, lab.program().name, 1, () => {}, { isQuiet: true })
      lab.note('1,100 keys get small values, and the key large gets 1,000,000 bytes')
      await sendAll(writes)
      await fill(lab, 2, 100, expected)
      aim.stop()
      lab.aimsAt('a snapshot follows the writes', aim.hasStruck)
      await restart(lab, logBytes)
      await sendAll(writes.map(([, key = '']) => ['GET', key]))
    },
  }),
  simulated({
    name: 'the write that fills the log is applied exactly once',
    isExhaustive: true,
    async run(lab) {
      const expected = new Expectations()
      let client = await startWith(lab, 100)
      for (const count of [1, 1, 2, 3, 5, 30]) {
        const writes = Array.from({ length: count }, () => ['INCR', 'n'])
        const aim = aimAtSnapshot(lab, lab.program().name, 1, () => {}, { isQuiet: true })
        for (const [index, reply] of (await client.pipeline(writes)).entries())
          lab.expect(SURVIVES, writes[index] ?? [], reply, expected.next(['INCR', 'n']))
        if (count >= 5) await awaitAim(lab, 'the last write causes a snapshot', () => aim.hasStruck, QUIET_MS)
        aim.stop()
        client = await restart(lab, 100)
        await expectEach(lab, client, SURVIVES, commands('GET n'), expected)
      }
    },
  }),
  simulated({
    name: 'the directory stays small although the program restarts often',
    isExhaustive: true,
    async run(lab) {
      const contents = { keys: 1, dataBytes: 4_006, logBytes: 50_000 }
      lab.note(`every start has --log-bytes ${contents.logBytes}`)
      await startWith(lab, contents.logBytes)
      for (let round = 0; round < 8; round++) {
        if (round > 0) await restart(lab, contents.logBytes)
        await fill(lab, 10, 4_000)
      }
      await requireSmall(lab, 'After 8 starts with 10 writes each', contents)
    },
  }),
  simulated({
    name: 'an invalid --log-bytes is an error',
    seeds: INVALID_VALUES.length,
    isExhaustive: true,
    plan: (_, seed) => INVALID_VALUES[(seed - 1) % INVALID_VALUES.length] ?? '',
    run: rejectValue,
  }),
  simulated({
    name: 'data larger than --log-bytes does not cause a snapshot per write',
    isExhaustive: true,
    isOptional: true,
    async run(lab) {
      const [count, disk] = [20, diskOf(lab)]
      const client = await startWith(lab, 10_000)
      await fill(lab, 2, 50_000)
      await lab.sleep(QUIET_MS)
      let written = 0
      const { admitWrite } = disk
      disk.admitWrite = (path, length) => {
        written += length
        return admitWrite.call(disk, path, length)
      }
      for (let sent = 0; sent < count; sent++) await client.send('INCR', 'n')
      if (written < (count / 4) * 50_000) return
      const seen = `${count} × INCR n wrote ${showSize(written)} to the disk, with --log-bytes 10000 and 50 KB of data.`
      lab.fail('only the bytes since the last snapshot count toward the next one', seen)
    },
  }),
  simulated({
    name: 'deleting the data shrinks the directory',
    isExhaustive: true,
    isOptional: true,
    async run(lab) {
      const contents = { keys: 0, dataBytes: 0, logBytes: 1_000 }
      const client = await startWith(lab, contents.logBytes)
      await fill(lab, 2, 100_000)
      await lab.sleep(QUIET_MS)
      await client.send('DEL', 'filler')
      await requireSmall(lab, 'After the only key was deleted', contents)
    },
  }),
]
