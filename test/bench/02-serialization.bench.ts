/** The benchmarks of chapter 2. */
import { avroAppends, avroCommands } from './02-serialization/avro.ts'
import { checksumCases } from './02-serialization/checksums.ts'
import { type Contender, casesOf } from './02-serialization/formats.ts'
import { jsonAppends, jsonCommands } from './02-serialization/json-texts.ts'
import { ownAppends, ownCommands, VIEWS } from './02-serialization/own.ts'
import { protobufAppends, protobufCommands } from './02-serialization/protobufs.ts'
import { selfDescribingAppends, selfDescribingCommands } from './02-serialization/self-describing.ts'
import type { Table } from './measure.ts'

const COMMAND = 'A command of 16 bytes of key and 64 of value'
const APPEND = 'An append message with 64 entries of 100 bytes'

export function tables(): readonly Table[] {
  const commands = [
    ...ownCommands(),
    ...protobufCommands(),
    ...avroCommands(),
    ...selfDescribingCommands(),
    ...jsonCommands(),
  ]
  const appends = [
    ...ownAppends(),
    ...protobufAppends(),
    ...avroAppends(),
    ...selfDescribingAppends(),
    ...jsonAppends(),
  ]
  const encoders = commands.filter(({ name }) => name !== VIEWS) // `views` changes nothing about encoding
  return [
    roundTripTable(COMMAND, commands, { unit: 'M/s', scale: 1, digits: 2 }),
    { title: `${COMMAND}, its length`, unit: 'bytes', digits: 0, cases: casesOf(encoders, 'length') },
    roundTripTable(APPEND, appends, { unit: 'thousand/s', scale: 1_000, digits: 1 }),
    checksumTable('Checksums of 4 KiB', 4_096),
    checksumTable('Checksums of 64 bytes', 64),
  ]
}

const COPIES =
  'avsc, JSON and our codecs without `views` copy byte arrays when they decode. The others return views of the input.'

interface Rate {
  readonly unit: string
  readonly scale: number
  readonly digits: number
}

function roundTripTable(message: string, contenders: readonly Contender[], { unit, scale, digits }: Rate): Table {
  const cases = casesOf(contenders, 'roundTrips', scale)
  return { title: `${message}, encoded and decoded`, note: COPIES, unit, digits, cases }
}

function checksumTable(title: string, length: number): Table {
  return { title, unit: 'MB/s', digits: 0, cases: checksumCases(length) }
}
