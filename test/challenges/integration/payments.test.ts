/** Tests the checker of the `payments` challenge. */
import { payments } from '#challenges/levels/payments'
import { program, testChecker } from '../solutions.ts'

testChecker(payments, [
  {
    name: 'accepts orders and charges nothing',
    level: 1,
    report: /every accepted order is charged/,
    source: program(`node.on('pay', () => {})`),
  },
  {
    name: 'rejects every order',
    level: 1,
    report: /pay requests were not/,
    source: program(`node.on('pay', () => { throw new RpcError(11, 'later') })`),
  },
  {
    name: 'looks first, but has no key',
    level: 2,
    report: /charged by n\d at \d+ ms without a key/,
    design: 'look-first',
    edits: [[', key: order }', ' }']],
  },
  {
    name: 'relies on the key alone',
    level: 2,
    report: /The provider forgets a key/,
    design: 'look-first',
    edits: [['if (charges.length === 0)', '']],
  },
  {
    name: 'waits for the provider before it answers',
    level: 2,
    report: /charged twice|pay requests were not/,
    source: program(
      `node.on('pay', ({ order, amount }) => node.rpc('provider', { type: 'charge', order, amount, key: order }))`,
    ),
  },
  {
    name: 'looks up a charge that is still in progress',
    level: 2,
    report: /no order is charged twice/,
    design: 'single-owner',
    edits: [['SETTLE_MS = 2_500', 'SETTLE_MS = 300']],
  },
  {
    name: 'answers before its sync has finished',
    level: 3,
    report: /every accepted order is charged/,
    design: 'look-first',
    edits: [['await disk.sync()', 'disk.sync()']],
  },
  {
    name: 'records no intent before it charges',
    level: 3,
    report: /charged twice[\s\S]*crashes/,
    shrinks: true,
    design: 'single-owner',
    edits: [["await store({ order, amount, state: 'doubtful' })", '']],
  },
  {
    name: 'ignores the rate limit',
    level: 4,
    report: /per order, where 4|every accepted order is charged/,
    design: 'look-first',
    edits: [['REQUESTS_PER_SECOND = 19', 'REQUESTS_PER_SECOND = 30']],
  },
])
