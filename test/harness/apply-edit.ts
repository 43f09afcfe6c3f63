/** Makes an edit of minikv's listings as a reader would, from only the words in its bar and the copied text. */

/** Returns the file's new text, which is empty if the file is deleted. Throws if the words make no sense for the file. */
export function applyEdit(file: string, place: string, copied: string): string {
  const lines: string[] = file.match(/.*\n/g) ?? []
  const [first = 0, last = first] = place.match(/\d+/g)?.map(Number) ?? []
  if (last > lines.length) throw new Error(`"${place}", but the file has ${lines.length} lines`)
  if (place === 'Create this file' && file === '') return copied
  if (place === 'Delete this file') return ''
  if (place === 'Add at the end of the file') return file + copied
  if (place.startsWith('Insert above line')) lines.splice(first - 1, 0, copied)
  else if (place.startsWith('Replace line')) lines.splice(first - 1, last - first + 1, copied)
  else if (place.startsWith('Delete line')) lines.splice(first - 1, last - first + 1)
  else throw new Error(`cannot follow "${place}"`)
  return lines.join('')
}
