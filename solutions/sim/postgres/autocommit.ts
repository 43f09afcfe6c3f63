/**
 * A statement outside a transaction is not atomic: another one can take its snapshot before the first commits. That is why
 * `INSERT … WHERE NOT EXISTS` can insert twice. To let such races happen, the commit is split off and sent later.
 */
import { splitStatements, syntaxOf } from '#sim/postgres/lexer'
import { Fields, type Frame, frame, readBind } from '#sim/postgres/wire'

/** The simulated time between such a statement and its commit. It is similar to a packet's latency. */
export const COMMIT_MS = 3

/** A write, or a query that starts with a function or selects from one. A quoted name is empty here. */
const MAY_WRITE = /^(?:insert|update|delete|merge|with) |^select (?:.* from )?(?!count )(?:\S* \. )?\S* \(/

/** A batch in two parts. */
export interface Autocommit {
  /** Whether the simulator has to begin a transaction first, and to hide it from the client. */
  readonly isWrapped: boolean
  readonly statement: readonly Frame[]
  readonly commit: Frame
}

/** Returns undefined unless the batch is one statement that may write. `prepared` has the SQL of the named statements. */
export function splitAutocommit(
  batch: readonly Frame[],
  prepared: ReadonlyMap<string, string>,
): Autocommit | undefined {
  const [first, last, bind] = [batch[0], batch.at(-1), batch.find(({ type }) => type === 'B')]
  if (first?.type === 'Q' && mayWrite(new Fields(first).text()))
    return { isWrapped: true, statement: batch, commit: frame('Q', 'commit') }
  if (last?.type !== 'S' || bind === undefined || !mayWrite(prepared.get(readBind(bind).statement) ?? ''))
    return undefined
  return { isWrapped: false, statement: batch.with(-1, frame('H')), commit: last } // it is Sync that commits
}

/** Returns the replies to a wrapped statement and its `COMMIT` as the statement alone would have caused them. */
export function unwrap(replies: readonly Frame[]): readonly Frame[] {
  const end = replies.findIndex(({ type }) => type === 'Z')
  const ofCommit = replies.slice(end + 1).filter(({ type }) => type !== 'C')
  const hasFailed = ofCommit.some(({ type }) => type === 'E')
  return [...replies.slice(0, end).filter(({ type }) => !hasFailed || type !== 'C'), ...ofCommit]
}

function mayWrite(sql: string): boolean {
  const [tokens = [], ...others] = splitStatements(sql)
  return others.length === 0 && MAY_WRITE.test(tokens.map(syntaxOf).join(' '))
}
