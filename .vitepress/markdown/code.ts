/** Code rendering: complete highlighting on a slow machine, and inline code that Vue's template compiler ignores. */
import type { MarkdownOptions, MarkdownRenderer } from 'vitepress'

type CodeTransformer = NonNullable<MarkdownOptions['codeTransformers']>[number]

/** The marker after a fence's language that says that its code consists of class members. */
export const memberMark = 'members'

/** Removes the highlighter's limit of half a second per line, after which it would colour the line incorrectly. */
export const noHighlightTimeout: CodeTransformer = {
  name: 'patient-highlighting',
  preprocess(_code, options) {
    options.tokenizeTimeLimit = 0
    // A class member alone is not a valid program, so the grammar needs a class as its context.
    if (options.meta?.__raw?.includes(memberMark) === true) options.grammarContextCode = 'class _ {\n'
  },
}

/** Leaves the colours of a whole block to the stylesheet. */
export const unstyledBlocks: CodeTransformer = {
  name: 'unstyled-blocks',
  pre(node) {
    delete node.properties.style
  },
}

/** Marks the continuation lines of a command, because only its first line has a prompt. */
export const continuedLines: CodeTransformer = {
  name: 'continued-lines',
  line(node, number) {
    const before = this.source.split('\n', number - 1).join('\n')
    const isInQuotes = (before.match(/"/g)?.length ?? 0) % 2 === 1
    if (isInQuotes || before.endsWith('\\')) this.addClassToHast(node, 'is-continued')
  },
}

/** Makes Vue treat `{{ }}` in inline code as text, not as an expression. */
export function literalInlineCode(md: MarkdownRenderer): void {
  const render = md.renderer.rules.code_inline
  md.renderer.rules.code_inline = (tokens, index, options, env, self) => {
    tokens[index]?.attrSet('v-pre', '')
    return render === undefined ? self.renderToken(tokens, index, options) : render(tokens, index, options, env, self)
  }
}
