/** Boxes and arrows: a state machine, a tree or a pipeline. The page places the boxes in rows. */
import { around, type Box, type Canvas, centreOf, overlaps, type Point } from './canvas.ts'
import { type Label, wrap, wrapWithin } from './label.ts'
import { DiagramError, indexOf, parse, type Statement, splitItems, suffix, type Tone, type Toned } from './statement.ts'

interface Edge extends Toned {
  readonly from: string
  readonly arrow: string
  readonly to: string
  readonly line: number
}

interface Row {
  readonly cells: readonly Toned[]
  readonly line: number
}

type Texts = ReadonlyMap<string, Toned & { readonly line: number }>

/** Draws a graph. */
export function graph(statements: readonly Statement[], canvas: Canvas): readonly string[] {
  const rows: Row[] = []
  const edges: Edge[] = []
  const texts = new Map<string, Toned & { readonly line: number }>()
  parse(statements, [
    ['row: A | . | B', /^row: (.+)$/, ([list = ''], tone, line) => rows.push({ cells: splitItems(list, tone), line })],
    [
      'node A: TEXT',
      /^node ([^:]+): (.+)$/,
      ([name = '', text = ''], tone, line) => texts.set(name, { text, tone, line }),
    ],
    [
      'A ->|-->|<->|-- B[: TEXT]',
      /^([^:]+?) (->|-->|<->|--) ([^:]+)(?:: (.+))?$/,
      ([from = '', arrow = '', to = '', text = ''], tone, line) => edges.push({ from, arrow, to, text, tone, line }),
    ],
  ])
  const names = rows.flatMap(({ cells }) => cells.map(({ text }) => text)).filter((name) => name !== '.')
  for (const [name, { line }] of texts) indexOf(names, name, 'node', line)
  const boxes = drawNodes(canvas, rows, texts, edges)
  const routed = edges.map((edge) => ({ edge, path: route(canvas, edge, edges, boxes) }))
  const obstacles = [...boxes.values()]
  for (const { edge, path } of routed) {
    drawEdge(canvas, edge, path)
    obstacles.push(...path.map((point) => around(point, { width: 1, height: 1 })))
  }
  for (const { edge, path } of routed) if (edge.text !== '') labelEdge(canvas, edge, path, obstacles)
  const textOf = (name: string): string => texts.get(name)?.text ?? name
  const link = (arrow: string): string => ({ '<->': 'to and from', '--': 'with' })[arrow] ?? 'to'
  return [
    `Boxes: ${names.map(textOf).join('; ')}`,
    ...edges.map(({ from, arrow, to, text }) => `${textOf(from)} ${link(arrow)} ${textOf(to)}${suffix(text)}`),
  ]
}

function drawNodes(
  canvas: Canvas,
  rows: readonly Row[],
  texts: Texts,
  edges: readonly Edge[],
): ReadonlyMap<string, Box> {
  const boxes = new Map<string, Box>()
  let y = 0
  for (const { cells, line } of rows) {
    const column = canvas.width / cells.length
    const isHere = (name: string): boolean => cells.some(({ text }) => text === name)
    const gap = edges.some(({ from, to }) => isHere(from) && isHere(to)) ? Math.max(24, column / 4) : 6
    const nodes = cells.flatMap((cell, index) => {
      if (cell.text === '.') return []
      const own = texts.get(cell.text)
      const label = wrapWithin(own?.text ?? cell.text, Math.min(260, column - gap - 8), own?.line ?? line)
      const tone: Tone = own === undefined || own.tone === 'plain' ? cell.tone : own.tone
      return [{ name: cell.text, label, tone, x: (index + 0.5) * column }]
    })
    const height = Math.max(0, ...nodes.map(({ label }) => label.height)) + 14
    const width = Math.min(column - gap, Math.max(24, ...nodes.map(({ label }) => label.width)) + 22)
    for (const { name, label, tone, x } of nodes) {
      if (boxes.has(name)) throw new DiagramError(line, `the node "${name}" is placed twice`)
      const box = around({ x, y: y + height / 2 }, { width, height })
      boxes.set(name, box)
      canvas.box(box, tone, 5)
      canvas.text(label, centreOf(box), tone)
    }
    // Labelled edges need more room below the row.
    const crossing = edges.filter(({ from, to }) => boxes.has(from) !== boxes.has(to) || (isHere(from) && isHere(to)))
    const labels = crossing.map(({ text }) => wrap(text, canvas.width / 3, line).height)
    y += height + 34 + Math.max(0, ...labels)
  }
  return boxes
}

