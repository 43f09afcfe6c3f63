/** Computes the network partition that a line through the circle of servers creates. */

import type { Point } from '../point.ts'
import type { ClusterSnapshot } from './scene.ts'

export interface Line {
  readonly from: Point
  readonly to: Point
}

/** A shorter line, in SVG units, is treated as a click that slipped, and creates no partition. */
export const LINE_MIN = 40

/** Returns the servers on the smaller side of the extended line. The set is empty if all are on one side. */
export function partedBy({ from, to }: Line, places: readonly Point[]): ReadonlySet<number> {
  const sides = [new Set<number>(), new Set<number>()] as const
  for (const [index, place] of places.entries()) {
    const turn = (to.x - from.x) * (place.y - from.y) - (to.y - from.y) * (place.x - from.x)
    sides[turn > 0 ? 0 : 1].add(index)
  }
  return sides[0].size <= sides[1].size ? sides[0] : sides[1]
}

export function lengthOf({ from, to }: Line): number {
  return Math.hypot(to.x - from.x, to.y - from.y)
}

/** Extends a line across the whole circle, for drawing. */
export function throughCircle(line: Line, center: Point, radius: number): Line {
  const length = lengthOf(line) || 1
  const [x, y] = [(line.to.x - line.from.x) / length, (line.to.y - line.from.y) / length]
  const along = (center.x - line.from.x) * x + (center.y - line.from.y) * y
  const foot = { x: line.from.x + along * x, y: line.from.y + along * y }
  const off = Math.hypot(foot.x - center.x, foot.y - center.y)
  const half = Math.sqrt(Math.max(0, radius * radius - off * off))
  const [before, behind] = [Math.min(along - half, 0), Math.max(along + half, length)]
  const at = (way: number): Point => ({ x: line.from.x + way * x, y: line.from.y + way * y })
  return { from: at(before), to: at(behind) }
}

/** Returns the servers that `server` can exchange messages with, directly or through others, including itself. */
export function reachableFrom(
  server: string,
  { servers, cuts }: Pick<ClusterSnapshot, 'servers' | 'cuts'>,
): ReadonlySet<string> {
  const isCut = new Set(cuts.map(({ from, to }) => `${from} ${to}`))
  const reached = new Set([server])
  for (const from of reached) {
    for (const { id } of servers) if (!isCut.has(`${from} ${id}`) && !isCut.has(`${id} ${from}`)) reached.add(id)
  }
  return reached
}

/**
 * Returns the next partition for keyboard users: first `server` alone, then with one more neighbour each time,
 * clockwise. After all servers but one, the cycle restarts. As with a line, the smaller side is returned: separating a,
 * b, c and d from e returns e.
 */
export function nextCutOff(server: string, scene: Pick<ClusterSnapshot, 'servers' | 'cuts'>): readonly string[] {
  const ids = scene.servers.map(({ id }) => id)
  const group = reachableFrom(server, scene)
  const isWhole = group.size === ids.length
  const size = isWhole || group.size + 1 >= ids.length ? 1 : group.size + 1
  const first = ids.indexOf(server)
  const side = Array.from({ length: size }, (_, step) => ids[(first + step) % ids.length] ?? server)
  return 2 * size <= ids.length ? side : ids.filter((id) => !side.includes(id))
}
