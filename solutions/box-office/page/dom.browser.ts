/** Small helpers for the page. All text goes through `textContent`, so a buyer's name is never parsed as HTML. */

/** How a message is coloured. */
export type Tone = 'good' | 'warning' | 'bad' | 'plain'

/** Returns an element of `index.html`. */
export function byId<T extends HTMLElement = HTMLElement>(id: string): T {
  const element = document.querySelector<T>(`#${id}`)
  if (element === null) throw new Error(`the page has no element #${id}`)
  return element
}

/** Adds a new element to the end of `parent`. */
export function append<Tag extends keyof HTMLElementTagNameMap>(
  parent: Element,
  tag: Tag,
  text = '',
): HTMLElementTagNameMap[Tag] {
  const element = parent.appendChild(document.createElement(tag))
  element.textContent = text
  return element
}

/** Leaves an unchanged text alone, so that a screen reader doesn't announce it again. */
export function setText(element: HTMLElement, text: string | number, tone: Tone = 'plain'): void {
  if (element.textContent !== String(text)) element.textContent = String(text)
  element.dataset.tone = tone
}

/**
 * Returns a listener that makes a double click one action. Its first click may turn Kill into Restart, or move another
 * button under the pointer. A browser also reports quick taps on two neighbours as a double click, and those both count.
 */
export function doubleClickGuard(): (event: MouseEvent) => void {
  const buttonOf = (target: EventTarget | null) => (target instanceof Element ? target.closest('button') : null)
  let last: { readonly button: Element | null; readonly x: number; readonly y: number } = { button: null, x: 0, y: 0 }
  return (event) => {
    const button = buttonOf(event.target)
    const isRepeat = button === last.button || button === buttonOf(document.elementFromPoint(last.x, last.y))
    if (event.detail > 1 && button !== null && isRepeat) event.stopPropagation()
    else last = { button, x: event.clientX, y: event.clientY }
  }
}
