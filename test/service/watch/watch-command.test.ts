/** `kv watch`, against a server that sends scripted messages. */
import { createServer } from 'node:http'
import { expect, onTestFinished, test, vi } from 'vitest'
import { WebSocketServer } from 'ws'
import { RealClock } from '#message-passing/clock.node'
import { listenAt } from '#networking/transport/listener.node'
import { AdminClient } from '#operations/admin/admin-client.node'
import { printChanges } from '#operations/cli/watch.node'
import { captureOutput } from '../deployment/cluster-folders.ts'
import { skippingClock } from '../tls/fake-hosts.ts'

const CHANGES = {
  revision: 5,
  updates: [
    {
      revision: 5,
      changes: [{ key: 'user:1', value: 'Ada' }, { key: 'user:2' }, { key: 'user:3', value: '2', type: 'hash' }],
    },
  ],
}

/** The first connection gets the changes. Each connection ends for the reason `ended`, and a retry takes 10 s. */
async function watch(ended: string, flags = {}) {
  const [output, server] = [captureOutput(), createServer()]
  const requests: string[] = []
  new WebSocketServer({ server }).on('connection', (socket, { url, headers }) => {
    if (requests.push(`${headers.authorization} ${url}`) === 1) socket.send(JSON.stringify(CHANGES))
    socket.send(JSON.stringify({ ended, detail: `it is ${ended}` }))
    socket.close()
  })
  const listener = await listenAt(server, { host: '127.0.0.1', port: 0 })
  onTestFinished(() => {
    vi.restoreAllMocks()
    return listener.close()
  })
  vi.spyOn(RealClock.prototype, 'now').mockImplementation(() => 10_000 * requests.length)
  vi.spyOn(RealClock.prototype, 'schedule').mockImplementation(skippingClock().schedule)
  const nodes = [{ id: 'a', forHttp: listener.address }]
  const client = new AdminClient(1, undefined, { pass: { headers: { authorization: 'ada' }, fetch }, nodes })
  return { error: await printChanges(client, 'user:', flags).catch(String), output, requests }
}

test.each(['ahead', 'not allowed'])(
  'the command prints changes, and does not resume a watch that is %s',
  async (ended) => {
    expect(await watch(ended, { after: '3' })).toEqual({
      error: expect.stringContaining(`it is ${ended}`),
      output: [
        'watching "user:" after revision 3',
        '5  "user:1" = "Ada"',
        '5  "user:2" was deleted',
        '5  "user:3" = (hash)',
      ],
      requests: ['ada /watch?prefix=user:&after=3'],
    })
  },
)

test.each([
  ['unavailable', {}, 30],
  ['stopping', { 'retry-seconds': '10' }, 10],
  ['cut off', { 'retry-seconds': '20' }, 20],
])('a watch that is %s is resumed, with the flags %j for %i s', async (ended, flags, seconds) => {
  const { error, requests } = await watch(ended, flags)
  expect(error).toMatch(new RegExp(`for ${seconds} s .*it is ${ended}.*resume after revision 5$`))
  expect(requests.slice(1)).toEqual(Array(seconds / 10).fill('ada /watch?prefix=user:&after=5'))
})
