/** Plots each request's response time against the time at which it was sent. */
import type { History, Operation } from '#challenges/harness/workload'

const [WIDTH, HEIGHT, LEFT, RIGHT, TOP, BOTTOM] = [900, 440, 70, 880, 50, 390]
const COLOURS = { ok: '#1f6fb2', failed: '#c2362b', unknown: '#d98a00' } as const
/** The logarithmic axis begins at 10 to this power, in milliseconds. */
const POWER_MIN = -1

/** Returns an SVG image. It contains no text that comes from a node. */
export function latencyPlot({ operations, faults }: History): string {
  const most = (of: (operation: Operation) => number): number =>
    operations.reduce((max, each) => Math.max(max, of(each)), 1)
  const seconds = Math.ceil(most(({ startMs }) => startMs) / 1_000)
  const decades = Math.ceil(Math.log10(most(({ startMs, endMs }) => endMs - startMs))) - POWER_MIN
  const x = (ms: number): number => Math.round(LEFT + (RIGHT - LEFT) * Math.min(1, ms / 1_000 / seconds))
  const y = (ms: number): number =>
    Math.round(BOTTOM - ((BOTTOM - TOP) * Math.max(0, Math.log10(ms) - POWER_MIN)) / decades)
  const parts = [`<rect width="${WIDTH}" height="${HEIGHT}" fill="#fff"/>`]
  for (const { atMs, untilMs } of faults)
    parts.push(`<rect x="${x(atMs)}" y="${TOP}" width="${x(untilMs) - x(atMs)}" height="${BOTTOM - TOP}" fill="#eee"/>`)
  for (let power = POWER_MIN; power <= POWER_MIN + decades; power++) {
    const at = y(10 ** power)
    parts.push(`<path d="M${LEFT} ${at}H${RIGHT}" stroke="#ccc"/>`, label(LEFT - 8, at + 4, `${10 ** power}`, 'end'))
  }
  for (let second = 0; second <= seconds; second += Math.ceil(seconds / 10))
    parts.push(label(x(second * 1_000), BOTTOM + 20, `${second}`, 'middle'))
  for (const [index, [outcome, colour]] of Object.entries(COLOURS).entries()) {
    const own = operations.filter((each) => each.outcome === outcome)
    const dots = new Set(own.map(({ startMs, endMs }) => `M${x(startMs)} ${y(endMs - startMs)}h0`))
    const left = RIGHT - 400 + 130 * index
    parts.push(
      `<path d="${[...dots].join('')}" stroke="${colour}" stroke-width="3" stroke-linecap="round"/>`,
      `<circle cx="${left}" cy="24" r="4" fill="${colour}"/>`,
      label(left + 10, 28, `${outcome}: ${own.length}`),
    )
  }
  parts.push(
    label(LEFT, 28, `Response time in ms${faults.length > 0 ? ' (faults are shaded)' : ''}`),
    label((LEFT + RIGHT) / 2, HEIGHT - 10, 'Start of the request, in seconds', 'middle'),
  )
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${WIDTH} ${HEIGHT}" font-family="sans-serif" font-size="13">\n${parts.join('\n')}\n</svg>\n`
}

function label(x: number, y: number, text: string, anchor = 'start'): string {
  return `<text x="${x}" y="${y}" text-anchor="${anchor}">${text}</text>`
}
