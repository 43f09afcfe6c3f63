/**
 * `COMMAND`: describes the supported commands in Redis' format. Client libraries use it to find the keys among a
 * command's arguments, and `redis-cli` uses it for completion and argument hints.
 */
import {
  type CommandDescription,
  describeCommands,
  type KeysAfterKeyword,
} from '#key-value-service/redis/command-descriptions'
import type { CommandMetadata } from '#key-value-service/redis/command-metadata'
import { globOf } from '#key-value-service/redis/glob'
import { type Handler, helpOf, mapOf, nameOf, type Plan, reply } from '#key-value-service/redis/handler'
import { type LazyElements, lazyArray, lazyMap } from '#key-value-service/redis/lazy-reply'
import type { Argument } from '#key-value-service/redis/usage'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import type { Command } from '#networking/resp/command-reader'
import { errorReply, NULL, type Reply, textReply } from '#networking/resp/reply'

/** Returns the `COMMAND` handler that describes `handlers`. */
export function commandIntrospection(handlers: ReadonlyMap<string, Handler>, facts: CommandMetadata): Handler {
  const all = new Map<string, CommandDescription>()
  const describe = () => {
    if (all.size === 0) for (const each of describeCommands(handlers, facts)) all.set(each.name, each)
    return all
  }
  const found = (args: Command) =>
    args.length === 0 ? topLevel(describe()) : args.map((arg) => describe().get(nameOf(arg)))
  const info = (args: Command) =>
    lazyArray(lazily(found(args), 1, (each) => [each ? infoReply(each, describe()) : NULL]))
  const docs = (args: Command) => {
    const distinct = [...new Set(found(args))].filter((each) => each !== undefined)
    return lazyMap(lazily(distinct, 2, (each) => entriesOf(docsOf([each], describe())).flat()))
  }
  return {
    arity: -1,
    respond: () => reply(info([])),
    subcommands: {
      count: { arity: 2, respond: () => reply({ kind: 'integer', value: topLevel(describe()).length }) },
      docs: { arity: -2, respond: ([, , ...args]) => reply(docs(args)) },
      getkeys: { arity: -4, respond: ([, , ...args]) => getKeys(args, describe()) },
      help: helpOf(HELP),
      info: { arity: -2, respond: ([, , ...args]) => reply(info(args)) },
      list: { arity: -2, respond: ([, , ...args]) => namesOf([...describe().values()], args) },
    },
  }
}

/** The approximate size of one command's description. */
const DESCRIPTION_BYTES = 512

/** Describes commands while the reply is written, because a transaction can ask for a million descriptions. */
function lazily<T>(items: readonly T[], elementsEach: number, format: (item: T) => readonly Reply[]): LazyElements {
  const elements = {
    *[Symbol.iterator]() {
      for (const item of items) yield* format(item)
    },
  }
  return { count: elementsEach * items.length, bytes: DESCRIPTION_BYTES * items.length, elements }
}

function entriesOf(map: Reply): readonly (readonly Reply[])[] {
  return map.kind === 'map' ? map.entries : []
}

const HELP = [
  'COMMAND <subcommand> [<argument> ...]. Without a subcommand, describes all commands. Subcommands are:',
  'COUNT, DOCS [<name> ...], GETKEYS <command>, HELP, INFO [<name> ...],',
  'LIST [FILTERBY (MODULE <name>|ACLCAT <category>|PATTERN <pattern>)]',
]

/** Returns the top-level commands. Subcommands are reported inside their parents. */
function topLevel(all: ReadonlyMap<string, CommandDescription>): readonly CommandDescription[] {
  return [...all.values()].filter(({ name }) => !name.includes('|'))
}

function subcommandsOf(
  { name }: CommandDescription,
  all: ReadonlyMap<string, CommandDescription>,
): readonly CommandDescription[] {
  return [...all.values()].filter((each) => each.name.startsWith(`${name}|`))
}

function infoReply(described: CommandDescription, all: ReadonlyMap<string, CommandDescription>): Reply {
  const { name, arity, flags, keys, categories } = described
  const simple = (text: string): Reply => ({ kind: 'simple', text })
  const integers = [arity, ...keys].map((value): Reply => ({ kind: 'integer', value }))
  return listOf([
    textReply(name),
    ...integers.slice(0, 1),
    listOf(flags.map(simple)),
    ...integers.slice(1),
    listOf(categories.map(simple)),
    listOf([]), // command tips, which only Redis Cluster uses
    listOf(
      hasKeys(described) ? described.access.split(', ').map((access, at) => keySpecOf(described, access, at)) : [],
    ),
    listOf(subcommandsOf(described, all).map((each) => infoReply(each, all))),
  ])
}

function hasKeys({ keys, keyword }: CommandDescription): boolean {
  return keys[0] > 0 || keyword !== undefined
}

/**
 * Builds a Redis 7 key specification, which says where a command's keys are and how the command accesses them. A
 * command can have more than one specification: `RENAME` has two.
 */
