/**
 * A replicated state machine on the Raft of chapter 5. Every request goes through the leader's log, reads included. The
 * node that receives a request gives it an ID, so that retries and duplicated messages take effect only once.
 */
import { ErrorCode, type Fields, type Node, RpcError } from '#challenges/node'
import type { Entry, Message } from '#raft/core/messages'
import { leaderOf } from '#raft/core/state'
import type { Storage } from '#raft/disk/storage'
import { Driver } from '#raft/driver/driver'

const BATCH_MS = 30
const ATTEMPT_MS = 250
const RETRY_MS = 30
const DEADLINE_MS = 900

type Command = { id: string; request: Fields }
type Result = { value?: unknown; code?: number }
/** An entry as JSON, which can't carry bytes. */
type TextEntry = { term: number; command?: string | undefined }

/** Starts a node. */
export function start(node: Node): void {
  const values = new Map<unknown, unknown>()
  const results = new Map<string, Result>()
  const waiting = new Map<string, (result: Result) => void>()
  const batch: Command[] = []

  const raft = startRaft(node, (text) => {
    const commands: Command[] = JSON.parse(text)
    for (const { id, request } of commands) {
      const result = results.get(id) ?? execute(values, request)
      results.set(id, result)
      waiting.get(id)?.(result)
      waiting.delete(id)
    }
  })

  // The leader puts all commands that arrive within `BATCH_MS` into one entry.
  node.on<Command>('submit', ({ id, request }) => {
    if (raft.state.role.kind !== 'leader') throw new RpcError(ErrorCode.temporarilyUnavailable, 'not the leader')
    if (batch.push({ id, request }) === 1)
      node.clock.schedule(BATCH_MS, () => raft.proposeAll([new TextEncoder().encode(JSON.stringify(batch.splice(0)))]))
    return new Promise((resolve) => waiting.set(id, resolve))
  })

  async function serve(request: Fields): Promise<Fields> {
    const id = `${node.id}/${node.random.integer(0, 2 ** 32)}/${node.random.integer(0, 2 ** 32)}`
    const deadlineMs = node.clock.now() + DEADLINE_MS
    while (node.clock.now() < deadlineMs) {
      const leader = leaderOf(raft.state)
      if (leader === undefined) {
        await node.sleep(RETRY_MS)
        continue
      }
      const result = await node.rpc<Result>(leader, { type: 'submit', id, request }, ATTEMPT_MS).catch(() => undefined)
      if (result?.code !== undefined) throw new RpcError(result.code, 'the key is missing, or has another value')
      if (result !== undefined) return { value: result.value }
      await node.sleep(RETRY_MS)
    }
    throw new RpcError(ErrorCode.timeout, 'no leader answered') // an attempt may still commit
  }
  for (const type of ['read', 'write', 'cas']) node.on(type, serve)
}

function execute(values: Map<unknown, unknown>, { type, key, value, from, to }: Fields): Result {
  if (type !== 'write' && !values.has(key)) return { code: ErrorCode.keyDoesNotExist }
  if (type === 'read') return { value: values.get(key) }
  if (type === 'cas' && values.get(key) !== from) return { code: ErrorCode.preconditionFailed }
  values.set(key, type === 'cas' ? to : value)
  return {}
}

/** Connects the book's driver to the node's clock, network and disk. After a restart, it applies the whole log again. */
function startRaft(node: Node, apply: (command: string) => void): Driver {
  const raft = new Driver({
    id: node.id,
    members: node.ids,
    clock: node.clock,
    random: node.random,
    storage: storageOn(node),
    isStable: true,
    send(to, message) {
      const entries = message.kind === 'append' ? message.entries.map(toText) : undefined
      node.send(to, { type: 'raft', message: { ...message, entries } })
    },
    apply(index, entry) {
      const { term, command } = toText(entry)
      node.agree?.(`entry ${index}`, { term, command })
      if (command !== undefined) apply(command)
    },
  })
  node.on<{ message: Message & { entries?: TextEntry[] } }>('raft', ({ message }, from) => {
    const entries: TextEntry[] = message.entries ?? []
    raft.receive(from, message.kind === 'append' ? { ...message, entries: entries.map(fromText) } : message)
  })
  return raft
}

/** Each save is one record on the disk, so a crash keeps all of it or nothing. Recovery replays the records. */
function storageOn({ disk }: Node): Storage {
  type Record = { term: number; votedFor?: string; from?: number; entries: TextEntry[] }
  const records = disk.keys().flatMap((key) => disk.get<Record>(key) ?? [])
  const entries: Entry[] = []
  for (const record of records)
    if (record.from) entries.splice(record.from - 1, Infinity, ...record.entries.map(fromText))
  const last = records.at(-1)
  let count = records.length
  let synced = Promise.resolve()
  return {
    saved: last && { term: last.term, votedFor: last.votedFor, log: { entries } },
    save({ term, votedFor, from, entries }, done) {
      disk.set(String(count++), { term, votedFor, from, entries: entries.map(toText) })
      synced = Promise.all([synced, disk.sync()]).then(done) // the driver expects the callbacks in order
    },
  }
}

function toText({ term, command }: Entry): TextEntry {
  return { term, command: command && new TextDecoder().decode(command) }
}

function fromText({ term, command }: TextEntry): Entry {
  return command === undefined ? { term } : { term, command: new TextEncoder().encode(command) }
}
