/** Guesses which of the reader's tasks is behind a failure that no direct check explains. */
import { LESSONS, type Lesson } from '#minikv-checks/harness/lessons'
import type { Failure, Place } from '#minikv-checks/report'
import type { Id } from '#minikv-checks/steps'
import type { Task } from '#minikv-checks/tasks/task'

/** A task to look at, with the line of the stack that points to it, if there is one. */
export interface Suspect {
  readonly task: Task
  readonly place?: Place
}

/** The checkpoint whose task holds each rule, and the file if it has several. The other rules are in given code. */
const HOLDERS: Partial<Record<Lesson, readonly [checkpoint: Id, file?: string]>> = {
  [LESSONS.silentConnections]: ['5a.3'],
  [LESSONS.newerTerm]: ['5a.5'],
  [LESSONS.oneVote]: ['5a.6'],
  [LESSONS.majority]: ['5a.6'],
  [LESSONS.timer]: ['5a.7'],
  [LESSONS.commitMajority]: ['5b.3', 'commit.ts'],
  [LESSONS.matchIndex]: ['5b.3', 'indexes.ts'],
  [LESSONS.logMatching]: ['5b.5'],
  [LESSONS.keepEntries]: ['5b.5'],
  [LESSONS.followerCommit]: ['5b.6'],
  [LESSONS.recentLog]: ['5b.7'],
  [LESSONS.ownTerm]: ['5b.8'],
  [LESSONS.saveFirst]: ['5c'],
  [LESSONS.deadlines]: ['6a.1'],
  [LESSONS.notDone]: ['6b'],
  [LESSONS.retries]: ['6b'],
  [LESSONS.shutdown]: ['6c'],
  [LESSONS.atomicReplace]: ['7a.2'],
  [LESSONS.expireIds]: ['7a.5'],
  [LESSONS.installSnapshot]: ['7b.1'],
  [LESSONS.pieces]: ['7b.2'],
  [LESSONS.readIndex]: ['7c.1'],
  [LESSONS.followerReads]: ['7c.2'],
  [LESSONS.preVote]: ['7c.4'],
  [LESSONS.membersInLog]: ['7d.3'],
  [LESSONS.oneChange]: ['7d.4'],
  [LESSONS.ownTermFirst]: ['7d.4'],
  [LESSONS.catchUpFirst]: ['7d.6'],
  [LESSONS.leaderLeaves]: ['7d.7', 'member-rules.ts'],
}

/** Every command passes through these files, so they are among the callers of whatever throws. */
const COMMON_CALLERS = ['connection.ts', 'pipeline.ts']

/**
 * Chooses among `tasks` by the stack. Without one, it goes by the paragraph to which the failure links, then by the failed
 * check's checkpoint, and otherwise takes the latest task.
 */
export function suspectOf(
  { place, stack, lesson }: Failure,
  checkpoint: string,
  tasks: readonly Task[],
): Suspect | undefined {
  if (place !== undefined) {
    for (const frame of stack ?? [place]) {
      if (frame.file !== place.file && COMMON_CALLERS.includes(frame.file)) continue
      const task = tasks.findLast(({ file }) => file === frame.file)
      if (task !== undefined) return { task, place: frame }
    }
    return undefined // the exception belongs to given code
  }
  const [id, file] = Object.entries(HOLDERS).find(([each]) => each === lesson)?.[1] ?? []
  const holder = tasks.find((each) => each.checkpoint === id && each.file === (file ?? each.file))
  const task = holder ?? tasks.find((each) => each.checkpoint === checkpoint) ?? tasks.at(-1)
  return task && { task }
}
