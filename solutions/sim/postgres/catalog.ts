/**
 * Replaces the private server's functions for time, randomness and process IDs. The originals remain as `real_…`.
 *
 * Only one backend runs at a time, so one file tells it the time. It talks back with notices that have `REQUEST_CODE`.
 */
import { RELEVANT } from '#sim/postgres/rewrite'
import { TIMEOUTS } from '#sim/postgres/timeouts'

/** In the data directory. */
export const TURN_FILE = 'sim_turn'
/** In the data directory. It contains the MD5 of some dynamic SQL, and then that SQL as it is to be executed. */
export const REWRITTEN_FILE = 'sim_rewritten'
/** The SQLSTATE of a notice such as `sleep 1.5`, which is meant for the simulator. */
export const REQUEST_CODE = 'QS001'

const TURN_FIELDS = ['pid', 'transactionMs', 'statementMs', 'clockMs', 'session'] as const
const FIELD_BYTES = 20

/** Which backend may run, and its times since 1970. */
export type Turn = Readonly<Record<(typeof TURN_FIELDS)[number], number>>

/** Returns the content of `TURN_FILE`. `sessions` has the IDs of those that are connected. */
export function formatTurn(turn: Turn, sessions: readonly number[]): string {
  return `${TURN_FIELDS.map((name) => turn[name].toFixed(3).padStart(FIELD_BYTES, '0')).join('')};{${sessions}};`
}

const field = (name: keyof Turn) => `sim_turn(${TURN_FIELDS.indexOf(name) * FIELD_BYTES})`
const time = (name: keyof Turn) => `to_timestamp(${field(name)} / 1000)`
const request = (text: string) => `raise info using errcode = '${REQUEST_CODE}', message = ${text};`

function define(signature: string, result: string, body: string): string {
  return `create or replace function pg_catalog.${signature} returns ${result} language plpgsql as $f$ begin ${body}; end $f$;`
}

/** The server calls a built-in function by its OID, whatever the catalog says, so the replacement has to be a new function. */
function replace(signature: string, result: string, body: string): string {
  const original = `pg_catalog.${signature.replace(/\w+ (?=\w)| = \w+/g, '')}` // without names and defaults
  return `do $d$ begin if to_regprocedure('${original}') is not null then
    alter function ${original} rename to real_${signature.split('(')[0]}; ${define(signature, result, body)}
  end if; end $d$;`
}

/** `rewrite` turns each keyword into a call. */
const KEYWORDS = Object.entries({
  current_timestamp: 'timestamptz',
  current_date: 'date',
  current_time: 'timetz',
  localtimestamp: 'timestamp',
  localtime: 'time',
}).map(([name, type]) =>
  define(`"${name}"(int = 6)`, `${type} stable`, `return "timestamptz"(now(), least($1, 6))::${type}`),
)

/** A transaction can begin in the middle of a turn, after a `COMMIT`. In a procedure, it is then younger than the statement. */
const NOW = `if real_now() < real_statement_timestamp() then return ${time('transactionMs')}; end if;
  if real_now() = real_statement_timestamp() then return ${time('statementMs')}; end if;
  return to_timestamp(coalesce(nullif(real_current_setting('sim.began', true), ''),
    real_set_config('sim.began', (${field('clockMs')} * 1000)::bigint::text, true))::float8 / 1e6)`

/**
 * Sends a request, and waits for the backend's next turn. It calls `now()` first, so that the wait doesn't change its result.
 * The file can change between two reads. If the loop read `pid` first, it could combine its own with another turn's time.
 */
const yieldTurn = (text: string) => `declare since float8 := ${field('clockMs')}; began timestamptz := now(); begin
  if ${field('pid')} <> real_pg_backend_pid() then return; end if;
  ${request(text)}
  while ${field('clockMs')} = since or ${field('pid')} <> real_pg_backend_pid() loop perform real_pg_sleep(0.001); end loop;
end`

