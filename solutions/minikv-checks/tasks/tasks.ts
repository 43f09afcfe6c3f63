/** The tasks of a reader who writes minikv's core. Every file without a task is given. */
import type { Place } from '#minikv-checks/report'
import { compareIds, hasReached } from '#minikv-checks/step-order'
import { type Id, pageOf } from '#minikv-checks/steps'
import { ELECTION_TASKS } from '#minikv-checks/tasks/election'
import { MEMBER_TASKS } from '#minikv-checks/tasks/members'
import { REPLICATION_TASKS } from '#minikv-checks/tasks/replication'
import { RESILIENCE_TASKS } from '#minikv-checks/tasks/resilience'
import { SERVER_TASKS } from '#minikv-checks/tasks/server'
import { SERVICE_TASKS } from '#minikv-checks/tasks/service'
import { SOCKET_TASKS } from '#minikv-checks/tasks/sockets'
import type { Clause, Task, TaskRelease } from '#minikv-checks/tasks/task'

const DECLARED = [
  ...SERVER_TASKS,
  ...SOCKET_TASKS,
  ...ELECTION_TASKS,
  ...REPLICATION_TASKS,
  ...RESILIENCE_TASKS,
  ...SERVICE_TASKS,
  ...MEMBER_TASKS,
]

/** The names of the clauses of a checkpoint's tasks. */
export type ClauseName<At extends Id> = Extract<
  (typeof DECLARED)[number],
  { checkpoint: At }
>['clauses'][number]['name']

/** All tasks, in the order of their checkpoints. */
export const TASKS: readonly Task[] = DECLARED.toSorted((a, b) => compareIds(a.checkpoint, b.checkpoint))

/** Returns a checkpoint's tasks. One that only brings given code has none. */
export function tasksOf(checkpoint: string): readonly Task[] {
  return TASKS.filter((task) => task.checkpoint === checkpoint)
}

/** The releases that added tasks, oldest first. */
export const TASK_RELEASES = ['0.8.0', '0.9.0'] as const satisfies readonly TaskRelease[]

export type { TaskRelease }

/** The last release that added tasks. */
export const LATEST_TASK_RELEASE = TASK_RELEASES.at(-1) as TaskRelease

/** Returns the tasks that a reader at this checkpoint has been given by that release. */
export function tasksUpTo(position: string, release: TaskRelease = LATEST_TASK_RELEASE): readonly Task[] {
  const later: readonly unknown[] = TASK_RELEASES.slice(TASK_RELEASES.indexOf(release) + 1)
  return TASKS.filter(({ checkpoint, since }) => hasReached(position, checkpoint) && !later.includes(since))
}

/** Returns where `text` declares the task's first name, or else its first line. The text may have syntax errors. */
export function placeOfTask({ file, names: [name] }: Pick<Task, 'file' | 'names'>, text: string): Place {
  const [, member] = name.split('.')
  const declaration = new RegExp(
    member === undefined
      ? String.raw`^\s*(?:(?:export|async) )*(?:function\*?|const|class) ${name}\b`
      : String.raw`^\s*(?:(?:public|static|async|get) )*${member}\s*[(<=]`,
  )
  const index = text.split('\n').findIndex((line) => declaration.test(line))
  return { file, line: Math.max(index, 0) + 1 }
}

/** Returns the path and anchor of the text that explains a clause, or else the task. */
export function lessonOf({ checkpoint }: Task, clause?: Clause): string {
  const lesson = clause?.lesson ?? `#step-${checkpoint.replace('.', '-')}`
  return lesson.startsWith('#') ? `/${pageOf(checkpoint)}${lesson}` : lesson
}

/** Returns the name of a task's direct check. */
export function checkNameOf({ checkpoint, file }: Task): string {
  return `${file} keeps the rules of task ${checkpoint}`
}
