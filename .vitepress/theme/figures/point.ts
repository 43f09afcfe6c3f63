/** A position in a figure. */
export interface Point {
  readonly x: number
  readonly y: number
}

/** Interpolates between two points: 0 gives the first, and 1 the second. */
export function between(from: Point, to: Point, share: number): Point {
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share }
}
