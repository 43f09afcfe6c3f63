// Exercise 3.1 is optional. The chapter's own task is in chapters/minikv/: see docs/03-networking/minikv.md.
// Read docs/03-networking/3.1-framing.md, fill in each `unimplemented` body, and run `npm run check 3.1`.
// Stub dfd896ee: `npm run reset` uses this hash to detect whether you have edited the file.

/**
 * Splits a byte stream into lines. Each line ends with `\n`, or with `\r\n` as
 * some programs send it. A line therefore cannot contain `\n`; for messages
 * with arbitrary content, see `framing`.
 *
 *     GET colour ⏎ SET colour gr     een ⏎ GET col
 *     | a line    | and half of one,  and the rest of it, and a third
 *
 * Each chunk is decoded in one call, up to its last `\n`. That is cheaper than
 * decoding each line separately, and it never splits a character: in UTF-8, the
 * byte `\n` is never part of another character.
 */
import { ChunkBuffer } from '#networking/chunk-buffer'
import { unimplemented } from '#unimplemented'

const LF = 10

/**
 * `ignoreBOM` preserves a U+FEFF at the start of a chunk. By default, the
 * decoder would drop that character.
 */
const decoder = new TextDecoder('utf-8', { ignoreBOM: true })

/** Decodes one stream: takes chunks of bytes and returns lines. */
export class Lines {
  readonly #lineBytesMax: number
  /** The received bytes of an incomplete line. */
  readonly #begun = new ChunkBuffer()
  #isRefused = false

  /**
   * `lineBytesMax` is the maximum number of bytes in a line before its `\n`.
   * Throws a `RangeError` unless that limit is a non-negative integer.
   */
  constructor({ lineBytesMax }: { readonly lineBytesMax: number }) {
    if (!Number.isSafeInteger(lineBytesMax) || lineBytesMax < 0)
      throw new RangeError(`lineBytesMax must be a non-negative integer, not ${lineBytesMax}`)
    this.#lineBytesMax = lineBytesMax
  }

  /**
   * Returns the lines that this chunk completes, in order and without their
   * terminators. Invalid UTF-8 is replaced with U+FFFD.
   *
   * Throws `LineTooLong` as soon as a line exceeds the limit, and again on
   * every later call.
   */
  push(bytes: Uint8Array): readonly string[] {
    if (this.#isRefused) throw new LineTooLong(this.#lineBytesMax, [])
    if (this.#begun.length + bytes.length <= this.#lineBytesMax) return this.#wholeLines(bytes) // none too long
    const refused = this.#tooLongAt(bytes)
    if (refused === undefined) return this.#wholeLines(bytes)
    this.#isRefused = true
    throw new LineTooLong(this.#lineBytesMax, this.#wholeLines(bytes.subarray(0, refused)))
  }

  /**
   * Returns the lines that these bytes complete, in order. An incomplete line
   * is buffered until the rest of it arrives:
   *
   *     GET a⏎GE       ['GET a']
   *     T b⏎GET c⏎     ['GET b', 'GET c']
   *
   * @exercise 3.1a Return each line once, as soon as it is complete, however
   * the stream is split into chunks.
   */
  #wholeLines(bytes: Uint8Array): readonly string[] {
    throw unimplemented(
      '3.1a',
      'Return each line once, as soon as it is complete, however the stream is split into chunks.',
    )
  }

  /**
   * Returns the offset in `bytes` at which the first overlong line starts: 0 if
   * it started in an earlier chunk, `undefined` if there is no such line.
   * Examples, with a limit of three bytes:
   *
   *     ab⏎abcd     3, though its end may never come
   *     cd⏎         0, if ab has come before
   *
   * @exercise 3.1b Detect an overlong line as soon as its first excess byte
   * arrives.
   */
  #tooLongAt(bytes: Uint8Array): number | undefined {
    throw unimplemented('3.1b', 'Detect an overlong line as soon as its first excess byte arrives.')
  }
}

/**
 * Splits a string that ends with `\n` into lines. The loop takes half the time
 * of `split`, and strips `\r` in the same pass.
 */
function linesIn(text: string): readonly string[] {
  const lines: string[] = []
  for (let at = 0; at < text.length; ) {
    const end = text.indexOf('\n', at)
    lines.push(text.slice(at, text[end - 1] === '\r' ? end - 1 : end))
    at = end + 1
  }
  return lines
}

/** The peer sent a line, terminated or not, that exceeds the limit. */
export class LineTooLong extends Error {
  override readonly name = 'LineTooLong'
  readonly code = 'LINE_TOO_LONG'
  readonly lineBytesMax: number
  /** The complete lines that preceded the overlong line in the same chunk. */
  readonly linesBefore: readonly string[]

  constructor(lineBytesMax: number, linesBefore: readonly string[]) {
    super(`line too long: more than ${lineBytesMax} bytes`)
    this.lineBytesMax = lineBytesMax
    this.linesBefore = linesBefore
  }
}
