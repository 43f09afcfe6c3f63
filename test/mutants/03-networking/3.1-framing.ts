/** Planted mistakes in framing, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const lines = 'solutions/03-networking/lines.ts'
const framing = 'solutions/03-networking/framing.ts'

export const mutants: readonly Mutant[] = [
  {
    name: 'drops a partial line at the end of a chunk',
    file: lines,
    find: 'if (end < bytes.length) this.#begun.add(bytes.subarray(end))',
    replace: 'if (end === 0) this.#begun.add(bytes)',
    caughtBy: 'lines are the same wherever the stream is split: two lines',
    sources: ['eelcocramer/node-gpsd#19'],
  },
  {
    name: 'decodes each chunk separately, and corrupts a character that is split between two',
    file: lines,
    find: `    if (end > 0 && this.#begun.length > 0) {
      this.#begun.add(whole)
      whole = this.#begun.take()
    }
    if (end < bytes.length) this.#begun.add(bytes.subarray(end))
    return end === 0 ? [] : linesIn(decoder.decode(whole))`,
    replace: `    const begun = end > 0 && this.#begun.length > 0 ? decoder.decode(this.#begun.take()) : ''
    if (end < bytes.length) this.#begun.add(bytes.subarray(end))
    return end === 0 ? [] : linesIn(begun + decoder.decode(whole))`,
    caughtBy: 'characters of two, three and four bytes',
    sources: ['LinusU/node-jsonlines#7', 'patrickjuchli/basic-ftp#38'],
  },
  {
    name: "checks a line's length only at its line break, which may never arrive",
    file: lines,
    find: 'if (lineBytes + end - at > this.#lineBytesMax) return at',
    replace: 'if (found !== -1 && lineBytes + end - at > this.#lineBytesMax) return at',
    caughtBy: 'is rejected as soon as its first excess byte arrives',
    sources: ['tokio-rs/tokio#632'],
  },
  {
    name: 'measures only the part of a line in the current chunk',
    file: lines,
    find: 'let lineBytes = this.#begun.length',
    replace: 'let lineBytes = 0',
    caughtBy: 'is rejected as soon as its first excess byte arrives',
  },
  {
    name: 'reads a large frame length as a negative number',
    file: framing,
    find: ') >>> 0 // keeps the length unsigned',
    replace: ')',
    caughtBy: 'is rejected from its header alone, with its length and the limit',
  },
  {
    name: 'holds back an empty message until another byte arrives',
    file: framing,
    find: 'if (this.#headerBytes < HEADER_BYTES) continue',
    replace: 'continue',
    caughtBy: 'are the same in one chunk, byte by byte, and split at any offset',
  },
  {
    name: 'trusts any length in a header',
    file: framing,
    find: '      if (this.#length > this.#frameBytesMax) throw new FrameTooLong(this.#length, this.#frameBytesMax)\n',
    replace: '',
    caughtBy: 'is rejected from its header alone, with its length and the limit',
  },
  {
    name: 'copies the whole message for each new chunk',
    file: framing,
    find: 'this.#parts.add(part)\n',
    replace: 'this.#parts.add(part)\n    this.#parts.add(this.#parts.take())\n',
    caughtBy: 'does not grow with the number of its chunks',
    sources: ['tulios/kafkajs#669'],
  },
  {
    name: "masks off the highest bit of a frame's length",
    file: framing,
    find: ') >>> 0 // keeps the length unsigned',
    replace: ') & 0x7fffffff',
    caughtBy: 'is rejected with its exact length',
  },
  {
    name: 'spreads a payload into the arguments of a call',
    file: framing,
    find: 'frame.set(payload, HEADER_BYTES)',
    replace: 'frame.set(Array.of(...payload), HEADER_BYTES)',
    caughtBy: 'may be large',
  },
]
