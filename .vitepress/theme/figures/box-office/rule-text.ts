/** The text of the reader's rule, which the page's figures share. It is stored apart from the exercises' files. */
import { type InjectionKey, inject, onMounted, provide, type Ref, ref, watch } from 'vue'
import { STARTER } from './rule.ts'

/** The base separates copies of the book on one host. */
const STORED = `quorum first page ${import.meta.env.BASE_URL}`
const CHECKED = `${STORED} checked`

const textKey: InjectionKey<Ref<string>> = Symbol('the text of the rule')

/** Provides the text to the figures of the calling page, and keeps it in `localStorage`. */
export function provideRuleText(): void {
  const text = ref(STARTER)
  provide(textKey, text)
  onMounted(() => {
    text.value = read(STORED) ?? STARTER
  })
  watch(text, (written) => write(STORED, written))
}

/** Returns the last text that was checked. The checks are deterministic, so another run restores their results. */
export function recallChecked(): string | undefined {
  return read(CHECKED)
}

/** Stores the text for `recallChecked`. */
export function rememberChecked(text: string): void {
  write(CHECKED, text)
}

/** Returns the text that the page provides. */
export function useRuleText(): Ref<string> {
  const text = inject(textKey)
  if (text === undefined) throw new Error('this figure needs a page that calls provideRuleText()')
  return text
}

function read(key: string): string | undefined {
  try {
    return localStorage.getItem(key) ?? undefined
  } catch {
    return undefined // storage is disabled
  }
}

function write(key: string, text: string): void {
  try {
    localStorage.setItem(key, text)
  } catch {
    // Storage is full or disabled. The text lasts until the reader leaves the page.
  }
}
