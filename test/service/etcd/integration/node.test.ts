/** Tests nodes that store their keys in a real etcd. */
import { createReadStream, rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, expect, test, vi } from 'vitest'
import type { Backend } from '#key-value-service/node/extension'
import type { Query, Update } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { KEY_BYTES_MAX, Store } from '#key-value-service/store'
import { readBackupChunks } from '#key-value-service/store/backup'
import { restore } from '#key-value-service/store/snapshot'
import type { WatchEnd, Watcher } from '#key-value-service/watch/watches'
import type { Batch } from '#key-value-service/watch-cursor'
import { RealClock } from '#message-passing/clock.node'
import { macrotask } from '#message-passing/macrotask'
import type { Address } from '#networking/transport'
import { backUp, restoreFromFile } from '#operations/backup/backup.node'
import { EtcdNode } from '#production/etcd/etcd-node.node'
import { fromText, inText } from '../../../07-key-value-service/fixtures/store-bytes.ts'
import { observe } from '../../../harness/observe.ts'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { inProcessNode } from '../../backup/in-process-node.ts'
import { PromptService } from '../../redis/redis-client.ts'
import { EtcdServers, NO_ETCD } from '../etcd-server.ts'
import { FaultProxy } from '../fault-proxy.ts'

const servers = await EtcdServers.start()
const nodes: Backend[] = []
let clusters = 0

beforeAll(() => {
  vi.spyOn(console, 'log').mockImplementation(() => {})
})
beforeEach(() => {
  clusters += 1 // gives each test its own keys
})
afterAll(async () => {
  vi.restoreAllMocks()
  await Promise.all(nodes.map((node) => node.stop()))
  await servers?.[Symbol.asyncDispose]()
})

/** A TTL that reaches from 1970 to the year 2286. */
const LONG_MS = 1e13

/** Defines a test that needs etcd. If etcd is not installed, the test is skipped. */
function etcdTest(name: string, run: () => Promise<void>): void {
  test(name, async (context) => {
    if (servers === undefined) return context.skip(NO_ETCD)
    await run()
  })
}

async function open(addresses: readonly Address[] = servers?.addresses ?? []) {
  const place = { id: 'a', members: ['a'], cluster: `c${clusters}`, clock: new RealClock(), log() {} }
  const node = new EtcdNode({ ...place, addresses })
  const backend = await node.open()
  const { service: core, feeds } = backend
  nodes.push(backend)
  const update = (asked: Update) => new Promise<Outcome>((resolve) => core.update(asked, resolve))
  const read = (asked: Query) => new Promise<Outcome>((resolve) => core.read(asked, resolve))
  const asked = inProcessNode(core, { '/backup': { GET: (_, respond) => void node.backup().then(respond) } })
  return { core, backend, feeds, update, read, asked }
}

const set = (key: string, value: string, expiresAfterMs?: number): Update => ({
  kind: 'set',
  key: fromText(key),
  value: fromText(value),
  ...(expiresAfterMs !== undefined && { expiresAfterMs }),
})
const get = (key: string): Query => ({ kind: 'get', key: fromText(key) })
const value = (text: string) => ({ kind: 'value', value: fromText(text) })

/** A watcher that records changes, and can wait for a specific one. */
class Listener implements Watcher {
  readonly seen: string[] = []
  #awaited: { readonly word: string; resolve(): void } | undefined

  waitFor(word: string): Promise<void> {
    return new Promise((resolve) => {
      this.#awaited = { word, resolve }
      this.#check()
    })
  }

  take({ updates }: Batch): boolean {
    for (const { changes } of updates) {
      for (const change of changes) this.#note(`${inText(change.key)}=${change.value ? inText(change.value) : 'gone'}`)
    }
    return true
  }

  end(reason: WatchEnd): void {
    this.#note(reason)
  }

  #note(word: string): void {
    this.seen.push(word)
    this.#check()
  }

  #check(): void {
    if (this.#awaited !== undefined && this.seen.includes(this.#awaited.word)) this.#awaited.resolve()
  }
}

/** Watches all keys of a node from its current revision. */
function listenerAt({ feeds, core }: Awaited<ReturnType<typeof open>>): Listener {
  const watches = feeds.find(fromText(''))
  if (!('open' in watches)) return expect.fail('the node cannot watch all keys')
  const listener = new Listener()
  watches.open(fromText(''), core.status.appliedIndex, listener)
  return listener
}

etcdTest('a watch reports each change once, even across an etcd restart', async () => {
  const node = await open()
  const listener = listenerAt(node)
  await node.update(set('a', '1'))
  await listener.waitFor('a=1')
  await servers?.kill('m0')
  await servers?.startMember('m0')
  const other = await open()
  expect(await other.update(set('b', '2'))).toEqual({ kind: 'done' })
  await listener.waitFor('b=2')
  expect(listener.seen).toEqual(['a=1', 'b=2'])
})