const CLOCK = [
  define('sim_turn(int)', 'float8 security definer', `return pg_read_file('${TURN_FILE}', $1, ${FIELD_BYTES})::float8`),
  replace('now()', 'timestamptz stable', NOW),
  replace('transaction_timestamp()', 'timestamptz stable', 'return now()'),
  replace('statement_timestamp()', 'timestamptz stable', `return ${time('statementMs')}`),
  replace('clock_timestamp()', 'timestamptz', `return ${time('clockMs')}`),
  replace('timeofday()', 'text', `return to_char(clock_timestamp(), 'Dy Mon DD HH24:MI:SS.US YYYY TZ')`),
  ...['timestamp', 'timestamptz'].map((type) =>
    replace(`age(${type})`, 'interval stable', `return age(now()::date::${type}, $1)`),
  ),
  `create procedure pg_catalog.sim_pause() language plpgsql as $f$ ${yieldTurn(`'pause'`)} $f$;`,
  replace('pg_sleep(float8)', 'void strict', `if $1 <= 0 then return; end if; ${yieldTurn(`'sleep ' || $1`)}`),
  replace('pg_sleep_for(interval)', 'void strict', 'perform pg_sleep(extract(epoch from $1))'),
  replace('pg_sleep_until(timestamptz)', 'void strict', 'perform pg_sleep_for($1 - clock_timestamp())'),
  replace(
    'set_config(text, text, boolean)',
    'text',
    `if lower($1) <> all ('{${Object.keys(TIMEOUTS)}}') then return real_set_config($1, $2, $3); end if;
    $2 := real_set_config('sim.' || $1, $2, $3); ${request(`'set ' || lower($1) || ' ' || $2`)} return $2`,
  ),
  ...['', ', $2'].map((rest) =>
    replace(
      `current_setting(text${rest && ', boolean'})`,
      'text stable strict cost 1',
      `return real_current_setting(case when lower($1) = any ('{${Object.keys(TIMEOUTS)}}') then 'sim.' || $1 else $1 end${rest})`,
    ),
  ),
]

const RELATIVE_DAYS = Object.entries({ yesterday: -1, today: 0, tomorrow: 1 })

/**
 * A string such as `'now'` reads the clock only as a time, and only the server knows a string's type. It converts every literal,
 * parameter and copied value with the type's input function, so those are replaced. PL/pgSQL accepts no `cstring`, but a copy of it.
 */
const TIME_INPUT = [
  `create type pg_catalog.sim_cstring;
  create function pg_catalog.sim_cstring_in(cstring) returns sim_cstring strict language internal as 'cstring_in';
  create function pg_catalog.sim_cstring_out(sim_cstring) returns cstring strict language internal as 'cstring_out';
  create type pg_catalog.sim_cstring (input = sim_cstring_in, output = sim_cstring_out, like = cstring);
  create function pg_catalog.sim_text(sim_cstring) returns text strict immutable language internal as 'textin';`,
  define(
    'sim_absolute_time(text)',
    'text stable',
    `if $1 ~* '(?<![a-z])now(?![a-z])' then return to_char(now(), 'YYYY-MM-DD HH24:MI:SS.US TZH:TZM'); end if;
    ${RELATIVE_DAYS.map(([word, days]) => `$1 := regexp_replace($1, '${word}', to_char(now()::date + ${days}, ' YYYY-MM-DD '), 'i');`).join('\n')}
    return $1`,
  ),
  ...['date', 'time', 'timetz', 'timestamp', 'timestamptz'].flatMap((type) => {
    const read = (text: string) =>
      `pg_catalog.${type}_in(pg_catalog.textout(${text})${type === 'date' ? '' : ', $2, $3'})`
    return [
      define(
        `sim_${type}_in(sim_cstring, oid, int)`,
        `${type} stable strict cost 1`,
        `declare given text := pg_catalog.sim_text($1); result ${type} := ${read('given')}; begin
          if given !~* 'now|today|tomorrow|yesterday' then return result; end if;
          return ${read('sim_absolute_time(given)')};
        end`,
      ),
      `update pg_type set typinput = 'sim_${type}_in' where oid = '${type}'::regtype;`,
    ]
  }),
  // PL/pgSQL can't report an error softly, as this function of version 16 expects.
  // The original would take a bare `$2` for a constant, and keep the first call's type for the whole transaction.
  replace(
    'pg_input_is_valid(text, text)',
    'boolean stable strict',
    `return real_pg_input_is_valid($1, $2 || ''); exception when data_exception then return false`,
  ),
]

