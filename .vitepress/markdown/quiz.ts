/**
 * The syntax of a quiz, in which each answer has an explanation:
 *
 * ```
 * ::: quiz Why does X?
 * - [ ] A wrong answer
 *   > Why it is wrong.
 * - [x] The right answer
 *   > Why.
 * :::
 * ```
 *
 * A `diagram` fence may come between the question and the first answer.
 *
 * It becomes a `<Quiz>` component with a slot for each answer and each explanation.
 * Without scripts, it is a list followed by a collapsed block with the explanations.
 * Answers appear in source order, so one may refer to those above it. Vary the position of the right one.
 */
import type { MarkdownRenderer } from 'vitepress'

/** A parsed quiz. */
export interface Quiz {
  readonly question: string
  /** The lines up to the end of the diagram's fence. Empty if the quiz has none. */
  readonly diagram: readonly string[]
  readonly answers: readonly QuizAnswer[]
}

/** One possible answer, in Markdown. */
export interface QuizAnswer {
  readonly right: boolean
  readonly text: string
  readonly explanation: string
}

const opening = /^:::+\s*quiz\s+(.*)$/

/** Reads the lines between `::: quiz` and `:::`. Throws an error that says what is missing. */
export function readQuiz(question: string, lines: readonly string[]): Quiz {
  const answers: { right: boolean; text: string[]; explanation: string[] }[] = []
  const diagram = diagramOf(lines)
  for (const line of lines.slice(diagram.length)) {
    const [, mark, text] = /^- \[([ xX])\] (.*)$/.exec(line) ?? []
    const explanation = /^\s+> ?(.*)$/.exec(line)?.[1]
    const last = answers.at(-1)
    if (mark !== undefined && text !== undefined) answers.push({ right: mark !== ' ', text: [text], explanation: [] })
    else if (line.trim() === '') continue
    else if (last === undefined)
      throw new Error(`an answer must begin with "- [ ] " or "- [x] ", not with "${line.trim()}"`)
    else if (explanation !== undefined) last.explanation.push(explanation)
    else last.text.push(line.trim())
  }
  const quiz = answers.map((answer) => ({
    right: answer.right,
    text: answer.text.join('\n'),
    explanation: answer.explanation.join('\n'),
  }))
  const unexplained = quiz.find((answer) => answer.explanation === '')
  if (quiz.length < 2) throw new Error('a question needs at least two answers')
  if (!quiz.some((answer) => answer.right)) throw new Error('no answer is marked as right with [x]')
  if (unexplained !== undefined) throw new Error(`the answer "${unexplained.text}" has no explanation ("  > …")`)
  return { question, diagram, answers: quiz }
}

function diagramOf(lines: readonly string[]): readonly string[] {
  const first = lines.find((line) => line.trim() !== '')
  if (!first?.startsWith('```diagram')) return []
  const end = lines.findIndex((line) => line.trim() === '```')
  if (end < 0) throw new Error('the diagram has no closing "```"')
  return lines.slice(0, end + 1)
}

/** The Markdown plugin that parses and renders quizzes. */
export function quizContainer(md: MarkdownRenderer): void {
  md.block.ruler.before(
    'fence',
    'quiz',
    (state, startLine, endLine, silent) => {
      const lineAt = (line: number) => state.src.slice(state.bMarks[line], state.eMarks[line])
      const question = opening.exec(lineAt(startLine))?.[1]
      if (question === undefined) return false
      if (silent) return true
      let end = startLine + 1
      while (end < endLine && !/^:::+\s*$/.test(lineAt(end))) end++
      const lines = Array.from({ length: end - startLine - 1 }, (_, index) => lineAt(startLine + 1 + index))
      const page = state.env as QuizPage // what VitePress passes to every page
      const quiz = readOnPage(question, lines, page)
      const token = state.push('quiz', '', 0)
      token.map = [startLine, end + 1]
      token.content = openingHtml(md, quiz, page, startLine)
      // The diagram becomes an ordinary fence token, in the component's default slot.
      state.md.block.tokenize(state, startLine + 1, startLine + 1 + quiz.diagram.length)
      state.push('quiz', '', 0).content = '</Quiz>\n'
      state.line = end + 1
      return true
    },
    { alt: ['paragraph', 'reference', 'blockquote', 'list'] },
  )
  md.renderer.rules.quiz = (tokens, index) => tokens[index]?.content ?? ''
}

interface QuizPage {
  readonly relativePath?: string
}

function readOnPage(question: string, lines: readonly string[], page: QuizPage): Quiz {
  try {
    return readQuiz(question, lines)
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error)
    throw new Error(`docs/${page.relativePath}: the quiz "${question}": ${reason}`)
  }
}

function openingHtml(md: MarkdownRenderer, quiz: Quiz, page: QuizPage, line: number): string {
  const inline = (text: string) => md.renderInline(text, { ...page })
  const right = quiz.answers.map((answer) => answer.right)
  const slots = quiz.answers.flatMap((answer, index) => [
    `<template #answer-${index}>${inline(answer.text)}</template>`,
    `<template #explanation-${index}>${inline(answer.explanation)}</template>`,
  ])
  return `<Quiz :right="${JSON.stringify(right)}" :line="${line}"><template #question>${inline(quiz.question)}</template>${slots.join('')}`
}
