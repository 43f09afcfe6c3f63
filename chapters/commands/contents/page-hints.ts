/** Finds the hints in a page's Markdown. This module does no I/O, so that the site and the commands share it. */

/** Matches a task's container, with its checkpoint, its file and its content. */
export const TASK_CONTAINER = /^(:{3,}) *task +(\S+) +(\S+) *\n(.*?)^\1$/gms

/** Matches a task's first line, and the copy of its text that `npm run fix` writes below it as a block quote. */
export const TASK_WITH_COPY = /^(:{3,} *task +(\S+) +(\S+) *\n)(?:> \*\*You write .*\n(?:>.*\n)+\n?)?/gm

/** Matches a fold with the title *If you write everything*. */
export const FOR_WRITING_EVERYTHING = /^(:{3,}) details If you write everything(?:: [^\n]+)?$.*?^\1$/gms

const TASK_HINT = /^<details><summary>(Hint\b[^\n]*)<\/summary>\n\n(.*?)^<\/details>$/gms
const HINT_FOLD = /^::: details (Hint\b[^\n]*)\n(.*?)^:::$/gms

/** The text on a checkpoint begins with its heading. One without a heading has only a fold, whose title names it. */
const CHECKPOINT_START = /^#+ .*<a id="step-([\w-]+)"><\/a>$|^:{3,} details If you write everything: \D*(\S+).*$/gm

/** A fold with a hint. */
export interface HintFold {
  /** Such as `Hint 1: where to look`. */
  readonly title: string
  readonly markdown: string
}

/** Returns the folded hints in the content of a task's container, in order. */
export function hintsInTask(content: string): readonly HintFold[] {
  return foldsMatching(TASK_HINT, content)
}

/** Returns a task's hints, in order, or none if the page doesn't have the task. */
export function findTaskHints(page: string, checkpoint: string, file: string): readonly HintFold[] {
  const task = page.matchAll(TASK_CONTAINER).find(([, , id, name]) => id === checkpoint && name === file)
  return hintsInTask(task?.[4] ?? '')
}

/** Returns the `::: details Hint` folds, in order. */
export function findHintFolds(page: string): readonly HintFold[] {
  return foldsMatching(HINT_FOLD, page)
}

function foldsMatching(fold: RegExp, markdown: string): readonly HintFold[] {
  return Array.from(markdown.matchAll(fold), ([, title = '', text = '']) => ({
    title: title.trim(),
    markdown: text.trim(),
  }))
}

/** Returns the parts of a page of minikv that are about this checkpoint. */
export function sectionOf(page: string, checkpoint: string): string {
  const starts = [...page.matchAll(CHECKPOINT_START)]
  const parts = starts.flatMap(({ 1: anchor, 2: named, index }, at) => {
    const id = anchor?.replace('-', '.') ?? named
    return id === checkpoint ? page.slice(index, starts[at + 1]?.index) : []
  })
  return parts.join('')
}
