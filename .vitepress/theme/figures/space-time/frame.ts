/**
 * Maps lanes and times to SVG units. In the *wide* layout, lanes are horizontal and time runs to the right. In the
 * *narrow* layout, for phones, lanes are vertical and time runs down.
 */
import type { Point } from '../point.ts'

export type Arrangement = 'wide' | 'narrow'

export interface FrameOptions {
  readonly arrangement: Arrangement
  readonly lanes: number
  /** The length of the time axis. */
  readonly length: number
  /** The distance between two lanes. */
  readonly pitch: number
  /** `start` and `end` are the margins along the time axis. `before` and `after` are the margins across it. */
  readonly margin: { readonly start: number; readonly end: number; readonly before: number; readonly after: number }
}

export interface Frame extends FrameOptions {
  readonly width: number
  readonly height: number
  /** Returns the point on a lane that is `along` units from the start. */
  point(along: number, lane: number): Point
  /** Returns a line across all lanes. */
  across(along: number): { readonly from: Point; readonly to: Point }
}

/** How far a line across the lanes extends beyond the outermost lanes. */
const OVERHANG = 20

export function frameOf(options: FrameOptions): Frame {
  const { arrangement, lanes, length, pitch, margin } = options
  const isWide = arrangement === 'wide'
  const alongSize = margin.start + length + margin.end
  const acrossSize = margin.before + Math.max(0, lanes - 1) * pitch + margin.after
  const at = (along: number, across: number): Point => {
    const one = margin.start + along
    const other = margin.before + across
    return isWide ? { x: one, y: other } : { x: other, y: one }
  }
  return {
    ...options,
    width: isWide ? alongSize : acrossSize,
    height: isWide ? acrossSize : alongSize,
    point: (along, lane) => at(along, lane * pitch),
    across: (along) => ({ from: at(along, -OVERHANG), to: at(along, Math.max(0, lanes - 1) * pitch + OVERHANG) }),
  }
}

/** Maps an event's index to its position on the time axis. */
export type Scale = (index: number) => number
