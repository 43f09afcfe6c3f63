/**
 * The syntax highlighting theme. Its colours are the variables of `theme/styles/tokens.css`, so that one pass of the
 * highlighter serves both light and dark mode.
 */
import type { ThemeOptions } from 'vitepress'

const colour = (name: string, scope: string[], fontStyle?: string) => ({
  scope,
  settings: { foreground: `var(--code-${name})`, ...(fontStyle && { fontStyle }) },
})

/** The highlighter's theme. */
export const syntaxTheme: ThemeOptions = {
  name: 'quorum',
  settings: [
    { settings: { foreground: 'var(--code-ink)', background: 'transparent' } },
    colour('comment', ['comment', 'punctuation.definition.comment'], 'italic'),
    colour('keyword', [
      'keyword',
      'storage',
      'keyword.operator.new',
      'keyword.operator.expression',
      'variable.language',
    ]),
    colour('literal', ['string', 'constant.numeric', 'constant.language', 'punctuation.definition.string']),
    colour('type', ['entity.name.type', 'support.type', 'support.class', 'entity.other.inherited-class']),
    colour('callee', ['entity.name.function', 'support.function']),
    colour('mark', ['punctuation', 'keyword.operator', 'meta.brace', 'storage.type.function.arrow']),
    colour('type', ['markup.inserted']),
    colour('keyword', ['markup.deleted']),
  ],
}
