/** The recommended route: its links, its length, and where the site and `npm run learn` continue. */
import { readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readCosts } from '../../.vitepress/estimates.ts'
import { continuationOf, tallyOf } from '../../.vitepress/theme/continuation.ts'
import { pageLinksAt, ROUTE, stepsOn } from '../../.vitepress/theme/page-links.ts'
import { readBook } from '../../chapters/commands/exercises.ts'
import { withFingerprint } from '../../chapters/commands/fingerprint.ts'
import { subjectOf } from '../../chapters/commands/learn/minikv.ts'
import { MINE, OURS, readSources, writeFiles } from '../../chapters/commands/minikv/folder.ts'
import { fingerprintOfMine } from '../../chapters/commands/minikv/passes.ts'
import { fingerprintsOf, type Progress, progressFile } from '../../chapters/commands/progress.ts'
import { root } from '../../chapters/commands/root.ts'
import { readText } from '../../chapters/commands/text-file.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const costs = readCosts(root)
const order = [...costs.filter(({ part }) => part === 'before'), ...costs.filter(({ part }) => part !== 'before')]
const route = order.filter(({ link }) => ROUTE.includes(link))
const linksOf = (link: string) =>
  pageLinksAt(
    order,
    order.findIndex((page) => page.link === link),
  )
const firstExercise = readBook(root)[0]?.exercises.slice(0, 1) ?? []
const page = (name: string) => readText(join(root, 'docs', name))

/** Turns `'1.1 5.1!'` into progress in which 1.1 has passed, and 5.1 has failed. */
function progressOf(keys: string, filesOf = (_key: string) => ({})): Progress {
  const entries = (keys.match(/\S+/g) ?? []).map((word) => {
    const key = word.replace('!', '')
    return [key, { state: key === word ? 'passed' : 'failed', passed: 1, failed: 0, ...filesOf(key) }]
  })
  return Object.fromEntries(entries)
}

test('Next and Previous follow the route, which continues with the full service', () => {
  expect(ROUTE.map((link) => linksOf(link).next?.link)).toEqual([...ROUTE.slice(1), '/07-key-value-service/7.1-store'])
  expect(ROUTE.slice(1).map((link) => linksOf(link).previous?.link)).toEqual(ROUTE.slice(0, -1))
})

test('no page off the route leads to a stage', () => {
  const targets = order
    .filter(({ link }) => !ROUTE.includes(link))
    .map(({ link }) => linksOf(link))
    .flatMap(({ previous, next, aside }) => [previous, next, ...aside])
  expect(targets.filter((target) => target?.link.endsWith('/minikv'))).toEqual([])
})

test('redis-cli connects within the four hours that the README promises', () => {
  const pages = route.slice(0, route.findIndex((each) => stepsOn(each).some(({ id }) => id === '3a')) + 1)
  expect(pages).toHaveLength(4)
  expect(pages.reduce((sum, each) => sum + each.readingMinutes + each.writingMinutes, 0)).toBeLessThan(240)
})

test('the home page lists the route, each stage offers all of its exercises, and the last page names all of minikv', () => {
  const table = /<div class="route">.*?<\/div>/s.exec(page('index.md'))?.[0] ?? ''
  expect(Array.from(table.matchAll(/\]\((.*?)\)/g), ([, link]) => link)).toEqual(ROUTE)
  for (const stage of route.slice(1, -1)) {
    const offer = page(`${stage.link}.md`).split('## Go deeper')[1]
    const exercises = order.filter(({ part, exercise }) => part === stage.part && exercise)
    expect(exercises.map(({ link }) => link).filter((link) => !offer?.includes(`(${link})`))).toEqual([])
  }
  const opening = page('07-key-value-service/index.md')
  expect(readdirSync(join(root, OURS)).filter((name) => !opening.includes(`\`${name}\``))).toEqual([])
})

test.each([
  ['minikv-1a minikv-1b', '2 of 15 steps', 'step 2a'],
  ['5.1! minikv-1a minikv-1b!', '1 of 15 steps', 'step 1b'],
  ['minikv-6c', '1 of 15 steps', 'chapter 7'],
  ['minikv-1a 1.1 5.1', '1 of 9 in chapter 5', '5.2'],
  ['1.1 echo', '1 of 9 challenges', 'unique-ids'],
])('after %s, the header says %s and continues with %s', (keys, count, name) => {
  const tally = tallyOf(order, progressOf(keys))
  expect(`${tally?.done} of ${tally?.total} ${tally?.unit}`).toBe(count)
  expect(continuationOf(order, progressOf(keys))?.name).toBe(name)
})

test.each([
  ['', 'nothing', 'minikv'],
  ['', 'the exercise', 'exercises'],
  ['', 'minikv', 'minikv'],
  ['1.1', 'nothing', 'exercises'],
  ['1.1!', 'minikv', 'minikv'],
  ['1.1! minikv-1a', 'nothing', 'minikv'],
  ['1.1! minikv-1a', 'the exercise', 'exercises'],
  ['minikv-1a 1.1', 'nothing', 'exercises'],
  ['minikv-1a 1.1', 'minikv', 'minikv'],
  ['minikv-6c', 'nothing', 'chapter 7'],
  ['minikv-6c', 'minikv', 'minikv'],
])('after checks of "%s" and an edit of %s, npm run learn continues with %s', (keys, edited, expected) => {
  const book = temporaryFolder('route')
  onTestFinished(() => rmSync(book, { recursive: true }))
  const exercises = firstExercise
  const files = exercises.flatMap(({ modules }) => modules.map(({ mine }) => mine))
  writeFiles(join(book, OURS), readSources(join(root, OURS)))
  writeFiles(book, new Map(files.map((file) => [file, withFingerprint('// An exercise', 'throw 1\n')])))
  if (keys.includes('minikv')) writeFiles(join(book, MINE), new Map([['main.ts', '// checked']]))
  const progress = progressOf(keys, (key) =>
    key === '1.1' ? fingerprintsOf(book, files) : { files: fingerprintOfMine(book) },
  )
  if (keys !== '') writeFileSync(join(book, progressFile), '')
  if (edited !== 'nothing') {
    const file = edited === 'minikv' ? `${MINE}/main.ts` : (files[0] ?? '')
    writeFiles(book, new Map([[file, '// edited']]))
    utimesSync(join(book, file), new Date(), new Date(Date.now() + 60_000))
  }
  expect(subjectOf(book, exercises, progress)).toBe(expected)
})
