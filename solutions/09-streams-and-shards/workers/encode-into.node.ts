/**
 * Protects workers from a bug in Node 26: `TextEncoder.encodeInto` can omit the last characters of a text, such as a
 * Cyrillic one, if the destination has no spare byte. See https://github.com/nodejs/node/issues/65994.
 *
 * A worker's own code can meet the bug. So can the codecs in its `worker.mjs`, if a release before 0.20.0 compiled it.
 */

const { encodeInto } = TextEncoder.prototype

/** Makes `encodeInto` write all of a text that fits, in this whole thread. A second call changes nothing. */
export function patchEncodeInto(): void {
  TextEncoder.prototype.encodeInto = encodeIntoFully
}

function encodeIntoFully(this: TextEncoder, text: string, destination: Uint8Array): TextEncoderEncodeIntoResult {
  const result = encodeInto.call(this, text, destination)
  if (result.read === text.length) return result
  // The first comparison keeps a caller that encodes a long text piece by piece from measuring it for every piece.
  if (text.length > destination.length || Buffer.byteLength(text) > destination.length) return result
  const bytes = this.encode(text)
  destination.set(bytes)
  return { read: text.length, written: bytes.length }
}
