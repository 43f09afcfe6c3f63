/**
 * The syntax of a prediction. It is that of a quiz, with a playground after the answers:
 *
 * ```
 * ::: predict What will GET x return?
 * - [ ] A wrong answer
 *   > Why the run goes differently.
 * - [x] The right answer
 *   > Why.
 *
 * <MinikvPlayground step="5c" situation="restart-all" />
 * :::
 * ```
 *
 * It becomes a `<Prediction>` component, which has the question above the playground and the explanations below it.
 */
import type { MarkdownRenderer } from 'vitepress'
import { errorMessage } from '#message-passing/error-message'
import { readQuiz } from './quiz.ts'

const OPENING = /^:::+\s*predict\s+(.*)$/
const PLAYGROUND = /^<MinikvPlayground\b[^>]*\/>$/

interface Page {
  readonly relativePath?: string
}

/** The Markdown plugin that parses and renders predictions. */
export function predictContainer(md: MarkdownRenderer): void {
  md.block.ruler.before(
    'fence',
    'predict',
    (state, startLine, endLine, silent) => {
      const lineAt = (line: number) => state.src.slice(state.bMarks[line], state.eMarks[line])
      const question = OPENING.exec(lineAt(startLine))?.[1]
      if (question === undefined) return false
      if (silent) return true
      let end = startLine + 1
      while (end < endLine && !/^:::+\s*$/.test(lineAt(end))) end++
      const lines = Array.from({ length: end - startLine - 1 }, (_, index) => lineAt(startLine + 1 + index))
      const page: Page = state.env
      const token = state.push('predict', '', 0)
      token.map = [startLine, end + 1]
      try {
        token.content = render(md, question, lines, page, startLine)
      } catch (cause) {
        throw new Error(`docs/${page.relativePath}: the prediction "${question}": ${errorMessage(cause)}`, { cause })
      }
      state.line = end + 1
      return true
    },
    { alt: ['paragraph', 'reference', 'blockquote', 'list'] },
  )
  md.renderer.rules.predict = (tokens, index) => tokens[index]?.content ?? ''
}

function render(
  md: MarkdownRenderer,
  question: string,
  lines: readonly string[],
  page: Page,
  startLine: number,
): string {
  const playgrounds = lines.filter((line) => PLAYGROUND.test(line))
  if (playgrounds.length !== 1) throw new Error(`it needs one <MinikvPlayground … /> line, got ${playgrounds.length}`)
  const answerLines = lines.filter((line) => !PLAYGROUND.test(line))
  const { answers } = readQuiz(question, answerLines)
  const rightCount = answers.filter(({ right }) => right).length
  if (rightCount > 1) throw new Error(`a run has one outcome, but ${rightCount} answers are marked with [x]`)
  const slot = (name: string, text: string) => `<template #${name}>${md.renderInline(text, { ...page })}</template>`
  const slots = [
    slot('question', question),
    ...answers.flatMap(({ text, explanation }, index) => [
      slot(`answer-${index}`, text),
      slot(`explanation-${index}`, explanation),
    ]),
    `<template #run>${playgrounds[0]}</template>`,
  ]
  const right = answers.findIndex((answer) => answer.right)
  return `<Prediction :count="${answers.length}" :right="${right}" :line="${startLine}">${slots.join('')}</Prediction>\n`
}
