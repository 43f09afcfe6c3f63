/** What `init`, `upgrade`, `kubernetes` and `image` write. */

import { X509Certificate } from 'node:crypto'
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import { createAuthority } from '#operations/deployment/certificate-authority.node'
import { settingsAt } from '#operations/deployment/cluster-folder.node'
import { digestOf } from '#production/auth/token.node'
import { onlyOnLinux } from '../../../harness/windows.ts'
import { KvProcess } from '../../cli/kv-process.ts'
import { type FakeChild, stubProcess } from '../../node/fake-process.ts'

const PODS = ['quorum-0', 'quorum-1', 'quorum-2']
const SECRET_FILES = ['ca.pem', 'node.json', 'node.key', 'node.pem', 'operator.sha256']

let kv: KvProcess
let blue = ''
beforeEach(() => {
  kv = new KvProcess()
  blue = join(kv.folder, 'blue')
})

const read = (path: string) => readFileSync(join(blue, path), 'utf8')
const list = (path: string) => readdirSync(join(blue, path)).sort()

function workerFlag(name: string): string {
  const source = "export const worker = { group: 'g', log: 'l', partitions: 1, decide() {}, keyOf() {} }"
  writeFileSync(join(kv.folder, name), source)
  return `--worker=${join(kv.folder, name)}`
}

test('init writes a folder for each host, and a host that is added later gets the cluster’s settings', async () => {
  const flags = ['--port=7000', '--names=kv.example', '--shards=4', '--copies=1', workerFlag('mail.mjs')]
  const added = (id: string, host: string, mustJoin: boolean) => [
    0,
    { folder: blue, nodes: [{ id, host, folder: join(blue, id), mustJoin }] },
  ]
  expect(await kv.json('init', blue, 'one.example', ...flags)).toEqual(added('a', 'one.example', false))
  const key = read('a/node.key')
  expect(await kv.json('init', blue, 'one.example', 'two.example')).toEqual(added('b', 'two.example', true))
  expect([read('a/node.key'), read('operator/nodes')]).toEqual([key, 'a=one.example:9000,b=two.example:9000\n'])
  expect(list('operator')).toEqual(['ca.pem', 'nodes', 'token', 'user.key', 'user.pem'])
  expect(list('authority')).toEqual(['ca.key', 'ca.pem'])
  for (const [id, host] of Object.entries({ a: 'one.example', b: 'two.example' })) {
    expect(list(id)).toEqual([...SECRET_FILES, 'node.mjs', 'quorum.service', 'worker.mjs'].sort())
    expect([read(`${id}/node.mjs`), read(`${id}/worker.mjs`)]).toEqual(['main.node.ts one', 'mail.mjs one'])
    expect(read(`${id}/operator.sha256`).trim()).toBe(digestOf(read('operator/token')))
    expect(settingsAt(join(blue, id))).toMatchObject({
      ...{ cluster: 'blue', founders: ['a'], shards: 4, copies: 1, values: { worker: join(blue, id, 'worker.mjs') } },
      ...{ listenPeers: { port: 17_000 }, listen: { port: 7_000 }, http: { port: 9_000 } },
    })
    const { subjectAltName = '', validTo } = new X509Certificate(read(`${id}/node.pem`))
    expect(subjectAltName.match(/\w+\.example|127\.0\.0\.1/g)).toEqual([host, '127.0.0.1', 'kv.example'])
    expect(Math.round((Date.parse(validTo) - Date.now()) / 86_400_000)).toBe(90)
  }
  expect(read('.gitignore')).toBe('*\n')
  const secrets = ['authority/ca.key', 'operator/token', 'operator/user.key', 'b/node.key']
  if (process.platform !== 'win32')
    for (const path of secrets) expect(statSync(join(blue, path)).mode & 0o777, path).toBe(0o600)
  for (const arg of ['--shards=8', '--copies=3', workerFlag('bill.mjs'), 'Next-Authority=four.example'])
    expect(await kv.json('init', blue, 'three.example', arg), arg).toMatchObject([1, { error: { code: 'USAGE' } }])
  kv.release = 'two'
  await kv.run('upgrade', blue)
  expect([read('b/node.mjs'), read('b/worker.mjs')]).toEqual(['main.node.ts two', 'mail.mjs two'])
})

