/** The direct check of `frames.ts`: every way to split a short stream. */

import type * as Framing from '#minikv/frames'
import { type Contract, contractsOf, type Demand } from '#minikv-checks/contracts/contract'
import { fieldsOf } from '#minikv-checks/contracts/fields.node'
import { product, range, subsets } from '#minikv-checks/contracts/inputs'
import { type Probe, show } from '#minikv-checks/contracts/probe.node'
import { betweenInstances, checkTwoInstances } from '#minikv-checks/contracts/shared-state.node'
import { countOf, listOf } from '#minikv-checks/contracts/wording'

const STREAM = 'a\r\n\n\xe9\rb\n'
/** What a parser asks for, in order: a line, or a number of bytes. */
const PARSERS: readonly (readonly ('line' | number)[])[] = [
  ['line', 'line', 'line', 'line'],
  ['line', 3, 0, 'line', 1],
  [4, 4, 0],
]
const CHUNK_BYTES = 2 ** 16
const CHUNKS = 48

/** Estimates the bytes in a field. */
function sizeOf(field: unknown): number {
  try {
    return typeof field === 'string' ? field.length : (Object(field).byteLength ?? JSON.stringify([field]).length)
  } catch {
    return 0 // a cycle or a bigint has no JSON
  }
}

async function checkLongStream(
  probe: Probe,
  Frames: typeof Framing.Frames,
  wholePieces: Demand,
  counts: Demand,
): Promise<void> {
  // On a busy connection, a chunk seldom ends where a piece does, so the buffer is never empty.
  const piece = `${'x'.repeat(CHUNK_BYTES - 1)}\n`
  const chunk = `${piece.slice(1)}x`
  for (const method of ['take', 'takeLine'] as const) {
    await probe.sleep(0) // so that slow code is not taken for an endless loop
    probe.begin(
      `Frames.${method}`,
      `${CHUNKS} chunks of ${CHUNK_BYTES} bytes. After each, ${method}() removes all but the last byte`,
    )
    const frames = new Frames()
    frames.push('x')
    for (let pushed = 1; pushed <= CHUNKS; pushed++) {
      frames.push(chunk)
      const taken = method === 'take' ? frames.take(CHUNK_BYTES) : frames.takeLine()
      wholePieces(
        taken === piece,
        `return the next ${CHUNK_BYTES} bytes`,
        () => `call ${pushed} returned ${show(taken)}`,
      )
    }
    const bytes = fieldsOf(frames).reduce((sum: number, field) => sum + sizeOf(field), 0)
    counts(
      bytes < CHUNKS * CHUNK_BYTES,
      'drop the bytes that were taken, even while some unread bytes remain',
      `the object's fields still hold about ${bytes} bytes, of which 1 is unread`,
      'A busy connection would keep every byte that it has ever received, until the server runs out of memory.',
    )
  }
}

/** The check of framing. */
export const FRAMES_CONTRACT: Contract = contractsOf<typeof Framing>('frames.ts')(
  '3a.3',
  async (probe, { Frames }, { anySplit, wholePieces, waits, counts }) => {
    const apart = betweenInstances(
      anySplit,
      "Each connection has its own Frames, so one client's bytes would end up in another's command.",
    )
    const input = "push('a'), takeLine(), push('b\\ncd'), takeLine(), take(1), length"
    checkTwoInstances(probe, 'Frames.push', input, apart, function* () {
      const frames = new Frames()
      yield void frames.push('a')
      yield frames.takeLine()
      yield void frames.push('b\ncd')
      yield frames.takeLine()
      yield frames.take(1)
      yield frames.length
    })
    for (const [cuts, parser] of product(subsets(range(1, STREAM.length - 1)), PARSERS)) {
      const chunks = [0, ...cuts].map((start, at) => STREAM.slice(start, cuts[at]))
      probe.begin(
        'Frames.push',
        () =>
          `a stream that arrives as ${countOf(chunks.length, 'chunk')}, ${listOf(chunks.map(show))}, and the calls below`,
      )
      const [frames, wanted] = [new Frames(), [...parser]]
      let unread = ''
      const checkLength = (demand = counts) =>
        demand(
          frames.length === unread.length,
          () =>
            `have length ${unread.length}, because it should still hold ${show(unread)}, at one byte for each character`,
          () => `length is ${show(frames.length)}`,
        )
      for (const chunk of chunks) {
        probe.name = 'Frames.push'
        probe.note(() => `push(${show(chunk)})`)
        frames.push(chunk)
        unread += chunk
        checkLength()
        for (const piece of [...wanted]) {
          const size = piece === 'line' ? unread.indexOf('\n') + 1 || Infinity : piece
          probe.name = piece === 'line' ? 'Frames.takeLine' : 'Frames.take'
          const taken = piece === 'line' ? frames.takeLine() : frames.take(piece)
          probe.note(() => `${piece === 'line' ? 'takeLine()' : `take(${piece})`} returned ${show(taken)}`)
          if (size > unread.length) {
            waits(
              taken === undefined,
              () =>
                `return undefined from the last call, because the unread input ${show(unread)} has ${piece === 'line' ? 'no \\n yet' : `fewer than ${countOf(piece, 'byte')}`}`,
            )
            checkLength(waits)
            break
          }
          const demand = cuts.length === 0 ? wholePieces : anySplit
          demand(
            taken === unread.slice(0, size),
            () =>
              `return ${show(unread.slice(0, size))} from the last call: the first ${piece === 'line' ? 'line, with its ending,' : countOf(piece, 'byte')} of the unread input ${show(unread)}`,
          )
          unread = unread.slice(size)
          wanted.shift()
          checkLength()
        }
      }
    }
    await checkLongStream(probe, Frames, wholePieces, counts)
  },
)
