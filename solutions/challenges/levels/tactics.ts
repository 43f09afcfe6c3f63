/** The adversary's tactics for designs that need no leader. A tactic that is listed twice gets twice the seeds. */

/** For a level whose faults are those of the network. */
export const NETWORK_TACTICS = ['interrupt senders', 'degrade the network'] as const

/** For designs that retry requests to a service or a leader. */
export const RETRY_TACTICS = ['delay requests', 'delay replies'] as const

/** For a level with crashes. */
export const MACHINE_TACTICS = [
  'lose writes',
  'reboot senders',
  'interrupt senders',
  'lose writes',
  'interrupt senders',
] as const