const [STRING, NUMBER] = ["'[^']*'", String.raw`\m\d+\M`]
const LITERAL = `$r$${STRING}|${NUMBER}$r$`
/** Whether `shape` is one query without comments or unusual quotes. `LITERAL` then finds its literals, and none of them is code. */
const IS_PLAIN = String.raw`shape ~* $r$^\s*(?:insert|update|delete|merge|select|with)\M$r$ and strpos($1, chr(92)) = 0
  and regexp_replace(shape, $r$"\w+"$r$, '', 'g') !~ $r$"|--|/\*|\$\D|;\s*\S$r$`

/**
 * `rewrite` passes the operand of `EXECUTE` through this function, which has the simulator rewrite the finished statement. That
 * takes milliseconds, and a trigger may do it for each row. So the transaction keeps the answers in 256 settings, as templates for
 * `format`, and the queries that differ only in their literals share one. An exact repeat skips even the patterns.
 */
const DYNAMIC_SQL = define(
  'sim_rewrite(text)',
  'text strict security definer',
  `declare shape text; literals text[]; digest text; slot text; answer text; begin
    if $1 <> '' and $1 = real_current_setting('sim.last_dynamic', true) then return real_current_setting('sim.last_rewritten'); end if;
    if $1 !~* '${RELEVANT.source}' then return $1; end if;
    shape := regexp_replace(regexp_replace($1, $r$${STRING}$r$, $r$''$r$, 'g'), $r$${NUMBER}$r$, '1', 'g');
    if ${IS_PLAIN} then literals := array(select found_one[1] from regexp_matches($1, ${LITERAL}, 'g') as found_one);
    else shape := $1; end if;
    digest := md5(shape); slot := 'sim.rewritten_' || left(digest, 2);
    answer := real_current_setting(slot, true);
    if left(answer, 32) is distinct from digest then
      if ${field('pid')} <> real_pg_backend_pid() then return $1; end if;
      ${request(`'rewrite ' || digest || ' ' || encode(convert_to(shape, 'UTF8'), 'hex')`)}
      loop
        answer := pg_read_file('${REWRITTEN_FILE}');
        exit when left(answer, 32) = digest;
        perform real_pg_sleep(0.001);
      end loop;
      answer := replace(substr(answer, 33), '%', '%%');
      if literals is not null then answer := regexp_replace(answer, ${LITERAL}, '%s', 'g'); end if;
      answer := real_set_config(slot, digest || answer, true);
    end if;
    shape := real_set_config('sim.last_dynamic', $1, true);
    return real_set_config('sim.last_rewritten', format(substr(answer, 33), variadic literals), true);
  end`,
)

const signal = (
  verb: string,
) => `if $1 = pg_backend_pid() then return real_pg_${verb}_backend(real_pg_backend_pid()); end if;
  if $1 <> all (sim_sessions()) then raise warning 'PID % is not a PostgreSQL backend process', $1; return false; end if;
  ${request(`'${verb} ' || $1`)} return true`

const SESSIONS = [
  define('sim_sessions()', 'int[] security definer', `return split_part(pg_read_file('${TURN_FILE}'), ';', 2)::int[]`),
  replace('pg_backend_pid()', 'int stable', `return ${field('session')}::int`),
  replace('pg_cancel_backend(int)', 'boolean strict', signal('cancel')),
  replace('pg_terminate_backend(pid int, timeout bigint = 0)', 'boolean strict', signal('terminate')),
]

/** The functions of uuid-ossp, pgcrypto and moddatetime. A salt's prefix names its algorithm and cost. */
const EXTENSION_FUNCTIONS = `
  ('uuid_generate_v4', 'select pg_catalog.gen_random_uuid()'),
  ('gen_random_uuid', 'select pg_catalog.gen_random_uuid()'),
  ('gen_random_bytes', 'select sim_random_bytes($1)'),
  ('gen_salt', 'select sim_salt(real_gen_salt(%s))'),
  ('moddatetime', $m$ begin
    if not to_jsonb(new) ? tg_argv[0] then raise '"%%" has no attribute "%%"', tg_table_name, tg_argv[0] using errcode = '09000'; end if;
    return jsonb_populate_record(new, jsonb_build_object(tg_argv[0], 'now'));
  end $m$)`

