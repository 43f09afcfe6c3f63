/** Compares the service's command metadata with that of `redis-server`. */
// @module-tag exhaustive
import { expect, test } from 'vitest'
import { builtInMetadata } from '#key-value-service/redis/command-metadata'
import type { Reply } from '#networking/resp/reply'
import { ReplyReader } from '#networking/resp/reply-reader'
import { skipForVersion } from '../../../harness/expected-skip.ts'
import { RespClient } from '../redis-client.ts'
import { RedisServer } from '../redis-server.ts'

type PlainReply = string | number | undefined | readonly PlainReply[]

function toPlain(reply: Reply | undefined): PlainReply {
  switch (reply?.kind) {
    case 'array':
      return reply.items.map(toPlain)
    case 'bytes':
      return String.fromCharCode(...reply.bytes)
    case 'simple':
      return reply.text
    case 'integer':
      return Number(reply.value)
    case 'error':
      return `${reply.code} ${reply.text}`
    default:
      return undefined
  }
}

async function ask(command: string): Promise<PlainReply> {
  const reader = new ReplyReader({ itemsMax: 10_000, replyBytesMax: 2 ** 20, lineBytesMax: 2 ** 16, depthMax: 16 })
  reader.push(Uint8Array.from(await new RespClient().ask(`${command}\r\n`), (character) => character.charCodeAt(0)))
  return toPlain(reader.next())
}

const names = Object.values(builtInMetadata).flatMap((rows) => Object.keys(rows))
/** The commands that Redis 7.0 also has, with the same definition. */
const common = names.filter((name) => !/^client\|setinfo$|^command\|docs$/.test(name))

const listOf = (value: PlainReply): readonly PlainReply[] => (Array.isArray(value) ? value : [])
const sorted = (value: PlainReply): readonly PlainReply[] => [...listOf(value)].sort()

/** Converts a flat list of names and values to an object. */
function mapOf(value: PlainReply): Readonly<Record<string, PlainReply>> {
  const list = listOf(value)
  return Object.fromEntries(list.flatMap((name, at) => (at % 2 === 0 ? [[String(name), list[at + 1]]] : [])))
}

/** Normalizes the `COMMAND INFO` of one command, without cluster hints and free-text notes. */
function comparableInfo(info: PlainReply): unknown {
  const [name, arity, flags, first, last, step, categories, , specs] = listOf(info)
  const access = listOf(specs).map((spec) => ({ ...mapOf(spec), notes: undefined }))
  return { name, arity, flags: sorted(flags), keys: [first, last, step], categories: sorted(categories), access }
}

/** Formats an argument of `COMMAND DOCS` as usage text. The names of groups are omitted, as users never see them. */
function usageOf(argument: PlainReply): string {
  const { name, type, token, flags, arguments: parts } = mapOf(argument)
  const inside = listOf(parts).map(usageOf)
  const own =
    type === 'oneof' ? `(${inside.join('|')})` : type === 'block' ? `{${inside.join(' ')}}` : `${name}:${type}`
  return [token, own, ...sorted(flags)].filter((word) => word !== undefined).join(' ')
}

function comparableDocs(docs: PlainReply): unknown {
  const { since, group, arguments: parts } = mapOf(docs)
  return { since, group, usage: listOf(parts).map(usageOf) }
}

test('the metadata of each command matches that of redis-server', async (context) => {
  const redis = await RedisServer.start()
  if (redis === undefined)
    return context.skip('redis-server is not on the PATH, so nothing was compared: install redis-server')
  const askRedis = async (command: string) => toPlain((await redis.ask(`${command}\r\n`, 1))[0])
  try {
    if (!/redis_version:7\.0/.test(String(await askRedis('INFO server'))))
      skipForVersion(context, 'this redis-server is not version 7.0, so nothing was compared')
    for (const name of common) {
      const [info] = listOf(await ask(`COMMAND INFO ${name}`))
      const [expected] = listOf(await askRedis(`COMMAND INFO ${name}`))
      expect(comparableInfo(info)).toEqual(comparableInfo(expected))
      if (name === 'set' || name === 'hello') continue // their arguments differ from Redis 7.0
      const docs = mapOf(await ask(`COMMAND DOCS ${name}`))[name]
      expect(comparableDocs(docs), name).toEqual(comparableDocs(mapOf(await askRedis(`COMMAND DOCS ${name}`))[name]))
    }
    for (const command of requests) expect(await ask(command), command).toEqual(await askRedis(command))
    for (const filter of [
      '',
      'FILTERBY PATTERN c*t',
      'filterby aclcat string',
      'FILTERBY ACLCAT none',
      'FILTERBY MODULE a',
    ]) {
      const expected = sorted(await askRedis(`COMMAND LIST ${filter}`)).filter((name) => names.includes(String(name)))
      const own = sorted(await ask(`COMMAND LIST ${filter}`)).filter((name) => common.includes(String(name)))
      expect(own, filter).toEqual(expected.filter((name) => common.includes(String(name))))
    }
  } finally {
    await redis.stop()
  }
})

const requests = [
  'COMMAND GETKEYS MSET a 1 b 2',
  'COMMAND GETKEYS mset a 1 b',
  'COMMAND GETKEYS del a b c',
  'COMMAND GETKEYS rename a b',
  'COMMAND GETKEYS SET a 1 EX 5',
  'COMMAND GETKEYS GET a b',
  'COMMAND GETKEYS GET',
  'COMMAND GETKEYS nothing a',
  'COMMAND GETKEYS config get a',
  'COMMAND GETKEYS keys a',
  'COMMAND INFO nothing',
  'COMMAND DOCS nothing',
  'COMMAND COUNT 1',
  'COMMAND LIST a',
  'COMMAND LIST FILTERBY a b',
  'COMMAND nothing',
]
