/** Which nodes make up the cluster. */
import { isSameAddress, type Member } from './address.ts'

/** The nodes that count for a majority, and the IDs of those that once did. */
export type Membership = { members: Member[]; removed: string[]; clusterId?: string }

/** A membership in the log, with the index of its entry. */
export type LoggedMembership = { index: number; membership: Membership }

/** The next membership, or the reason why the change makes no sense. */
export type Outcome =
  | { type: 'valid'; membership: Membership }
  | { type: 'invalid'; reason: string }

/** The ID is kept among the removed ones, so that no later node can take it. */
export function withoutMember({ members, removed }: Membership, id: string): Outcome {
  const rest = members.filter((member) => member.id !== id)
  if (rest.length === members.length) return invalid(`${id} is not a member`)
  if (rest.length === 0) return invalid(`${id} is the only member`)
  return { type: 'valid', membership: { members: rest, removed: [...removed, id] } }
}

/** The ID must never have been used, and no member may have the address. */
export function withMember({ members, removed }: Membership, added: Member): Outcome {
  if (removed.includes(added.id)) {
    return invalid(`${added.id} was removed; a new node needs a new ID`)
  }
  for (const { id, address } of members) {
    if (id === added.id) return invalid(`${id} is already a member`)
    if (isSameAddress(address, added.address)) return invalid(`${id} listens there`)
  }
  const all = [...members, { id: added.id, address: added.address }]
  return { type: 'valid', membership: { members: all, removed } }
}

function invalid(reason: string): Outcome {
  return { type: 'invalid', reason }
}
