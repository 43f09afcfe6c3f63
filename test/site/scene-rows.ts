/** The scenes, and how a reader changes each one. The browser tests and the benchmark use this table. */

export interface SceneRow {
  readonly path: string
  /** The scene's attribute `example`. */
  readonly example: string
  /** A part of the sentence below the still picture. */
  readonly still: string
  /** A suggested edit, the index of a slider's value, or the reader's solution, made by editing the reference. */
  readonly change:
    | { readonly experiment: string }
    | { readonly slider: number }
    | { readonly exercise: string; readonly reference: string; readonly replace: readonly [string, string] }
  /** A part of the last sentence of the film after that change. */
  readonly changed: string
  /** Set if another row, or another test in the gate, runs the same component. */
  readonly isExhaustive?: boolean
}

export const SCENE_ROWS: readonly SceneRow[] = [
  {
    path: '/01-message-passing/',
    example: 'oversold',
    still: 'the theatre has only one seat',
    change: { experiment: 'seat-first' },
    changed: 'Grace has been turned away',
    isExhaustive: true,
  },
  {
    path: '/01-message-passing/',
    example: 'one-owner',
    still: 'Grace waits in the channel',
    change: { experiment: 'two-owners' },
    changed: 'the theatre has only one seat',
    isExhaustive: true,
  },
  {
    path: '/02-serialization/',
    example: 'two-versions',
    still: 'the bank read 511,745',
    change: { experiment: 'currency-last' },
    changed: 'correctly read 7 as account and 1,999 as cents',
  },
  {
    path: '/02-serialization/',
    example: 'version-first',
    still: 'rejects the payment',
    change: { slider: 0 },
    changed: 'the bank read 511,745',
    isExhaustive: true,
  },
  {
    path: '/03-networking/',
    example: 'one-order-two-seats',
    still: 'two seats are gone',
    change: { slider: 0 },
    changed: '8 seats are gone',
    isExhaustive: true,
  },
  {
    path: '/03-networking/',
    example: 'one-order-one-seat',
    still: 'twice, but the order took only one seat',
    change: { slider: 0 },
    changed: '8 times, but the order took only one seat',
    isExhaustive: true,
  },
  {
    path: '/05-raft/',
    example: 'lost-order',
    still: 'which no running server has',
    change: { experiment: 'backup-confirms' },
    changed: 'no confirmation for “a programme”',
    isExhaustive: true,
  },
  {
    path: '/05-raft/',
    example: 'kept-order',
    still: 'Every confirmed order is on a running server',
    change: { slider: 0 },
    changed: 'a confirmation for “a programme”, which no running server has',
    isExhaustive: true,
  },
  {
    path: '/04-actors/',
    example: 'silent-office',
    still: '4 requests wait in the channel',
    change: { experiment: 'catch-all' },
    changed: '5 customers have seats',
  },
  {
    path: '/04-actors/',
    example: 'open-office',
    still: 'The box office starts again',
    change: { experiment: 'resume' },
    changed: 'seatsLeft is -1',
    isExhaustive: true,
  },
  {
    path: '/04-actors/4.7-booking.html',
    example: 'many-cashiers',
    still: '/dispatcher/alan crashes',
    change: {
      exercise: '4.7',
      reference: 'solutions/04-actors/booking.ts',
      replace: ['schedule(RETRY_MS, job.request)', 'jobs.delete(order.id)'],
    },
    changed: 'Alan never got an answer',
  },
  {
    path: '/04-actors/4.7-booking.html',
    example: 'slow-office',
    still: 'so the message waits',
    change: { experiment: 'no-await' },
    changed: 'Ada and Ben booked the same seat',
    isExhaustive: true,
  },
  {
    path: '/06-resilience/',
    example: 'slow-neighbour',
    still: 'All 50 places are taken',
    change: { slider: 5 },
    changed: 'no customers were turned away',
  },
  {
    path: '/06-resilience/',
    example: 'layers-between',
    still: 'the breaker opens',
    change: { experiment: 'no-timeouts' },
    changed: '551 customers were turned away',
    isExhaustive: true,
  },
  {
    path: '/06-resilience/6.2-circuit-breaker.html',
    example: 'spared',
    still: 'the breaker opens',
    change: { slider: 1 },
    changed: 'closed only after the last customer',
  },
  {
    path: '/06-resilience/6.2-circuit-breaker.html',
    example: 'in-vain',
    still: 'A call fails after 1 s of waiting',
    change: { slider: 0 },
    changed: '0 answered, 100 failed',
    isExhaustive: true,
  },
  {
    path: '/04-actors/4.7-booking.html',
    example: 'one-cashier',
    still: '/cashier crashes',
    change: {
      exercise: '4.7',
      reference: 'solutions/04-actors/booking.ts',
      replace: ['await bank.charge(message.order)', 'true'],
    },
    changed: 'booked without paying',
    isExhaustive: true,
  },
]
