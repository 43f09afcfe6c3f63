/** The puzzles in the book's order. The list page needs only this much of them. */

export const CATALOG = [
  { id: 'two-leaders', title: 'Two leaders', step: '5a.6', rule: '/05-raft/minikv-election.html#rule-one-vote' },
  { id: 'conflict', title: 'The same index', step: '5b.5', rule: '/05-raft/minikv-repair.html#rule-log-matching' },
  { id: 'late-append', title: 'A late message', step: '5b.5', rule: '/05-raft/minikv-repair.html#rule-keep-entries' },
  { id: 'follower-commit', title: 'A trusting follower', step: '5b.6', rule: '/05-raft/minikv-repair.html#step-5b-6' },
  {
    id: 'stale-candidate',
    title: 'The wrong winner',
    step: '5b.7',
    rule: '/05-raft/minikv-safety.html#rule-recent-log',
  },
  { id: 'longest-log', title: 'The longest log', step: '5b.7', rule: '/05-raft/minikv-safety.html#rule-recent-log' },
  {
    id: 'figure-8',
    title: 'A majority is not enough',
    step: '5b.8',
    rule: '/05-raft/minikv-safety.html#rule-own-term',
  },
  { id: 'restart', title: 'One restart', step: '5c', rule: '/05-raft/minikv-restarts.html#rule-save-first' },
  { id: 'retry', title: 'Counted twice', step: '6b', rule: '/06-resilience/minikv.html#deduplication' },
  {
    id: 'stale-read',
    title: 'An old value',
    step: '7c.1',
    rule: '/07-key-value-service/minikv-reads.html#rule-read-index',
  },
  {
    id: 'two-changes',
    title: 'A cluster divided',
    step: '7d.4',
    rule: '/07-key-value-service/minikv-members.html#rule-one-change',
  },
] as const

export type CatalogEntry = (typeof CATALOG)[number]
export type PuzzleId = CatalogEntry['id']

/** Throws for an unknown ID, so that a mistyped tag fails the build. */
export function findPuzzle(id: string): CatalogEntry {
  const entry = CATALOG.find((each) => each.id === id)
  if (entry !== undefined) return entry
  throw new Error(`There is no puzzle "${id}". The puzzles are ${CATALOG.map((each) => each.id).join(', ')}.`)
}
