/** Every button of the built site runs its example, and every suggested edit has the result that its page quotes. */
import { join } from 'node:path'
import type { Page } from 'playwright-core'
import { expect, inject, test, vi } from 'vitest'
import { goldenOutput } from '../../.vitepress/examples/assets.ts'
import { readExamples } from '../../.vitepress/examples/catalog.ts'
import { DEMO_EDITS } from '../../.vitepress/markdown/demo-edits.ts'
import { EXPERIMENTS } from '../../.vitepress/markdown/experiments.ts'
import { root } from '../../chapters/commands/files/root.ts'
import { readText } from '../../chapters/commands/files/text-file.ts'
import { gateRuns } from '../harness/exhaustive.ts'
import { builtSite } from './built-sites.ts'
import { codeOf, makeEdits, openExample, resultOf, run, visit } from './example-reader.ts'
import { inBrowser } from './in-browser.ts'

vi.setConfig({ testTimeout: 300_000 })
const book = inBrowser(builtSite, []) // with the optimizer, because the page limits a run's time

const examples = readExamples(root)
const pages = builtSite().pages.map((path) => {
  const html = readText(join(inject('builtSite').folder, path.replace(/\/$/, '/index.html')))
  return { path, html, ids: Array.from(html.matchAll(/data-example="([^"]+)"/g), ([, id = '']) => id) }
})

/** Returns a chapter's opening and its tour. */
function introductionsOf(folder: string): typeof pages {
  return pages.filter(({ path }) => path === `/${folder}/` || path === `/${folder}/tour.html`)
}

/** Returns the path of the page that quotes an experiment's output. */
function pathOfExperiment(name: string): string | undefined {
  const sourceOf = (path: string) => join(root, 'docs', path.replace(/\/$/, '/index.md').replace(/\.html$/, '.md'))
  const golden = `/experiment-${name}.txt`
  return pages.find(({ path, ids }) => ids.length > 0 && readText(sourceOf(path)).includes(golden))?.path
}

async function open(path: string | undefined): Promise<Page> {
  expect(path, 'no page has this example').toBeDefined()
  const { page } = await book.openWithoutTypes()
  await page.emulateMedia({ reducedMotion: 'reduce' })
  await visit(page, `${book.site.address}${path}`)
  return page
}

test.each(pages.filter(({ ids }) => ids.length > 0).map(({ path, ids }) => [path, ids] as const))(
  'each example on %s prints its golden file',
  { tags: 'exhaustive' },
  async (path, ids) => {
    const page = await open(path)
    for (const id of ids) {
      const found = examples.find(({ name }) => name === id.replace(/-\d+$/, ''))
      const example = await openExample(page, id)
      // A closing program runs at once, here on the stub.
      expect((await resultOf(example)).status, id).toMatch(/press Run|haven't written yet|imports none of your files/)
      // An edit makes the browser compile the file. The other files come from the packs.
      await codeOf(example).press('Control+End')
      await page.keyboard.insertText('// edited')
      for (const choice of await example.getByRole('combobox').all()) await choice.selectOption('with our solution')
      expect((await run(example)).status, id).toContain('Same output as the original.')
      for (const box of await example.getByLabel('Show the whole output').all()) await box.check()
      expect((await resultOf(example)).output.trimEnd(), id).toBe(found && goldenOutput(root, found))
    }
  },
)

test.each(Object.entries(EXPERIMENTS))(
  'the experiment %s can be made in the page',
  { tags: 'exhaustive' },
  async (name, { chapter, program, edits }) => {
    const id = `${program}-1`
    const page = await open(pathOfExperiment(name))
    const example = await openExample(page, id)
    for (const choice of await example.getByRole('combobox').all()) {
      await choice.selectOption('with our solution')
      await resultOf(example)
    }
    await makeEdits(example, edits)
    expect((await run(example)).output).toBe(readText(join(root, `test/${chapter}/golden/experiment-${name}.txt`)))
  },
)

gateRuns().each(Object.entries(DEMO_EDITS))(
  'the demo of %s opens with the line to change selected, and prints the page’s answer',
  async (folder, { replacement }) => {
    const page = await open(introductionsOf(folder).find(({ html }) => /data-example="demo-[\d-]+">/.test(html))?.path)
    const id = await page.locator('.is-step + .example').getAttribute('data-example')
    const example = await openExample(page, id ?? '')
    await page.keyboard.press('Delete')
    await page.keyboard.insertText(replacement.join('\n'))
    const { status, output } = await run(example)
    const answer = readText(join(root, `test/${folder}/golden/demo-edited.txt`))
    // If the answer is that the scene doesn't change, the page also shows the scenes that do.
    const isUnchanged = readText(join(root, `test/${folder}/golden/demo.txt`)).includes(answer)
    expect(output).toEqual(isUnchanged ? expect.stringContaining(answer) : answer)
    expect(status).toMatch(/differ|missing/)
  },
)

test('a program that needs Node has its command instead of a button', () => {
  const page = pages.find(({ path }) => path === '/04-actors/4.1-actor.html')
  expect(page?.ids).toEqual(['in-their-order-1'])
  expect(page?.html).toContain('needs Node: <code>npx tsx test/show.ts refused-too-early</code>')
})
