/** A reader who types in the listings of minikv's pages, in order, gets our program after each checkpoint. */
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { linesOfCode } from '../../.vitepress/line-counts.ts'
import { readListing, walkOf } from '../../.vitepress/markdown/minikv.ts'
import { hunksOf } from '../../chapters/commands/minikv/diff.ts'
import { anchorOf } from '../../chapters/commands/minikv/find-step.ts'
import { programAfter, programBefore } from '../../chapters/commands/minikv/program.ts'
import { CHECKPOINTS } from '../../chapters/commands/minikv/steps.ts'
import { readText } from '../../chapters/commands/text-file.ts'

const root = join(import.meta.dirname, '../..')
/** Both limits count the added lines that are neither blank nor comments. */
const LISTING_LINES_MAX = 28
const CHECKPOINT_LINES_MAX = 60

describe.each(CHECKPOINTS)('checkpoint $id', (checkpoint) => {
  const { id, page } = checkpoint
  const listings = () =>
    walkOf(root, checkpoint).map(([file, name]) => ({ file, name, lines: readListing(root, [id, file, name]) }))

  test('has listings that add up to its code, and show every change', () => {
    const typed = programBefore(root, id)
    for (const { file, name, lines } of listings()) {
      const without = (kind: string) => lines.flatMap((line) => (line.kind === kind ? [] : `${line.text}\n`)).join('')
      expect(without('added'), `${file} before the listing "${name}"`).toBe(typed.get(file) ?? '')
      const changes = lines.filter(({ kind, text }) => kind !== 'same' && text !== '')
      expect(hunksOf(lines).flat()).toEqual(expect.arrayContaining(changes))
      typed.set(file, without('removed'))
    }
    expect(Object.fromEntries([...typed].filter(([, text]) => text))).toEqual(
      Object.fromEntries(programAfter(root, id)),
    )
  })

  test('is small, and so is each of its listings', () => {
    let total = 0
    for (const { file, name, lines } of listings()) {
      const count = linesOfCode(lines.flatMap(({ kind, text }) => (kind === 'added' ? text : [])).join('\n'))
      expect.soft(count, `the lines of ${file} ${name}`).toBeLessThanOrEqual(LISTING_LINES_MAX)
      total += count
    }
    expect(total).toBeLessThanOrEqual(CHECKPOINT_LINES_MAX)
  })

  test('has a heading and its checks on its page', () => {
    const text = readText(join(root, `docs/${page}.md`))
    expect(text.match(/\{#[\w-]+\}|<MinikvChecks .*>/g)).toEqual(
      expect.arrayContaining([`{#${anchorOf(checkpoint)}}`, `<MinikvChecks step="${id}" />`]),
    )
  })
})
