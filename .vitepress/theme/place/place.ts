/**
 * A reader's place on a page. Figures and panels load late, and change every offset below them. So a place names
 * blocks and folds by their text.
 */
import { reveal } from './anchor.ts'

/** An element, as the start of its text and the number of earlier elements that start alike. */
export interface Name {
  readonly text: string
  readonly nth: number
}

/** A block, and its distance from the window's top. */
export interface Mark extends Name {
  readonly topPx: number
}

export interface Place {
  /** The first blocks in the window. The first that exists counts. At the page's top, there are none. */
  readonly marks: readonly Mark[]
  readonly openFolds: readonly Name[]
}

const BLOCKS = '.prose :is(h1, h2, h3, h4, p, li, pre, tr, summary)'
const FOLDS = '.prose details:is(.details, .example-fold)'
/** What these show depends on what the reader has done since the page loaded. */
const CHANGING = '.figure, .figure-place, .your-turn, .minikv-checkpoint, .minikv-card, .example, .quiz-why'
/** A diagram's text for screen readers has a position, and so has the content of a closed fold in Chromium. */
const HIDDEN = '.diagram, details:not([open]) > :not(summary)'
const MARKS_MAX = 3
const NAME_LENGTH_MAX = 80

export function currentPlace(): Place {
  const folds = allOf(FOLDS)
  const openFolds = folds.filter((fold) => fold.hasAttribute('open') && hasBox(fold)).map((fold) => nameOf(fold, folds))
  if (scrollY <= 0) return { marks: [], openFolds }
  const blocks = allOf(BLOCKS)
  const shown = blocks.filter(isShown)
  const above = shown.findLastIndex((block) => topOf(block) < 0)
  const next = shown[above + 1]
  const first = next !== undefined && topOf(next) < innerHeight ? above + 1 : Math.max(0, above)
  const marks = shown
    .slice(first, first + MARKS_MAX)
    .map((block) => ({ ...nameOf(block, blocks), topPx: topOf(block) }))
  return { marks, openFolds }
}

/** Opens those of the place's folds that have loaded. */
export function openFoldsOf({ openFolds }: Place): void {
  const folds = allOf(FOLDS)
  for (const fold of openFolds.map((name) => find(name, folds))) if (fold instanceof HTMLDetailsElement) reveal(fold)
}

/** Scrolls to the place, and returns its block. If the page has none of its blocks, this scrolls to the top. */
export function scrollToPlace({ marks }: Place): HTMLElement | undefined {
  const blocks = allOf(BLOCKS)
  for (const mark of marks) {
    const block = find(mark, blocks)
    if (block === undefined || !isShown(block)) continue
    scrollBy(0, Math.round(topOf(block) - mark.topPx))
    return block
  }
  scrollTo(0, 0)
  return undefined
}

/** Returns the element to focus for a block. On a fold's title or a listing, the Space key wouldn't scroll the page. */
export function focusTargetOf(block: HTMLElement): HTMLElement {
  return block.matches('summary, pre') ? (block.parentElement ?? block) : block
}

function allOf(selector: string): readonly HTMLElement[] {
  return [...document.querySelectorAll<HTMLElement>(selector)].filter((each) => each.closest(CHANGING) === null)
}

function nameOf(element: HTMLElement, all: readonly HTMLElement[]): Name {
  const text = textOf(element)
  return { text, nth: all.filter((each) => textOf(each) === text).indexOf(element) }
}

function find({ text, nth }: Name, all: readonly HTMLElement[]): HTMLElement | undefined {
  return all.filter((each) => textOf(each) === text)[nth]
}

/** A fold's text is its title. */
function textOf(element: HTMLElement): string {
  const named = element instanceof HTMLDetailsElement ? element.firstElementChild : element
  return (named?.textContent ?? '').trim().slice(0, NAME_LENGTH_MAX)
}

function isShown(element: HTMLElement): boolean {
  return element.closest(HIDDEN) === null && hasBox(element)
}

function hasBox(element: HTMLElement): boolean {
  return element.getClientRects().length > 0
}

function topOf(element: HTMLElement): number {
  return element.getBoundingClientRect().top
}
