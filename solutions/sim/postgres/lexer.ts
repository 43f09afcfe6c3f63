/**
 * Enough of PostgreSQL's lexical rules to name a statement in a report, a warning or a fault plan. Unlike `parser`, it needs no
 * loading and accepts any text, but it must never decide how a query is changed.
 */

/** A token, and where it is in the text. Spaces and comments have none. */
export interface Token {
  /** A `name` is in double quotes, and a `command` is one of psql's, such as `\connect`. */
  readonly kind: 'word' | 'name' | 'string' | 'command' | 'other'
  /** A word in lowercase, or what is between the quotes, with its escapes unchanged. */
  readonly value: string
  readonly start: number
  readonly end: number
}

const START =
  /(--.*)|(\/\*)|(e?'|"|\$(?:[a-z_\x80-\uffff][\w\x80-\uffff]*)?\$)|([a-z_\x80-\uffff][\w$\x80-\uffff]*)|(\\.*)|\$?\d+(?:\.\d+)?|::|\S/gi

/** Accepts any text. A string or comment that isn't closed extends to the end. */
export function tokenize(sql: string): readonly Token[] {
  const tokens: Token[] = []
  const pattern = new RegExp(START)
  for (let match = pattern.exec(sql); match !== null; match = pattern.exec(sql)) {
    const [[text, lineComment, comment, quote, word, command], start] = [match, match.index]
    if (comment !== undefined) pattern.lastIndex = endOfComment(sql, start)
    else if (quote !== undefined) {
      const close = closingQuote(sql, pattern.lastIndex, quote)
      const end = Math.min(sql.length, close + (quote.startsWith('$') ? quote.length : 1))
      tokens.push({ kind: quote === '"' ? 'name' : 'string', value: sql.slice(pattern.lastIndex, close), start, end })
      pattern.lastIndex = end
    } else if (lineComment === undefined) {
      const kind = word !== undefined ? 'word' : command !== undefined ? 'command' : 'other'
      tokens.push({ kind, value: text.toLowerCase(), start, end: pattern.lastIndex })
    }
  }
  return tokens
}

/** Returns the text of a word or a symbol, and an empty string for anything in quotes. */
export function syntaxOf(token: Token | undefined): string {
  return token?.kind === 'word' || token?.kind === 'other' ? token.value : ''
}

/** Splits a script as psql does. Each statement has at least one token, and lacks its semicolon. */
export function splitStatements(sql: string): readonly (readonly Token[])[] {
  const statements: Token[][] = [[]]
  let [parentheses, blocks, previous] = [0, 0, '']
  for (const token of tokenize(sql)) {
    const text = syntaxOf(token)
    parentheses += Number(text === '(') - Number(text === ')')
    if (text === 'atomic' && previous === 'begin') blocks += 1
    else if (blocks > 0) blocks += Number(text === 'case') - Number(text === 'end')
    previous = text
    if (token.kind === 'command') statements.push([token], [])
    else if (text === ';' && parentheses === 0 && blocks === 0) statements.push([])
    else statements.at(-1)?.push(token)
  }
  return statements.filter(({ length }) => length > 0)
}

function closingQuote(sql: string, from: number, quote: string): number {
  if (quote.startsWith('$')) return sql.includes(quote, from) ? sql.indexOf(quote, from) : sql.length
  const [mark, hasEscapes] = [quote.at(-1), quote.length > 1]
  for (let at = from; at < sql.length; at++) {
    if (sql[at] === mark && sql[at + 1] !== mark) return at
    if (sql[at] === mark || (hasEscapes && sql[at] === '\\')) at++
  }
  return sql.length
}

/** Block comments nest. */
function endOfComment(sql: string, start: number): number {
  let depth = 0
  for (const { 0: mark, index } of sql.slice(start).matchAll(/\/\*|\*\//g)) {
    depth += mark === '/*' ? 1 : -1
    if (depth === 0) return start + index + 2
  }
  return sql.length
}
