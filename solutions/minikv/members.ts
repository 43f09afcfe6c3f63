/** Changes which nodes are the cluster's members. */
import { isDeepStrictEqual } from 'node:util'
import { quote } from './command.ts'
import type { Entry, Membership } from './messages.ts'
import { type Address, type Member, parsePeer } from './options.ts'
import type { Raft } from './raft.ts'
import type { RaftState } from './raft-state.ts'
import { errorReply, type Reply } from './reply.ts'

/** With an address, the node is added. Without one, it is removed. */
export type MemberChange = { id: string; address?: Address }

/** Returns the change that a MEMBER command asks for, or an error. */
export function parseChange(words: string[]): MemberChange | Reply {
  const [, verb = '', target = ''] = words
  if (words.length !== 3 || !/^(ADD|REMOVE)$/i.test(verb))
    return errorReply('ERR', 'usage: MEMBER ADD id=host:port, or MEMBER REMOVE id')
  if (!/^[\w.:%=[\]-]{1,300}$/.test(target))
    return errorReply('ERR', `${quote(target)} is not a node's ID or address`)
  try {
    return verb.toUpperCase() === 'ADD' ? parsePeer(target) : { id: target }
  } catch (error) {
    return errorReply('ERR', (error as Error).message) // it throws only Errors
  }
}

/** Adds the change to the leader's log, and returns its entry. Or returns an error. */
export function changeMembers(
  { id, address }: MemberChange,
  raft: Raft,
  state: RaftState,
): Entry | Reply {
  const notDone = (reason: string) => errorReply('NOTDONE', reason)
  if (raft.role.name !== 'leader') return notDone('this node is not the leader')
  if (!raft.hasCommittedInTerm) return notDone('the leader has only just been elected')
  if (state.membershipAt(raft.commitIndex) !== state.membershipAt()) {
    return notDone('another change is in progress')
  }
  const now = state.membershipAt()
  const membership = address ? withMember(now, { id, address }) : withoutMember(now, id)
  if (typeof membership === 'string') return errorReply('ERR', membership)
  if (address) raft.addFollower(id)
  if (address && !raft.isReady(id)) return notDone(`${id} is down, or catching up`)
  const ready = membership.members.filter((member) => raft.isReady(member.id)).length
  if (ready <= membership.members.length / 2) return notDone('no majority would be up')
  const entry = { term: state.term, request: null, membership }
  state.setEntry(state.lastIndex + 1, entry)
  return entry
}

/** Returns the next membership, or the reason why there is none. */
function withoutMember(now: Membership, id: string): Membership | string {
  const members = now.members.filter((member) => member.id !== id)
  if (members.length === now.members.length) return `${id} is not a member`
  if (members.length === 0) return `${id} is the only member`
  return { members, removed: [...now.removed, id] }
}

function withMember(now: Membership, { id, address }: Member): Membership | string {
  if (now.removed.includes(id)) return `${id} was removed; a new node needs a new ID`
  for (const member of now.members) {
    if (member.id === id) return `${id} is already a member`
    if (isDeepStrictEqual(member.address, address)) return `${member.id} listens there`
  }
  return { ...now, members: [...now.members, { id, address }] }
}
