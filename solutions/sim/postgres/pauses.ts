/**
 * A query is not atomic: another one can take its snapshot before the first commits, or commit between two of its statements.
 * That is why `INSERT … WHERE NOT EXISTS` can insert twice. To let such races happen, a query pauses at those points.
 */
import { calledNames, codeOf, splitStatements, syntaxOf, type Token, tokenize } from '#sim/postgres/lexer'
import { Fields, type Frame, frame } from '#sim/postgres/wire'

/** In simulated time. It is similar to a packet's latency. */
export const PAUSE_MS = 3

/** A script with more statements probably loads data, and would take long. */
const PAUSES_MAX = 20
/** A pause takes a snapshot, so it may follow only these statements, which have taken one already. */
const USES_DATA = /^(?:select|insert|update|delete|merge|with|call|do|execute)$/
/** Keywords and built-in functions that often precede a parenthesis. Any other name may be a function that writes. */
const NEVER_WRITES = /^(?:select|from|join|on|where|and|or|not|in|any|exists|count|sum|min|max|coalesce|lower|now)$/
const DDL = /^\s*(?:create|alter)\s+(?!temp)\w/i
/** Text whose meaning depends on `standard_conforming_strings` or `client_encoding`, so the lexer may misread it. */
const AMBIGUOUS = /\\'|\uFFFD/

/** How a batch is sent. */
export interface Plan {
  readonly first: readonly Frame[]
  /** What follows after a pause. If it is empty, only the replies wait. */
  readonly rest?: readonly Frame[]
  /** Whether a simple query is sent in the extended protocol, where it is Sync that commits. */
  readonly isConverted?: boolean
  /** Whether it creates an object, and commits before the pause. Otherwise, replicas that start together would collide. */
  readonly isAtomicDdl?: boolean
}

/** `sql` is what the batch executes. */
export function planPauses(batch: readonly Frame[], sql: string, isAutocommit: boolean): Plan {
  const [first, last] = [batch[0], batch.at(-1)]
  if (!isAutocommit && !sql.includes(';')) return { first: batch }
  const statements = splitStatements(sql)
  if (statements.some(createsObject))
    return isAutocommit ? { first: batch, rest: [], isAtomicDdl: true } : { first: batch }
  if (first?.type === 'Q' && statements.length > 1)
    return { first: AMBIGUOUS.test(sql) ? batch : [frame('Q', withPauses(sql, statements))] }
  if (!isAutocommit || !statements.some(mayWrite)) return { first: batch }
  if (last?.type === 'S') return { first: batch.with(-1, frame('H')), rest: [last] }
  const lacksParameters = statements[0]?.some((token) => syntaxOf(token).startsWith('$'))
  if (first?.type !== 'Q' || lacksParameters) return { first: batch }
  const parse = frame('P', '', new Fields(first).take(), new Uint8Array(2))
  const steps = [parse, frame('B', '', '', new Uint8Array(6)), frame('D', 'P'), frame('E', '', 0), frame('H')]
  return { first: steps, rest: [frame('S')], isConverted: true }
}

/** Returns the replies to a converted query as the simple protocol has them. There, a failed commit replaces the result. */
export function asSimpleReplies(replies: readonly Frame[]): Frame[] {
  const hidden = replies.some(({ type }) => type === 'E') ? '12nC' : '12n'
  return replies.filter(({ type }) => !hidden.includes(type))
}

/** Whether a statement, or its `DO` block, creates something that other sessions see. */
export function createsObject(tokens: readonly Token[]): boolean {
  const [verb, noun] = [syntaxOf(tokens[0]), syntaxOf(tokens[1])]
  if (verb === 'do') return tokens.some((token) => token.kind === 'string' && hasDdl(tokenize(codeOf(token))))
  return verb === 'create' && !noun.startsWith('temp')
}

/** Whether a block contains `CREATE` or `ALTER`. A string counts only if the block uses `EXECUTE`. */
function hasDdl(block: readonly Token[]): boolean {
  const executes = block.some((token) => syntaxOf(token) === 'execute')
  return block.some((token, at) =>
    DDL.test(executes && token.kind === 'string' ? token.value : `${syntaxOf(token)} ${syntaxOf(block[at + 1])}`),
  )
}

function withPauses(sql: string, statements: readonly (readonly Token[])[]): string {
  const paused = statements.filter(([verb]) => USES_DATA.test(syntaxOf(verb))).slice(-PAUSES_MAX)
  const cuts = [0, ...paused.map((tokens) => tokens.at(-1)?.end)]
  return cuts.map((start, index) => sql.slice(start, cuts[index + 1])).join(';call pg_catalog.sim_pause()')
}

function mayWrite(tokens: readonly Token[]): boolean {
  const verb = syntaxOf(tokens[0])
  return verb === 'select' ? calledNames(tokens).some((name) => !NEVER_WRITES.test(name)) : USES_DATA.test(verb)
}
