/** The main reading path: the role that a page declares, and the links between pages. */
import { afterAll, describe, expect, test } from 'vitest'
import type { PageEntry } from '../../../.vitepress/navigation.ts'
import { pageLinksAt } from '../../../.vitepress/theme/page-links.ts'
import { findExercise, readBook } from '../../../chapters/commands/contents/exercises.ts'
import { TemporaryClone } from '../../harness/temporary-clone.ts'

describe('the page of an exercise', () => {
  const page = 'docs/01-message-passing/1.1-channel.md'
  const clone = new TemporaryClone({ without: ['solutions', 'test'] })
  afterAll(() => clone[Symbol.dispose]())

  function roleOf(text: string): string {
    clone.write(page, text)
    return findExercise(readBook(clone.root), '1.1').way
  }

  test.each([
    ['do', '# 1.1 A channel\n'],
    ['do', '---\npageClass: wide\n---\n\n# 1.1 A channel\n\nway: side\n'],
    ['read', '---\nway: read\n---\n\n# 1.1 A channel\n'],
    ['side', '---\r\npageClass: wide\r\nway: side\r\n---\r\n\r\n# 1.1 A channel\r\n'],
  ])('has the role “%s” if its text is %j', (way, text) => {
    expect(roleOf(text)).toBe(way)
  })

  test('is rejected if it declares an unknown role, and the error lists the valid roles', () => {
    expect(() => roleOf('---\nway: skip\n---\n')).toThrow(
      /1\.1-channel\.md: way must be one of do, read, side, route, not "skip"$/,
    )
  })
})

describe('a page links', () => {
  const order: readonly PageEntry[] = [
    { title: 'contents', link: '/' },
    { title: 'one', link: '/1', way: 'do' },
    { title: 'two', link: '/2', way: 'side' },
    { title: 'three', link: '/3', way: 'side' },
    { title: 'four', link: '/4', way: 'read' },
    { title: 'five', link: '/5', way: 'side' },
  ]

  test.each([
    ['contents', undefined, 'one', []],
    ['one', 'contents', 'four', ['two', 'three']],
    ['two', 'one', 'four', ['three']],
    ['three', 'one', 'four', []],
    ['four', 'one', 'contents', ['five']],
    ['five', 'four', 'contents', []],
  ])('from %s back to %s, forward to %s, and to the optional pages %j', (from, previous, next, aside) => {
    const found = pageLinksAt(
      order,
      order.findIndex((entry) => entry.title === from),
    )
    expect([found.previous?.title, found.next?.title]).toEqual([previous, next])
    expect(found.aside.map((entry) => entry.title)).toEqual(aside)
  })

  test('to the table of contents if it is not in the reading order', () => {
    expect(pageLinksAt(order, -1)).toEqual({ previous: undefined, next: order[0], aside: [] })
  })
})
