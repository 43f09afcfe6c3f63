/** Parses the MEMBER command. */
import { type Member, parseMember } from './address.ts'
import { quote } from './command.ts'

/** Adds or removes one node. */
export type MemberChange = ({ type: 'add' } & Member) | { type: 'remove'; id: string }

/** Throws if the command is malformed. */
export function parseMemberCommand(words: string[]): MemberChange {
  const [, verb = '', target = ''] = words
  if (words.length !== 3 || !/^(ADD|REMOVE)$/i.test(verb))
    throw new Error('usage: MEMBER ADD id=host:port, or MEMBER REMOVE id')
  // Later errors quote the target, and a line break in a reply breaks the protocol.
  if (!/^[\w.:%=[\]-]{1,300}$/.test(target))
    throw new Error(`${quote(target)} is not a node's ID or address`)
  if (verb.toUpperCase() === 'REMOVE') return { type: 'remove', id: target }
  return { type: 'add', ...parseMember(target) }
}
