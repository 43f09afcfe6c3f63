/** The startup steps and the ports of the complete node program. */
import { connect } from 'node:tls'
import { expect, onTestFinished, test, vi } from 'vitest'
import { HttpListener } from '#key-value-service/http/server.node'
import { PEER_ROUTES } from '../auth/peer-routes.ts'
import { InProcessNodes } from '../node/in-process-nodes.ts'

test('a sharded node names each startup step, and each of its ports rejects what is not meant for it', async () => {
  const nodes = await InProcessNodes.create()
  const steps = vi.spyOn(HttpListener.prototype, 'setStartupReason')
  onTestFinished(() => steps.mockRestore())
  await nodes.start('a', '--shards=2')
  expect(steps.mock.calls.join()).toMatch(/reading its log.*founding members.*loading its data.*opening its shards$/)
  for (const [method, path, status] of PEER_ROUTES)
    expect((await nodes.http(`a ${method} ${path}`))[0], path).toBe(status)
  for (const path of ['/dashboard/node', '/dashboard/remembered'])
    expect((await nodes.http(`a GET ${path}`))[0], path).toBe(200)
  await new Promise((resolve) => connect(nodes.member('a').forPeers).on('error', resolve))
  await nodes.logs('was refused: it uses TLS, but this server does not')
})