test('init completes an interrupted run, and never replaces a missing CA or token', async () => {
  await kv.json('init', blue, '10.0.0.1', '10.0.0.2', '10.0.0.3')
  const settings = read('c/node.json')
  for (const path of ['c', 'operator/nodes']) rmSync(join(blue, path), { recursive: true })
  await kv.json('init', blue, '10.0.0.1', '10.0.0.2', '10.0.0.3')
  expect(read('c/node.json')).toBe(settings)
  writeFileSync(join(blue, 'operator/token'), '\n')
  await expect(kv.run('init', blue, '10.0.0.4')).rejects.toThrow(`${join(blue, 'operator/token')} is empty`)
  writeFileSync(join(blue, 'operator/token'), 'restored')
  for (const path of ['authority', 'operator/token']) {
    rmSync(join(blue, path), { recursive: true })
    await expect(kv.run('init', blue, '10.0.0.4')).rejects.toThrow(`${join(blue, path)} is missing`)
  }
})

test('upgrade --worker adds or replaces the worker, and reports the files that have changed', async () => {
  await kv.json('init', blue, '10.0.0.1')
  const file = (name: string, changed: boolean) => ({ path: join(blue, 'a', name), host: '10.0.0.1', changed })
  const files = [file('node.mjs', false), file('worker.mjs', true), file('node.json', true)]
  expect(await kv.json('upgrade', blue, workerFlag('mail.mjs'))).toEqual([0, { files }])
  expect(settingsAt(join(blue, 'a')).values.worker).toBe(join(blue, 'a/worker.mjs'))
  await kv.run('upgrade', blue, workerFlag('bill.mjs'))
  expect(read('a/worker.mjs')).toBe('bill.mjs one')
  kv.release = 'two'
  await kv.run('upgrade', blue)
  expect(read('a/worker.mjs')).toBe('bill.mjs two')
})

/** The unit of every node. It confines the node, and restarts it unless a restart cannot help. */
const UNIT = [
  ...['[Unit]', expect.stringMatching(/^Description=/), 'Wants=network-online.target', 'After=network-online.target'],
  ...['StartLimitIntervalSec=0', '[Service]'],
  expect.stringMatching(/^ExecCondition=\+.* \/root\/quorum\/data \/home\/\*\/quorum\/data;.*exit 1/),
  expect.stringMatching(/^ExecStart=node .* \/opt\/quorum\/node\.mjs$/),
  'Environment=QUORUM_DATA=%S/quorum QUORUM_TLS=%d',
  ...['Restart=always', 'RestartSec=3', 'RestartPreventExitStatus=2 3 5 6 7', 'TimeoutStopSec=10', 'LimitNOFILE=65536'],
  ...['DynamicUser=yes', 'StateDirectory=quorum', 'StateDirectoryMode=0700'],
  ...['ca.pem', 'node.pem', 'node.key'].map((name) => `LoadCredential=${name}:/opt/quorum/${name}`),
  ...['NoNewPrivileges=yes', 'CapabilityBoundingSet=', 'PrivateDevices=yes', 'ProtectHome=yes'],
  ...['ProtectKernelTunables=yes', 'ProtectControlGroups=yes', 'RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX'],
  ...['[Install]', 'WantedBy=multi-user.target'],
]
const WITHOUT_DATA = ['[Service]', 'ExecCondition=', 'StateDirectory=']
const OWN_DATA = { founders: 'a', data: 'data' }
const ON_ETCD = { engine: 'etcd', etcd: 'https://127.0.0.1:1' }
const ETCD_FLAGS = ['--engine=etcd', `--etcd=${ON_ETCD.etcd}`]

async function credentialsFlag(): Promise<string> {
  writeFileSync(join(kv.folder, 'ca.pem'), (await createAuthority('etcd')).certificate)
  return `--etcd-as=${kv.folder}`
}

