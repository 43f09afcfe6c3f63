/**
 * Renders a program's output. Each line is a separate element. In tabular output the first column is one too, so that
 * on a narrow screen it wraps and stays visible while the other columns scroll.
 */

/** Longer output is shown in a scrolling box, and its caption says so. */
const WHOLE_LINES_MAX = 45

/** Lines up to this length fit on a phone, and need no sticky first column. */
const PHONE_LENGTH_MAX = 48

/** How many characters of a table fit across a phone, and the minimum width of its first column. */
const PHONE_TABLE_LENGTH = 50
const FIRST_LENGTH_MIN = 17

const COLUMN_LINES_MIN = 3

/** Longer lines are not searched for columns, which takes quadratic time. A reader's program can print anything. */
const TABLE_LENGTH_MAX = 400

/** The element for a line that a reader's run has added to the original output, or that it lacks. */
export type LineMark = 'ins' | 'del'

/** Returns the HTML for `text`, with a caption that names its source. `marks` has an entry for each line. */
export function outputBlock(text: string, caption: string, marks: readonly (LineMark | undefined)[] = []): string {
  const lines = text.split('\n')
  const isLong = lines.length > WHOLE_LINES_MAX
  const more = isLong ? `<span class="printed-more">; ${lines.length} lines, scroll for the rest</span>` : ''
  const code = paragraphsOf(lines)
    .flatMap(layOut)
    .map(({ classes, html }, index) => {
      const tag = marks[index] ?? 'span'
      return `<${tag} class="${classes}">${html}\n</${tag}>`
    })
    .join('')
  return [
    `<figure class="printed${isLong ? ' is-long' : ''}"><div class="language-text">`,
    `<pre tabindex="0" v-pre><code>${code}</code></pre>`,
    `</div><figcaption>${caption}${more}</figcaption></figure>\n`,
  ].join('')
}

/** Groups consecutive non-empty lines. Each empty line is a group by itself. */
function paragraphsOf(lines: readonly string[]): readonly (readonly string[])[] {
  const paragraphs: string[][] = []
  let open: string[] | undefined
  for (const line of lines) {
    if (line.trim() === '') {
      paragraphs.push([line])
      open = undefined
    } else if (open === undefined) {
      open = [line]
      paragraphs.push(open)
    } else open.push(line)
  }
  return paragraphs
}

function layOut(lines: readonly string[]): readonly { readonly classes: string; readonly html: string }[] {
  const width = firstColumnOf(lines)
  if (width === undefined) return lines.map((line) => ({ classes: 'line', html: escaped(line) }))
  const rest = Math.max(...lines.map((line) => line.length)) - width
  const narrow = Math.min(width, Math.max(FIRST_LENGTH_MIN, PHONE_TABLE_LENGTH - rest))
  const style = `style="--first: ${narrow}ch"`
  const rows = lines.map((line) => [escaped(line.slice(0, width)), escaped(line.slice(width))])
  return rows.map(([first, rest]) => ({
    classes: 'line row',
    html: `<span class="first" ${style}>${first}</span>${rest}`,
  }))
}

/**
 * Returns the width of the first column including its gap, if the lines form a table that is too wide for a phone. They
 * form a table if all have two or more spaces at the same position, with text after the gap, and also before it except
 * in up to two header lines.
 */
function firstColumnOf(lines: readonly string[]): number | undefined {
  const longest = Math.max(...lines.map((line) => line.length))
  if (lines.length < COLUMN_LINES_MIN || longest <= PHONE_LENGTH_MAX || longest > TABLE_LENGTH_MAX) return undefined
  const isGap = (at: number) => lines.every((line) => (line[at] ?? ' ') === ' ')
  for (let at = 1; at < longest; at++) {
    if (!isGap(at) || !isGap(at + 1)) continue
    const named = lines.filter((line) => line.slice(0, at).trim() !== '').length
    if (named < Math.max(2, lines.length - 2)) continue
    if (lines.some((line) => line.slice(at).trim() === '')) return undefined
    let end = at
    while (isGap(end)) end++
    return end
  }
  return undefined
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
}
