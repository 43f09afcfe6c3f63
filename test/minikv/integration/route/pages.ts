/** Reads the route's pages as a reader of the core sees them: their text, their commands and their checkpoints. */
import { join } from 'node:path'
import { isStop } from '#minikv-checks/tasks/stops'
import { readContents } from '../../../../.vitepress/navigation.ts'
import { isOnRoute } from '../../../../.vitepress/theme/page-links.ts'
import { root } from '../../../../chapters/commands/files/root.ts'
import { readText } from '../../../../chapters/commands/files/text-file.ts'
import { CONCLUSION } from '../../../../chapters/commands/progress/route.ts'

/** A line of a shell fence, a code span, or the whole of another fence. */
export interface Snippet {
  readonly text: string
  /** Its offset in the page's text. */
  readonly at: number
  /** Such as `docs/end.md:14`. */
  readonly place: string
  /** Whether the page expects a reader to type it. */
  readonly isCommand: boolean
}

export interface Page {
  /** The path below `docs/`, without the extension. */
  readonly name: string
  readonly text: string
  readonly snippets: readonly Snippet[]
  /** The checkpoints that have a *Begin* button, with their offsets. */
  readonly buttons: readonly { readonly id: string; readonly at: number }[]
}

/** The folds for readers who write everything, and the copies of tasks, which the site replaces with a panel. */
const HIDDEN = /^(:{3,}) details If you write everything.*?^\1$|^::: task [^\n]*\n(?:>[^\n]*\n)*/gms
const CODE = /^ *```(\w*)[^\n]*\n(.*?)^ *```|`([^`\n]+)`/gms
/** A span with a program and its arguments, or with a line for the cluster's terminal. */
const COMMAND =
  /^(?:(?:npm|npx|node|echo|redis-\w+|nc|curl|etcd\w*|wc|top|ls|cat|rm) \S|kill (?:-9 )?\d|(?:send|kill|stop|start|add|remove) [a-z]\b)/

/** Returns the pages in the order in which *Next* leads through them. */
export function readRoute(): readonly Page[] {
  const { before, chapters } = readContents(root)
  const links = [...before, ...chapters.flatMap(({ pages }) => pages)].filter(isOnRoute).map(({ link }) => link)
  return [...links, CONCLUSION].map((link) => readPage(link.slice(1).replace(/\/$/, '/index')))
}

function readPage(name: string): Page {
  const file = `docs/${name}.md`
  const text = readText(join(root, file)).replace(HIDDEN, (hidden) => hidden.replace(/[^\n]/g, ''))
  const snippetAt = (at: number, code: string, isCommand: boolean): Snippet => {
    return { text: code, at, place: `${file}:${text.slice(0, at).split('\n').length}`, isCommand }
  }
  const snippets = Array.from(text.matchAll(CODE)).flatMap(({ 1: language, 2: body = '', 3: span, index }) => {
    if (span !== undefined) return snippetAt(index, span, COMMAND.test(span))
    if (!/^(?:sh|bash|shell|zsh|console)$/.test(language ?? '')) return snippetAt(index, body, false)
    const start = text.indexOf('\n', index) + 1
    return Array.from(body.matchAll(/^.+/gm), (line) => snippetAt(start + line.index, line[0].trim(), true))
  })
  const panels = Array.from(text.matchAll(/<MinikvChecks step="(.+?)"/g), ({ 1: id = '', index }) => ({
    id,
    at: index,
  }))
  return { name, text, snippets, buttons: panels.filter(({ id }) => isStop(id)) }
}
