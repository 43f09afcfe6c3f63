/**
 * Chapter 2 demo: one value in three formats, a rolling upgrade in which old and new programs rewrite each other's
 * messages, malicious input, and a log file after a power failure and after a bit flip.
 */
import { sleep } from '#message-passing/clock'
import { Random } from '#message-passing/random'
import type { Codec, SpanningCodec } from '#serialization/codec/codec'
import { explain } from '#serialization/codec/decoded'
import { compact } from '#serialization/compact'
import { compile, readSource } from '#serialization/compile/compile'
import { compareVersions, explainChange } from '#serialization/evolution'
import { json } from '#serialization/json/json'
import { protobuf } from '#serialization/protobuf'
import { encodeRecord, type LogEnd, readRecords } from '#serialization/record'
import { bytes, type Infer, literal, map, optional, string, struct, u32, u53 } from '#serialization/schema'
import { Writer } from '#serialization/writer'
import { runIfMain } from '../commands/run-if-main.ts'
import { BadFlag, type DemoContext, heading, wholeNumber } from '../demo-context.ts'
import { legend, printRow, suggest } from '../demo-scenes.ts'

/** Command-line flags, with their defaults in parentheses. */
export const flags = {
  cut: 'offset at which the power cut truncates the log file in part 4 (default: random, in the last record)',
  flip: 'offset of the byte in that file in which a bit flips (default: random, before the last record)',
} as const

/** Runs each part of the demo in order. */
export async function demo(context: DemoContext): Promise<void> {
  const log = damagedLog(context, new Random(context.seed)) // first, because it validates the flags
  await threeFormats(context)
  await rollingUpgrade(context)
  await hostileBytes(context)
  await logFile(context, log)
  await generatedCode(context)
  suggest(context, '02-serialization', {
    'npm run chapter 2 -- --cut 59': 'truncate the log at another offset',
    'npm run chapter 2 -- --flip 0': 'flip a bit in the length of a record',
  })
}

/** The pause between parts, which leaves time to read the output. */
const READING_MS = 1_200

/** Pauses, then prints the heading of the next part. */
async function next(context: DemoContext, title: string): Promise<void> {
  await sleep(context.clock, READING_MS)
  heading(context, title)
}

const Command = struct({
  operation: literal('get', 'put', 'delete'),
  key: string,
  value: bytes,
  session: u53,
  labels: map(string, u32),
})

const command: Infer<typeof Command> = {
  operation: 'put',
  key: 'city',
  value: new TextEncoder().encode('Zürich'),
  session: 9_007_199_254_740_991,
  labels: new Map([['hot', 1]]),
}

/** Derives the JSON, compact and Protobuf encodings from one schema. */
async function threeFormats(context: DemoContext): Promise<void> {
  await next(context, '1. One value, three formats')
  legend(
    context,
    'The value is a command that sets the key city to the bytes of "Zürich".',
    'JSON writes bytes in base64. The other two formats are binary, and are shown in',
    'hex, two digits for each byte. compact is this chapter’s own format.',
    'Protobuf starts each field with a tag, which holds its number and type.',
  )
  const text = json(Command).encode(command)
  const row = (name: string, inProtobuf = '', inCompact = '') =>
    context.print(`   ${name.padEnd(12)}${inProtobuf.padEnd(31)}${inCompact}`)
  context.print(`   JSON, ${text.length} bytes`)
  for (const line of new TextDecoder().decode(text).match(/.{1,70}[,}]|.{1,70}/g) ?? []) context.print(`   ${line}`)
  context.print('')
  const [tagged, untagged] = [protobuf(Command), compact(Command)]
  row('field', `Protobuf, ${tagged.encode(command).length} bytes`, `compact, ${untagged.encode(command).length} bytes`)
  for (const name of Object.keys(command)) row(name, fieldsOf(tagged).get(name), fieldsOf(untagged).get(name))
}

/** Encodes the command, and returns the bytes of each field in hex. */
function fieldsOf(codec: SpanningCodec<Infer<typeof Command>>): ReadonlyMap<string, string> {
  const encoded = codec.encode(command)
  const starts = new Map<string, number>()
  codec.decode(encoded, ({ path, from }) => {
    if (path in command) starts.set(path, Math.min(from, starts.get(path) ?? from))
  })
  const fields = [...starts].toSorted(([, a], [, b]) => a - b)
  return new Map(fields.map(([name, from], index) => [name, hex(encoded.subarray(from, fields[index + 1]?.[1]))]))
}

const Task = struct({ title: string, done: u32 })
const TaskWithOwner = struct({ title: string, done: u32, owner: optional(string) })

