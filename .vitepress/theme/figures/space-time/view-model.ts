/** The shapes that `SpaceTimePicture` draws. */
import type { Point } from '../point.ts'
import type { Piece } from './labels.ts'
import type { Arrow } from './shapes.ts'

/** A message: its arrow, its label, and its slider attributes if it can be dragged. */
export interface DrawnArrow extends Arrow {
  readonly word?: string | undefined
  readonly tone?: string | undefined
  readonly slider?: {
    readonly label: string
    readonly least: number
    readonly most: number
    readonly now: number
    readonly text: string
  }
}

/** An event: its dot, its label, and its button attributes if it can be pressed. */
export interface DrawnDot {
  readonly key: string
  readonly index: number
  readonly at: Point
  /** Its CSS classes. */
  readonly tone: readonly string[]
  readonly label?: {
    readonly pieces: readonly Piece[]
    readonly at: Point
    readonly anchor: 'start' | 'middle' | 'end'
  }
  readonly button?: { readonly label: string; readonly pressed: boolean }
}

/** A line through several points, such as a causal chain. */
export interface Stroke {
  readonly key: string
  readonly points: readonly Point[]
}
