/** The direct checks of `record.ts`. They demand exact bytes, so that our solution can read the reader's data. */

import { isDeepStrictEqual } from 'node:util'
import { crc32 } from 'node:zlib'
import type * as Records from '#minikv/record'
import { type Contract, contractsOf, type Demand, type Mistake } from '#minikv-checks/contracts/contract'
import { product, range } from '#minikv-checks/contracts/inputs'
import { type Probe, show, type Text } from '#minikv-checks/contracts/probe.node'
import { PROBED_VERSION } from '#minikv-checks/contracts/program.node'
import { betweenCalls } from '#minikv-checks/contracts/shared-state.node'
import { countOf, spanOf } from '#minikv-checks/contracts/wording'

const HEADER_BYTES = 13
const LARGE_VALUE = 'x'.repeat(70_000)
const VALUES: readonly unknown[] = [7, { key: 'é€\0' }, null, LARGE_VALUE]
const PAIR: readonly unknown[] = [10, ['é']]
const WITH_VERSION = `in this check, format.ts exports VERSION = ${PROBED_VERSION}`
/** More than the call stack has room for, with one call for each record. */
const MANY_RECORDS = 12_000
/** Likewise with one call for each zero, and few enough for a solution that takes quadratic time. */
const MANY_ZEROS = 20_000
/** The fields of a record, each with its first byte. */
const FIELDS = [
  { start: 0, name: 'the version' },
  { start: 1, name: "the payload's length in bytes" },
  { start: 5, name: "the payload's CRC-32" },
  { start: 9, name: "the CRC-32 of the header's first nine bytes" },
  { start: HEADER_BYTES, name: 'the payload' },
] as const

const IGNORES_OFFSET: Mistake = {
  fault: 'The input is a slice of a larger buffer, and your code read outside it.',
  reason:
    "Node cuts small buffers from a shared pool, and subarray shares its parent's memory, so the server would decode unrelated bytes.",
}
const READ_THE_SLICE =
  'read only the slice, as in new DataView(bytes.buffer, bytes.byteOffset, bytes.length). Your result is right for the same bytes in a buffer of their own'

type Decoded = ReturnType<typeof Records.decodeRecords>

const contract = contractsOf<typeof Records>('record.ts')

function recordOf(value: unknown, version = PROBED_VERSION): Buffer {
  const payload = Buffer.from(JSON.stringify(value))
  const record = Buffer.concat([Buffer.alloc(HEADER_BYTES, version), payload])
  record.writeUInt32BE(payload.length, 1)
  record.writeUInt32BE(crc32(payload), 5)
  record.writeUInt32BE(crc32(record.subarray(0, 9)), 9)
  return record
}

function logOf(values: readonly unknown[]): Buffer {
  return Buffer.concat(values.map((value) => recordOf(value)))
}

function checkEncoding(probe: Probe, module: typeof Records, demand: Demand, value: unknown): void {
  const expected = recordOf(value)
  const input = () =>
    `the value ${show(value)}, whose JSON has ${countOf(JSON.stringify(value).length, 'character')} and ${countOf(expected.length - HEADER_BYTES, 'byte')} in UTF-8; ${WITH_VERSION}`
  const showSize = (result: unknown) => (Buffer.isBuffer(result) ? countOf(result.length, 'byte') : show(result))
  const bytes = probe.call('encodeRecord', input, () => module.encodeRecord(value), showSize)
  demand(Buffer.isBuffer(bytes), `return a Buffer of ${expected.length} bytes`)
  for (const [at, { start, name }] of FIELDS.entries()) {
    const fieldOf = (record: Buffer = Buffer.alloc(0)) => record.subarray(start, FIELDS[at + 1]?.start)
    const hexOf = (record?: Buffer) =>
      fieldOf(record)
        .toString('hex', 0, 24)
        .replace(/..(?!$)/g, '$& ')
    demand(
      fieldOf(bytes).equals(fieldOf(expected)),
      () => `return ${expected.length} bytes, with ${name} at offset ${start}: ${hexOf(expected)}`,
      () => `at offset ${start}, they have ${hexOf(bytes)} (in hexadecimal)`,
    )
  }
}

