/** Horizontal bars on one linear scale from zero. */
import type { Canvas } from './canvas.ts'
import { wrapWithin } from './label.ts'
import { numberOf, parse, type Statement, type Toned } from './statement.ts'

const BAR_HEIGHT = 16

interface Bar extends Toned {
  readonly title: string
  readonly value: number
  readonly line: number
}

/** Draws bars. */
export function bars(statements: readonly Statement[], canvas: Canvas): readonly string[] {
  const rows: Bar[] = []
  parse(statements, [
    [
      'bar TITLE: 12 [UNIT]',
      /^bar (.+?): (.+)$/,
      ([title = '', text = ''], tone, line) =>
        rows.push({ title, text, tone, value: numberOf(text.split(/[ %]/)[0] ?? '', line), line }),
    ],
  ])
  const measured = rows.map(({ title, text, tone, value, line }) => ({
    tone,
    value,
    title: wrapWithin(title, canvas.width / 3, line),
    label: wrapWithin(text, canvas.width / 3, line),
  }))
  const left = Math.max(0, ...measured.map(({ title }) => title.width)) + 8
  const scales = measured.map(({ label, value }) => (canvas.width - left - label.width - 6) / value)
  const scale = Math.min(...scales.filter(Number.isFinite), Number.MAX_SAFE_INTEGER)
  let top = 0
  for (const { title, label, value, tone } of measured) {
    const height = Math.max(title.height, label.height) + 8
    const y = top + height / 2
    canvas.text(title, { x: left - 8, y }, 'plain', 'end')
    canvas.vertical(left, top, top + height, 'plain guide')
    canvas.box({ x: left, y: y - BAR_HEIGHT / 2, width: value * scale, height: BAR_HEIGHT }, tone, 0)
    canvas.text(label, { x: left + value * scale + 6, y }, 'plain', 'start')
    top += height
  }
  return rows.map(({ title, text }) => `${title}: ${text}`)
}
