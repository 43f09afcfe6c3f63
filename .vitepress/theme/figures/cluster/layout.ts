/** Positions in the cluster picture: the servers on a circle, and their logs in rows. */
import type { Point } from '../point.ts'

/**
 * `wide` and `narrow` show the logs in a table beside or below the circle. `compact` shows each next to its server, and
 * `circle` shows none.
 */
export type Arrangement = 'wide' | 'narrow' | 'compact' | 'compact-narrow' | 'circle'

/** The position of a server on the circle. */
export interface Place extends Point {
  /** The position of its term label, outside the circle. */
  readonly label: Point & { readonly anchor: 'start' | 'middle' | 'end' }
}

/** The positions of the logs. */
export interface Rows {
  /** The table columns next to the logs, if the layout has a table. */
  readonly table: Table | undefined
  /** The number of entries shown per log. */
  readonly slots: number
  /** The position of a server's log: its left edge, vertically centred. */
  logAt(server: number): Point
  /** The x offset of an entry's box from `logAt`. Slot 0 is the first visible entry. */
  boxX(slot: number): number
}

/** The table's columns. An x coordinate is the column's left edge, unless stated otherwise. */
export interface Table {
  readonly left: number
  readonly right: number
  readonly headY: number
  readonly roleX: number
  /** The centre of the term column. */
  readonly termX: number
  /** The centre of the vote column. */
  readonly voteX: number
}

export interface Layout {
  readonly arrangement: Arrangement
  readonly width: number
  readonly height: number
  readonly center: Point
  readonly radius: number
  readonly discRadius: number
  /** An SVG path of the area in which a line can start. Outside it, touch scrolls the page. */
  readonly ground: string
  readonly places: readonly Place[]
  readonly rows: Rows
}

/** The number of entries per log in a table, which equals the number in a server's state summary. */
export const SLOTS = 8
export const BOX = { width: 22, height: 20 } as const
/** The gap between a server's disc and its timeout ring. */
export const RING_GAP = 6

/** `height` is the picture's minimum height, and `top` is the y coordinate of the table's head. */
const shapes = {
  wide: { width: 764, center: { x: 188, y: 186 }, radius: 122, discRadius: 24, rowHeight: 32, height: 366, top: 30 },
  narrow: { width: 354, center: { x: 177, y: 152 }, radius: 104, discRadius: 21, rowHeight: 29, height: 0, top: 313 },
} as const
/** For three or four servers, in a figure that needs room for more than the picture. */
const shortShapes = {
  wide: { ...shapes.wide, center: { x: 188, y: 136 }, radius: 112, height: 258, top: 20, rowHeight: 30 },
  narrow: { ...shapes.narrow, center: { x: 177, y: 141 }, radius: 92, top: 288 },
} as const

export function layoutOf(arrangement: Arrangement, servers: number, isShort = false): Layout {
  if (arrangement !== 'wide' && arrangement !== 'narrow') return compactLayout(arrangement, servers)
  const { width, radius, discRadius, rowHeight, height, top, ...shape } = (isShort ? shortShapes : shapes)[arrangement]
  const spare = (1 - lowestOf(servers)) * radius
  const isWide = arrangement === 'wide'
  const center = { x: shape.center.x, y: shape.center.y + (isWide ? spare / 2 : 0) }
  const headY = isWide ? top : top - spare
  const { boxX, ...columns } = isWide ? wideColumns : narrowColumns
  const logAt = (server: number) => ({ x: 0, y: headY + 22 + server * rowHeight })
  const tableEnd = logAt(servers - 1).y + BOX.height / 2 + 8
  return {
    arrangement,
    width,
    height: Math.max(height, tableEnd),
    center,
    radius,
    discRadius,
    ground: isWide ? `M0 0h${2 * center.x}v${height}H0z` : disc(center, radius + discRadius + 10),
    places: placesOf(servers, { center, radius, discRadius }, isShort && servers === 4 ? -1 / 8 : 0),
    rows: { table: { ...columns, headY }, slots: SLOTS, logAt, boxX },
  }
}

const compactShapes = {
  compact: { width: 470, height: 288, center: { x: 220, y: 152 }, radius: 112, discRadius: 30 },
  'compact-narrow': { width: 340, height: 256, center: { x: 144, y: 134 }, radius: 100, discRadius: 26 },
  circle: { width: 300, height: 290, center: { x: 150, y: 145 }, radius: 110, discRadius: 23 },
} as const
const COMPACT_SLOTS = 6

/** Places the first server's log beside it, and the other logs below their servers. */
function compactLayout(arrangement: keyof typeof compactShapes, servers: number): Layout {
  const { width, height, center, radius, discRadius } = compactShapes[arrangement]
  const places = placesOf(servers, { center, radius, discRadius })
  const away = discRadius + RING_GAP
  const logAt = (server: number) => {
    const { x, y } = places[server] ?? center
    return server === 0 ? { x: x + away + 14, y } : { x: x - away, y: y + away + 20 }
  }
  return {
    arrangement,
    width,
    height,
    center,
    radius,
    discRadius,
    ground: disc(center, radius + discRadius),
    places,
    rows: { table: undefined, slots: COMPACT_SLOTS, logAt, boxX: (slot) => slot * BOX_STEP },
  }
}

/** The lowest server's y offset, as a fraction of the radius. Three servers leave spare room below. */
function lowestOf(servers: number): number {
  return Math.max(...Array.from({ length: servers }, (_, index) => -Math.cos((index / servers) * 2 * Math.PI)))
}

const BOX_STEP = 24
const wideColumns = {
  left: 392,
  right: 764,
  roleX: 414,
  termX: 502,
  voteX: 542,
  boxX: (slot: number) => 573 + slot * BOX_STEP,
}
const narrowColumns = {
  left: 0,
  right: 354,
  roleX: 17,
  termX: 95,
  voteX: 129,
  boxX: (slot: number) => 157 + slot * 24.7,
}

function disc({ x, y }: Point, radius: number): string {
  return `M${x - radius} ${y}a${radius} ${radius} 0 1 0 ${2 * radius} 0a${radius} ${radius} 0 1 0 ${-2 * radius} 0z`
}

/** Places the first server at the top, or a share of the circle further on, and the others clockwise. */
function placesOf(
  servers: number,
  circle: Pick<Layout, 'center' | 'radius' | 'discRadius'>,
  turn = 0,
): readonly Place[] {
  return Array.from({ length: servers }, (_, index) => placeOf(index / servers + turn, circle))
}

function placeOf(
  share: number,
  { center, radius, discRadius }: Pick<Layout, 'center' | 'radius' | 'discRadius'>,
): Place {
  const angle = share * 2 * Math.PI - Math.PI / 2
  const [right, down] = [Math.cos(angle), Math.sin(angle)]
  const away = radius + discRadius + RING_GAP + 9
  const place = { x: center.x + radius * right, y: center.y + radius * down }
  const isBeside = Math.abs(right) > 0.35
  // The logs are below the lowest server, so its label goes to the side.
  if (!isBeside && down > 0) {
    const gap = discRadius + RING_GAP
    return { ...place, label: { x: place.x + gap, y: place.y + gap, anchor: 'start' } }
  }
  return {
    ...place,
    label: {
      x: center.x + away * right,
      y: center.y + away * down + (isBeside ? 4 + 6 * down : 0),
      anchor: isBeside ? (right > 0 ? 'start' : 'end') : 'middle',
    },
  }
}
