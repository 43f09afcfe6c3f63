/** The direct checks of `record.ts`. They demand exact bytes, so that our solution can read the reader's data. */
import { isDeepStrictEqual } from 'node:util'
import { crc32 } from 'node:zlib'
import type * as Records from '#minikv/record'
import { type Contract, contractsOf, type Demand } from '#minikv-checks/contracts/contract'
import { range } from '#minikv-checks/contracts/inputs'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'
import { PROBED_VERSION } from '#minikv-checks/contracts/program.node'
import { describeThrown } from '#minikv-checks/harness/output-recorder.node'

const HEADER_BYTES = 13
const VALUES: readonly unknown[] = [7, { key: 'é€\0' }, null, 'x'.repeat(70_000)]
const PAIR: readonly unknown[] = [10, ['é']]
const WITH_VERSION = `this check sets VERSION to ${PROBED_VERSION}`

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

/** Shows the header's fields, and the start of the payload. */
function showRecord(bytes: unknown): string {
  if (!Buffer.isBuffer(bytes)) return show(bytes)
  const fields = [0, 1, 5, 9, HEADER_BYTES].map((start, at, starts) =>
    bytes.toString('hex', start, starts[at + 1] ?? 32),
  )
  return `${fields.join(' ')} (${bytes.length} bytes)`
}

/** Feeds bytes to one of the two decoding functions. */
class Decoder {
  readonly #probe: Probe
  readonly #module: typeof Records
  readonly #name: 'decodeRecords' | 'recoverRecords'
  readonly #pair =
    `the records of ${PAIR.map((value) => `${show(value)} (${recordOf(value).length} bytes)`).join(' and ')}`

  constructor(probe: Probe, module: typeof Records, name: 'decodeRecords' | 'recoverRecords') {
    this.#probe = probe
    this.#module = module
    this.#name = name
  }

  /** Demands these values, or without them an exception. */
  expect(demand: Demand, input: string, bytes: Buffer, values?: readonly unknown[]): void {
    let result: ReturnType<typeof Records.decodeRecords>
    this.#probe.begin(this.#name, input)
    try {
      result = this.#module[this.#name](bytes)
    } catch (error) {
      demand(values === undefined, () => `threw ${describeThrown(error)}`)
      return
    }
    demand(values !== undefined && isDeepStrictEqual(result?.records, values) && result.length === logOf(values).length)
  }

  tryPrefixes(demand: Demand, zeros: number): void {
    const whole = logOf(PAIR)
    for (const length of range(0, whole.length)) {
      const complete = PAIR.filter((_, at) => logOf(PAIR.slice(0, at + 1)).length <= length)
      const bytes = Buffer.concat([whole.subarray(0, length), Buffer.alloc(zeros)])
      this.expect(demand, `the first ${length} bytes of ${this.#pair}${andZeros(zeros)}`, bytes, complete)
    }
  }

  tryDamage(demand: Demand, zeros: number): void {
    const whole = logOf(PAIR)
    for (const [at, byte] of whole.entries()) {
      const bytes = Buffer.concat([whole, Buffer.alloc(zeros)])
      bytes[at] = at === 0 ? 0 : byte ^ 1
      this.expect(demand, `${this.#pair}${andZeros(zeros)}; byte ${at} has changed from ${byte} to ${bytes[at]}`, bytes)
    }
  }
}

function andZeros(count: number): string {
  return count === 0 ? '' : `, and then ${count} zeros`
}

/** The checks of the format, of damage and of torn writes. */
export const RECORD_CONTRACTS: readonly Contract[] = [
  contract('2a.2', (probe, module, { exactBytes, decodes, noticesDamage, versions }) => {
    for (const value of VALUES) {
      probe.begin('encodeRecord', `${show(value)}; ${WITH_VERSION}`)
      const [bytes, expected] = [module.encodeRecord(value), recordOf(value)]
      const isSame = Buffer.isBuffer(bytes) && bytes.equals(expected)
      exactBytes(isSame, () => `${showRecord(bytes)}, which should be\n${showRecord(expected)}`)
    }
    const decoder = new Decoder(probe, module, 'decodeRecords')
    for (const value of VALUES)
      decoder.expect(decodes, `the record of ${show(value)}; ${WITH_VERSION}`, recordOf(value), [value])
    decoder.tryPrefixes(decodes, 0)
    decoder.tryDamage(noticesDamage, 0)
    for (const version of [...range(0, PROBED_VERSION + 1), 255]) {
      const values = version >= 1 && version <= PROBED_VERSION ? [7] : undefined
      decoder.expect(versions, `an intact record of version ${version}; ${WITH_VERSION}`, recordOf(7, version), values)
    }
  }),

  contract('2b', (probe, module, { dropsTail, noticesDamage }) => {
    const decoder = new Decoder(probe, module, 'recoverRecords')
    for (const zeros of [0, 2, HEADER_BYTES, 100]) decoder.tryPrefixes(dropsTail, zeros)
    for (const zeros of [0, 100]) decoder.tryDamage(noticesDamage, zeros)
  }),
]
