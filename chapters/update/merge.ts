/**
 * A line-based three-way merge, like diff3. Between two lines that all three texts share, the side that differs from
 * the base wins. If one side only added lines, they are combined with the other side's changes to the adjacent lines.
 */

/** Returns the merged text, or `undefined` if both sides changed or deleted the same or adjacent lines. */
export function merge(base: string, mine: string, newer: string): string | undefined {
  const [old, left, right] = [base.split('\n'), mine.split('\n'), newer.split('\n')]
  const [inLeft, inRight] = [matches(old, left), matches(old, right)]
  const merged: string[] = []
  let [from, fromLeft, fromRight] = [0, 0, 0]
  for (let place = 0; place <= old.length; place++) {
    const isEnd = place === old.length
    const toLeft = isEnd ? left.length : inLeft[place]
    const toRight = isEnd ? right.length : inRight[place]
    if (toLeft === undefined || toRight === undefined) continue
    const between = choose(old.slice(from, place), left.slice(fromLeft, toLeft), right.slice(fromRight, toRight))
    if (between === undefined) return undefined
    merged.push(...between, ...old.slice(place, place + 1))
    ;[from, fromLeft, fromRight] = [place + 1, toLeft + 1, toRight + 1]
  }
  return merged.join('\n')
}

type Lines = readonly string[]

function choose(old: Lines, left: Lines, right: Lines): Lines | undefined {
  if (isSame(old, left)) return right
  if (isSame(old, right) || isSame(left, right)) return left
  return withAdded(old, left, right) ?? withAdded(old, right, left)
}

/** If `one` only adds lines before or after `old`, returns `other` with the same lines added. */
function withAdded(old: Lines, one: Lines, other: Lines): Lines | undefined {
  const addedCount = one.length - old.length
  if (addedCount < 0) return undefined
  if (isSame(old, one.slice(0, old.length))) return [...other, ...one.slice(old.length)]
  return isSame(old, one.slice(addedCount)) ? [...one.slice(0, addedCount), ...other] : undefined
}

function isSame(one: Lines, other: Lines): boolean {
  return one.length === other.length && one.every((line, index) => line === other[index])
}

/** Maps each line of `old` to its index in `text`, if it has one, using a longest common subsequence (LCS). */
export function matches(old: Lines, text: Lines): readonly (number | undefined)[] {
  const found: (number | undefined)[] = old.map(() => undefined)
  const shorter = Math.min(old.length, text.length)
  let start = 0
  while (start < shorter && old[start] === text[start]) found[start] = start++
  let end = 0
  while (end < shorter - start && old.at(-1 - end) === text.at(-1 - end)) {
    end++
    found[old.length - end] = text.length - end
  }
  const [rows, columns] = [old.length - start - end, text.length - start - end]
  // lengths[row][column] is the LCS length of the suffixes that start at these two positions.
  const lengths = Array.from({ length: rows + 1 }, () => new Uint32Array(columns + 1))
  const lengthAt = (row: number, column: number): number => lengths[row]?.[column] ?? 0
  for (let row = rows - 1; row >= 0; row--) {
    for (let column = columns - 1; column >= 0; column--) {
      const isMatch = old[start + row] === text[start + column]
      const length = isMatch
        ? lengthAt(row + 1, column + 1) + 1
        : Math.max(lengthAt(row + 1, column), lengthAt(row, column + 1))
      lengths[row]?.fill(length, column, column + 1)
    }
  }
  for (let row = 0, column = 0; row < rows && column < columns;) {
    if (old[start + row] === text[start + column]) found[start + row++] = start + column++
    else if (lengthAt(row + 1, column) >= lengthAt(row, column + 1)) row++
    else column++
  }
  return found
}
