/** The steps in which the reader builds minikv. Stage N belongs to chapter N. */

const ROWS = [
  ['1a', 1, 'A store at a prompt', 20],
  ['1b', 1, 'One owner, behind a channel', 30],
  ['2a', 2, 'A log of checksummed records', 35],
  ['2b', 2, 'Surviving a power failure', 25],
  ['3a', 3, "Speaking Redis' protocol", 35],
  ['3b', 3, 'Clients that misbehave', 25],
  ['4a', 4, 'A supervisor', 30],
  ['4b', 4, 'A slow client', 15],
  ['5a', 5, 'Electing a leader', 60],
  ['5b', 5, 'Replicating the log', 60],
  ['5c', 5, 'Surviving restarts', 25],
  ['5d', 5, 'Forwarding', 15],
  ['6a', 6, 'Deadlines and load shedding', 20],
  ['6b', 6, 'Retries that apply once', 30],
  ['6c', 6, 'A graceful stop', 20],
] as const

export interface Step {
  /** Such as `5b`. */
  readonly id: string
  readonly stage: number
  readonly title: string
  /** The estimated time to write the step, without reading its page. */
  readonly minutes: number
}

export const STEPS: readonly Step[] = ROWS.map(([id, stage, title, minutes]) => ({ id, stage, title, minutes }))
