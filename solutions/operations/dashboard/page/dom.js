/** Helpers that create and update elements. They insert all text as text, never as markup. */

/** Creates an HTML element with attributes and children. */
export function html(name, attributes = {}, ...children) {
  return fill(document.createElement(name), attributes, children)
}

/** Creates an SVG element with attributes and children. */
export function svg(name, attributes = {}, ...children) {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', name), attributes, children)
}

function fill(element, attributes, children) {
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, String(value))
  element.append(...children)
  return element
}

/** Replaces an element's content only if the text differs, to avoid disturbing readers, screen readers and focus. */
export function setContent(element, ...parts) {
  const text = parts.map((part) => part.textContent ?? part).join('')
  if (element.textContent !== text) element.replaceChildren(...parts)
}

/** Calls `listener` when the button is clicked, unless it is disabled. */
export function onClick(button, listener) {
  button.addEventListener('click', () => button.ariaDisabled !== 'true' && listener())
}

/**
 * Returns a listener that makes a double click one action. Its first click may turn Pause into Resume, or move another
 * button under the pointer. A browser also reports quick taps on two neighbours as a double click, and those both count.
 */
export function doubleClickGuard() {
  // A link's line and its button are one control.
  const controlOf = (element) => element?.closest('[data-link]')?.dataset.link ?? element?.closest('button')
  let last = { control: undefined, x: 0, y: 0 }
  return (event) => {
    if (event.detail === 0) return // from a key or a script
    const control = controlOf(event.target)
    const isRepeat = control === last.control || control === controlOf(document.elementFromPoint(last.x, last.y))
    if (event.detail > 1 && control && isRepeat) event.stopPropagation()
    else last = { control, x: event.clientX, y: event.clientY }
  }
}

/** Enables or disables a button. It uses `aria-disabled`, so that a disabled button keeps the keyboard focus. */
export function setEnabled(button, isEnabled) {
  button.ariaDisabled = String(!isEnabled)
}

/** Positions an absolutely positioned element at a point whose coordinates are percentages. */
export function moveTo(element, { x, y }) {
  element.style.left = `${x}%`
  element.style.top = `${y}%`
}
