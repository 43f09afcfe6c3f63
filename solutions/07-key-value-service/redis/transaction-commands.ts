/** `MULTI`, `EXEC` and `WATCH`: run several commands atomically, provided that no watched key has changed. */

import { batchOf, execReply, isOperation } from '#key-value-service/redis/batch'
import { WATCHED_MAX } from '#key-value-service/redis/client-transaction'
import { type Client, type Handlers, type Plan, reply, showsStatus } from '#key-value-service/redis/handler'
import { execWithDependentWrites, isDependentWrite } from '#key-value-service/redis/read-modify-write'
import type { Command } from '#networking/resp/command-reader'
import { errorReply, OK } from '#networking/resp/reply'

export const transactionCommands: Handlers = {
  multi: {
    arity: 1,
    isImmediate: true,
    respond(_, { transaction }) {
      if (transaction.isOpen) return reply(errorReply('MULTI calls can not be nested'))
      transaction.open()
      return reply(OK)
    },
  },
  exec: { arity: 1, isImmediate: true, respond: exec },
  discard: {
    arity: 1,
    isImmediate: true,
    respond(_, { transaction }) {
      if (!transaction.isOpen) return reply(errorReply('DISCARD without MULTI'))
      transaction.end()
      return reply(OK)
    },
  },
  watch: { arity: -2, isImmediate: true, respond: watch },
  unwatch: {
    arity: 1,
    respond(_, { transaction }) {
      if (!transaction.isOpen) transaction.unwatch() // UNWATCH has no effect inside MULTI
      return reply(OK)
    },
  },
}

function exec(_: Command, client: Client): Plan {
  const { transaction } = client
  if (!transaction.isOpen) return reply(errorReply('EXEC without MULTI'))
  const { guards, isBroken } = transaction
  const plans = isBroken ? [] : transaction.plansOf(client)
  transaction.end()
  if (isBroken) return reply(errorReply('Transaction discarded because of previous errors.', 'EXECABORT'))
  if (plans.some(isDependentWrite)) return execWithDependentWrites(plans, guards, client)
  if (plans.some(isOperation) || guards.length > 0) return batchOf(plans, guards)
  return { kind: 'reply', reply: execReply(plans, []), showsStatus: plans.some(showsStatus) }
}

/**
 * `WATCH`: queries and records the keys' revisions. `EXEC` needs these revisions to detect changes, so the transaction
 * is marked as broken until the query returns them. If the query fails, the transaction stays broken and `EXEC` aborts.
 */
function watch([, ...args]: Command, { transaction }: Client): Plan {
  if (transaction.isOpen) return reply(errorReply('WATCH inside MULTI is not allowed'))
  const keys = args.map((arg) => new Uint8Array(arg)) // copied from the receive buffer
  const wasBroken = transaction.isBroken // an earlier WATCH failed, so its keys are not watched
  transaction.isBroken = true
  return {
    kind: 'query',
    query: { kind: 'revisions', keys },
    reply(answer) {
      const revisions = answer.kind === 'revisions' ? answer.revisions : []
      const isRecorded = revisions.every((revision, at) => transaction.watch(keys[at] ?? NONE, revision))
      transaction.isBroken = wasBroken || !isRecorded
      return isRecorded ? OK : errorReply(`cannot watch more than ${WATCHED_MAX} keys`)
    },
  }
}

const NONE = new Uint8Array(0)
