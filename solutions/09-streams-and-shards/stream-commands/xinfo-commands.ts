/** `XINFO`, which describes a stream, its groups and their consumers. */
import {
  type Handlers,
  mapOf,
  nameOf,
  type Plan,
  printableArgument,
  withSubcommands,
} from '#key-value-service/redis/handler'
import { toBinaryString } from '#key-value-service/store/binary-string'
import type { Command } from '#networking/resp/command-reader'
import { errorReply, NULL, type Reply } from '#networking/resp/reply'
import type { GroupReport, StreamReport } from '#streams-and-shards/stream/format'
import { BEFORE_ALL } from '#streams-and-shards/stream/id'
import { consumerOf, type FoundDelivery, payloadBytesOf } from '#streams-and-shards/stream/result'
import { ALL } from '#streams-and-shards/stream/state'
import { ArgumentError, parseInteger, SYNTAX } from '#streams-and-shards/stream-commands/arguments'
import {
  bulkReply,
  entryReadingHandler,
  entryReply,
  foundList,
  idReply,
  integer,
  list,
  listOf,
  NONE,
  queryHandler,
  toReply,
} from '#streams-and-shards/stream-commands/replies'

const HELP = [
  'XINFO <subcommand> <key> [<argument> ...]. The subcommands are:',
  'CONSUMERS <key> <group>, GROUPS <key>, HELP, STREAM <key> [FULL [COUNT <count>]]',
]

/** The handler, by lowercase command name. */
export const xinfoCommands: Handlers = {
  xinfo: withSubcommands(
    {
      stream: entryReadingHandler(-3, ([, , key = NONE, ...args]) => {
        const countMax = parseFullCount(args)
        return reported(key, countMax ?? 0, countMax === undefined ? streamReply : fullReply)
      }),
      groups: toReply(3, ([, , key = NONE]) =>
        reported(key, 0, (report) => namedList(report.groups, (each) => groupReply(report, each))),
      ),
      consumers: toReply(4, ([, , key = NONE, group = NONE]) =>
        reported(key, 0, (report) => consumersReply(report, key, group)),
      ),
    },
    HELP,
  ),
}

/** The default number of entries that `FULL` shows. */
const DEFAULT_FULL_COUNT = 10

/** `[FULL [COUNT n]]` */
function parseFullCount([full, option, count, ...more]: Command): number | undefined {
  if (full === undefined) return undefined
  if (nameOf(full) !== 'full' || more.length > 0) throw new ArgumentError(SYNTAX)
  if (option === undefined) return DEFAULT_FULL_COUNT
  if (nameOf(option) !== 'count' || count === undefined) throw new ArgumentError(SYNTAX)
  const number = parseInteger(count)
  if (number < 0) return DEFAULT_FULL_COUNT
  return number === 0 ? ALL : number
}

function reported(key: Uint8Array, countMax: number, format: (report: StreamReport) => Reply): Plan {
  return queryHandler(key, { kind: 'describe', countMax }, (answer) =>
    answer?.kind === 'report' ? format(answer) : NULL,
  )
}

/** The approximate size of the field names and numbers that describe a group or a consumer. */
const DESCRIPTION_BYTES = 96

/** Like `listOf`, for groups or consumers. */
function namedList<T extends { readonly name: Uint8Array }>(items: readonly T[], format: (item: T) => Reply): Reply {
  return listOf(
    items,
    format,
    items.reduce((bytes, { name }) => bytes + DESCRIPTION_BYTES + name.length, 0),
  )
}

function commonFields({
  length,
  blocks,
  lastId,
  deletedId,
  added,
  first,
}: StreamReport): Readonly<Record<string, Reply>> {
  return {
    length: integer(length),
    'radix-tree-keys': integer(blocks), // we have blocks instead of a radix tree
    'radix-tree-nodes': integer(blocks + 1),
    'last-generated-id': idReply(lastId),
    'max-deleted-entry-id': idReply(deletedId),
    'entries-added': integer(added),
    'recorded-first-entry-id': idReply(first?.id ?? BEFORE_ALL),
  }
}

function streamReply(report: StreamReport): Reply {
  const { groups, first, last } = report
  const entry = (each: StreamReport['first']) => (each === undefined ? NULL : entryReply(each))
  return mapOf({
    ...commonFields(report),
    groups: integer(groups.length),
    'first-entry': entry(first),
    'last-entry': entry(last),
  })
}

/** Returns a group's progress. Deleted entries count as read. */
function progress({ added }: StreamReport, { lag }: GroupReport): Readonly<Record<string, Reply>> {
  return { 'entries-read': integer(Math.max(0, added - lag)), lag: integer(lag) }
}

function groupReply(report: StreamReport, group: GroupReport): Reply {
  return mapOf({
    name: bulkReply(group.name),
    consumers: integer(group.consumers.length),
    pending: integer(group.pendingCount),
    'last-delivered-id': idReply(group.lastId),
    ...progress(report, group),
  })
}

function consumersReply({ groups, nowMs }: StreamReport, key: Uint8Array, name: Uint8Array): Reply {
  const group = groups.find((each) => toBinaryString(each.name) === toBinaryString(name))
  if (group === undefined)
    return errorReply(
      `No such consumer group '${printableArgument(name)}' for key name '${printableArgument(key)}'`,
      'NOGROUP',
    )
  return namedList(group.consumers, ({ name: own, pendingCount, seenMs, activeMs }) =>
    mapOf({
      name: bulkReply(own),
      pending: integer(pendingCount),
      idle: integer(Math.max(0, nowMs - seenMs)),
      inactive: integer(activeMs === undefined ? -1 : nowMs - activeMs),
    }),
  )
}

function fullReply(report: StreamReport): Reply {
  const { entries, groups } = report
  return mapOf({
    ...commonFields(report),
    entries: foundList(entries, entryReply),
    groups: listOf(groups, (group) => fullGroupReply(report, group), groups.reduce(addGroupBytes, 0)),
  })
}

/** Adds the approximate size of a group's full description, which lists each delivery twice. */
function addGroupBytes(bytes: number, { name, consumers, deliveries }: GroupReport): number {
  const names = consumers.reduce((sum, consumer) => sum + DESCRIPTION_BYTES + consumer.name.length, name.length)
  return bytes + DESCRIPTION_BYTES * (1 + deliveries.length) + names + payloadBytesOf(deliveries)
}

function fullGroupReply(report: StreamReport, group: GroupReport): Reply {
  const { deliveries, consumers } = group
  const byConsumer = new Map(consumers.map(({ name }) => [toBinaryString(name), [] as FoundDelivery[]])) // filled below
  for (const delivery of deliveries) byConsumer.get(consumerOf(delivery))?.push(delivery)
  return mapOf({
    name: bulkReply(group.name),
    'last-delivered-id': idReply(group.lastId),
    ...progress(report, group),
    'pel-count': integer(group.pendingCount),
    pending: foundList(deliveries, ({ id, consumer, atMs, count }) =>
      list([idReply(id), bulkReply(consumer), integer(atMs), integer(count)]),
    ),
    consumers: namedList(consumers, ({ name, seenMs, activeMs, pendingCount }) => {
      const own = byConsumer.get(toBinaryString(name)) ?? []
      return mapOf({
        name: bulkReply(name),
        'seen-time': integer(seenMs),
        'active-time': integer(activeMs ?? -1),
        'pel-count': integer(pendingCount),
        pending: listOf(own, ({ id, atMs, count }) => list([idReply(id), integer(atMs), integer(count)])),
      })
    }),
  })
}
