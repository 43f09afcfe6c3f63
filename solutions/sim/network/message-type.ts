/**
 * Names the type of a message, such as `PUT /seats` or `SET lock`, from its first bytes. The name omits IDs, so that it means
 * the same in every run, and a fault can be aimed at "the second reply to `SET lock`".
 */

const HEAD_BYTES = 96
/** The end of an HTTP response whose body is an empty list, in one piece or chunked. */
const EMPTY_BODY = /\r\n\[\](?:\r\n0\r\n\r\n)?$/
const EMPTY_BODY_BYTES = 11

/** Returns the type of what a connection's client has written. */
export function requestType(bytes: Uint8Array): string {
  const head = headOf(bytes)
  const known =
    /^([A-Z]{3,7}) (\/(?:api\/)?(?:v\d\/)?(?:[a-z]+\b)?)/.exec(head) ??
    // A script is identified by its hash or its length.
    /^\*\d+\r\n\$\d\r\n(evalsha|eval)\r\n\$(?:40\r\n)?(\w{1,8})/i.exec(head) ??
    // A key that is one long word is probably an ID.
    /^\*\d+\r\n\$\d+\r\n(\w+)\r\n(?:\$\d+\r\n(?![a-z]{10,}\r)([a-z]+\b))?/.exec(head)
  if (known !== null) return `${known[1]?.toUpperCase()} ${known[2] ?? ''}`
  const isText = head.charCodeAt(0) < 0x80
  return (
    (isText &&
      head
        .match(/\b(?![a-f]{4}\b)(?:[a-z]{2,}|[A-Z]{2,})\b/g)
        ?.slice(0, 3)
        .join(' ')) ||
    'data'
  )
}

/** Returns the type of a reply. It tells a poll that found work from the many that found none. */
export function replyType(bytes: Uint8Array, request: string): string {
  if (bytes.length > EMPTY_BODY_BYTES && EMPTY_BODY.test(headOf(bytes.subarray(-EMPTY_BODY_BYTES))))
    return `${request}: []`
  return `${request}: ${/^(?:HTTP\/1\.\d \d+|[$*]-1|\*0|:0|_|-)/.exec(headOf(bytes))?.[0] ?? 'reply'}`
}

function headOf(bytes: Uint8Array): string {
  return Reflect.apply(String.fromCharCode, undefined, bytes.subarray(0, HEAD_BYTES)) // several times faster than spreading
}
