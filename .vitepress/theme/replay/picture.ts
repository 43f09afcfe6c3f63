/**
 * Lays out the replay's space-time diagram. Time runs downwards, with one row for each event, so every arrow has room
 * for its label. Only the visible rows are drawn, however long the run is.
 */
import { NO_HOST } from '#message-passing/simulation/replay'
import { OUTSIDE } from '../figures/space-time/diagram.ts'
import { countUpToEvent, lastUpToEvent } from '../sorted.ts'
import { cut } from './describe-event.ts'
import type { Row } from './rows.ts'
import type { Run } from './run.ts'

export const ROW_PX = 24
/** The width of the column of times. */
const TIME_PX = 72
const LETTER_PX = 6.7
/** The width that a wide diagram leaves for the labels of its last lane. */
const LABEL_PX = 200
/** A challenge has many clients, which share a lane. */
const CLIENT = /^c\d+$/

export interface Lanes {
  readonly width: number
  readonly titles: readonly { readonly title: string; readonly x: number }[]
  /** Whether the titles must be turned to fit. */
  readonly isCrowded: boolean
  xOf(host: string): number | undefined
}

/** Gives a lane to each host that occurs in `rows`. */
export function lanesOf(run: Run, rows: readonly Row[], width: number): Lanes {
  const used = new Set<string | undefined>()
  for (const { host, peer } of rows) used.add(host).add(peer)
  const hosts = run.names.filter((host) => used.has(host))
  const clients = new Set(run.names.includes('c0') ? hosts.filter((host) => CLIENT.test(host)) : [])
  const names = [...(clients.size > 0 ? ['clients'] : []), ...hosts.filter((host) => !clients.has(host))]
  const pitch = Math.min(
    150,
    (width - TIME_PX - 16 - (width > 3 * LABEL_PX ? LABEL_PX : 24)) / Math.max(1, names.length - 1),
  )
  const places = new Map(names.map((name, lane) => [name, TIME_PX + 16 + lane * pitch]))
  return {
    width,
    titles: [...places].map(([title, x]) => ({ title, x })),
    isCrowded: names.some((name, lane) => ((name.length + (names[lane + 1]?.length ?? 0)) * LETTER_PX) / 2 + 4 > pitch),
    xOf: (host) => places.get(clients.has(host) ? 'clients' : host),
  }
}

export interface DrawnRow {
  readonly row: Row
  /** The row's place among the filtered rows. */
  readonly position: number
  /** Undefined if the row belongs to no host. */
  readonly x: number | undefined
  readonly label: string
  /** The space for the label, which is on the side of the dot that has room. */
  readonly box: { readonly left: number; readonly width: number; readonly isBefore: boolean }
}

/** One copy of a message. It is drawn only if one of its ends, and so its label, is visible. */
export interface DrawnArrow {
  readonly from: Row | undefined
  readonly to: Row | undefined
  readonly path: string
}

export interface Picture {
  readonly rows: readonly DrawnRow[]
  readonly arrows: readonly DrawnArrow[]
  /** The periods in which a host is down or paused. */
  readonly spans: readonly { readonly kind: string; readonly path: string }[]
}

/** Draws `count` of the filtered rows. Vertical coordinates count from the top of the row at `first`. */
export function pictureOf(run: Run, rows: readonly Row[], lanes: Lanes, first: number, count: number): Picture {
  const visible = rows.slice(first, first + count)
  const [top, bottom] = [visible[0]?.index ?? 0, visible.at(-1)?.index ?? 0]
  const yOf = (index: number) =>
    (Math.min(2 * count, Math.max(-count, countUpToEvent(rows, index) - 1 - first)) + 0.5) * ROW_PX
  const isShown = (row: Row | undefined): row is Row => row !== undefined && lastUpToEvent(rows, row.index) === row
  const arrowOf = (from: Row | undefined, to: Row | undefined, own: Row): DrawnArrow => {
    const [sender, receiver] = own.event.kind === 'receive' ? [own.peer, own.host] : [own.host, own.peer]
    const [x1, x2] = [lanes.xOf(sender ?? '') ?? 0, lanes.xOf(receiver ?? '') ?? 0]
    const y1 = isShown(from) ? yOf(from.index) : yOf(own.index) - ROW_PX / 2
    const y2 = isShown(to) ? yOf(to.index) : yOf(own.index) + ROW_PX / 2
    if (to?.event.kind === 'lose') return { from, to, path: `M${x1} ${y1}L${lossX(x1, x2)} ${y2}` }
    return { from, to, path: `M${x1} ${y1}${x1 === x2 ? `Q${x1 - 24} ${(y1 + y2) / 2} ` : 'L'}${x2} ${y2}` }
  }
  const arrows = visible.flatMap((row) => {
    if (row.role !== 'message') return []
    if (row.event.kind === 'send')
      return (row.ends.length > 0 ? row.ends : [undefined]).map((end) => arrowOf(row, end, row))
    return isShown(row.sent) && row.sent.index >= top ? [] : [arrowOf(row.sent, row, row)]
  })
  const spans = run.diagram.spans
    .filter(({ begin, end }) => begin <= bottom && (end === OUTSIDE || end >= top))
    .flatMap(({ kind, lane, begin, end }) => {
      const x = lanes.xOf(run.diagram.lanes[lane] ?? '')
      return x === undefined ? [] : [{ kind, path: `M${x} ${yOf(begin)}V${yOf(end === OUTSIDE ? Infinity : end)}` }]
    })
  return { rows: visible.map((row, nth) => drawRow(row, first + nth, lanes)), arrows, spans }
}

/** A lost message ends shortly before the receiver's lane. */
function lossX(senderX: number, receiverX: number): number {
  return receiverX - 14 * Math.sign(receiverX - senderX)
}

function drawRow(row: Row, position: number, { xOf, width }: Lanes): DrawnRow {
  const own = row.host === NO_HOST ? undefined : xOf(row.host)
  const x = row.event.kind === 'lose' ? lossX(own ?? 0, xOf(row.event.to) ?? 0) : own
  const { kind } = row.event
  const route = kind === 'send' ? `to ${row.peer}: ` : kind === 'receive' ? `from ${row.peer}: ` : ''
  const label = cut(
    `${route !== '' && CLIENT.test(row.host) ? `${row.host} ` : ''}${route}${row.label}`.replaceAll(/"(\w+)":/g, '$1:'),
    200,
  )
  const [before, after] = [(x ?? TIME_PX) - TIME_PX - 14, width - (x ?? TIME_PX) - 16]
  const isBefore = label.length * LETTER_PX > after && before > after
  return {
    row,
    position,
    x,
    label,
    box: { left: isBefore ? TIME_PX : (x ?? TIME_PX) + 14, width: isBefore ? before : after, isBefore },
  }
}