/** Feeds bytes to one of the two decoding functions. */
class Decoder {
  readonly #probe: Probe
  readonly #module: typeof Records
  readonly #name: 'decodeRecords' | 'recoverRecords'
  readonly #pair =
    `a log with two records, of the values ${PAIR.map((value) => `${show(value)} (${recordOf(value).length} bytes)`).join(' and ')}`

  constructor(probe: Probe, module: typeof Records, name: 'decodeRecords' | 'recoverRecords') {
    this.#probe = probe
    this.#module = module
    this.#name = name
  }

  /** Demands these values, whose records have `length` bytes. */
  expectValues(demand: Demand, input: Text, bytes: Buffer, records: readonly unknown[]): void {
    const { length } = logOf(records)
    const isRight = (result?: Decoded) => isDeepStrictEqual(result?.records, records) && result?.length === length
    if (isRight(this.#decode(input, bytes))) return
    if (isRight(this.#decodeCopy(bytes))) demand(false, READ_THE_SLICE, undefined, IGNORES_OFFSET)
    demand(false, () => {
      const zeros =
        this.#name === 'recoverRecords' && bytes.at(-1) === 0
          ? '. All zeros at the end stand for bytes that were never written, even those within a record'
          : ''
      const tail =
        length < bytes.length ? `, and ignore the incomplete tail of ${countOf(bytes.length - length, 'byte')}` : ''
      return `return ${show({ records, length })}${tail}${zeros}`
    })
  }

  /** Demands an exception. `why` says what is wrong with the bytes. */
  expectError(demand: Demand, input: string, bytes: Buffer, why: string): void {
    this.#probe.begin(this.#name, input)
    let result: unknown
    try {
      result = this.#module[this.#name](bytes)
    } catch {
      return
    }
    demand(false, `throw an error, because ${why}`, `it returned ${show(result)}`)
  }

  /** An exception is a wrong answer like any other here, so the clause's reason fits it. */
  #decode(input: Text, bytes: Buffer): Decoded | undefined {
    this.#probe.begin(this.#name, input)
    try {
      const result = this.#module[this.#name](bytes)
      this.#probe.note(() => `it returned ${show(result)}`)
      return result
    } catch (error) {
      this.#probe.noteThrown(error)
      return undefined
    }
  }

  /** Decodes a copy that fills its `ArrayBuffer`. A small `Buffer` is usually a slice of Node's pool. */
  #decodeCopy(bytes: Buffer): Decoded | undefined {
    if (bytes.length === bytes.buffer.byteLength) return undefined
    try {
      return this.#module[this.#name](Buffer.from(new Uint8Array(bytes).buffer))
    } catch {
      return undefined // the first attempt's result is reported
    }
  }

  tryLongLog(demand: Demand): void {
    const record = recordOf(7)
    const bytes = Buffer.alloc(MANY_RECORDS * record.length, record)
    const result = this.#decode(`a log of ${MANY_RECORDS} intact records`, bytes)
    demand(
      result?.records?.length === MANY_RECORDS && result.length === bytes.length,
      `return all ${MANY_RECORDS} values, and the length ${bytes.length}. A log can have any length, so use a loop, without recursion or a limit`,
    )
  }

  tryPrefixes(demand: Demand, zeros: number): void {
    const whole = logOf(PAIR)
    for (const length of range(0, whole.length)) {
      const complete = PAIR.filter((_, at) => logOf(PAIR.slice(0, at + 1)).length <= length)
      const bytes = Buffer.concat([whole.subarray(0, length), Buffer.alloc(zeros)])
      this.expectValues(
        demand,
        `the first ${countOf(length, 'byte')} of ${this.#pair}${andZeros(zeros)}`,
        bytes,
        complete,
      )
    }
  }

  tryDamage(demand: Demand, zeros: number): void {
    const whole = logOf(PAIR)
    for (const [at, byte] of whole.entries()) {
      const bytes = Buffer.concat([whole, Buffer.alloc(zeros)])
      bytes[at] = at === 0 ? 0 : byte ^ 1
      const firstLength = recordOf(PAIR[0]).length
      const offset = at < firstLength ? at : at - firstLength
      const field = `the ${at < firstLength ? 'first' : 'last'} record (${FIELDS.findLast(({ start }) => start <= offset)?.name})`
      const why = `${offset < HEADER_BYTES ? 'the header' : 'the payload'} is complete, and no longer matches its CRC-32. ${
        this.#name === 'recoverRecords'
          ? 'A torn write cannot cause that, so it must not be caught or cut off'
          : 'Both checksums count, and that of the header comes before any use of the length'
      }`
      this.expectError(
        demand,
        `${this.#pair}${andZeros(zeros)}. Byte ${at}, in ${field}, has changed from ${byte} to ${bytes[at]}`,
        bytes,
        why,
      )
    }
  }

  /** The last byte stays intact, so that no run of zeros can be part of a torn tail. */
  tryZeroedRuns(demand: Demand): void {
    const whole = logOf(PAIR)
    const last = whole.length - 1
    const lengths = [1, 4, HEADER_BYTES, recordOf(PAIR[0]).length, last]
    for (const [length, start] of product(lengths, range(0, last))) {
      if (start + length > last) continue
      const bytes = Buffer.from(whole).fill(0, start, start + length)
      if (bytes.equals(whole)) continue
      this.expectError(
        demand,
        `${this.#pair}. Zeros have replaced ${spanOf(start, start + length - 1, 'byte', 'bytes')}`,
        bytes,
        'other bytes follow those zeros, so they are damage, and not the end of the log',
      )
    }
  }
}

function andZeros(count: number): string {
  return count === 0 ? '' : `, and then ${count} zeros`
}

/** The checks of the format, of damage and of torn writes. */
export const RECORD_CONTRACTS: readonly Contract[] = [
  contract('2a.2', (probe, module, { exactBytes, decodes, noticesDamage, versions }) => {
    for (const value of VALUES) checkEncoding(probe, module, exactBytes, value)
    probe.begin('encodeRecord', "the value 'first', and then 'other', before the first record has been written")
    const [first] = ['first', 'other'].map((value) => module.encodeRecord(value))
    betweenCalls(exactBytes)(
      first?.equals(recordOf('first')) === true,
      'return a new Buffer each time',
      "the first call's bytes changed during the second call",
    )
    const decoder = new Decoder(probe, module, 'decodeRecords')
    for (const value of VALUES)
      decoder.expectValues(
        decodes,
        `one intact record, of the value ${show(value)}; ${WITH_VERSION}`,
        recordOf(value),
        [value],
      )
    decoder.tryPrefixes(decodes, 0)
    decoder.tryDamage(noticesDamage, 0)
    decoder.tryZeroedRuns(noticesDamage)
    for (const version of [...range(0, PROBED_VERSION + 1), 255]) {
      const input = `an intact record of version ${version}; ${WITH_VERSION}`
      if (version >= 1 && version <= PROBED_VERSION) decoder.expectValues(versions, input, recordOf(7, version), [7])
      else
        decoder.expectError(versions, input, recordOf(7, version), `only the versions 1 to ${PROBED_VERSION} are known`)
    }
    decoder.tryLongLog(decodes)
  }),

  contract('2b', async (probe, module, { dropsTail, noticesDamage }) => {
    const decoder = new Decoder(probe, module, 'recoverRecords')
    for (const zeros of [0, 2, HEADER_BYTES, 100]) decoder.tryPrefixes(dropsTail, zeros)
    for (const zeros of [0, 100]) decoder.tryDamage(noticesDamage, zeros)
    decoder.tryZeroedRuns(noticesDamage)
    decoder.expectValues(
      dropsTail,
      `two intact records${andZeros(MANY_ZEROS)}`,
      Buffer.concat([logOf(PAIR), Buffer.alloc(MANY_ZEROS)]),
      PAIR,
    )
    const torn = recordOf(LARGE_VALUE).subarray(0, -100)
    decoder.expectValues(
      dropsTail,
      `two intact records, the first ${torn.length} bytes of a third${andZeros(100)}`,
      Buffer.concat([logOf(PAIR), torn, Buffer.alloc(100)]),
      PAIR,
    )
    await probe.sleep(0) // so that slow code is not taken for an endless loop
    decoder.tryLongLog(dropsTail)
  }),
]
