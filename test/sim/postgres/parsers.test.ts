/** The parts of `sim.postgres` that need no server. */
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { splitStatements } from '#sim/postgres/lexer'
import { PostgresMessageTypes } from '#sim/postgres/message-type'
import { findPrograms } from '#sim/postgres/programs.node'
import { rewrite } from '#sim/postgres/rewrite'
import { concatenate, FrameReader, frame } from '#sim/postgres/wire'

const FUZZING = { seed: 1, numRuns: 300 }

test.each([
  `select 'it''s current_date', E'\\' current_date', $a$ $$ current_date $a$, "current_date", écurrent_date`,
  'select 1 /* /* nested */ current_date */ -- current_date',
  'select 1 current_date',
  'do $$ declare current_time timestamptz; begin current_time := now(); end $$',
  'update jobs set lock_timeout = 5',
  `do $$ begin insert into notes values ('set lock_timeout = 5; current_date'); end $$`,
])('data, names and comments are not rewritten: %s', (sql) => {
  expect(rewrite(sql)).toMatchObject({ sql, timeouts: [] })
})

test.each([
  `create function f() returns text as 'select ''a'' || @' language sql`,
  `do $$ begin execute 'select ' || '@'; end $$`,
  `do $$ begin q := 'select @'; execute q; end $$`,
  `do $$ begin execute format('select @ from %I', 'a'); end $$`,
])('a keyword in quoted code is rewritten: %s', (sql) => {
  expect(rewrite(sql.replace('@', 'CURRENT_DATE')).sql).toBe(sql.replace('@', '"current_date"()'))
})

test('a script is not split inside a rule or an atomic body', () => {
  const script = 'create rule r do (a; b);; create function f() begin atomic select case when a then 1 end; end; commit'
  expect(splitStatements(script).map((tokens) => tokens.at(-1)?.value)).toEqual([')', 'end', 'commit'])
})

test('rewriting any text changes nothing but the keywords', () => {
  const unit = fc.constantFrom(
    'do ',
    ' localtime ',
    "'",
    "e'",
    '"',
    '$$',
    '$a$',
    '\\',
    '/*',
    '*/',
    '--',
    '\n',
    ';',
    'é',
  )
  const isRestored = (sql: string) => rewrite(sql).sql.replaceAll('"localtime"()', 'localtime') === sql
  expect(fc.check(fc.property(fc.string({ unit, maxLength: 12 }), isRestored), FUZZING).counterexample).toBeNull()
})

test('messages survive any split, and any body gets a type', () => {
  const message = fc
    .tuple(fc.constantFrom(...'QPBEC'), fc.uint8Array({ max: 3 }))
    .map(([type, body]) => frame(type, body))
  const property = fc.property(fc.array(message), fc.nat(60), (frames, at) => {
    const [bytes, reader, types] = [
      concatenate(frames.map((each) => each.bytes)),
      new FrameReader(),
      new PostgresMessageTypes(),
    ]
    expect([bytes.subarray(0, at), bytes.subarray(at)].flatMap((part) => reader.push(part))).toEqual(frames)
    expect(types.reply(bytes.subarray(at), types.request(bytes))).not.toBe('')
  })
  fc.assert(property, FUZZING)
})

test('without PostgreSQL, or on Windows, the error says what to install', () => {
  expect(() => findPrograms({ SIM_POSTGRES_BIN: 'missing' }, 'linux')).toThrow(/"missing".*apt install postgresql/)
  expect(() => findPrograms({}, 'win32')).toThrow('wsl --install')
})
