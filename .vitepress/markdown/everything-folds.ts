/**
 * Marks the folds with the title *If you write everything*, which the page hides until a reader asks for them. A page
 * that has any gets the switch below its lead.
 */
import type { MarkdownRenderer } from 'vitepress'

/** Matches such a fold in the rendered page. */
export const RENDERED_FOLD = /<details class="for-everything .*?<!-- end of fold -->/gs

export function everythingFolds(md: MarkdownRenderer): void {
  md.core.ruler.push('everything_folds', (state) => {
    const html = (content: string) => Object.assign(new state.Token('html_block', '', 0), { content })
    let level: number | undefined
    state.tokens = state.tokens.flatMap((token) => {
      if (token.type === 'container_details_open' && /^\s*details If you write everything\b/.test(token.info)) {
        token.attrJoin('class', 'for-everything')
        level = token.level
      }
      if (token.type !== 'container_details_close' || token.level !== level) return token
      level = undefined
      return [token, html('<!-- end of fold -->\n')]
    })
    if (!state.tokens.some((token) => token.attrGet('class') === 'for-everything')) return
    const lead = state.tokens.findIndex(({ content }) => content.startsWith('<p class="lead">'))
    const title = state.tokens.findIndex(({ type }) => type === 'heading_close')
    state.tokens.splice(Math.max(lead, title) + 1, 0, html('<WriteEverything />\n'))
  })
}
