/** The settings of the complete program, as a node and as `kv` read them. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { UsageError } from '#key-value-service/address'
import { ConfigLoader } from '#key-value-service/config/load-config.node'
import { clusterOptionsOf } from '#operations/local-cluster/options'
import { EXTENSION_SETTINGS } from '#production/settings.node'
import { temporaryFolder } from '../../harness/temporary-folder.ts'

const STATELESS = '--id a --listen 127.0.0.1:6380'
const NODE = `${STATELESS} --data d --cluster blue --members a=127.0.0.1:7001`
const ON_ETCD = '--engine etcd --etcd 127.0.0.1:2379'

function read(line: string, environment: NodeJS.ProcessEnv = {}, groups = EXTENSION_SETTINGS) {
  return new ConfigLoader(groups).read(line.split(' '), { environment, program: undefined })
}

test.each(['tls', 'operator', 'traces', 'worker', 'shards', 'copies', 'engine', 'etcd', 'etcd-as'])(
  '--%s belongs to an extension, and a node without extensions rejects it',
  (name) => {
    expect(new ConfigLoader(EXTENSION_SETTINGS).specs).toHaveProperty([name])
    expect(() => read(`${NODE} --${name} 1`, {}, [])).toThrow(UsageError)
  },
)

test('the paths of all extensions are resolved from the folder of node.json', () => {
  const folder = temporaryFolder('settings')
  const valuesOf = (line: string, saved: object) => {
    writeFileSync(join(folder, 'node.json'), JSON.stringify(saved))
    return new ConfigLoader(EXTENSION_SETTINGS).read(line.split(' '), {
      environment: {},
      program: join(folder, 'node.mjs'),
    }).values
  }
  expect(valuesOf(NODE, { tls: 'a', operator: 'b', worker: 'c' })).toMatchObject({
    tls: join(folder, 'a'),
    operator: join(folder, 'b'),
    worker: join(folder, 'c'),
  })
  expect(valuesOf(`${STATELESS} ${ON_ETCD}`, { 'etcd-as': 'd' })['etcd-as']).toBe(join(folder, 'd'))
})

test('--replicas is a second spelling of --copies', () => {
  expect(read(`${NODE} --shards 4 --replicas 5`)).toMatchObject({ shards: 4, copies: 5 })
  expect(read(NODE, { QUORUM_REPLICAS: '5' }).copies).toBe(5)
  expect(read(`${NODE} --replicas 1`, { QUORUM_COPIES: '5' }).copies).toBe(1)
})

test.each([1, 3, 5, 7])('a cluster can have 64 shards with %i replicas each', (copies) => {
  expect(read(`${NODE} --shards 64 --copies ${copies}`)).toMatchObject({ shards: 64, copies })
})

test('a node on etcd ignores QUORUM_DATA, which the unit and the image set, and rejects --replicas', () => {
  expect(read(`${STATELESS} ${ON_ETCD}`, { QUORUM_DATA: '/data' }).values.data).toBeUndefined()
  expect(() => read(`${STATELESS} ${ON_ETCD} --replicas 3`)).toThrow('cannot be used with etcd')
})

test('a node on etcd needs no data directory, cluster name or members', () => {
  const externalStore = { name: 'etcd', location: '127.0.0.1:2379' }
  expect(read(`${STATELESS} ${ON_ETCD}`)).toMatchObject({ cluster: 'quorum', founders: ['a'], externalStore })
})

test.each([
  ['--engine redis', '--engine must be etcd or omitted, not "redis"'],
  ['--engine etcd', "--engine etcd needs the addresses of etcd's servers"],
  ['--etcd 127.0.0.1:2379', '--etcd requires --engine etcd'],
  ['--etcd-as folder', '--etcd-as requires --engine etcd'],
  ['--traces 127.0.0.1:4318', 'such as http://127.0.0.1:4318, not "127.0.0.1:4318"'],
  ['--traces ftp://a', 'not "ftp://a"'],
  ['--traces http://a?b', 'not "http://a?b"'],
  ['--shards 65', '--shards must be a number from 1 to 64, not 65'],
  ['--copies 2', '--copies must be 1, 3, 5 or 7, not 2'],
])('both a node and kv reject %s', (flag, message) => {
  const [name = '', value] = flag.slice(2).split(' ')
  expect(() => read(`${NODE} ${flag}`)).toThrow(message)
  expect(() => clusterOptionsOf({ [name]: value }, EXTENSION_SETTINGS)).toThrow(message)
})

test.each([
  ...['data d', 'existing', 'founders a', 'log-bytes 100000', 'max-memory 1gb', 'leases', 'playground'],
  ...['shards 2', 'copies 3', 'worker w.ts'],
])('both a node and kv reject --%s with --engine etcd', (flag) => {
  const [name = '', value = ''] = flag.split(' ')
  const message = `--${name} is for nodes that store their own data, and cannot be used with etcd`
  const flags = { engine: 'etcd', etcd: '127.0.0.1:2379', [name]: value }
  expect(() => read(`${STATELESS} ${ON_ETCD} --${flag}`)).toThrow(message)
  expect(() => clusterOptionsOf(flags, EXTENSION_SETTINGS)).toThrow(message)
})

test("kv passes the extensions' settings to its nodes, but not its own flags", () => {
  const flags = {
    nodes: '3',
    port: '7000',
    data: 'd',
    operator: 'hash',
    traces: 'http://a',
    worker: 'w.ts',
    shards: '2',
  }
  expect(clusterOptionsOf(flags, EXTENSION_SETTINGS)).toMatchObject({
    layout: { shards: 2 },
    forNodes: ['--operator=hash', '--traces=http://a', '--worker=w.ts', '--shards=2'],
  })
})

test.each([
  ['QUORUM_LOG', 'text', NODE],
  ['QUORUM_FOUNDERS', 'a', NODE],
  ['QUORUM_EXISTING', 'false', NODE],
  ['QUORUM_PLAYGROUND', 'false', NODE],
  ['QUORUM_LEASES', 'false', `${STATELESS} ${ON_ETCD}`],
  ['QUORUM_CLUSTER', 'quorum', `${STATELESS} ${ON_ETCD}`],
])('%s=%s, which is the default, changes nothing', (name, value, line) => {
  expect(read(line, { [name]: value })).toEqual({ ...read(line), values: expect.anything() })
})
