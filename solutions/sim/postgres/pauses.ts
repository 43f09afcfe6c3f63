/**
 * A query is not atomic: another one can take its snapshot before the first commits, or commit between two of its statements.
 * That is why `INSERT … WHERE NOT EXISTS` can insert twice, and why `CREATE … IF NOT EXISTS` can fail.
 * To let such races happen, a query pauses at those points.
 */
import { type Parser, PLAIN_WRITE, type Statement } from '#sim/postgres/parser'
import { Fields, type Frame, frame, readQuery } from '#sim/postgres/wire'

/** In simulated time. It is similar to a packet's latency. */
export const PAUSE_MS = 3

/** A script with more statements probably loads data, and would take long. */
const PAUSES_MAX = 20
/** A pause takes a snapshot, so it may follow only these statements, which have taken one already. */
const USES_DATA = /^(?:Select|Insert|Update|Delete|Merge|Call|Do|Execute)Stmt$/
const CREATES = /^(?:Create\w*|Index|View|Define|CompositeType|Rule)Stmt$/
const DDL = /^(?:e?'|\$\w*\$)?\s*(?:create|alter)\s+(?!temp)["\w]/
/** Common built-in functions. Any other one may write. */
const NEVER_WRITES = /^(?:count|sum|min|max|lower|now)$/

/** How a batch is sent. */
export interface Plan {
  readonly first: readonly Frame[]
  /** What follows after a pause. If it is empty, only the replies wait. */
  readonly rest?: readonly Frame[]
  /** Whether a simple query is sent in the extended protocol, where it is Sync that commits. */
  readonly isConverted?: boolean
  /** Whether it creates an object, and commits before the pause, so that it can't collide. */
  readonly isAtomicDdl?: boolean
}

/** Which queries pause. Replicas that start together can collide in a `CREATE`, so that pauses only with the option `harsh`. */
export type Pausing = 'none' | 'without-ddl' | 'all'

/** `sql` is what the batch executes. */
export function planPauses(
  parser: Parser,
  batch: readonly Frame[],
  sql: string,
  isAutocommit: boolean,
  pausing: Pausing,
): Plan {
  const [first, last] = [batch[0], batch.at(-1)]
  if (pausing === 'none' || (!isAutocommit && (first?.type !== 'Q' || !sql.includes(';')))) return { first: batch }
  const isPlainWrite = PLAIN_WRITE.test(sql)
  const statements = isPlainWrite ? [] : (parser.parse(sql) ?? [])
  if (pausing === 'without-ddl' && statements.some((each) => createsObject(parser, each)))
    return isAutocommit ? { first: batch, rest: [], isAtomicDdl: true } : { first: batch }
  if (first?.type === 'Q' && statements.length > 1)
    return { first: [readQuery(first).withSql(withPauses(sql, statements))] }
  if (!isAutocommit || !(isPlainWrite || statements.some(mayWrite))) return { first: batch }
  if (last?.type === 'S') return { first: batch.with(-1, frame('H')), rest: [last] }
  if (first?.type !== 'Q' || (statements[0]?.hasParameters && !statements[0].routine)) return { first: batch }
  const parse = frame('P', '', new Fields(first).take(), new Uint8Array(2))
  const steps = [parse, frame('B', '', '', new Uint8Array(6)), frame('D', 'P'), frame('E', '', 0), frame('H')]
  return { first: steps, rest: [frame('S')], isConverted: true }
}

/** Returns the replies to a converted query as the simple protocol has them. There, a failed commit replaces the result. */
export function asSimpleReplies(replies: readonly Frame[]): Frame[] {
  const hidden = replies.some(({ type }) => type === 'E') ? '12nC' : '12n'
  return replies.filter(({ type }) => !hidden.includes(type))
}

/** Whether a statement, or its `DO` block, creates something that other sessions see. A string counts only next to `EXECUTE`. */
export function createsObject(parser: Parser, { kind, isTemporary, body }: Statement): boolean {
  if (kind !== 'DoStmt') return CREATES.test(kind) && !isTemporary
  const words = parser.scan(body?.code ?? '').map(({ text }) => text)
  const executes = words.includes('execute')
  return words.some((text, at) => (executes || /^\w+$/.test(text)) && DDL.test(`${text} ${words[at + 1]}`))
}

/** A statement may end in a line comment. */
function withPauses(sql: string, statements: readonly Statement[]): string {
  const paused = statements.filter(isPausable).slice(-PAUSES_MAX)
  const cuts = [0, ...paused.map(({ end }) => end)]
  return cuts.map((start, index) => sql.slice(start, cuts[index + 1])).join('\n;call pg_catalog.sim_pause()')
}

function isPausable({ kind, isTemporary }: Statement): boolean {
  return USES_DATA.test(kind) || (CREATES.test(kind) && !isTemporary)
}

function mayWrite(statement: Statement): boolean {
  const { kind, writes, calls } = statement
  if (kind !== 'SelectStmt') return isPausable(statement)
  return writes.length > 0 || calls.some((name) => !NEVER_WRITES.test(name))
}
