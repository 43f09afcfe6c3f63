/** Tempting fixes of the yard's planner, each with the check that catches it. */
import type { Mutant } from '../../../chapters/commands/exercise-runner/mutant.ts'

const file = 'solutions/05-raft/yard.node.ts'
const SAVE = 'await store.eval(SAVE, 0, term, JSON.stringify(plan))'
const SET = "store.set('plan', JSON.stringify(plan))"

/** Returns a call that saves the plan unless the Lua condition holds. The script's `ARGV[1]` is `token`. */
const saveUnless = (condition: string, token: string) =>
  `await store.eval("if ${condition} then return 0 end redis.call('SET', 'seen', ARGV[1]) redis.call('SET', 'plan', ARGV[2]) return 1", 0, ${token}, JSON.stringify(plan))`
const IS_OLDER = "tonumber(redis.call('GET', 'seen') or 0) > tonumber(ARGV[1])"

export const mutants: readonly Mutant[] = [
  {
    name: 'asks who holds the lease before it saves the plan',
    file,
    find: SAVE,
    replace: `(await store.get('leader')) === self && (await ${SET})`,
    caughtBy: 'the morning of the complaint',
    sources: ['etcd-io/etcd#11457'],
  },
  {
    name: 'gives up on saving the plan after half a second',
    file,
    find: SAVE,
    replace: `await Promise.race([${SET}, sleep(500).then(() => store.disconnect(true))])`,
    caughtBy: 'the morning of the complaint',
  },
  {
    name: 'exits if its lease ends while it saves the plan',
    file,
    find: SAVE,
    replace: `await Promise.race([${SET}, sleep(leaderUntilMs - performance.now())]) ?? process.exit(1)`,
    caughtBy: 'the morning of the complaint',
  },
  {
    name: 'lengthens the planner’s lease to a minute',
    file,
    find: 'LEASE_MS = 6_000',
    replace: 'LEASE_MS = 60_000',
    caughtBy: 'still takes over in time',
  },
  {
    name: 'orders the saved plans by the planners’ clocks',
    file,
    find: SAVE,
    replace: `isLeader() && (${saveUnless(IS_OLDER, 'Date.now()')})`,
    caughtBy: 'other mornings',
  },
  {
    name: 'compares a plan’s term only with that of the last saved plan',
    file,
    find: SAVE,
    replace: saveUnless(IS_OLDER, 'term'),
    caughtBy: 'while the other planner is busy',
  },
  {
    name: 'compares a plan’s term with the last saved one, and checks the lease again afterwards',
    file,
    find: SAVE,
    replace: `(${saveUnless(IS_OLDER, 'term')}) && isLeader()`,
    caughtBy: 'takes over again',
  },
  {
    name: 'saves the plan if the lease has the planner’s name',
    file,
    find: SAVE,
    replace: saveUnless("redis.call('GET', 'leader') ~= ARGV[1]", 'self'),
    caughtBy: 'takes over again',
  },
  {
    name: 'saves the plan with a later term than the one in which it was read',
    file,
    find: 'SAVE, 0, term,',
    replace: 'SAVE, 0, currentTerm,',
    caughtBy: 'takes over again',
  },
  {
    name: 'refuses a lorry that already has a door, once all doors are taken',
    file,
    find: '!plan.includes(lorry)',
    replace: 'plan.length === DOORS || !plan.includes(lorry)',
    caughtBy: 'still fill all twelve doors',
  },
]