etcdTest('a key expires on time, and etcd deletes it slightly later', async () => {
  const node = await open()
  const listener = listenerAt(node)
  await node.update(set('a', '1', 1))
  await node.update(set('b', '1')) // takes longer than a millisecond
  expect(await node.read(get('a'))).toEqual({ kind: 'absent' })
  await listener.waitFor('b=1')
  expect(listener.seen).toEqual(['a=1', 'b=1'])
  await listener.waitFor('a=gone')
})

etcdTest('a lost response makes the outcome unknown, and the write is not applied twice', async () => {
  const [address = expect.fail('expected one server')] = servers?.addresses ?? []
  await using proxy = await FaultProxy.before(address)
  const [node, witness] = [await open([proxy.address]), await open()]
  const listener = listenerAt(witness)
  await node.update(set('a', '1'))
  proxy.loseAnswers()
  const lost = node.update(set('a', '2')) // needs no read
  await listener.waitFor('a=2')
  proxy.sever()
  expect(await lost).toMatchObject({ kind: 'perhaps done' })
  await node.update(set('a', '3'))
  await listener.waitFor('a=3')
  expect(listener.seen).toEqual(['a=1', 'a=2', 'a=3'])
})

etcdTest(
  'a node learns that etcd is down long before its requests time out, and its stop fails them at once',
  async () => {
    const [address = expect.fail('expected one server')] = servers?.addresses ?? []
    const proxy = await FaultProxy.before(address)
    const { backend, update } = await open([proxy.address])
    await update(set('a', '1'))
    expect(backend.hasQuorum?.()).toBe(true)
    await proxy[Symbol.asyncDispose]()
    await vi.waitFor(() => expect(backend.hasQuorum?.()).toBe(false), { timeout: 3_000 })
    const pending = observe(update(set('a', '2')))
    await macrotask()
    await backend.stop()
    await macrotask()
    expect(pending.state).toBe('done')
  },
)

etcdTest('a watch that has missed compacted changes ends with compacted', async () => {
  const [address = expect.fail('expected one server')] = servers?.addresses ?? []
  await using proxy = await FaultProxy.before(address)
  const node = await open([proxy.address])
  const listener = listenerAt(node)
  proxy.sever(true)
  const { update } = await open()
  for (const each of ['1', '2', '3']) await update(set('a', each))
  await servers?.compact()
  proxy.restore()
  await listener.waitFor('compacted')
  expect(listener.seen).toEqual(['compacted'])
  const late = listenerAt(node)
  await update(set('a', '4'))
  await late.waitFor('a=4')
})

etcdTest('a watch does not silently miss a delete when etcd was compacted at exactly that revision', async () => {
  const [address = expect.fail('expected one server')] = servers?.addresses ?? []
  await using proxy = await FaultProxy.before(address)
  const [node, other] = [await open([proxy.address]), await open()]
  const listener = listenerAt(node)
  await other.update(set('a', '1'))
  await listener.waitFor('a=1')
  proxy.sever(true)
  await other.update({ kind: 'delete', keys: [fromText('a')] })
  await servers?.compact()
  await other.update(set('b', '1'))
  proxy.restore()
  await listener.waitFor('compacted')
  expect(listener.seen).toEqual(['a=1', 'compacted'])
})

etcdTest('a read of 128 keys of the maximum length is split into requests that etcd accepts', async () => {
  const { update, read } = await open()
  const names = Array.from({ length: 128 }, (_, at) => `${at}`.padEnd(KEY_BYTES_MAX, '.'))
  await update(set(names.at(-1) ?? '', '1'))
  expect(await read({ kind: 'exists', keys: names.map(fromText) })).toEqual({ kind: 'number', number: 1 })
})

etcdTest('kv backup files move data into etcd and back', async () => {
  const folder = temporaryFolder('moving')
  const [file, back] = [join(folder, 'there'), join(folder, 'back')]
  const own = new PromptService()
  const names = Array.from({ length: 300 }, (_, place) => `key:${place}`)
  for (const name of names) own.update(set(name, name), () => {})
  own.update(set('lasting', 'x', LONG_MS), () => {})
  const { asked, read } = await open()
  await backUp(inProcessNode(own), file)
  await restoreFromFile(asked, file)
  expect(await read(get('key:299'))).toEqual(value('key:299'))
  await backUp(asked, back)
  const [before, after] = [new Store(), new Store()]
  await restore(before, readBackupChunks(createReadStream(file)))
  await restore(after, readBackupChunks(createReadStream(back)))
  const plain = (store: Store) =>
    store.entries().map(({ key, value: each, expiresAtMs }) => ({ key, each, expiresAtMs }))
  expect(plain(after)).toEqual(plain(before))
  expect(after.revision, 'no old entity tag matches after a restore').toBeGreaterThan(before.revision + 1e6)
  await expect(restoreFromFile(asked, file), 'a second restore').rejects.toThrow('already has keys')
  rmSync(folder, { recursive: true })
})
