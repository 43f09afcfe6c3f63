import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { createMarkdownRenderer, disposeMdItInstance, type MarkdownRenderer } from 'vitepress'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { diagramFences } from '../../../.vitepress/markdown/diagrams/fence.ts'
import { renderDiagram } from '../../../.vitepress/markdown/diagrams/render.ts'
import { DiagramError } from '../../../.vitepress/markdown/diagrams/statement.ts'
import { sectionsOf } from '../../../.vitepress/search-index.ts'
import { checkProperty } from '../../harness/property.ts'

const root = join(import.meta.dirname, '../../..')
const output = '10 ms: ada   writes 1\n20 ms: ben reads 1\n30 ms: ada writes 2'

/** Renders statements that are separated by semicolons. The first statement is line 1. */
function draw(kind: string, statements: string): string {
  return renderDiagram(kind, `${statements.replaceAll('; ', '\n')}\ncaption: c\nsummary: s`, () => output)
}

function described(html: string): readonly string[] {
  return [...html.matchAll(/<li>(.*?)<\/li>/g)].map(([, sentence = '']) => sentence)
}

/** Returns an attribute of every `tag` in the narrow layout. */
function numbers(html: string, tag: string, attribute: string): readonly number[] {
  const narrow = html.slice(0, html.indexOf('</svg>'))
  return [...narrow.matchAll(new RegExp(`<${tag}[^>]* ${attribute}="([^"]+)"`, 'g'))].map(([, value]) => Number(value))
}

const examples: readonly (readonly [string, string, readonly string[]])[] = [
  [
    'sequence',
    'participants: a | b; at 5 ms: a -x b: put; a ~> b: old; crash b; restart b; arrive b; note a, b: done',
    [
      'At 5 ms, a to b, lost: put',
      'a to b, delayed: old',
      'b crashes',
      'b restarts',
      'b receives the delayed message',
      'a, b: done',
    ],
  ],
  [
    'graph',
    'row: a | b; node a: closed; a -> b: fails; b -> a',
    ['Boxes: closed; b', 'closed to b: fails', 'b to closed'],
  ],
  [
    'cells',
    'row log: x | y *2 [bad] | .; offsets: 0 | 4; bracket 1-2: kept; mark after 2: end',
    ['log: x; y; empty', 'Offsets: 0, 4', 'Cells 1 to 2: kept', 'after cell 2: end'],
  ],
  [
    'timeline',
    'axis: 0 to 90 ms; span a: 0 to 20: runs; event b: 30; line 50: deadline',
    ['a, from 0 to 20 ms: runs', 'b, at 30 ms', 'At 50 ms: deadline'],
  ],
  [
    'ring',
    'size: 50; token 10: a; token 30: b; key 42: k; key 20: j',
    ['A ring of 50 positions, with a at 10, b at 30', 'k, at 42, belongs to a', 'j, at 20, belongs to b'],
  ],
  ['logs', 'row a: 1 | 2; commit 1; row b: 1 | .', ['a: 1; 2', 'b: 1; empty', 'a: committed up to index 1']],
  ['bars', 'bar a: 1,200 ms; bar b: 3 ms [bad]', ['a: 1,200 ms', 'b: 3 ms']],
]

