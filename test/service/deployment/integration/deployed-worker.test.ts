/**
 * `npm run kv init … -- --worker FILE`: nodes handle events on machines that have neither the project nor its compiler.
 */
import { execFile } from 'node:child_process'
import { copyFile, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { createClient } from 'redis'
import { beforeEach, expect, onTestFinished, test, vi } from 'vitest'
import { RealClock } from '#message-passing/clock.node'
import { formatAddress } from '#networking/transport'
import { connectAdminClient } from '#operations/admin/endpoint.node'
import { init } from '#operations/deployment/init.node'
import { membersAt } from '#operations/local-cluster/options'
import { Supervisor } from '#operations/local-cluster/supervisor'
import { startProcess } from '#operations/local-cluster/supervisor-process.node'
import { bundleProgram } from '../../../harness/bundled-node.ts'
import { gateRuns } from '../../../harness/exhaustive.ts'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { freePort } from '../../cluster-command.ts'

const BILLING = join(import.meta.dirname, '../../../../chapters/09-streams-and-shards/billing.ts')
const HOSTS = ['10.0.0.1', '10.0.0.2', '10.0.0.3']

beforeEach(() => {
  vi.spyOn(console, 'log').mockImplementation(() => {})
  return () => void vi.restoreAllMocks()
})

/** Limits the retries. Each attempt is a request to a node, and takes at least a millisecond. */
const ATTEMPTS_MAX = 5_000

/** Retries while the shards have no leader or an order has no bill yet. */
async function untilDone(attempt: () => Promise<unknown>): Promise<void> {
  for (let count = 1; count < ATTEMPTS_MAX; count++) {
    const isDone = await attempt().then(
      () => true,
      () => false,
    )
    if (isDone) return
  }
  await attempt()
}

/** Runs a folder's nodes on this machine until the test ends. Resolves when they serve clients. */
async function runHere(folder: string, port: number): Promise<void> {
  const members = membersAt(port, ['a', 'b', 'c'])
  const list = members.map(({ id, forPeers }) => `${id}=${formatAddress(forPeers)}`).join()
  const running = members.map(({ id, forClients, forHttp }) => {
    const places = ['--members', list, '--listen', formatAddress(forClients), '--http', formatAddress(forHttp)]
    const args = [join(folder, id, 'node.mjs'), ...places]
    return new Promise<void>((resolve, reject) => {
      const supervisor = new Supervisor({
        clock: new RealClock(),
        start: (onEnd) => startProcess({ args, onMessage: () => resolve(), onEnd }),
        onEnd: (end) => {
          if (end.kind === 'failed') reject(new Error(`${id} exited: ${end.reason}`))
        },
      })
      onTestFinished(() => supervisor.stop())
    })
  })
  await Promise.all(running)
}

gateRuns().each([[[]], [['--shards=4', '--copies=3']]])(
  'with the flags %j, an order is billed, although its producer may not read the bill',
  async (flags) => {
    const folder = join(temporaryFolder('deployed-worker'), 'blue')
    await init([folder, ...HOSTS, `--worker=${BILLING}`, ...flags], bundleProgram)
    const port = await freePort()
    await runHere(folder, port)
    const operator = join(folder, 'operator')
    const nodes = await connectAdminClient({ port: `${port}`, as: operator })
    await untilDone(() => nodes.ask('/ready'))
    const grants = ['read', 'write'].map((right) => ({ right, prefix: 'orders' }))
    const headers = { 'content-type': 'application/json' }
    const added = await nodes.ask('/users/till', { method: 'PUT', headers, body: JSON.stringify({ grants }) })
    const { token } = (await added.json()) as { readonly token: string } // the route's shape
    const ca = await readFile(join(operator, 'ca.pem'))
    /** Tries the nodes in turn, because each has only some of the keys. */
    const ask = async (words: readonly string[], password: string) => {
      const refusals: unknown[] = []
      for (const at of [0, 1, 2]) {
        const socket = { host: '127.0.0.1', port: port + at, tls: true as const, ca }
        const client = await createClient({ socket, password }).connect()
        const answer = await client.sendCommand([...words]).catch((error: unknown) => void refusals.push(error))
        client.destroy()
        if (answer !== undefined) return answer
      }
      throw new AggregateError(refusals, refusals.join())
    }
    const event = '{"kind":"bought","customer":"ada","price":30}'
    const order = ['*', 'sender', 'till', 'serial', '1', 'event', event] // retries are deduplicated
    for (const partition of [2, 3, 4, 5]) await untilDone(() => ask(['XADD', `orders{${partition}}`, ...order], token))
    await expect(ask(['GET', 'billing{2}:ada'], token)).rejects.toThrow('NOPERM')
    const secret = (await readFile(join(operator, 'token'), 'utf8')).trim()
    for (const partition of [2, 3, 4, 5])
      await untilDone(async () => expect(await ask(['GET', `billing{${partition}}:ada`], secret)).toBe('30'))
  },
  90_000,
)

test('a node without a compiler explains how to deploy a TypeScript worker', {
  tags: 'exhaustive',
  timeout: 60_000,
}, async () => {
  const folder = join(temporaryFolder('deployed-worker'), 'blue')
  await init([folder, '127.0.0.1'], bundleProgram)
  const file = join(folder, 'a/billing.ts')
  await copyFile(BILLING, file)
  const ended = promisify(execFile)(process.execPath, [join(folder, 'a/node.mjs'), '--worker', file])
  const line = `--worker ${file} can't be loaded: no TypeScript compiler is installed here. In the project's folder, "`
  await expect(ended).rejects.toMatchObject({ code: 2, stderr: expect.stringContaining(line) })
})
