/** `COMMAND` and its subcommands. `integration/command-metadata.test.ts` compares the metadata with Redis. */
import { expect, test } from 'vitest'
import { compose } from '#key-value-service/node/compose'
import { hashes } from '#production/hashes/extension'
import { streams } from '#streams-and-shards/stream-commands/extension'
import { ask } from './conversation.ts'
import { RespClient } from './redis-client.ts'

const { commands } = compose([hashes, streams].map(({ name, create }) => [name, create()]))
const client = new RespClient({}, undefined, { commands })

/** Returns the reply's strings and numbers, without its structure. */
const wordsOf = async (line: string) =>
  (await ask(client, line))
    .split('|')
    .filter((part) => !/^[*$]\d+$/.test(part))
    .join(' ')

test.each([
  [
    'INFO get',
    /^get :2 \+readonly \+fast :1 :1 :1 .*\+@string.* flags \+RO \+access begin_search type index spec index :1 /,
  ],
  ['INFO mset', /^mset :-3 \+write \+denyoom :1 :-1 :2 .* lastkey :-1 keystep :2 limit :0$/],
  ['INFO xread', / keyword STREAMS startfrom :1 .* limit :2$/],
  [
    'DOCS hdel',
    /^hdel summary .* since 2.0.0 group hash arguments name key type key key_spec_index :0 name field type string flags \+multiple$/,
  ],
  ['DOCS set', / type oneof flags \+optional arguments name nx type pure-token token NX /],
  ['DOCS set', / token XX name comparison-value type string token IFEQ /],
  ['DOCS xinfo', / subcommands xinfo /],
  ['GETKEYS RENAME a b', /^a b$/],
  ['GETKEYS MSET a 1 b 2', /^a b$/],
  ['GETKEYS NOPE a', /^-ERR Invalid command/],
  ['GETKEYS GET a b', /^-ERR Invalid number of arguments/],
  ['GETKEYS XREAD COUNT 1 STREAMS a b 0 0', /^a b$/],
  ['GETKEYS XGROUP CREATE a g 0', /^a$/],
  ['GETKEYS ECHO a', /^-ERR The command has no key arguments$/],
  ['LIST FILTERBY PATTERN hv*', /^hvals$/],
  ['LIST FILTERBY ACLCAT hash', /^(?:h\w+ ?){12}$/],
])('COMMAND %s describes the command as Redis does', async (line, reply) => {
  expect(await wordsOf(`COMMAND ${line}`)).toMatch(reply)
})

test('COMMAND, DOCS, LIST and COUNT cover the same commands', async () => {
  const names = (await client.ask('COMMAND LIST\r\n')).match(/^[a-z]+$/gm) ?? []
  expect(names).toEqual(expect.arrayContaining(['get', 'hset', 'xadd']))
  const heads = []
  for (const line of ['COMMAND COUNT', 'COMMAND', 'COMMAND DOCS']) heads.push((await ask(client, line)).split('|')[0])
  expect(heads).toEqual([`:${names.length}`, `*${names.length}`, `*${2 * names.length}`])
  expect(await ask(client, 'COMMAND INFO')).toBe(await ask(client, 'COMMAND'))
})
