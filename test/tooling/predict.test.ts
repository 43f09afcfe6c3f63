/** How a `::: predict` block is validated and rendered. */
import { createMarkdownRenderer, disposeMdItInstance, type MarkdownRenderer } from 'vitepress'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { predictContainer } from '../../.vitepress/markdown/predict.ts'

const ANSWERS = ['- [ ] One', '  > Why not.', '- [x] `Two`', '  > Why.']
const TAG = '<MinikvPlayground step="5c" situation="restart-all" />'

let md: MarkdownRenderer
beforeAll(async () => {
  disposeMdItInstance()
  md = await createMarkdownRenderer('docs', { config: predictContainer })
})
afterAll(disposeMdItInstance)

const render = (...lines: string[]) =>
  md.render(['::: predict How many?', ...lines, ':::', '', 'After.'].join('\n'), { relativePath: 'page.md' })

test('a prediction has its answers, their explanations and its playground as slots', () => {
  const html = render(...ANSWERS, '', TAG)
  expect(html).toMatch(/^<Prediction :count="2" :right="1" :line="0"><template #question>How many\?/)
  expect(html).toContain('<template #answer-1><code>Two</code></template><template #explanation-1>Why.</template>')
  expect(html).toContain(`<template #run>${TAG}</template></Prediction>\n<p>After.</p>`)
})

test.each([
  [ANSWERS, 'it needs one <MinikvPlayground … /> line, got 0'],
  [[...ANSWERS, '- [x] Three', '  > Why.', TAG], 'a run has one outcome, but 2 answers are marked with [x]'],
])('the block %j is rejected with its page', (lines, reason) => {
  expect(() => render(...lines)).toThrow(`docs/page.md: the prediction "How many?": ${reason}`)
})
