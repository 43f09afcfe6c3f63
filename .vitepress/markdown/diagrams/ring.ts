/** A hash ring. Position 0 is at the top, and each key points clockwise to the next token. */
import type { Canvas, Point } from './canvas.ts'
import { type Label, wrapWithin } from './label.ts'
import { DiagramError, numberOf, parse, type Statement, type Tone, type Toned } from './statement.ts'

const TOKEN_RADIUS = 13

interface Mark extends Toned {
  readonly at: number
  readonly line: number
}

/** Draws a ring. */
export function ring(statements: readonly Statement[], canvas: Canvas): readonly string[] {
  const tokens: Mark[] = []
  const keys: Mark[] = []
  let size = 0
  const positionOf = (text: string, line: number): number => {
    if (size === 0) throw new DiagramError(line, 'this statement needs a "size" on an earlier line')
    return numberOf(text, line, 0, size - 1)
  }
  parse(statements, [
    [
      'size: 100',
      /^size: (\S+)$/,
      ([text = ''], _, line) => {
        if (size !== 0) throw new DiagramError(line, 'a ring has only one size')
        size = numberOf(text, line, 2)
      },
    ],
    [
      'token|key 10: TEXT',
      /^(token|key) ([^\s:]+): (.+)$/,
      ([kind, at = '', text = ''], tone, line) =>
        (kind === 'key' ? keys : tokens).push({ at: positionOf(at, line), text, tone, line }),
    ],
  ])
  if (tokens.length === 0) throw new DiagramError(0, 'a ring needs a "token"')
  return drawRing(canvas, size, tokens, keys)
}

function drawRing(canvas: Canvas, size: number, tokens: readonly Mark[], keys: readonly Mark[]): readonly string[] {
  const radius = canvas.width < 400 ? 92 : 116
  const pointAt = (position: number, distance: number): Point => {
    const angle = (2 * Math.PI * position) / size
    return { x: canvas.width / 2 + distance * Math.sin(angle), y: radius - distance * Math.cos(angle) }
  }
  const clockwise = (from: number, to: number): number => (to - from + size) % size
  const arc = (from: number, length: number, distance: number): readonly Point[] => {
    const steps = Math.ceil((72 * length) / size) + 1
    return Array.from({ length: steps + 1 }, (_, step) => pointAt(from + (length * step) / steps, distance))
  }
  /** Writes a label that starts at `distance` from the centre, and extends outwards. */
  const write = (label: Label, position: number, distance: number, tone: Tone): void => {
    const angle = (2 * Math.PI * position) / size
    const reach = (Math.abs(Math.sin(angle)) * label.width + Math.abs(Math.cos(angle)) * label.height) / 2
    canvas.text(label, pointAt(position, distance + reach), tone)
  }
  canvas.line(arc(0, size, radius), 'plain guide')
  if (!tokens.some(({ at }) => at === 0)) {
    canvas.line([pointAt(0, radius - 4), pointAt(0, radius + 4)], 'muted')
    write(wrapWithin('0', 60, 0), 0, radius + 6, 'muted')
  }
  const outside = canvas.width / 2 - radius - 14
  const owned = keys.map((key) => {
    const owner = tokens.reduce((a, b) => (clockwise(key.at, b.at) < clockwise(key.at, a.at) ? b : a))
    const walk = arc(key.at, clockwise(key.at, owner.at), radius - 30)
    canvas.arrow([pointAt(key.at, radius), ...walk, pointAt(owner.at, radius - TOKEN_RADIUS - 2)], key.tone)
    canvas.circle(pointAt(key.at, radius), 3.5, `${key.tone} solid`)
    write(wrapWithin(key.text, outside + 4, key.line), key.at, radius + 10, key.tone)
    return `${key.text}, at ${key.at}, belongs to ${owner.text}`
  })
  for (const { at, text, tone, line } of tokens) {
    canvas.circle(pointAt(at, radius), TOKEN_RADIUS, tone)
    canvas.text(wrapWithin(text, 2 * TOKEN_RADIUS - 2, line), pointAt(at, radius), tone)
    write(wrapWithin(String(at), outside, line), at, radius + TOKEN_RADIUS + 4, 'muted')
  }
  return [`A ring of ${size} positions, with ${tokens.map(({ text, at }) => `${text} at ${at}`).join(', ')}`, ...owned]
}
