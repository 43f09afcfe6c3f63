/** The paragraphs of the book to which a failure can link. */

const ELECTION = '/05-raft/minikv-election'
const REPLICATION = '/05-raft/minikv-replication'
const SAFETY = '/05-raft/minikv-safety'
const RESTARTS = '/05-raft/minikv-restarts'
const RESILIENCE = '/06-resilience/minikv'

/** The path and anchor of each paragraph on the site. */
export const LESSONS = {
  links: '/05-raft/minikv#links',
  oneVote: `${ELECTION}#rule-one-vote`,
  majority: `${ELECTION}#rule-majority`,
  newerTerm: `${ELECTION}#rule-newer-term`,
  timer: `${ELECTION}#rule-timer`,
  publishState: `${ELECTION}#publish-state`,
  commitMajority: `${REPLICATION}#rule-commit-majority`,
  matchIndex: `${REPLICATION}#rule-match-index`,
  followerCommit: `${REPLICATION}#rule-follower-commit`,
  logMatching: `${REPLICATION}#rule-log-matching`,
  keepEntries: `${REPLICATION}#rule-keep-entries`,
  applyInOrder: `${REPLICATION}#rule-apply-in-order`,
  reads: `${REPLICATION}#rule-reads`,
  recentLog: `${SAFETY}#rule-recent-log`,
  ownTerm: `${SAFETY}#rule-own-term`,
  saveFirst: `${RESTARTS}#rule-save-first`,
  notDone: `${RESTARTS}#rule-notdone`,
  deadlines: `${RESILIENCE}#step-6a`,
  retries: `${RESILIENCE}#step-6b`,
  shutdown: `${RESILIENCE}#step-6c`,
} as const

/** The path and anchor of a paragraph. */
export type Lesson = (typeof LESSONS)[keyof typeof LESSONS]
