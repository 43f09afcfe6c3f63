/** Whom a real node trusts on its HTTP port and its peer port, with and without TLS and users. */
// @module-tag exhaustive
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { PeerClient } from '#key-value-service/http/peer-client'
import { Peers } from '#key-value-service/peers/peers'
import { RealClock } from '#message-passing/clock.node'
import { Random } from '#message-passing/random'
import { formatAddress, type Transport } from '#networking/transport'
import { TcpTransport } from '#networking/transport/tcp.node'
import { TlsTransport } from '#networking/transport/tls.node'
import { TlsContext } from '#networking/transport/tls-context.node'
import { WriteCoalescer } from '#networking/transport/write-coalescer.node'
import { createAuthority, saveSigned, sign } from '#operations/deployment/certificate-authority.node'
import { digestOf } from '#production/auth/token.node'
import { newFolder } from '../../deployment/cluster-folders.ts'
import { askUntil, NodeProcesses, untilPrinted } from '../../node-processes.ts'

const AS_OPERATOR = { authorization: 'Bearer secret' }
const bytes = (text: string) => new TextEncoder().encode(text)

/** Starts node a with users, and returns the CA of its certificate. */
async function startNode({ hasTls }: { readonly hasTls: boolean }) {
  const nodes = await NodeProcesses.plan(['a', 'x'])
  onTestFinished(() => nodes.close())
  const folder = newFolder()
  const authority = await createAuthority('test')
  const own = await sign(authority, { cluster: 'test', kind: 'node', name: 'a' })
  await saveSigned(folder, 'node', own, [authority.certificate])
  writeFileSync(join(folder, 'operator'), digestOf('secret'))
  const node = nodes.start('a', ['--operator', join(folder, 'operator'), ...(hasTls ? ['--tls', folder] : [])], ['a'])
  await untilPrinted(node, 'listens for HTTP')
  return { nodes, node, authority }
}

/** Connects to a's peer port as x, which has no token and is not a member. */
async function connectAsPeer(nodes: NodeProcesses, transport: Transport): Promise<PeerClient> {
  const clock = new RealClock()
  const client = new PeerClient(clock)
  const founders = ['a']
  const introduction = { directory: 'x', hasBegun: true, run: 1, term: 0, index: 0, directories: new Map(), founders }
  const peers = new Peers({
    ...{ id: 'x', cluster: 'test', founders, clock, transport, random: new Random(1), within: client.transport },
    members: new Map(['a', 'x'].map((id) => [id, nodes.member(id).forPeers])),
    admission: { introduction, verify: () => 'welcome' },
    ...{ onMessage: () => {}, onChange: () => {}, onRefused: () => {} },
  })
  await peers.start()
  onTestFinished(() => peers.stop())
  return client
}

/** Expects that the peer can add a user who may read and write every key, and returns that user's token. */
async function expectOperatorRights(peer: PeerClient): Promise<string> {
  await askUntil(async () => expect((await peer.request('a', { method: 'GET', target: '/users' })).status).toBe(200))
  const grants = ['read', 'write'].map((right) => ({ right, prefix: '' }))
  const added = await peer.request('a', {
    method: 'PUT',
    target: '/users/eve',
    body: bytes(JSON.stringify({ grants })),
  })
  expect(added.status).toBe(201)
  return JSON.parse(new TextDecoder().decode(added.body as Uint8Array)).token // a peer's response is never streamed
}

test('without TLS, the HTTP port requires a token, but the peer port gives anyone the operator’s rights', async () => {
  const { nodes } = await startNode({ hasTls: false })
  await nodes.untilOk('a', '/ready')
  for (const path of ['/keys/tea', '/users', '/metrics']) expect((await nodes.fetch('a', path)).status).toBe(401)
  const token = await expectOperatorRights(await connectAsPeer(nodes, new TcpTransport()))
  await nodes.untilOk('a', '/keys/tea', { method: 'PUT', body: '3', headers: { authorization: `Bearer ${token}` } })
  expect(await (await nodes.fetch('a', '/keys/tea', { headers: AS_OPERATOR })).text()).toBe('3')
}, 120_000)

test('removing a node does not close the peer port to its name', async () => {
  const { nodes } = await startNode({ hasTls: false })
  nodes.setExisting()
  await nodes.untilOk('a', '/cluster/members/x', {
    method: 'PUT',
    headers: AS_OPERATOR,
    body: formatAddress(nodes.member('x').forPeers),
  })
  await nodes.untilOk('a', '/cluster/members/x', { method: 'DELETE', headers: AS_OPERATOR })
  await expectOperatorRights(await connectAsPeer(nodes, new TcpTransport()))
}, 120_000)

test.each([
  ['no TLS', undefined, 'it is not using TLS'],
  ['a certificate of another CA', 'foreign', 'was refused: its certificate was rejected'],
  ['a user’s certificate', 'user', 'has the certificate of user x'],
  ['a node’s certificate', 'node', undefined],
] as const)(
  'with TLS, the peer port admits only a node certificate of the cluster’s CA: %s',
  async (_, kind, refusal) => {
    const { nodes, node, authority } = await startNode({ hasTls: true })
    const signer = kind === 'foreign' ? await createAuthority('test') : authority
    const { certificate, key } = await sign(signer, {
      cluster: 'test',
      kind: kind === 'user' ? kind : 'node',
      name: 'x',
    })
    const context = new TlsContext({ ca: authority.certificate, cert: certificate, key })
    const tls = new TlsTransport(context, { isMutual: true, endOfTurn: new WriteCoalescer() })
    const peer = await connectAsPeer(nodes, kind === undefined ? new TcpTransport() : tls)
    if (refusal === undefined) return void (await expectOperatorRights(peer))
    await untilPrinted(node, refusal)
    expect((await peer.request('a', { method: 'GET', target: '/users' })).status).toBe(503)
  },
  120_000,
)
