/** Commands that report the server's configuration and status. */
import { globOf } from '#key-value-service/redis/glob'
import { type Client, type Handlers, nameOf, type Plan, reply, withSubcommands } from '#key-value-service/redis/handler'
import { serverInfo } from '#key-value-service/redis/info-command'
import { verbatimReply } from '#key-value-service/redis/reply-encoder'
import { fromBinaryString } from '#key-value-service/store/binary-string'
import type { Command } from '#networking/resp/command-reader'
import { type Reply, textReply } from '#networking/resp/reply'

/**
 * The settings that `redis-benchmark` reads. The values say that every write is synced to disk, because this service
 * acknowledges a write only after a majority of the nodes has it on disk.
 */
const SETTINGS: ReadonlyMap<string, string> = new Map([
  ['save', ''],
  ['appendonly', 'yes'],
  ['appendfsync', 'always'],
])

const CONFIG_HELP = [
  'CONFIG <subcommand> [<argument> ...]. Subcommands are:',
  `GET <pattern> ..., of ${[...SETTINGS.keys()].join(', ')}; HELP`,
]

export const serverCommands: Handlers = {
  config: withSubcommands({ get: { arity: -3, respond: configGet } }, CONFIG_HELP),
  info: {
    arity: -1,
    respond: ([, ...sections], client) => ({
      kind: 'reply',
      isOrdered: true,
      showsStatus: true,
      get reply() {
        return verbatimReply(serverInfo(client, sections.map(nameOf)))
      },
    }),
  },
  time: { arity: 1, respond: (_, client) => reply(time(client)) },
}

/** `TIME` returns the Unix time of this node's machine, as seconds and microseconds. */
function time({ server: { options } }: Client): Reply {
  const nowMs = options.wallClockMs?.() ?? options.clock.now()
  const parts = [Math.floor(nowMs / 1_000), Math.floor((nowMs % 1_000) * 1_000)]
  return { kind: 'array', items: parts.map((part) => textReply(String(part))) }
}

function configGet([, , ...names]: Command): Plan {
  const patterns = names.map((name) => globOf(fromBinaryString(nameOf(name))))
  const entries = [...SETTINGS]
    .filter(([name]) => patterns.some((glob) => glob.matches(fromBinaryString(name))))
    .map(([name, value]): [Reply, Reply] => [textReply(name), textReply(value)])
  return reply({ kind: 'map', entries })
}
