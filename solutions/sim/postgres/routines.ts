/** Follows a database's functions, procedures and triggers, to warn when a client runs one that isn't fully simulated. */
import { calledNames, codeOf, splitStatements, syntaxOf, type Token, tokenize } from '#sim/postgres/lexer'
import { createsObject } from '#sim/postgres/pauses'
import { CLOCK_KEYWORD, RELATIVE_TIME, rewrite } from '#sim/postgres/rewrite'

const DEFINITION = /^create (?:or replace )?(?:constraint )?(function|procedure|trigger) /
/** The table that a statement changes, and the one that a trigger is on. */
const WRITTEN = /\b(?:insert into|merge into|update|delete from) (?:only )?(?:\S+ \. )?(\S+)/g
const WATCHED = / on (?:\S+ \. )?(\S+)/
/** A statement whose result depends on other transactions. */
const QUERY = /(?<!distinct|extract \( \w+) from \S+(?! \()(?: |$)|\bupdate (?:\S+ ){1,6}set | on conflict /
/** What precedes a string that is probably a time. Elsewhere, `'today'` is as likely to be text. */
const BEFORE_TIME = /(?:^| )(?:(?:date|time\w*|zone)(?: : =| default)?|between|(?<![-<=>] )[<>](?: =)?)$/

/** What running a piece of code involves. */
interface Routine {
  /** The names of functions, and `on TABLE` for a table's triggers. */
  readonly calls: readonly string[]
  readonly warnings: readonly string[]
}

/** It goes by names alone, so the last definition stands for all overloads and schemas. */
export class Routines {
  readonly #byName = new Map<string, Routine>()

  /** Records what `sql` defines, and returns the warnings about what it runs, directly or not. */
  observe(sql: string): readonly string[] {
    if (this.#byName.size === 0 && !/\b(?:create|do)\b/i.test(sql)) return []
    const reached = new Set(splitStatements(rewrite(sql).sql).map((tokens) => this.#read(tokens)))
    for (const routine of reached) for (const name of routine?.calls ?? []) reached.add(this.#byName.get(name))
    return [...reached].flatMap((routine) => routine?.warnings ?? [])
  }

  /** Returns what a statement runs. */
  #read(tokens: readonly Token[]): Routine | undefined {
    const text = textOf(tokens)
    const kind = DEFINITION.exec(text)?.[1]
    if (text.startsWith('do ')) return inspect('a DO block', tokens, createsObject(tokens))
    if (kind === 'trigger') {
      const table = `on ${WATCHED.exec(text)?.[1]}`
      const calls = new Set([...(this.#byName.get(table)?.calls ?? []), ...calledNames(tokens)])
      this.#byName.set(table, { calls: [...calls], warnings: [] })
    } else if (kind !== undefined) {
      const [name = ''] = calledNames(tokens)
      this.#byName.set(name, inspect(`the ${kind} ${name}`, tokens, / (?:stable|immutable)\b/.test(text)))
    }
    return /^(?:create|alter|drop|grant|revoke|comment) /.test(text)
      ? undefined
      : { calls: callsOf(tokens), warnings: [] }
  }
}

/** Races are ignored in a migration, and impossible in a stable function, whose queries share a snapshot. */
function inspect(name: string, definition: readonly Token[], ignoresRaces: boolean): Routine {
  const isBlock = syntaxOf(definition[0]) === 'do'
  const body = definition.find(
    ({ kind }, at) => kind === 'string' && (isBlock || syntaxOf(definition[at - 1]) === 'as'),
  )
  const code = body === undefined ? '' : codeOf(body)
  const tokens = body === undefined ? definition : tokenize(code)
  const statements = textOf(tokens).split(/ (?:;|then|loop) /)
  const problems = [...rewrite(code).unsupported, ...realClockUses(tokens)]
  const warnings = problems.map((what) => `${name} contains ${what}, which is not simulated`)
  if (!ignoresRaces && statements.filter((text) => QUERY.test(text)).length > 1)
    warnings.push(`${name} ran without interruption, so races between its queries were not tested`)
  return { calls: callsOf(tokens), warnings }
}

/** Returns the likely uses that `rewrite` has had to leave, because only the server knows what a string is used for. */
function realClockUses(tokens: readonly Token[]): readonly string[] {
  const executes = tokens.some((token) => syntaxOf(token) === 'execute')
  return tokens.flatMap(({ kind, value }, at) => {
    if (kind !== 'string') return []
    const before = textOf(tokens.slice(Math.max(0, at - 3), at))
    if (RELATIVE_TIME.test(value)) {
      const isTime = BEFORE_TIME.test(before) || (/now/i.test(value) && / (?:=|return)$/.test(before))
      return isTime ? [`'${value}', probably as a time`] : []
    }
    const words = executes && !/\braise\b/.test(before) ? tokenize(value.replaceAll("''", "'")).map(syntaxOf) : []
    return words.filter((word) => CLOCK_KEYWORD.test(word)).map((word) => `${word.toUpperCase()} in dynamic SQL`)
  })
}

function callsOf(tokens: readonly Token[]): readonly string[] {
  return [...calledNames(tokens), ...[...textOf(tokens).matchAll(WRITTEN)].map(([, table]) => `on ${table}`)]
}

/** Returns the tokens with one space between them, and all strings empty. */
function textOf(tokens: readonly Token[]): string {
  return tokens.map(({ kind, value }) => (kind === 'string' ? "''" : value)).join(' ')
}
