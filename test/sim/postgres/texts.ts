/** Texts that look like code or times, and the many ways in which SQL can carry a text from a client to a result. */
import * as fc from 'fast-check'
import { connect } from './support.ts'

export const TEXT_SCHEMA = 'create table texts (value text)'

const FRAGMENTS = [
  ...['current_date', 'CURRENT_TIMESTAMP(3)', '/etc/localtime', 'now', 'now()', 'Today', "'now'::date", 'system_user'],
  ...['set lock_timeout = 5', "current_setting('lock_timeout')", 'select ', 'begin execute ', 'do ', 'alter system'],
  ...[
    "'",
    '"',
    "e'",
    '\\',
    '$$',
    '$é$',
    '$1',
    '/*',
    '*/',
    '--',
    ';',
    ' ',
    '\n',
    '\r',
    '\x01',
    '%L',
    'é',
    '🍵',
    '\uFFFD',
  ],
]

const standard = (text: string) => `'${text.replaceAll("'", "''")}'`
const escaped = (text: string) => `e'${text.replace(/['\\]/g, '\\$&').replaceAll('\n', '\\n')}'`
const QUOTES = [
  standard,
  escaped,
  (text: string) => `$è${text.length}$${text}$è${text.length}$`,
  (text: string) => `U&${standard(text.replaceAll('\\', '\\005c'))}`,
  (text: string) => `''\n${standard(text)}`,
]

type Quote = (text: string) => string
const block = (code: string, quote: Quote) => `do ${quote(`begin perform current_date; ${code}; end`)}`

/** Each stores a literal in `texts`, next to code that the simulator has to rewrite. `quote` makes literals of code. */
const STATEMENTS: readonly ((literal: string, quote: Quote) => string)[] = [
  (literal) => `insert into texts select ${literal} where current_date is not null`,
  (literal) => `set local lock_timeout = 900; insert into texts values (${literal}) -- current_date\n`,
  (literal) =>
    `create temp table t on commit drop as select localtime, ${literal}::text; insert into texts select text from t`,
  (literal, quote) => block(`insert into texts values (${literal})`, quote),
  (literal, quote) => block(`declare q text := ${literal}; begin insert into texts values (q); end`, quote),
  (literal, quote) =>
    block(`execute format('insert into %I select %L where localtime is not null', 'texts', ${literal})`, quote),
  (literal, quote) => block(`execute 'insert into texts values ($1)' using ${literal}::text`, quote),
  (literal, quote) => block(`execute ${quote(`insert into texts values (${literal}) returning current_date`)}`, quote),
  (literal, quote) =>
    `create or replace function pg_temp.f(a text = ${literal}) returns text language sql as ${quote(`select a where a = ${literal} and current_date > '2000-01-01'`)};
    insert into texts select pg_temp.f()`,
]

interface TextCase {
  readonly text: string
  readonly sql: string
  /** The value of `standard_conforming_strings`. */
  readonly setting: 'on' | 'off'
}

const text = fc.string({ unit: fc.constantFrom(...FRAGMENTS), minLength: 1, maxLength: 6 })
const statement = fc.constantFrom(...STATEMENTS)
const quote = fc.constantFrom(...QUOTES)
const legacy = (value: string) => escaped(value).slice(1)

export const TEXT_CASE: fc.Arbitrary<TextCase> = fc
  .tuple(text, statement, quote, quote, fc.nat(4))
  .map(([text, build, inner, outer, mode]) =>
    mode === 0
      ? { text, sql: build(legacy(text), legacy), setting: 'off' }
      : { text, sql: build(inner(text), outer), setting: 'on' },
  )

/** Runs each case, and returns what it has stored, or its error. */
export async function readTexts(url: string, cases: readonly TextCase[]) {
  const db = await connect(url)
  const results: { sql: string; found: string }[] = []
  for (const { sql, setting } of cases) {
    await db.query(`set standard_conforming_strings = ${setting}`)
    const outcome = await db.ask(sql)
    results.push({
      sql,
      found: outcome.startsWith('error') ? outcome : await db.ask('delete from texts returning value'),
    })
  }
  await db.end()
  return results
}
