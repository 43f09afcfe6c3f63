/** The SVG that a kind draws on. It has a fixed width, grows in height, and rejects labels that collide. */
import { escaped, type Label, LINE_HEIGHT } from './label.ts'
import { DiagramError, type Statement, type Tone } from './statement.ts'

export interface Point {
  readonly x: number
  readonly y: number
}

export interface Box extends Point {
  readonly width: number
  readonly height: number
}

/** Draws a diagram, and returns its content as sentences for screen readers. */
export type Kind = (statements: readonly Statement[], canvas: Canvas) => readonly string[]

/** A tone, optionally with a class of diagrams.css. */
type Style = Tone | `${Tone} ${'dashed' | 'guide' | 'solid' | 'note' | 'mask' | 'underline'}`

export function overlaps(a: Box, b: Box, gap = 0): boolean {
  const across = a.x < b.x + b.width + gap && b.x < a.x + a.width + gap
  return across && a.y < b.y + b.height + gap && b.y < a.y + a.height + gap
}

/** Returns the box of the given size whose centre is `centre`. */
export function around(centre: Point, { width, height }: Pick<Box, 'width' | 'height'>): Box {
  return { x: centre.x - width / 2, y: centre.y - height / 2, width, height }
}

export function centreOf(box: Box): Point {
  return { x: box.x + box.width / 2, y: box.y + box.height / 2 }
}

function round(value: number): number {
  return Math.round(value * 10) / 10
}

function classOf(style: string): string {
  const names = style.split(' ').filter((name) => name !== 'plain')
  return names.length === 0 ? '' : ` class="${names.map((name) => `d-${name}`).join(' ')}"`
}

export class Canvas {
  readonly width: number
  readonly #guides: string[] = []
  readonly #shapes: string[] = []
  readonly #texts: string[] = []
  readonly #labels: (Box & { readonly text: string })[] = []
  #top = 0
  #bottom = 0

  constructor(width: number) {
    this.width = width
  }

  /** Returns an empty canvas of the same width, for a trial layout. */
  blank(): Canvas {
    return new Canvas(this.width)
  }

  /** Draws a line through the points. Guides lie behind everything else. */
  line(points: readonly Point[], style: Style): void {
    for (const { y } of points) this.#extend(y, y)
    const path = points.map(({ x, y }) => `${round(x)} ${round(y)}`).join(' ')
    const layer = style.endsWith('guide') ? this.#guides : this.#shapes
    layer.push(`<path${classOf(style)} d="M${path}${style.endsWith('solid') ? 'Z' : ''}"/>`)
  }

  /** Draws a line with an arrowhead at its last point. */
  arrow(points: readonly Point[], tone: Tone, isDashed = false): void {
    const tip = points.at(-1)
    const from = points.at(-2)
    if (tip === undefined || from === undefined) return
    this.line(points, isDashed ? `${tone} dashed` : tone)
    const angle = Math.atan2(tip.y - from.y, tip.x - from.x)
    const barb = (turn: number): Point => ({
      x: tip.x - 7 * Math.cos(angle + turn),
      y: tip.y - 7 * Math.sin(angle + turn),
    })
    this.line([barb(0.38), tip, barb(-0.38)], `${tone} solid`)
  }

  /** Draws an arrow behind the shapes and labels that it crosses. */
  arrowBehind(points: readonly Point[], tone: Tone): void {
    const count = this.#shapes.length
    this.arrow(points, tone)
    this.#guides.push(...this.#shapes.splice(count))
  }

  vertical(x: number, top: number, bottom: number, style: Style): void {
    this.line(
      [
        { x, y: top },
        { x, y: bottom },
      ],
      style,
    )
  }

  horizontal(y: number, left: number, right: number, style: Style): void {
    this.line(
      [
        { x: left, y },
        { x: right, y },
      ],
      style,
    )
  }

