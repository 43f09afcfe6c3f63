/** Keeps the answers to a page's questions in memory, so that a reader who returns to the page still has them. */
import { useData } from 'vitepress'
import { type InjectionKey, inject, type Ref, ref } from 'vue'

/** The answer's number, once the reader has chosen one. */
type ChosenAnswer = Ref<number | undefined>

/** The answers of the whole site, by their question's page and line. */
export const chosenAnswersKey: InjectionKey<Map<string, ChosenAnswer>> = Symbol('chosen answers')

/** Returns the answer to the question that begins at this line of the open page's Markdown. */
export function useChosenAnswer(line: number): ChosenAnswer {
  const answers = inject(chosenAnswersKey, new Map<string, ChosenAnswer>())
  const key = `${useData().page.value.relativePath}:${line}`
  const answer = answers.get(key) ?? ref<number>()
  answers.set(key, answer)
  return answer
}
