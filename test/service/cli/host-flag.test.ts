/** `--host` with a name. The resolver and the nodes are fakes. */
import { expect, test, vi } from 'vitest'
import { connectAdminClient } from '#operations/admin/endpoint.node'
import { KvProcess } from './kv-process.ts'

test.each([
  ['127.0.0.1:9000', '127.0.0.1'],
  ['[::1]:9000', '::1'],
  ['neither', '::1'],
])('if a name has two addresses and %s responds, a command uses %s', async (responding, host) => {
  new KvProcess().respond = (request) => (request.includes(responding) ? 200 : 0)
  const resolve = vi.fn(async () => [{ address: '::1' }, { address: '127.0.0.1' }])
  const nodes = await connectAdminClient({ host: 'a.test:9000' }, resolve)
  expect([resolve.mock.calls, nodes.host]).toEqual([[['a.test']], { host, port: 9000 }])
})

test('a name that does not resolve is reported', async () => {
  const resolve = () => Promise.reject(new Error('ENOTFOUND'))
  await expect(connectAdminClient({ host: 'a.test' }, resolve)).rejects.toThrow('cannot resolve --host a.test')
})