/** An old program reads a message from a new program, modifies it, and writes it back. */
async function rollingUpgrade(context: DemoContext): Promise<void> {
  await next(context, '2. A rolling upgrade: an old program updates a message from a new one')
  legend(
    context,
    'The new program adds the field owner to a task, and sets it to Grace.',
    'The old program reads the task, marks it as done, and writes it back.',
  )
  const formats: readonly (readonly [string, Codec<Infer<typeof Task>>, Codec<Infer<typeof TaskWithOwner>>])[] = [
    ['JSON', json(Task), json(TaskWithOwner)],
    ['compact', compact(Task), compact(TaskWithOwner)],
    ['Protobuf', protobuf(Task), protobuf(TaskWithOwner)],
  ]
  for (const [name, old, current] of formats) {
    await sleep(context.clock, READING_MS / 3)
    const written = current.encode({ title: 'ship it', done: 0, owner: 'Grace' })
    const read = old.decode(written)
    if (!read.ok) {
      printRow(context, `   ${name.padEnd(10)}`, `the old program rejects it: ${explain(read.error)}`)
      continue
    }
    const back = current.decode(old.encode({ ...read.value, done: 1 }))
    printRow(context, `   ${name.padEnd(10)}`, back.ok ? describeOwner(back.value) : explain(back.error))
  }
  context.print('')
  context.print('Comparing the two schemas predicts the result for Protobuf:')
  for (const change of compareVersions(Task, TaskWithOwner)) printRow(context, '   - ', explainChange(change))
}

function describeOwner({ owner }: Infer<typeof TaskWithOwner>): string {
  return owner === undefined ? 'written back, and the owner is lost' : `written back, and the owner is still ${owner}`
}

/** Decodes malicious and corrupted input. */
async function hostileBytes(context: DemoContext): Promise<void> {
  await next(context, '3. Damaged and hostile bytes')
  legend(context, 'Each input is followed by the decoder’s error. An offset counts bytes from 0.')
  const attacks: readonly (readonly [string, Codec<unknown>, Uint8Array])[] = [
    ['6 bytes that claim a 4 GB key', compact(Command), unhex('01ffffffff0f')],
    ['a duplicate field (valid Protobuf, but our decoder is stricter)', protobuf(Command), unhex('120161120162')],
    ['invalid UTF-8', protobuf(Command), unhex('1202c328')],
    ['an integer above 2^53', json(Command), ascii('{"session":9007199254740993}')],
    ['a duplicate name', json(Command), ascii('{"key":"mine","key":"yours"}')],
    ['a deeply nested unknown field', json(Command), ascii(`{"new":${'['.repeat(1_000)}`)],
  ]
  for (const [what, codec, attack] of attacks) {
    const result = codec.decode(attack)
    context.print(`   ${what}`)
    printRow(context, '      ', result.ok ? 'accepted' : explain(result.error))
  }
}

interface DamagedLog {
  readonly file: Uint8Array
  /** The offset at which the power failure truncates the file. */
  readonly cut: number
  /** The offset of the byte in which a bit flips. */
  readonly flip: number
}

function damagedLog(context: DemoContext, random: Random): DamagedLog {
  const codec = compile(Command)
  const records = [1, 2, 3, 4].map((session) => encodeRecord(codec.encode({ ...command, session })))
  const file = joined(records)
  const last = file.length - (records.at(-1)?.length ?? 0)
  const cut = place(context, 'cut', random.integer(last + 1, file.length - 1), file.length)
  return { file, cut, flip: place(context, 'flip', random.integer(0, last - 1), file.length - 1) }
}

/** Shows, for a log like chapter 5's, which damage a crash can cause and which it cannot. */
async function logFile(context: DemoContext, { file, cut, flip }: DamagedLog): Promise<void> {
  await next(context, '4. A log file, a power cut, and a flipped bit')
  legend(
    context,
    'Positions are byte offsets. A torn record is an incomplete last write, which a',
    'crash can cause. Any other damage is corruption.',
  )
  printRow(context, '   undamaged              ', summaryOf(file))
  printRow(context, `   truncated at ${String(cut).padEnd(10)}`, summaryOf(file.subarray(0, cut)))
  const damaged = file.slice()
  damaged[flip] = (damaged[flip] ?? 0) ^ 0b100
  printRow(context, `   bit flipped at ${String(flip).padEnd(8)}`, summaryOf(damaged))
}

function summaryOf(file: Uint8Array): string {
  const { records, end } = readRecords(file)
  const whole = records.length === 1 ? '1 record is intact' : `${records.length} records are intact`
  return `${whole}\n${ending(end)}`
}

function ending(end: LogEnd): string {
  switch (end.kind) {
    case 'clean':
      return 'nothing is missing'
    case 'torn':
      return `torn at ${end.offset} (${end.reason}): truncate and continue`
    case 'corrupt':
      return `CORRUPT at ${end.offset} (${end.reason}): refuse to start`
  }
}

/** Prints the decoder that is generated from a schema. */
async function generatedCode(context: DemoContext): Promise<void> {
  await next(context, '5. The generated decoder for a task')
  legend(
    context,
    'A schema can be compiled to code. This function reads the old program’s task',
    'in the compact format. A varint is an integer that takes fewer bytes if it is small.',
  )
  for (const line of readSource(Task).split('\n')) context.print(`   ${line}`)
}

function place(context: DemoContext, flag: string, otherwise: number, max: number): number {
  const at = wholeNumber(context.options, flag, otherwise)
  if (at > max) throw new BadFlag(`--${flag} takes an offset in the file, from 0 to ${max}, not ${at}`)
  return at
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const file = new Writer()
  for (const part of parts) file.raw(part)
  return file.finish()
}

function hex(encoded: Uint8Array): string {
  return [...encoded].map((byte) => byte.toString(16).padStart(2, '0')).join(' ')
}

function unhex(text: string): Uint8Array {
  return Uint8Array.from(text.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16))
}

function ascii(text: string): Uint8Array {
  return new TextEncoder().encode(text)
}

runIfMain(2, import.meta.url)
