/** How a `::: quiz` block is parsed, validated and rendered. */

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { createMarkdownRenderer, disposeMdItInstance, type MarkdownRenderer } from 'vitepress'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { quizContainer, readQuiz } from '../../.vitepress/markdown/quiz.ts'

const answers = ['- [ ] A wrong one', '  > Why it is wrong.', '- [x] The right one', '  > Why.', '  > At length.']

describe('reading a quiz', () => {
  test('finds answers, which of them is right, and an explanation for each', () => {
    expect(readQuiz('Why?', answers)).toEqual({
      question: 'Why?',
      diagram: [],
      answers: [
        { right: false, text: 'A wrong one', explanation: 'Why it is wrong.' },
        { right: true, text: 'The right one', explanation: 'Why.\nAt length.' },
      ],
    })
  })

  test.each([
    [['- [x] Only one', '  > Why.'], 'at least two answers'],
    [['- [ ] One', '  > Why.', '- [ ] Two', '  > Why.'], 'no answer is marked as right'],
    [['- [ ] One', '- [x] Two', '  > Why.'], 'the answer "One" has no explanation'],
    [['```diagram cells', ...answers], 'the diagram has no closing'],
    [['One'], 'an answer must begin with "- [ ] " or "- [x] ", not with "One"'],
  ])('rejects %j', (lines, reason) => {
    expect(() => readQuiz('Why?', lines)).toThrow(reason)
  })
})

describe('the quizzes of the book', () => {
  const docs = join(import.meta.dirname, '../../docs')
  const quizzes = readdirSync(docs, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .flatMap((name) => [...readFileSync(join(docs, name), 'utf8').matchAll(/^::: quiz (.*)$([\s\S]*?)^:::/gm)])
    .map(([, question = '', body = '']) => readQuiz(question, body.split(/\r?\n/)))
  const guessed = quizzes.reduce((sum, quiz) => sum + 1 / quiz.answers.length, 0)

  test('always choosing the same position is little better than guessing', () => {
    for (const position of [0, 1, 2, -1]) {
      const right = quizzes.filter((quiz) => quiz.answers.at(position)?.right).length
      const advice = `the answer at index ${position} is right too often: reorder the answers of some quizzes`
      expect(right, advice).toBeLessThan(1.2 * guessed)
    }
  })

  test.each([
    ['longest', Math.max],
    ['shortest', Math.min],
  ])('always choosing or avoiding the %s answer is little better than guessing', (name, extremeOf) => {
    const scores = quizzes.map(({ answers }) => {
      const length = extremeOf(...answers.map(({ text }) => text.length))
      const chosen = answers.filter(({ text }) => text.length === length)
      return chosen.filter(({ right }) => right).length / chosen.length
    })
    const right = scores.reduce((sum, score) => sum + score, 0)
    expect(right, `the ${name} answer is right too often: reword some answers`).toBeLessThan(1.2 * guessed)
    expect(right, `the ${name} answer is right too rarely: reword some answers`).toBeGreaterThan(0.6 * guessed)
  })
})

describe('in a page', () => {
  let md: MarkdownRenderer

  beforeAll(async () => {
    md = await createMarkdownRenderer('docs', { config: quizContainer })
  })
  afterAll(() => disposeMdItInstance())

  test('a quiz becomes a component with a slot for each answer and each explanation', () => {
    const html = md.render(`::: quiz Is \`a\` *right*?\n${answers.join('\n')}\n:::\n\nAfter.`, {
      relativePath: 'page.md',
    })
    expect(html).toContain('<Quiz :right="[false,true]" :line="0">')
    expect(html).toContain('<template #question>Is <code>a</code> <em>right</em>?</template>')
    expect(html).toContain('<template #answer-1>The right one</template>')
    expect(html).toContain('<template #explanation-0>Why it is wrong.</template>')
    expect(html).toContain('<p>After.</p>')
  })

  test('a diagram before the answers is rendered inside the component', async () => {
    const html = await md.renderAsync(
      `::: quiz Why?\n\`\`\`diagram cells\nrow: 1 | 2\n\`\`\`\n${answers.join('\n')}\n:::\n`,
      {},
    )
    expect(html).toMatch(/^<Quiz :right="\[false,true\]" :line="0">.*row: 1 \| 2.*<\/Quiz>\n$/s)
  })

  test('a quiz may follow a paragraph without a blank line', () => {
    expect(md.render(`Before.\n::: quiz Why?\n${answers.join('\n')}\n:::\n`, {})).toContain('<p>Before.</p>')
  })

  test('an invalid quiz fails with an error that names the page and the question', () => {
    expect(() => md.render('::: quiz Why?\n- [x] One\n  > Why.\n:::\n', { relativePath: 'page.md' })).toThrow(
      'docs/page.md: the quiz "Why?": a question needs at least two answers',
    )
  })

  test('a list without a quiz around it stays a list', () => {
    expect(md.render('- one\n- two\n', {})).toContain('<ul>')
  })
})
