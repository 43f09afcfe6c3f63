/** Limits the size of a message. */

/** Returns the items from a position on, until they have about `bytesMax` bytes. */
export function takeBatch<T>(items: T[], position: number, bytesMax: number): T[] {
  let end = position
  for (let bytes = 0; bytes < bytesMax && end < items.length; end++) {
    bytes += JSON.stringify(items[end]).length
  }
  return items.slice(position, end)
}
