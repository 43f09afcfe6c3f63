/** PostgreSQL's own parser and scanner, from libpg-query. They decide every change that the simulator makes to SQL. */
import type { LibpgQuery as Library } from '#sim/postgres/libpg-query.node'

/** Every run repeats the same queries, so results are kept for this much text. */
const CACHED_LENGTH_MAX = 2 ** 22
const WRITES = ['InsertStmt', 'UpdateStmt', 'DeleteStmt', 'MergeStmt']
/** These calls have their own grammar from version 16 or 17 on. With `$` for `_`, they are plain calls, as on an older server. */
const NEWER_SYNTAX =
  /\b(json|merge)_((?:query|value|exists|table|scalar|serialize|(?:array|object)(?:agg)?|action)\s*\()/gi

/** One write without parameters. It can be very long, and seldom has to be parsed. */
export const PLAIN_WRITE = /^\s*(?:insert|update|delete)\s[^;$]*(?:;\s*)?$/i

/** A token, and where it is in the text. Comments have none. */
export interface Word {
  /** In lowercase. A string or a quoted name keeps its quotes. */
  readonly text: string
  readonly start: number
  readonly end: number
}

/** What the simulator needs to know about a statement. */
export interface Statement {
  /** The type of its root, such as `SelectStmt`. */
  readonly kind: string
  readonly start: number
  /** Before the semicolon. */
  readonly end: number
  readonly hasParameters: boolean
  /** Whether it declares a relation to be temporary. */
  readonly isTemporary: boolean
  /** Where keywords such as `CURRENT_DATE` are expressions, and not names. */
  readonly keywords: readonly number[]
  /** The functions that it calls by name. */
  readonly calls: readonly string[]
  /** The tables whose rows it changes. */
  readonly writes: readonly string[]
  /** The settings that it sets, resets or shows. */
  readonly settings: readonly Library.VariableSetStmt[]
  /** The code of a function or a `DO` block. It is the first string from `start` on. */
  readonly body: { readonly language: string; readonly code: string; readonly start: number } | undefined
  /** The function or procedure that it defines. */
  readonly routine: { readonly kind: string; readonly name: string; readonly isVolatile: boolean } | undefined
  /** The trigger that it defines. */
  readonly trigger: { readonly table: string; readonly calls: string } | undefined
}

export class Parser {
  /** Whether a backslash is an escape in every string, as it is if `standard_conforming_strings` is off. */
  readonly hasEscapes: boolean
  /** The parser for sessions with that setting. */
  readonly withEscapes: Parser
  readonly #library: typeof Library
  readonly #cache = new Map<string, { statements?: readonly Statement[] | undefined; words?: readonly Word[] }>()
  #cachedLength = 0

  constructor(library: typeof Library, hasEscapes = false) {
    this.#library = library
    this.hasEscapes = hasEscapes
    this.withEscapes = hasEscapes ? this : new Parser(library, true)
  }

  /** Returns undefined after a syntax error, which is for the server to report. */
  parse(sql: string): readonly Statement[] | undefined {
    const entry = this.#entry(sql)
    if ('statements' in entry) return entry.statements
    const indexOf = indexerOf(sql)
    const masked = this.#mask(sql)
    const older = masked.replace(NEWER_SYNTAX, '$1$$$2')
    entry.statements = (this.tree(masked) ?? (older === masked ? undefined : this.tree(older)))?.map((each) =>
      summarize(each, indexOf),
    )
    return entry.statements
  }

  /** Returns the syntax trees. Their positions count bytes. */
  tree(sql: string): readonly Library.RawStmt[] | undefined {
    return this.#unlessInvalid(() => this.#library.parseSync(sql || ' ').stmts ?? [])
  }

  /** Returns no words if a quote or a comment is not closed. */
  scan(sql: string): readonly Word[] {
    const entry = this.#entry(sql)
    if (entry.words !== undefined) return entry.words
    const indexOf = indexerOf(sql)
    entry.words = (this.#unlessInvalid(() => this.#library.scanSync(this.#mask(sql) || ' ').tokens) ?? [])
      .filter(({ tokenName }) => !tokenName.endsWith('_COMMENT'))
      .map((token) => {
        const [start, end] = [indexOf(token.start), indexOf(token.end)]
        return { text: sql.slice(start, end).toLowerCase(), start, end }
      })
    return entry.words
  }

  /**
   * Returns text in which the library finds the tokens that the server finds. The library has no setting for escapes, and it
   * reserves `system_user`, which a server before version 16 accepts as a name.
   */
  #mask(sql: string): string {
    return (this.hasEscapes ? sql.replace(/\\[\\']/g, '__') : sql).replace(/(?<=\bsystem_use)r\b/gi, '_')
  }

  #unlessInvalid<T>(read: () => T): T | undefined {
    try {
      return read()
    } catch (error) {
      if (error instanceof this.#library.SqlError) return undefined
      throw error
    }
  }

  #entry(sql: string) {
    const entry = this.#cache.get(sql) ?? {}
    if (!this.#cache.has(sql)) this.#cachedLength += sql.length
    if (this.#cachedLength > CACHED_LENGTH_MAX) {
      this.#cache.clear()
      this.#cachedLength = sql.length
    }
    this.#cache.set(sql, entry)
    return entry
  }
}

/** Returns every object in a tree, with the name of the field that holds it. For a node, that name is its type. */
export function nodesOf(tree: object): readonly (readonly [key: string, node: object])[] {
  const nodes: (readonly [string, object])[] = [['', tree]]
  for (const [, node] of nodes)
    for (const entry of Object.entries(node)) if (typeof entry[1] === 'object' && entry[1] !== null) nodes.push(entry)
  return nodes
}

/** Returns the text of a `String` node, or of a list that has one. */
export function textOf(node: Library.Node | undefined): string | undefined {
  if (node === undefined) return undefined
  return 'List' in node ? textOf(node.List.items?.[0]) : 'String' in node ? node.String.sval : undefined
}

/** Returns a function that turns a position in the UTF-8 of `sql` into an index. Any position past the end gives the length. */
function indexerOf(sql: string): (byte: number) => number {
  if (!/[\x80-\uffff]/.test(sql)) return (byte) => Math.min(byte, sql.length)
  const bytes = new TextEncoder().encode(sql)
  const indexes = new Uint32Array(bytes.length)
  for (let [at, index] = [0, 0]; at < bytes.length; at++) {
    const byte = bytes[at] ?? 0
    indexes[at] = index
    index += byte >= 0xf0 ? 2 : Number(byte < 0x80 || byte >= 0xc0)
  }
  return (byte) => indexes[byte] ?? sql.length
}

function summarize(raw: Library.RawStmt, indexOf: (byte: number) => number): Statement {
  const nodes = nodesOf(raw.stmt ?? {})
  const all = <T>(...keys: readonly string[]) =>
    nodes.filter(([key]) => keys.includes(key)).map(([, node]) => node as T) // a field's name determines its type
  const nameOf = ({ funcname }: Pick<Library.FuncCall, 'funcname'>) =>
    (textOf(funcname?.at(-1)) ?? '').replace(/^(json|merge)\$/, '$1_')
  const [kind, start] = [nodes[1]?.[0] ?? '', raw.stmt_location ?? 0]
  const [routine] = all<Library.CreateFunctionStmt>('CreateFunctionStmt')
  const [trigger] = all<Library.CreateTrigStmt>('CreateTrigStmt')
  const options = kind === 'DoStmt' || routine ? all<Library.DefElem>('DefElem') : []
  const [body, language, volatility] = ['as', 'language', 'volatility'].map((name) =>
    options.find(({ defname }) => defname === name),
  )
  return {
    kind,
    start: indexOf(start),
    end: indexOf(raw.stmt_len ? start + raw.stmt_len : Infinity),
    hasParameters: all('ParamRef').length > 0,
    isTemporary: all<Library.RangeVar>('relation', 'rel', 'view', 'sequence').some(
      (each) => each.relpersistence === 't',
    ),
    keywords: all<Library.SQLValueFunction>('SQLValueFunction').map(({ location = 0 }) => indexOf(location)),
    calls: all<Library.FuncCall>('FuncCall', 'funccall').map(nameOf),
    writes: all<Library.InsertStmt>(...WRITES).map(({ relation }) => relation?.relname ?? ''),
    settings: all<Library.VariableSetStmt>('VariableSetStmt', 'VariableShowStmt', 'setstmt'),
    body: body && {
      language: textOf(language?.arg) ?? 'plpgsql',
      code: textOf(body.arg) ?? '',
      start: indexOf(body.location ?? 0),
    },
    routine: routine && {
      kind: routine.is_procedure ? 'procedure' : 'function',
      name: nameOf(routine),
      isVolatile: (textOf(volatility?.arg) ?? 'volatile') === 'volatile',
    },
    trigger: trigger && { table: trigger.relation?.relname ?? '', calls: nameOf(trigger) },
  }
}
