/**
 * Where the board puts things. Each node has a row, with its log from left to right as in the book's diagrams. The nodes'
 * discs and links are at the left, and the client is at the right, or else below. The units are pixels, so that text
 * keeps its size.
 */
import type { Point } from '../../figures/point.ts'

export interface Box extends Point {
  readonly width: number
  readonly height: number
}

export interface BoardLayout {
  readonly height: number
  /** Whether the client is below the nodes, instead of beside them. */
  readonly isStacked: boolean
  readonly discs: readonly Point[]
  readonly rows: readonly Box[]
  /** The logs' left edge. */
  readonly logX: number
  readonly cellWidth: number
  readonly cellCount: number
  readonly valueWidth: number
  readonly client: Box
  /** The places of the client's commands. */
  readonly slots: readonly Box[]
}

const BESIDE_FROM_PX = 540
const WIDE_FROM_PX = 760
/** `bend` is how far the middle discs lie to the right of the outer ones, so that no link passes through a disc. */
const SIZES = {
  stacked: { bend: 30, value: 0, arrow: 0, client: 0, cell: 62 },
  narrow: { bend: 46, value: 62, arrow: 32, client: 150, cell: 62 },
  wide: { bend: 76, value: 90, arrow: 64, client: 196, cell: 74 },
} as const
const DISC_RADIUS = 16
const INDEXES_HEIGHT = 20
const ROW_HEIGHT = 66
const ROW_GAP = 14
const CLIENT_BAR_HEIGHT = 28
const STACKED_SLOTS = { count: 3, height: 27 } as const
const SLOT_HEIGHT = 43
const CELL_WIDTH_MAX = 96

/** `length` is that of the run's longest log. */
export function boardLayoutOf(width: number, nodeCount: number, length: number): BoardLayout {
  const isStacked = width < BESIDE_FROM_PX
  const size = SIZES[isStacked ? 'stacked' : width < WIDE_FROM_PX ? 'narrow' : 'wide']
  const rowsWidth = width - size.client - size.arrow
  const discs = Array.from({ length: nodeCount }, (_, at) => ({
    x: DISC_RADIUS + Math.round(size.bend * Math.sin((Math.PI * at) / Math.max(1, nodeCount - 1))),
    y: INDEXES_HEIGHT + at * (ROW_HEIGHT + ROW_GAP) + ROW_HEIGHT / 2,
  }))
  const rows = discs.map(({ x, y }) => ({ x, y: y - ROW_HEIGHT / 2, width: rowsWidth - x, height: ROW_HEIGHT }))
  const bottom = INDEXES_HEIGHT + nodeCount * (ROW_HEIGHT + ROW_GAP) - ROW_GAP

  const logX = size.bend + 2 * DISC_RADIUS + (isStacked ? 4 : 10)
  const logWidth = rowsWidth - logX - size.value - 4
  const cellCount = Math.max(2, Math.min(Math.floor(logWidth / size.cell), Math.max(length, 4)))
  const cellWidth = Math.min(CELL_WIDTH_MAX, logWidth / cellCount)

  const client = isStacked
    ? { x: 0, y: bottom + 20, width, height: CLIENT_BAR_HEIGHT + STACKED_SLOTS.count * STACKED_SLOTS.height + 6 }
    : { x: width - size.client, y: 0, width: size.client, height: bottom }
  const slotHeight = isStacked ? STACKED_SLOTS.height : SLOT_HEIGHT
  const slots = Array.from({ length: Math.floor((client.height - CLIENT_BAR_HEIGHT - 3) / slotHeight) }, (_, at) => ({
    x: client.x + 5,
    y: client.y + CLIENT_BAR_HEIGHT + 3 + at * slotHeight,
    width: client.width - 10,
    height: slotHeight - 3,
  }))
  const height = client.y + client.height + (isStacked ? 4 : ROW_GAP)
  return { height, isStacked, discs, rows, logX, cellWidth, cellCount, valueWidth: size.value, client, slots }
}

/** Returns the path of an arrow. */
export function arrowOf(from: Point, to: Point): string {
  const angle = Math.atan2(to.y - from.y, to.x - from.x)
  const barb = (turn: number) => `${to.x - 9 * Math.cos(angle + turn)} ${to.y - 9 * Math.sin(angle + turn)}`
  return `M${from.x} ${from.y}L${to.x} ${to.y}M${barb(0.5)}L${to.x} ${to.y}L${barb(-0.5)}`
}
