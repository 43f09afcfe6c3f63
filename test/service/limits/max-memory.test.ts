import { expect, test } from 'vitest'
import { ConfigLoader } from '#key-value-service/config/load-config.node'
import {
  defaultMaxMemory,
  EARLIER_RULE,
  parseMaxMemory,
  requiredMemory,
  resourceLimitBytes,
} from '#key-value-service/config/max-memory'
import { manifestsOf } from '#operations/deployment/kubernetes'
import { clusterOptionsOf } from '#operations/local-cluster/options'

const MIB = 1_024 ** 2
const GIB = 1_024 ** 3

test.each([
  ['0', 0],
  ['2000000', 2_000_000],
  ['512mb', 512 * MIB],
  ['512m', 512_000_000],
  ['1mb', MIB],
  ['1048576b', MIB],
  ['2000k', 2_000_000],
  ['2048kb', 2 * MIB],
  ['2048Ki', 2 * MIB],
  ['2MiB', 2 * MIB],
  ['2G', 2e9],
  ['2t', 2e12],
  ['2tb', 2_048 * GIB],
  ['2TiB', 2_048 * GIB],
  ['2GB', 2 * GIB],
  ['2Gi', 2 * GIB],
  ['2GiB', 2 * GIB],
])('--max-memory %s is %i bytes', (text, bytes) => {
  expect(parseMaxMemory(text)).toBe(bytes)
})

test.each(['', '512', '1m', '1048575', '-1', '1.5gb', '2 gb', '80%', '9999999999tb'])(
  '--max-memory "%s" is rejected',
  (text) => {
    expect(() => parseMaxMemory(text)).toThrow(`or 0 for no limit; got "${text}"`)
  },
)

test('a node reads the limit from its environment, and npm run kv passes its flag on', () => {
  const args = ['--id=a', '--data=a', '--cluster=c', '--members=a=127.0.0.1:1', '--listen=127.0.0.1:2']
  const surroundings = { environment: { QUORUM_MAX_MEMORY: '1gb' }, program: undefined }
  expect(new ConfigLoader().read(args, surroundings).maxMemoryBytes).toBe(GIB)
  expect(clusterOptionsOf({ 'max-memory': '1gb' }).forNodes).toEqual(['--max-memory=1gb'])
})

const ONE_SHARD = { nodeCount: 1, shardCount: 1, replicaBytes: 96 * MIB }

test.each([
  ['a container of 1 GiB', { sharedBytes: GIB }, {}, 102, 192],
  ['three nodes on a machine of 3 GiB', { sharedBytes: 3 * GIB }, { nodeCount: 3 }, 102, 192],
  ['a resource limit, which nodes do not share', { processBytes: GIB }, { nodeCount: 3 }, 102, 192],
  ['four shards in 1 GiB', { sharedBytes: GIB }, { shardCount: 4 }, 64, 120],
  ['a container smaller than the reserves', { sharedBytes: 256 * MIB }, {}, 16, 16],
  ['a large machine with a heap of 4 GiB', {}, {}, 2_048, 2_048],
])('the default for %s, and that of release 0.2.0', (_, limits, users, mebibytes, earlier) => {
  const all = { sharedBytes: 64 * GIB, processBytes: Infinity, heapBytes: 4 * GIB, ...limits }
  expect(defaultMaxMemory(all, { ...ONE_SHARD, ...users })).toBe(mebibytes * MIB)
  expect(defaultMaxMemory(all, { ...ONE_SHARD, ...users }, EARLIER_RULE)).toBe(earlier * MIB)
})

test("the manifests give a pod what the memory rule asks for the quota that 0.2.0's manifests had", () => {
  const limits = { sharedBytes: 2 * GIB, processBytes: Infinity, heapBytes: GIB }
  const quotaBytes = defaultMaxMemory(limits, ONE_SHARD, EARLIER_RULE)
  const sharedBytes = requiredMemory(quotaBytes, ONE_SHARD)
  const manifests = manifestsOf({ image: 'quorum', pods: new Map(), ports: { redis: 1, http: 2, peers: 3 } })
  expect(JSON.stringify(manifests)).toContain(`"limits":{"memory":"${sharedBytes / MIB}Mi"}`)
  expect(defaultMaxMemory({ ...limits, sharedBytes }, ONE_SHARD)).toBe(quotaBytes)
})

test('the lower of the soft limits on data and on free address space applies', () => {
  const limits = (data: string, space: string) =>
    `Max data size             ${data}            unlimited            bytes\nMax address space         ${space}            unlimited            bytes\n`
  const status = 'VmPeak:\t    9000 kB\nVmSize:\t    1000 kB\n'
  expect(resourceLimitBytes(limits('5000000', 'unlimited'), status)).toBe(5_000_000)
  expect(resourceLimitBytes(limits('5000000', '3024000'), status)).toBe(2_000_000)
  expect(resourceLimitBytes(limits('unlimited', 'unlimited'), status)).toBe(Infinity)
  expect(resourceLimitBytes('', '')).toBe(Infinity)
})