/** Returns the points of an edge: a straight line if no box is in the way, and otherwise the flattest free curve. */
function route(canvas: Canvas, edge: Edge, edges: readonly Edge[], boxes: ReadonlyMap<string, Box>): readonly Point[] {
  const all = [...boxes.values()]
  const [from, to] = [edge.from, edge.to].map((name) => all[indexOf([...boxes.keys()], name, 'node', edge.line)])
  if (from === undefined || to === undefined) return []
  const [a, b] = [centreOf(from), centreOf(to)]
  const length = Math.hypot(b.x - a.x, b.y - a.y)
  const normal = { x: (b.y - a.y) / length, y: (a.x - b.x) / length }
  const shift = edges.some((other) => other.from === edge.to && other.to === edge.from) ? 7 : 0
  const touches = (point: Point, box: Box, gap: number): boolean =>
    overlaps({ ...point, width: 0, height: 0 }, box, gap)
  for (const bend of [0, 30, -30, 50, -50, 75, -75, 105, -105, 140, -140]) {
    const path = Array.from({ length: Math.ceil(length) }, (_, step) => {
      const t = step / length
      const offset = shift + 4 * bend * t * (1 - t)
      return { x: a.x + (b.x - a.x) * t + normal.x * offset, y: a.y + (b.y - a.y) * t + normal.y * offset }
    }).filter((point) => !touches(point, from, 1) && !touches(point, to, 2))
    const isBlocked = (point: Point): boolean =>
      point.x < 0 || point.x > canvas.width || all.some((box) => box !== from && box !== to && touches(point, box, 6))
    if (path.length > 8 && !path.some(isBlocked)) return path
  }
  throw new DiagramError(edge.line, `there is no free path from "${edge.from}" to "${edge.to}": rearrange the rows`)
}

/** Drops the points of a path that lie almost on a straight line between their neighbours. */
function simplify(path: readonly Point[]): readonly Point[] {
  const [a, b, middle] = [path[0], path.at(-1), path[path.length >> 1]]
  if (a === undefined || b === undefined || middle === undefined || path.length < 3) return path
  const area = Math.abs((b.x - a.x) * (middle.y - a.y) - (b.y - a.y) * (middle.x - a.x))
  if (area <= 0.2 * Math.hypot(b.x - a.x, b.y - a.y)) return [a, b]
  return [...simplify(path.slice(0, (path.length >> 1) + 1)), ...simplify(path.slice(path.length >> 1)).slice(1)]
}

function drawEdge(canvas: Canvas, { arrow, tone }: Edge, path: readonly Point[]): void {
  const points = simplify(path)
  if (arrow === '--') canvas.line(points, tone)
  else canvas.arrow(points, tone, arrow === '-->')
  if (arrow === '<->') canvas.arrow(points.slice(0, 2).reverse(), tone)
}

/** Writes an edge's label at the nearest position beside the edge that touches no box, line or other label. */
function labelEdge(canvas: Canvas, edge: Edge, path: readonly Point[], obstacles: readonly Box[]): void {
  const labels = [0.45, 0.33, 0.25, 0.18, 0.12].map((share) => wrap(edge.text, canvas.width * share, edge.line))
  for (const distance of [8, 13, 18, 24, 32]) {
    for (const label of labels) {
      for (const share of [0.5, 0.35, 0.65]) {
        const at = beside(canvas, path, share, label, distance).find((centre) => {
          const box = around(centre, label)
          return canvas.isFree(box, 5) && !obstacles.some((obstacle) => overlaps(box, obstacle, 3))
        })
        if (at === undefined) continue
        canvas.text(label, at, edge.tone)
        return
      }
    }
  }
  throw new DiagramError(edge.line, `the label "${edge.text}" overlaps a box, a line or a label: shorten it`)
}

/** Returns the centres of a label above and below a flat path, or on the outer and inner side of a steep one. */
function beside(canvas: Canvas, path: readonly Point[], share: number, label: Label, gap: number): readonly Point[] {
  const index = Math.floor(path.length * share)
  const [a, b] = [path[index - 1], path[index]]
  if (a === undefined || b === undefined) return []
  const slope = Math.abs((b.y - a.y) / (b.x - a.x))
  if (slope < 0.35) {
    const reach = gap + (label.height + label.width * slope) / 2
    return [-reach, reach].map((by) => ({ x: b.x, y: b.y + by }))
  }
  const reach = (gap + (label.width + label.height / slope) / 2) * (b.x < canvas.width / 2 ? -1 : 1)
  return [reach, -reach].map((by) => ({ x: b.x + by, y: b.y }))
}