describe('drawing', () => {
  test.each(examples)('a %s diagram describes its content for screen readers', (kind, source, sentences) => {
    expect(described(draw(kind, source))).toEqual(sentences)
  })

  test('bars, cells and spans are as wide as their values', () => {
    for (const html of [
      draw('bars', 'bar a: 10; bar b: 30'),
      draw('cells', 'row: a | b *3'),
      draw('timeline', 'axis: 0 to 50; span a: 0 to 10; span b: 20 to 50'),
    ]) {
      const [short = 0, long = 0] = numbers(html, 'rect', 'width')
      expect(long / short).toBeCloseTo(3, 1)
    }
  })

  test('a long label wraps between its participants', () => {
    const html = draw('sequence', 'participants: a | b; a -> b: a label that is too long for a single line')
    expect(numbers(html, 'text', 'x')).toEqual([87.5, 262.5, 175, 175])
  })

  test('an edge curves around a box that is in its way', () => {
    const pointsOf = (source: string): number =>
      /<path d="M([^"]+)"/.exec(draw('graph', source))?.[1]?.split(' ').length ?? 0
    expect(pointsOf('row: a | . | c; a -> c')).toBe(4)
    expect(pointsOf('row: a | b | c; a -> c')).toBeGreaterThan(8)
  })

  test('patterns take values from the golden file, in the order of its lines', () => {
    const rules = 'each $t ms: $who writes $n => $who -> db: $n; each ... ben reads $n => db --> ben: $n'
    const html = draw(
      'sequence',
      `golden x; participants: ada | db | ben; ${rules}; match $t ms: ada ...; divider: $t $$`,
    )
    expect(described(html)).toEqual(['ada to db: 1', 'db to ben: 1', 'ada to db: 2', '10 $'])
  })

  test.each([
    ['pie', 'a', 0, 'unknown kind "pie"'],
    ['logs', 'row: 1 | 2; commit 3', 2, 'the row has no index 3'],
    ['bars', '', 0, 'the diagram is empty'],
    ['bars', 'bar a: many', 1, '"many" is not a number'],
    ['bars', 'golden x; match 10 ms: ben ...', 2, 'no line of the golden file matches'],
    ['bars', 'bar a: $n', 1, 'no pattern defines $n'],
    ['sequence', 'participants: a | b; a => b', 2, 'cannot parse "a => b"'],
    ['sequence', 'participants: a | b; a -> c', 2, 'unknown participant "c": declared are a, b'],
    ['sequence', 'participants: a | b; a ~> b', 2, 'needs a later "arrive b"'],
    ['sequence', `participants: a | b; a -> b: ${'x'.repeat(40)}`, 2, 'does not fit'],
    ['graph', 'row: a; a -> b', 2, 'unknown node "b"'],
    ['graph', 'row: a; a -> a', 2, 'there is no free path from "a" to "a"'],
    ['cells', 'row: a; mark 2: x', 2, 'the row has no cell 2'],
    ['timeline', 'axis: 0 to 9; event a: 10', 2, '10 is outside the range 0 to 9'],
    ['ring', 'size: 999; token 500: a; token 501: b', 3, 'the label "b" overlaps "a"'],
  ])('the %s diagram "%s" is rejected at line %i', (kind, source, line, cause) => {
    expect(() => draw(kind, source)).toThrow(expect.objectContaining({ line, message: expect.stringContaining(cause) }))
  })

  test('an edited diagram is either rejected with a line, or drawn with its text as text', {
    tags: 'exhaustive',
  }, async () => {
    const pieces = [
      '<b>',
      '{{x}}',
      '"',
      '&',
      '|',
      ': ',
      '*0',
      '-1',
      '0',
      '9',
      ' ',
      '; ',
      '`',
      '\\n',
      '$',
      '.',
      '[bad]',
      '',
    ]
    const edit = fc.tuple(fc.nat(120), fc.nat(4), fc.oneof(fc.constantFrom(...pieces), fc.string({ maxLength: 3 })))
    const cases = fc.tuple(fc.constantFrom(...examples), fc.array(edit, { minLength: 1, maxLength: 2 }))
    await checkProperty(cases, 2_000, async ([[kind, original], edits]) => {
      const source = edits.reduce((text, [position, removed, added]) => {
        const at = position % (text.length + 1)
        return text.slice(0, at) + added + text.slice(at + removed)
      }, original)
      let html: string
      try {
        html = draw(kind, source)
      } catch (error) {
        if (!(error instanceof DiagramError)) throw error
        expect(error.line).toBeLessThanOrEqual(source.split('; ').length)
        return
      }
      const text = html.replace(/<\/?(figure|figcaption|svg|g|path|rect|text|div|p|ul|li)( [\w-]+="[^"<>]*")*\/?>/g, '')
      expect(text).not.toMatch(/[<>{}"]|&(?!#\d+;)/)
      expect(html).not.toMatch(/NaN|Infinity|(width|height)="-/)
    })
  })
})

describe('the fence', () => {
  const fence = '```diagram bars\ncaption: Apples\nsummary: Pears\nbar plums: 3\n```\n'
  let md: MarkdownRenderer

  beforeAll(async () => {
    md = await createMarkdownRenderer(join(root, 'docs'), { config: diagramFences(root) })
  })

  afterAll(() => disposeMdItInstance())

  test('an error names the line in the file, counting the front matter', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'diagrams-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const path = join(folder, 'a.md')
    const source = `---\nway: do\n---\n\n${fence.replace('3', 'x')}`
    writeFileSync(path, source)
    await expect(md.renderAsync(source, { path, relativePath: 'a.md' })).rejects.toThrow('docs/a.md:8: diagram: "x" is')
  })

  test('a diagram is on the page, but not in the search index', async () => {
    expect(await md.renderAsync(fence)).toMatch(/Diagram: Pears.*plums: 3.*Apples/)
    const sections = await sectionsOf(md, 'page.md', `# Fruit\n\n${fence}\n\nProse.`)
    expect(sections.map(({ text }) => text.trim())).toEqual(['Prose.'])
  })

  test('every diagram of the book can be drawn', { tags: 'exhaustive' }, async () => {
    const pages = readdirSync(join(root, 'docs'), { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.md'),
    )
    let count = 0
    for (const relativePath of pages) {
      const path = join(root, 'docs', relativePath)
      const source = readFileSync(path, 'utf8')
      if (!source.includes('```diagram')) continue
      md.parse(source, { path, relativePath })
      count++
    }
    expect(count).toBeGreaterThan(0)
  })
})
