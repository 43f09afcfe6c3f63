/** Follows a database's functions, procedures and triggers, to warn when a client runs one that isn't fully simulated. */
import { type Parser, PLAIN_WRITE, type Statement, type Word } from '#sim/postgres/parser'
import { createsObject } from '#sim/postgres/pauses'
import { rewrite } from '#sim/postgres/rewrite'

const MAY_DEFINE = /\bcreate\b|\bdo\b(?!\s+(?:nothing|update))/i
/** Other statements may name a function or a table, but they run no code. */
const RUNS_CODE = /^(?:Select|Insert|Update|Delete|Merge|Call|Prepare|DeclareCursor|Explain|Copy)Stmt$/
/** In the words of a body: a called name, a changed table, and a statement whose result depends on other transactions. */
const CALLED = /(\S+) (?=\()/g
const WRITTEN = /\b(?:insert into|merge into|update|delete from) (?:only )?(?:\S+ \. )?(\S+)/g
const QUERY = /(?<!distinct|extract \( \w+) from \S+(?! \()(?: |$)|\bupdate (?:\S+ ){1,6}set | on conflict /

/** What running a piece of code involves. */
interface Routine {
  /** The names of functions, and `on TABLE` for a table's triggers. All are in lowercase. */
  readonly calls: readonly string[]
  readonly warnings: readonly string[]
}

/** It goes by names alone, so the last definition stands for all overloads and schemas. */
export class Routines {
  readonly #byName = new Map<string, Routine>()
  readonly #parser: Parser
  #hasWarnings = false

  constructor(parser: Parser) {
    this.#parser = parser
  }

  /** Records what `sql` defines, and returns the warnings about what it runs, directly or not. */
  observe(sql: string): readonly string[] {
    if (!this.#hasWarnings && (!MAY_DEFINE.test(sql) || PLAIN_WRITE.test(sql))) return []
    const reached = new Set(this.#parser.parse(sql)?.map((each) => this.#read(each, sql.slice(each.start, each.end))))
    for (const routine of reached) for (const name of routine?.calls ?? []) reached.add(this.#byName.get(name))
    return [...reached].flatMap((routine) => routine?.warnings ?? [])
  }

  /** Returns what a statement runs. Races are ignored in a migration, and impossible in a stable function. */
  #read(statement: Statement, source: string): Routine | undefined {
    const { kind, calls, writes, body, routine, trigger } = statement
    const words = () => this.#parser.scan(body?.code ?? source)
    if (kind === 'DoStmt') return inspect('a DO block', words(), createsObject(this.#parser, statement), [])
    if (trigger !== undefined) {
      const table = `on ${trigger.table.toLowerCase()}`
      const called = new Set([...(this.#byName.get(table)?.calls ?? []), trigger.calls.toLowerCase()])
      this.#byName.set(table, { calls: [...called], warnings: [] })
    } else if (routine !== undefined) {
      const { stored } = rewrite(this.#parser, source)
      const found = inspect(`the ${routine.kind} ${routine.name}`, words(), !routine.isVolatile, stored)
      this.#byName.set(routine.name.toLowerCase(), found)
      this.#hasWarnings ||= found.warnings.length > 0
    }
    const names = RUNS_CODE.test(kind) ? [...calls, ...writes.map((table) => `on ${table}`)] : []
    return { calls: names.map((name) => name.toLowerCase()), warnings: [] }
  }
}

function inspect(name: string, body: readonly Word[], ignoresRaces: boolean, problems: readonly string[]): Routine {
  const text = body.map((word) => (/^e?['$]/.test(word.text) ? "''" : word.text.replaceAll('"', ''))).join(' ')
  const warnings = problems.map((what) => `${name} contains ${what}, which is not simulated`)
  if (!ignoresRaces && text.split(/ (?:;|then|loop) /).filter((each) => QUERY.test(each)).length > 1)
    warnings.push(`${name} ran without interruption, so races between its queries were not tested`)
  const names = (pattern: RegExp) => [...text.matchAll(pattern)].map(([, found = '']) => found)
  return { calls: [...names(CALLED), ...names(WRITTEN).map((table) => `on ${table}`)], warnings }
}
