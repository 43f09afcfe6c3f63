/** Computes the geometry of a diagram's arrows and fault bars, as pure functions of a diagram, a frame and a scale. */
import { between, type Point } from '../point.ts'
import { type Band, type Diagram, OUTSIDE, type Passage, type Span } from './diagram.ts'
import type { Frame, Scale } from './frame.ts'

export type ArrowFate = 'arrived' | 'lost' | 'in flight'

export interface Arrow {
  readonly key: string
  readonly passage: Passage
  readonly from: Point
  readonly to: Point
  /** The message's position at the time shown. */
  readonly tip: Point
  /** Its progress, from 0 (not sent yet) to 1 (at its end). */
  readonly share: number
  readonly fate: ArrowFate
  /** The arrowhead, as an SVG path. */
  readonly head: string
  /** The position of its label, between two lanes. */
  readonly middle: Point
}

export interface Bar {
  readonly key: string
  readonly kind: Span['kind'] | Band['kind']
  readonly from: Point
  readonly to: Point
}

export interface Tick {
  readonly along: number
  readonly text: string
}

/** The inputs that all shapes depend on. */
export interface View {
  readonly diagram: Diagram
  readonly frame: Frame
  readonly scale: Scale
  /** The position of the time shown. */
  readonly nowAlong: number
}

/** The drawn length of a lost message. `UNDER_WAY_ALONG` is that of one still in flight when the trace ends. */
const LOST_ALONG = 14
const UNDER_WAY_ALONG = 34
/** The gap between an arrow's tip and the centre of its event. */
const GAP = 6
/** A label's position between two lanes. On a phone it is closer to the sender, to avoid the timestamps. */
const WORD_SHARE = { wide: 0.5, narrow: 0.3 } as const
const HEAD_LENGTH = 9
const HEAD_WIDTH = 7

export function arrowOf(passage: Passage, { diagram, frame, scale, nowAlong }: View): Arrow {
  const isLostAtOnce = passage.lost !== undefined && atMs(diagram, passage.sent) === atMs(diagram, passage.end)
  const fate: ArrowFate = passage.lost !== undefined ? 'lost' : passage.end === OUTSIDE ? 'in flight' : 'arrived'
  const endAlong = passage.end === OUTSIDE ? endOfTrace(passage, frame, scale) : scale(passage.end)
  const sentAlong = passage.sent === OUTSIDE ? endAlong - UNDER_WAY_ALONG : scale(passage.sent)
  const start = frame.point(sentAlong, passage.from)
  const home = frame.point(isLostAtOnce ? sentAlong + 2 * LOST_ALONG : endAlong, passage.to)
  const isPartial = isLostAtOnce || fate === 'in flight'
  const from = passage.sent === OUTSIDE ? between(start, home, 0.5) : start
  const to = isPartial ? between(from, home, 0.5) : fate === 'lost' ? home : shortOf(from, home, GAP)
  const arrivalAlong = isLostAtOnce ? sentAlong + LOST_ALONG : endAlong
  const share = Math.min(1, Math.max(0, (nowAlong - sentAlong) / Math.max(1e-6, arrivalAlong - sentAlong)))
  return {
    key: `${passage.id} ${passage.end === OUTSIDE ? 'out' : (passage.lost ?? 'in')} ${isLostAtOnce ? 'early' : ''}`,
    passage,
    from,
    to,
    tip: between(from, to, nowAlong < sentAlong ? 0 : share),
    share: nowAlong < sentAlong ? 0 : share,
    fate,
    head: headAt(from, to),
    middle: between(from, to, WORD_SHARE[frame.arrangement] / Math.max(1, Math.abs(passage.to - passage.from))),
  }
}

/** Returns the bar for a period in which a host is down or paused. */
export function spanBar(span: Span, { frame, scale }: View): Bar {
  const to = span.end === OUTSIDE ? frame.length : scale(span.end)
  return {
    key: `${span.kind} ${span.lane} ${span.begin}`,
    kind: span.kind,
    from: frame.point(clamped(scale(span.begin), frame), span.lane),
    to: frame.point(clamped(to, frame), span.lane),
  }
}

/**
 * Returns the bar for a period in which a link is cut or held. It runs beside the sender's lane, facing the receiver.
 */
export function bandBar(band: Band, { frame, scale }: View): Bar {
  const lane = band.from + Math.sign(band.to - band.from) * 0.18
  const to = band.end === OUTSIDE ? frame.length : scale(band.end)
  return {
    key: `${band.kind} ${band.from} ${band.to} ${band.begin}`,
    kind: band.kind,
    from: frame.point(clamped(scale(band.begin), frame), lane),
    to: frame.point(clamped(to, frame), lane),
  }
}

function atMs(diagram: Diagram, index: number): number | undefined {
  return diagram.events[index]?.atMs
}

function endOfTrace(passage: Passage, frame: Frame, scale: Scale): number {
  const sent = passage.sent === OUTSIDE ? 0 : scale(passage.sent)
  return Math.max(sent + UNDER_WAY_ALONG, Math.min(sent + 2 * UNDER_WAY_ALONG, frame.length))
}

function clamped(along: number, { length }: Frame): number {
  return Math.min(Math.max(along, 0), length)
}

function shortOf(from: Point, to: Point, gap: number): Point {
  const distance = Math.hypot(to.x - from.x, to.y - from.y)
  return distance <= gap ? to : between(from, to, 1 - gap / distance)
}

function headAt(from: Point, to: Point): string {
  const distance = Math.max(1, Math.hypot(to.x - from.x, to.y - from.y))
  const ahead = { x: (to.x - from.x) / distance, y: (to.y - from.y) / distance }
  const base = { x: to.x - ahead.x * HEAD_LENGTH, y: to.y - ahead.y * HEAD_LENGTH }
  const side = { x: (-ahead.y * HEAD_WIDTH) / 2, y: (ahead.x * HEAD_WIDTH) / 2 }
  const corner = (sign: number) => `${fixed(base.x + sign * side.x)} ${fixed(base.y + sign * side.y)}`
  return `M${fixed(to.x)} ${fixed(to.y)}L${corner(1)}L${corner(-1)}Z`
}

function fixed(value: number): string {
  return value.toFixed(1)
}
