/** What minikv's data commands do to one key, as a model for chapter 7's linearizability checker. */

import type { Clue, Model } from '#key-value-service/checker/specification'
import { bulkOf, type Command, errorCode, showCommand, showReply } from '#minikv-checks/harness/reply'
import { hasReached } from '#minikv-checks/step-order'
import type { Id } from '#minikv-checks/steps'

/** A key's state is the reply that `GET` would give. */
export const NIL = '(nil)'
/** Stands for every error that starts with `ERR`. */
export const ERR = '(error) ERR'

const ARITY: Readonly<Record<string, number>> = { GET: 2, SET: 3, DEL: 2, INCR: 2 }
const CANONICAL_INTEGER = /^(?:0|-?[1-9]\d{0,18})$/

/** Whether a command is a well-formed `GET`, `SET`, `DEL` or `INCR`. */
export function isDataCommand(command: Command): boolean {
  return ARITY[command[0]?.toUpperCase() ?? ''] === command.length || isConditional(command)
}

/** The data commands that a step adds to those of stage 1. Until then, a program may refuse them with `ERR`. */
const ADDED_COMMANDS: readonly { readonly since: Id; includes(command: Command): boolean }[] = [
  { since: '7e', includes: isConditional },
]

/** Whether a program must know a data command at a step or checkpoint. Without an `id`, it must know all. */
export function isRequired(command: Command, id: string | undefined): boolean {
  return id === undefined || ADDED_COMMANDS.every(({ since, includes }) => !includes(command) || hasReached(id, since))
}

/** Whether a command is `SET key value NX`. */
export function isConditional(command: Command): boolean {
  return command.length === 4 && command[0]?.toUpperCase() === 'SET' && command[3]?.toUpperCase() === 'NX'
}

/** Returns the reply to a data command, and its key's next state. */
export function apply(state: string, command: Command): { readonly reply: string; readonly state: string } {
  const [name = '', , value] = command
  if (isConditional(command) && state !== NIL) return { reply: NIL, state }
  switch (name.toUpperCase()) {
    case 'GET':
      return { reply: state, state }
    case 'SET':
      return { reply: 'OK', state: `"${value}"` }
    case 'DEL':
      return { reply: `(integer) ${state === NIL ? 0 : 1}`, state: NIL }
    default: {
      const text = bulkOf(state) ?? '0'
      const next = CANONICAL_INTEGER.test(text) ? BigInt(text) + 1n : undefined
      if (next === undefined || next >= 2n ** 63n || next <= -(2n ** 63n)) return { reply: ERR, state }
      return { reply: `(integer) ${next}`, state: `"${next}"` }
    }
  }
}

/** Whether a reply is the expected one. Only the first word of an error is compared. */
export function matches(reply: string, expected: string): boolean {
  return reply === expected || (errorCode(reply) !== undefined && errorCode(reply) === errorCode(expected))
}

function clueOf(command: Command, reply: string | undefined): Clue {
  const name = command[0]?.toUpperCase()
  if (isConditional(command) && reply === NIL) return { led: [] }
  if (isConditional(command) && reply === 'OK') return { found: NIL, led: [apply(NIL, command).state] }
  if (name === 'SET') return { led: [apply(NIL, command).state] }
  if (name === 'GET') return reply === undefined ? { led: [] } : { found: reply, led: [] }
  if (name === 'DEL') return reply === '(integer) 0' ? { found: NIL, led: [] } : { led: [NIL] }
  if (reply === undefined) return {}
  const [, digits] = /^\(integer\) (-?\d+)$/.exec(reply) ?? []
  if (digits === undefined) return { led: [] }
  return { led: [`"${digits}"`], ...(digits !== '1' && { found: `"${BigInt(digits) - 1n}"` }) }
}

/** Each key is a partition. */
export const KEY_MODEL: Model<string, Command, string> = {
  initial: NIL,
  partOf: ([, key = '']) => key,
  step: (state, command, reply) => {
    const next = apply(state, command)
    return reply === undefined || matches(reply, next.reply) ? next : undefined
  },
  textOf: (state) => state,
  clueOf,
  describe: (command, reply) =>
    reply === undefined ? command.join(' ') : `${showCommand(command)} → ${showReply(reply)}`,
}
