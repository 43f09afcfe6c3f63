/**
 * Functions that run in a page, and remove what axe would check repeatedly. Each run of axe builds a model of the whole
 * document, whichever part it checks. They keep the height of each block, so no figure comes into view and starts.
 */

/** Removes the links of the folded groups in the contents. Each group is open, and is checked, on its own pages. */
export function pruneContents(): void {
  for (const list of document.querySelectorAll('.rail-group:not([open]) > ol')) list.remove()
}

/**
 * Keeps one token of each colour per code block, and turns the others into plain text. Of the lines that then have only
 * text, it keeps one of each kind, and the longest, so that a block that scrolls still does.
 */
export function pruneCode(): void {
  const styleOf = (element: Element | null) => `${element?.className} ${element?.getAttribute('style')}`
  const blocks = Array.from(document.querySelectorAll<HTMLElement>('pre.shiki'), (code) => ({
    code,
    height: getComputedStyle(code).height,
    scrollsDown: [code, code.parentElement].some((box) => box !== null && box.scrollHeight > box.clientHeight),
  }))
  for (const { code, height, scrollsDown } of blocks) {
    const seen = new Set<string>()
    const isRepeated = (kind: string) => seen.has(kind) || !seen.add(kind)
    for (const token of code.querySelectorAll('.line > span:not(:has(*))'))
      if (isRepeated(`${styleOf(token)} in ${styleOf(token.parentElement)}`)) token.replaceWith(token.textContent)
    const lines = [...code.querySelectorAll('.line')].sort((a, b) => b.textContent.length - a.textContent.length)
    const plain = scrollsDown ? [] : lines.filter((line) => line.childElementCount === 0)
    for (const line of plain) if (isRepeated(styleOf(line))) line.remove()
    code.style.minHeight = height
    code.normalize()
  }
}

/** Empties the blocks of Markdown in which no element has a label of `labelKinds`. */
export function pruneUnlabelled(): void {
  const candidates = document.querySelectorAll('.prose > div > :is(p, ul, ol, table, .quoted, .custom-block)')
  const blocks = [...candidates]
    .filter((block) => !block.closest('[data-kind]') && !block.querySelector('[data-kind], [id]'))
    .map((block) => ({ block, height: block.getBoundingClientRect().height }))
  for (const { block, height } of blocks) {
    const empty = block.cloneNode()
    if (empty instanceof HTMLElement) empty.style.cssText += `box-sizing: border-box; height: ${height}px`
    block.replaceWith(empty)
  }
}
