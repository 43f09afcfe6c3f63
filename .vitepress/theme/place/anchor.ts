/** The element that the address names, and the focus after a navigation. */

/** Returns the element that the fragment names, and opens the folds around it, which scrolling doesn't do. */
export function revealAnchor(): HTMLElement | undefined {
  const target = document.getElementById(decodedFragment()) ?? undefined
  for (let fold = target?.closest('details'); fold; fold = fold.parentElement?.closest('details')) reveal(fold)
  return target
}

export function reveal(fold: HTMLDetailsElement): void {
  fold.open = true
  fold.classList.add('is-revealed') // a hidden fold stays visible when the reader closes it
}

/**
 * Makes Tab and a screen reader continue from the element, which need not be a control. A heading gets an outline only
 * after a link, because after a page load the browser would also show it to a reader who uses a mouse.
 */
export function focusOn(element: HTMLElement, isFollowedLink: boolean): void {
  if (element instanceof HTMLHeadingElement) element.toggleAttribute('data-arrival', !isFollowedLink)
  if (element.tabIndex < 0 && !element.hasAttribute('tabindex')) {
    element.tabIndex = -1
    element.dataset.arrival = ''
    const restore = () => {
      element.removeAttribute('tabindex')
      delete element.dataset.arrival
    }
    element.addEventListener('blur', restore, { once: true })
  }
  // Chromium would report a move of the caret before that of the focus, and Orca then speaks neither.
  getSelection()?.removeAllRanges()
  element.focus({ preventScroll: true })
}

function decodedFragment(): string {
  try {
    return decodeURIComponent(location.hash.slice(1))
  } catch {
    return '' // it has a stray percent sign
  }
}