function keySpecOf(
  { keyword, keys: [first, last, step] }: CommandDescription,
  access: string,
  position: number,
): Reply {
  const integer = (value: number): Reply => ({ kind: 'integer', value })
  const spec = (type: string, entries: Readonly<Record<string, Reply>>) =>
    mapOf({ type: textReply(type), spec: mapOf(entries) })
  const [lastkey, keystep, limit] = keyword === undefined ? [last === -1 ? -1 : 0, step, 0] : [-1, 1, keyword.lists]
  return mapOf({
    flags: listOf(access.split(' ').map((text) => ({ kind: 'simple', text }))),
    begin_search:
      keyword === undefined
        ? spec('index', { index: integer(first + position) })
        : spec('keyword', { keyword: textReply(keyword.token), startfrom: integer(keyword.startFrom) }),
    find_keys: spec('range', { lastkey: integer(lastkey), keystep: integer(keystep), limit: integer(limit) }),
  })
}

function docsOf(described: readonly CommandDescription[], all: ReadonlyMap<string, CommandDescription>): Reply {
  return mapOf(
    Object.fromEntries(
      described.map((each) => {
        const { name, summary, since, group, usage } = each
        const subcommands = subcommandsOf(each, all)
        const texts = { summary: textReply(summary), since: textReply(since), group: textReply(group) }
        const parts =
          usage.length === 0
            ? {}
            : { arguments: listOf(usage.map((argument, at) => argumentReply(argument, keysBefore(usage, at)))) }
        return [
          name,
          mapOf({ ...texts, ...parts, ...(subcommands.length > 0 && { subcommands: docsOf(subcommands, all) }) }),
        ]
      }),
    ),
  )
}

function keysBefore(usage: readonly Argument[], at: number): number {
  return usage.slice(0, at).filter(({ type }) => type === 'key').length
}

function argumentReply({ name, type, token, isOptional, isMultiple, parts }: Argument, keySpecIndex = 0): Reply {
  const flags = [...(isOptional ? ['optional'] : []), ...(isMultiple ? ['multiple'] : [])]
  return mapOf({
    name: textReply(name),
    type: textReply(type),
    ...(type === 'key' && { key_spec_index: { kind: 'integer', value: keySpecIndex } }),
    ...(token !== undefined && { token: textReply(token) }),
    ...(flags.length > 0 && { flags: listOf(flags.map((text) => ({ kind: 'simple', text }))) }),
    ...(parts && { arguments: listOf(parts.map((part) => argumentReply(part))) }),
  })
}

/** `COMMAND GETKEYS command [argument ...]`. Some cluster clients use the reply to route the command. */
function getKeys(args: Command, all: ReadonlyMap<string, CommandDescription>): Plan {
  const parent = all.get(nameOf(args[0]))
  const hasSubcommands = parent !== undefined && subcommandsOf(parent, all).length > 0
  const described = hasSubcommands ? all.get(`${parent.name}|${nameOf(args[1])}`) : parent
  if (described === undefined) return reply(errorReply('Invalid command specified'))
  if (!hasKeys(described)) return reply(errorReply('The command has no key arguments'))
  const { arity, keys, keyword } = described
  const hasValidArity = arity < 0 ? args.length >= -arity : args.length === arity
  if (!hasValidArity) return reply(errorReply('Invalid number of arguments specified for command'))
  const found = keyword === undefined ? keysAtPositions(args, keys) : keysAfterKeyword(args, keyword)
  if (found.length === 0) return reply(errorReply('Invalid arguments specified for command'))
  return reply(listOf(found.map((bytes) => ({ kind: 'bytes', bytes }))))
}

function keysAtPositions(args: Command, [first, last, step]: CommandDescription['keys']): Command {
  const end = last === -1 ? args.length - 1 : last
  return args.filter((_, at) => at >= first && at <= end && (at - first) % step === 0)
}

function keysAfterKeyword(args: Command, { token, startFrom, lists }: KeysAfterKeyword): Command {
  const index = args.findIndex((arg, at) => at >= startFrom && nameOf(arg) === token.toLowerCase())
  const rest = index === -1 ? [] : args.slice(index + 1)
  return rest.slice(0, Math.floor(rest.length / lists))
}

/** `COMMAND LIST [FILTERBY MODULE name | ACLCAT category | PATTERN pattern]` */
function namesOf(all: readonly CommandDescription[], [filter, kind, arg, ...more]: Command): Plan {
  const names = (isIn: (each: CommandDescription) => boolean) =>
    reply(listOf(all.filter(isIn).map(({ name }) => textReply(name))))
  if (filter === undefined) return names(() => true)
  if (nameOf(filter) !== 'filterby' || arg === undefined || more.length > 0) return reply(errorReply('syntax error'))
  const glob = globOf(arg)
  switch (nameOf(kind)) {
    case 'module':
      return names(() => false)
    case 'aclcat':
      return names(({ categories }) => categories.includes(`@${nameOf(arg)}`))
    case 'pattern':
      return names(({ name }) => glob.matches(fromBinaryString(name)))
    default:
      return reply(errorReply('syntax error'))
  }
}

function listOf(items: readonly Reply[]): Reply {
  return { kind: 'array', items }
}
