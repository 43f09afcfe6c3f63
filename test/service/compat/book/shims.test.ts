/** The shims that are more than a re-export. */
import { expect, test } from 'vitest'
import { UsageError } from '#key-value-service/address'
import { operate } from '#key-value-service/operate.node'
import { KV_COMMANDS } from '#operations/cli/kv.node'
import { etcdBackend } from '#production/etcd/extension.node'
import { onEtcd } from '#production/etcd/on-etcd.node'
import { COMMANDS } from '#production/rollout/commands.node'

test('operate runs an added command with its words and flags', async () => {
  const calls: unknown[] = []
  const greet = {
    word: 'NAME',
    wordsMax: 2,
    flags: ['from'],
    run: async (nodes: { here(ids: string[]): unknown }, word: string, flags: object) =>
      void calls.push(nodes.here(['a']), word, flags),
  }
  await operate(['greet', 'Ada', 'Lovelace', '--from', 'Ben'], { greet })
  expect(calls).toMatchObject([[{ id: 'a' }], 'Ada Lovelace', { from: 'Ben' }])
  await expect(operate(['greet', 'Ada', '--to', 'Ben'], { greet })).rejects.toThrow(UsageError)
})

test.each(Object.entries(COMMANDS))('kv %s takes every flag of its released form', (name, { flags = [] }) => {
  const listed = KV_COMMANDS.find((command) => command.name === name)?.flags ?? {}
  expect(Object.keys(listed)).toEqual(expect.arrayContaining([...flags]))
})

test('onEtcd has the members of the etcd extension', () => {
  const { name, settings, create } = onEtcd
  expect({ name, settings, create }).toEqual(etcdBackend)
})
