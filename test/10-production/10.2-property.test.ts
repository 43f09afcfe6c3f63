import * as fc from 'fast-check'
import { test } from 'vitest'
import type { Answer } from '#key-value-service/operation'
import type { Grant, Right } from '#production/permissions'
import { formatValue, fromText, inText } from '../07-key-value-service/fixtures/store-bytes.ts'
import { checkProperty } from '../harness/property.ts'
import { isAllowed } from './fixtures/is-allowed.ts'
import { KEYS, query, update } from './fixtures/requests.ts'
import { execute, formatKeys, type KeyStates, proposeNoOp, storeWith, textsIn, world } from './fixtures/small-stores.ts'

const grants = fc.array(
  fc.record({
    right: fc.constantFrom<Right>('read', 'write'),
    prefix: fc.constantFrom('', 'a', 'ab', 'b', 'ba').map(fromText),
  }),
  { minLength: 1, maxLength: 4 },
)

/**
 * Formats a response without the revisions that count all users' writes and expiries: the store's revision, and the key
 * revisions assigned after `storeWith`. Those have two digits, and older ones have one.
 */
function formatResponse(answer: Answer): string {
  return formatValue(answer)
    .replaceAll(/"revision":\d+/g, '"revision":…')
    .replaceAll(/"(?:created|modified|revisions)":[[\d,]+/g, (revisions) => revisions.replaceAll(/\d\d+/g, '…'))
}

const covers = (grants: readonly Grant[], right: Right, key: string) =>
  grants.some((grant) => grant.right === right && key.startsWith(inText(grant.prefix)))

test('unreadable keys never affect a response, and unwritable keys never change', () =>
  checkProperty(
    fc.record({ operation: fc.oneof(update, update, query), grants, world, other: world }),
    2_500,
    async ({ operation, grants, world, other }, story) => {
      if (!isAllowed(grants, operation)) return
      const isRead = KEYS.map((key) => covers(grants, 'read', key))
      const seen = storeWith(world)
      // Same length.
      const asSeen = storeWith(world.map((kept, place) => (isRead[place] ? kept : other[place])) as KeyStates)
      story.record(`a user may ${grants.map(({ right, prefix }) => `${right} "${inText(prefix)}…"`).join(', ')}`)
      story.record(`the first store: ${formatKeys(seen)}`)
      story.record(`the second store, which differs only in unreadable keys: ${formatKeys(asSeen)}`)
      story.record(`${formatValue(operation)} is allowed`)
      for (const store of [seen, asSeen]) proposeNoOp(store)
      const before = textsIn(seen)
      const [first, second] = [seen, asSeen].map((store) => formatResponse(execute(store, operation)))
      if (first !== second)
        throw new Error(`the response reveals keys that the user may not read: ${first} versus ${second}`)
      const after = textsIn(seen)
      for (const key of KEYS) {
        const rule = `${key} changed, but the user may not write it`
        if (!covers(grants, 'write', key) && after.get(key) !== before.get(key)) throw new Error(rule)
      }
    },
  ))