/** The time and the database keep values unique even if an application calls `setseed`. */
const RANDOM_HEX = `md5(concat(random(), ${field('clockMs')}, current_database()))`

/** Each session seeds `random()`, and all other randomness is derived from it. */
const RANDOMNESS = [
  replace(
    'gen_random_uuid()',
    'uuid',
    `return overlay(overlay(${RANDOM_HEX} placing '4' from 13) placing '8' from 17)::uuid`,
  ),
  replace('uuidv4()', 'uuid', 'return gen_random_uuid()'),
  replace('uuidv7()', 'uuid', `return uuidv7(interval '0')`),
  replace(
    'uuidv7(shift interval)',
    'uuid strict',
    `declare us bigint := extract(epoch from clock_timestamp() + $1) * 1e6;
      counter int := coalesce(nullif(real_current_setting('sim.uuids', true), ''), '0')::int + 1;
    begin
      perform real_set_config('sim.uuids', counter::text, true);
      return (lpad(to_hex(us / 1000), 12, '0') || to_hex(28672 + us % 1000 * 4096 / 1000) || '8'
        || lpad(to_hex(counter), 6, '0') || left(${RANDOM_HEX}, 9))::uuid;
    end`,
  ),
  define(
    'sim_random_bytes(int)',
    'bytea',
    `return (select substr(decode(string_agg(${RANDOM_HEX}, ''), 'hex'), 1, $1) from generate_series(0, $1 / 16))`,
  ),
  define(
    'sim_salt(text)',
    'text',
    `return rpad(coalesce(substring($1 from '^.*[$]|^_....'), ''), length($1), ${RANDOM_HEX})`,
  ),
  define(
    'sim_seed_extensions()',
    'event_trigger security definer',
    `declare f record; begin
      for f in select p.*, body from (values ${EXTENSION_FUNCTIONS}) as v (name, body)
        join pg_proc p on proname = name::name where probin ~ 'pgcrypto|uuid-ossp|moddatetime'
      loop
        if f.proname = 'gen_salt' then
          execute format('create or replace function pg_catalog.real_gen_salt(%s) returns text strict language c as %L, %L',
            pg_get_function_arguments(f.oid), f.probin, f.prosrc);
        end if;
        execute format('create or replace function %s.%I(%s) returns %s strict language %s as %L',
          f.pronamespace::regnamespace, f.proname, pg_get_function_arguments(f.oid), f.prorettype::regtype,
          case f.prorettype when 'trigger'::regtype then 'plpgsql' else 'sql' end,
          format(f.body, case f.pronargs when 1 then '$1' else '$1, $2' end));
      end loop;
    end`,
  ),
  `create event trigger sim_seed_extensions on ddl_command_end when tag in ('CREATE EXTENSION')
    execute function sim_seed_extensions();`,
]

/** PostgreSQL takes no lock on the name of such an object, so two transactions that create it at once can collide. */
const CREATED = ['table', 'index', 'sequence', 'type', 'schema', 'extension', 'function', 'procedure']

/** Reports a `CREATE` statement, unless `IF NOT EXISTS` has skipped it. */
const CREATION = [
  define(
    'sim_report_creation()',
    'event_trigger',
    `if ${field('pid')} = real_pg_backend_pid()
      and exists (select from pg_event_trigger_ddl_commands() where schema_name is distinct from 'pg_temp')
    then ${request('lower(tg_tag)')} end if`,
  ),
  `create event trigger sim_report_creation on ddl_command_end when tag in (${CREATED.map((kind) => `'create ${kind}'`)})
    execute function sim_report_creation();`,
]

/** Runs once, in the template of all databases. */
export const CATALOG_SQL: string = [
  ...CLOCK,
  ...KEYWORDS,
  ...TIME_INPUT,
  DYNAMIC_SQL,
  ...SESSIONS,
  ...RANDOMNESS,
  ...CREATION,
].join('\n')
