/** Only the first line of a shell command gets a prompt. */
import { createMarkdownRenderer, disposeMdItInstance } from 'vitepress'
import { expect, onTestFinished, test } from 'vitest'
import { continuedLines } from '../../.vitepress/markdown/code.ts'

test('a command continues after a backslash, and inside double quotes', async () => {
  disposeMdItInstance() // VitePress keeps one renderer for the whole process
  onTestFinished(disposeMdItInstance)
  const renderer = await createMarkdownRenderer('.', { codeTransformers: [continuedLines] })
  const lines = ['ls \\', '-l', 'node -e "a()', 'b()', 'c()"', 'echo "done"', 'ls']
  const html = await renderer.renderAsync(['```sh', ...lines, '```'].join('\n'))
  const classes = html.match(/class="line[ "][^>]*/g) ?? []
  expect(lines.filter((_, index) => classes[index]?.includes('is-continued'))).toEqual(['-l', 'b()', 'c()"'])
})