  /** Draws the cross that stands for a loss or a crash. */
  cross({ x, y }: Point): void {
    for (const rise of [5, -5])
      this.line(
        [
          { x: x - 5, y: y - rise },
          { x: x + 5, y: y + rise },
        ],
        'bad',
      )
  }

  box({ x, y, width, height }: Box, style: Style, radius = 3): void {
    this.#extend(y, y + height)
    const size = `width="${round(width)}" height="${round(height)}"${radius === 0 ? '' : ` rx="${radius}"`}`
    this.#shapes.push(`<rect${classOf(style)} x="${round(x)}" y="${round(y)}" ${size}/>`)
  }

  circle(centre: Point, radius: number, style: Style): void {
    this.box(around(centre, { width: 2 * radius, height: 2 * radius }), style, radius)
  }

  /** Puts the shapes and texts that `draw` adds into groups with these classes of diagrams.css. */
  group(classes: string, draw: () => void): void {
    const layers = [this.#shapes, this.#texts]
    for (const layer of layers) layer.push(`<g class="${classes}">`)
    draw()
    for (const layer of layers) layer.push('</g>')
  }

  /** Returns the x nearest to `x` at which a centred label stays inside the canvas. */
  clamp(x: number, { width }: Pick<Box, 'width'>): number {
    return Math.max(width / 2, Math.min(this.width - width / 2, x))
  }

  /** Whether a label in `box` would be inside the canvas, and `gap` away from the other labels. */
  isFree(box: Box, gap: number): boolean {
    return this.#contains(box) && !this.#labels.some((other) => overlaps(box, other, gap))
  }

  /** Writes a label. `at.y` is its middle, and `at.x` is its start, middle or end. */
  text(label: Label, at: Point, tone: Tone, anchor: 'start' | 'middle' | 'end' = 'middle'): void {
    if (label.lines.length === 0) return
    const shift = { start: 0.5, middle: 0, end: -0.5 }[anchor] * label.width
    const box = around({ x: at.x + shift, y: at.y }, label)
    const text = label.lines.join(' ')
    if (!this.#contains(box)) throw new DiagramError(label.line, `the label "${text}" does not fit in the diagram`)
    const other = this.#labels.find((placed) => overlaps(box, placed, -0.5))
    if (other !== undefined) throw new DiagramError(label.line, `the label "${text}" overlaps "${other.text}"`)
    this.#labels.push({ ...box, text })
    this.#extend(box.y, box.y + box.height)
    const style = classOf(label.isCode ? `${tone} code` : tone)
    const attributes = `${style}${anchor === 'middle' ? '' : ` text-anchor="${anchor}"`} x="${round(at.x)}"`
    for (const [index, line] of label.lines.entries()) {
      this.#texts.push(`<text${attributes} y="${round(box.y + index * LINE_HEIGHT + 12.5)}">${escaped(line)}</text>`)
    }
  }

  /** Writes a centred label that hides the lines behind it. */
  maskedText(label: Label, at: Point, tone: Tone): void {
    if (label.lines.length > 0) this.box(around(at, label), 'plain mask', 0)
    this.text(label, at, tone)
  }

  /**
   * Returns the element. Its `width` and `height` fix the aspect ratio. Screen readers get a description instead of it,
   * because with a `role` attribute Vue would put the whole drawing into the script that a page loads first.
   */
  toSvg(className: string): string {
    const top = Math.floor(this.#top) - 2
    const height = Math.ceil(this.#bottom) + 2 - top
    const size = `viewBox="0 ${top} ${this.width} ${height}" width="${this.width}" height="${height}"`
    const content = [...this.#guides, ...this.#shapes, ...this.#texts].join('')
    return `<svg class="${className}" aria-hidden="true" ${size} text-anchor="middle">${content}</svg>`
  }

  #contains(box: Box): boolean {
    return box.x >= -0.5 && box.x + box.width <= this.width + 0.5
  }

  #extend(top: number, bottom: number): void {
    this.#top = Math.min(this.#top, top)
    this.#bottom = Math.max(this.#bottom, bottom)
  }
}