test.each([
  ['no flags', () => [], OWN_DATA, [], []],
  ['shards', () => ['--shards=4', '--copies=1'], { ...OWN_DATA, shards: '4', copies: '1' }, [], []],
  ['a worker', () => [workerFlag('mail.mjs')], { ...OWN_DATA, worker: 'worker.mjs' }, ['worker.mjs'], []],
  ['etcd', () => ETCD_FLAGS, ON_ETCD, [], WITHOUT_DATA],
  [
    'etcd and credentials',
    async () => [...ETCD_FLAGS, await credentialsFlag()],
    { ...ON_ETCD, 'etcd-as': 'etcd' },
    ['etcd'],
    [...WITHOUT_DATA, 'LoadCredential=etcd:/opt/quorum/etcd', 'Environment=QUORUM_ETCD_AS=%d/etcd'],
  ],
])('init with %s writes the settings and unit of a founder and an added host', async (_, flags, own, files, lines) => {
  await kv.run('init', blue, '10.0.0.1', ...(await flags()))
  await kv.run('init', blue, '10.0.0.2')
  for (const [id, host, members] of [
    ['a', '10.0.0.1', 'a=10.0.0.1:16380'],
    ['b', '10.0.0.2', 'a=10.0.0.1:16380,b=10.0.0.2:16380'],
  ] as const) {
    expect(list(id)).toEqual([...SECRET_FILES, 'node.mjs', 'quorum.service', ...files].sort())
    expect(JSON.parse(read(`${id}/node.json`))).toEqual({
      ...{ id, cluster: 'blue', members, listen: `${host}:6380`, http: `${host}:8380` },
      ...{ tls: '.', operator: 'operator.sha256', ...own },
    })
    const unit = read(`${id}/quorum.service`).replace(/\\\r?\n/g, '')
    expect(unit.split(/\r?\n/).filter((line) => /^[^#]/.test(line))).toEqual([...UNIT, ...lines])
  }
})

const probe = (path: string) => ({ httpGet: { path, port: 'http', scheme: 'HTTPS' } })
const CONTAINER = {
  image: 'quorum:1',
  env: [
    { name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
    { name: 'QUORUM_SETTINGS', value: '/etc/quorum/$(POD)/node.json' },
    { name: 'QUORUM_DATA', value: '/data' },
    { name: 'QUORUM_RELEASE', value: 'quorum:1' },
  ],
  ports: Object.entries({ redis: 6380, http: 8380, peers: 16380 }).map(([name, containerPort]) => ({
    name,
    containerPort,
  })),
  ...{ startupProbe: probe('/health'), livenessProbe: probe('/health'), readinessProbe: probe('/ready') },
  lifecycle: { preStop: { exec: { command: ['/usr/bin/node', '-e', 'setTimeout(() => {}, 5000)'] } } },
  resources: { requests: { memory: '2752Mi' }, limits: { memory: '2752Mi' } },
  securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
  volumeMounts: [
    { name: 'data', mountPath: '/data' },
    ...PODS.map((name) => ({ name, mountPath: `/etc/quorum/${name}` })),
  ],
}

test('the manifests have the documented settings, and give a pod the files of the node that replaces its old one', async () => {
  await kv.json('init', blue, ...PODS.map((pod) => `${pod}.quorum-peers`), workerFlag('mail.mjs'))
  await kv.json('init', blue, 'e=quorum-1.quorum-peers')
  await expect(kv.run('kubernetes', blue, 'quorum:1')).rejects.toThrow('has both b and e for quorum-1')
  rmSync(join(blue, 'b'), { recursive: true })
  await kv.run('kubernetes', blue, 'quorum:1')
  const [, manifests, withFlag] = await kv.json('kubernetes', blue, 'quorum:1')
  expect(withFlag).toEqual(manifests)
  const filesOf = (id: string) =>
    Object.fromEntries([...SECRET_FILES, 'worker.mjs'].map((name) => [name, read(`${id}/${name}`)]))
  const selector = { app: 'quorum' }
  const pod = {
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 65532,
      fsGroup: 65532,
      seccompProfile: { type: 'RuntimeDefault' },
    },
    containers: [CONTAINER],
    volumes: PODS.map((name) => ({ name, secret: { secretName: name, defaultMode: 0o440 } })),
  }
  const object = (kind: string, name: string, spec: object) => ({ kind, metadata: { name }, spec })
  expect(manifests.items).toMatchObject([
    ...Array.from('aec', (id, at) => ({ kind: 'Secret', metadata: { name: PODS[at] }, stringData: filesOf(id) })),
    object('Service', 'quorum', {
      selector,
      ports: [
        { port: 6380, targetPort: 'redis' },
        { port: 8380, targetPort: 'http' },
      ],
    }),
    object('Service', 'quorum-peers', { selector, clusterIP: 'None', publishNotReadyAddresses: true }),
    object('PodDisruptionBudget', 'quorum', { maxUnavailable: 1, selector: { matchLabels: selector } }),
    object('StatefulSet', 'quorum', {
      ...{
        serviceName: 'quorum-peers',
        replicas: 3,
        podManagementPolicy: 'Parallel',
        updateStrategy: { type: 'OnDelete' },
      },
      template: { metadata: { labels: selector }, spec: pod },
      volumeClaimTemplates: [{ metadata: { name: 'data' } }],
    }),
  ])
  const { periodSeconds, failureThreshold } = manifests.items.at(-1).spec.template.spec.containers[0].startupProbe
  expect(periodSeconds * failureThreshold).toBeGreaterThanOrEqual(600)
})

test('there are no manifests while the pod numbers have a gap, because a member would have no pod', async () => {
  await kv.json('init', blue, ...[0, 1, 2, 3, 4].map((pod) => `quorum-${pod}.quorum-peers`))
  for (const id of ['b', 'c']) rmSync(join(blue, id), { recursive: true })
  await expect(kv.run('kubernetes', blue, 'quorum:1')).rejects.toThrow(
    /no node for quorum-1, quorum-2\..* not run d \(quorum-3\), e \(quorum-4\).*NAME=quorum-1\.quorum-peers/s,
  )
  await kv.json('init', blue, 'f=quorum-1.quorum-peers', 'g=quorum-2.quorum-peers')
  expect((await kv.json('kubernetes', blue, 'quorum:1'))[1].items.at(-1).spec.replicas).toBe(5)
  rmSync(join(blue, 'a'), { recursive: true })
  await expect(kv.run('kubernetes', blue, 'quorum:1')).rejects.toThrow('no node for quorum-0.')
})

test('the image has Node, its libraries and the program, and runs as user 65532 with a JSON log', async (context) => {
  onlyOnLinux(context, 'builds images')
  const [node, library] = [join(kv.folder, 'node'), join(kv.folder, 'libc.so.6')]
  for (const file of [node, library]) writeFileSync(file, '')
  stubProcess('execPath', node)
  stubProcess('report', { getReport: () => ({ sharedObjects: [library] }) })
  const files: string[] = []
  kv.events.on('child', ({ argv, exit }: FakeChild) => {
    if (argv[1] === 'insert') files.push(...readdirSync(argv.at(-2) ?? '', { recursive: true, encoding: 'utf8' }))
    queueMicrotask(() => exit(0))
  })
  expect(await kv.json('image', blue)).toEqual([0, { folder: blue }])
  expect(files).toEqual(expect.arrayContaining(['usr/bin/node', library.slice(1), 'quorum/node.mjs', 'data']))
  const settings = [
    'user=65532:65532',
    'volume=/data',
    'env=QUORUM_DATA=/data',
    'env=QUORUM_LOG=json',
    'stopsignal=SIGTERM',
  ]
  expect(kv.children.find(({ argv }) => argv[1] === 'config')?.argv).toEqual(
    expect.arrayContaining(
      [...settings, 'entrypoint=/usr/bin/node', 'entrypoint=/quorum/node.mjs'].map((each) => `--config.${each}`),
    ),
  )
  await expect(kv.run('image', blue)).rejects.toThrow('already exists')
  stubProcess('platform', 'darwin')
  await expect(kv.run('image', join(kv.folder, 'other'))).rejects.toThrow('run this on Linux')
})
