/**
 * Decides, before an update runs, whether it could leave the store larger than it is. The rules are part of the log
 * format (see `quota`). They ignore the overhead of a TTL, because a full store accepts a new TTL for any key.
 */
import { isQuery, type Step, type Transaction, type Update } from '#key-value-service/operation'
import { type Store, VALUE_BYTES_MAX } from '#key-value-service/store'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { KEY_OVERHEAD_BYTES, usedBytesOfKey } from '#key-value-service/store/usage'
import { USERS_KEY } from '#key-value-service/store/users-key'
import { findType, type ValueTypes } from '#key-value-service/store/value-type'

/** Steps that run together. Only steps that are certain to run can make room for others. */
interface Branch {
  readonly steps: readonly Step[]
  readonly isCertain: boolean
}

/** Whether a step of this kind could add data, whatever its key holds. */
export function mayAddData(step: Step, types: ValueTypes): boolean {
  if (isQuery(step)) return false
  switch (step.kind) {
    case 'nothing':
    case 'delete':
    case 'expire':
      return false
    case 'set':
      return !USERS_KEY.test(toBinaryString(step.key))
    case 'replace':
    case 'append':
    case 'increment':
    case 'addDecimal':
      return true
    case 'other':
      return findType(types, step.type)?.mayGrow?.(step.change) ?? true
  }
}

/**
 * Whether the update could add more than it deletes or overwrites, however its guards and conditions turn out.
 *
 * The result reveals something about the old values, and a user might be allowed to write a key but not to read it. So
 * for a user's update, which is guarded by the users key, an old value counts only if the update needs to read its key.
 */
export function mayGrowStore(store: Store, update: Update): boolean {
  const write = update.kind === 'inSession' ? update.write : update
  if (write.kind === 'set' || write.kind === 'replace')
    return growthOf(store, [{ steps: [write], isCertain: true }]) > 0
  if (write.kind !== 'transaction' && write.kind !== 'batch') return true
  const transactions = write.kind === 'batch' ? write.transactions : [write]
  const guarded = new Set(
    [write, ...transactions].flatMap(({ guards }) => guards.map(({ key }) => toBinaryString(key))),
  )
  const [firstGuarded = ''] = guarded
  const readable = USERS_KEY.test(firstGuarded) ? guarded : undefined
  return outcomesOf(transactions).some((branches) => growthOf(store, branches, readable) > 0)
}

/** Returns the cases to check. Several transactions have too many combinations, so their branches count as uncertain. */
function outcomesOf(transactions: readonly Transaction[]): readonly (readonly Branch[])[] {
  const [only] = transactions
  if (only !== undefined && transactions.length === 1)
    return [only.steps, only.otherwise].map((steps) => [{ steps, isCertain: true }])
  const branches = transactions.flatMap(({ guards, steps, otherwise }) => [
    { steps, isCertain: guards.length === 0 && steps[0]?.kind !== 'get' }, // a `get` of a typed value skips the rest
    { steps: otherwise, isCertain: false },
  ])
  return [branches]
}

/** Returns an upper bound on the bytes that the steps add. With `readable`, blind writes to other keys count in full. */
function growthOf(store: Store, branches: readonly Branch[], readable?: ReadonlySet<string>): number {
  const sizes = new Map<string, number>()
  let growth = 0
  const resize = (key: Uint8Array, bytes: number, isCertain: boolean, isBlind: boolean) => {
    const name = toBinaryString(key)
    const isHidden = isBlind && readable?.has(name) === false
    const before = sizes.get(name) ?? (isHidden ? 0 : usedBytesOfKey(store, key))
    const after = isCertain ? bytes : Math.max(before, bytes)
    sizes.set(name, after)
    growth += after - before
  }
  for (const { steps, isCertain } of branches) {
    for (const step of steps) {
      if (step.kind === 'delete') for (const key of step.keys) resize(key, 0, isCertain, false)
      else if ((step.kind === 'set' || step.kind === 'replace') && step.value.length <= VALUE_BYTES_MAX) {
        const isBlind = step.kind === 'replace' || step.condition === undefined
        resize(step.key, KEY_OVERHEAD_BYTES + step.key.length + step.value.length, isCertain && isBlind, isBlind)
      } else if (mayAddData(step, store.types ?? {})) return Infinity
    }
  }
  return growth
}
