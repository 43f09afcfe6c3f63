/**
 * Finds the parts of a message that can be transferred to another thread instead of copied.
 *
 * Transferring an `ArrayBuffer` hands over its memory without copying, however large the buffer is. The sender is left
 * with an empty (detached) buffer. Everything else is copied.
 */

/**
 * How deeply the search for transferable buffers descends into a message. A buffer that is nested deeper is not found,
 * so it is copied instead of transferred.
 */
const DEPTH_MAX = 8
/**
 * The search for transferable buffers stops after visiting this many values of a message. A buffer that it has not
 * found by then is copied instead of transferred.
 */
const VALUES_MAX = 1_000

/**
 * Returns the distinct buffers that `message` owns exclusively: each `ArrayBuffer`, and each buffer that a view covers
 * completely. Searches the message itself and the arrays and plain objects nested in it.
 *
 * A partial view is excluded, because other code may use the rest of its buffer. For example, Node's small `Buffer`s
 * share one pool. Such a view is copied with its entire underlying buffer, so if that buffer is large, `slice()` the
 * view before you send it.
 */
export function ownBuffers(message: unknown): readonly ArrayBuffer[] {
  const found = new Set<ArrayBuffer>()
  let level = [message]
  let visited = 0
  for (let depth = 0; level.length > 0 && depth <= DEPTH_MAX; depth++) {
    const below: unknown[] = []
    for (const value of level) {
      if (visited++ === VALUES_MAX) return [...found]
      const buffer = ownBuffer(value)
      if (buffer !== undefined) found.add(buffer)
      else for (const part of partsOf(value)) below.push(part)
    }
    level = below
  }
  return [...found]
}

/**
 * Returns `value` if it is an `ArrayBuffer`, or the underlying buffer if `value` is a view that covers that buffer
 * completely. An empty buffer is never returned, because it costs nothing to copy, and the sender can then reuse it.
 */
function ownBuffer(value: unknown): ArrayBuffer | undefined {
  const buffer = ArrayBuffer.isView(value) ? value.buffer : value
  if (!(buffer instanceof ArrayBuffer) || buffer.byteLength === 0) return undefined
  return value === buffer || (ArrayBuffer.isView(value) && value.byteLength === buffer.byteLength) ? buffer : undefined
}

/** Returns the values in an array or plain object, and an empty list for anything else. */
function partsOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value.slice(0, VALUES_MAX)
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return []
  const prototype: unknown = Object.getPrototypeOf(value)
  return prototype === Object.prototype || prototype === null ? Object.values(value) : []
}
