/** Tests a CA rotation under load, with real processes and TLS. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readCredentials } from '#key-value-service/client/credentials.node'
import { RealClock } from '#message-passing/clock.node'
import { connectAdminClient } from '#operations/admin/endpoint.node'
import { init } from '#operations/deployment/init.node'
import { Supervisor } from '#operations/local-cluster/supervisor'
import { startProcess } from '#operations/local-cluster/supervisor-process.node'
import { renew } from '#operations/rollout/renew.node'
import { nameOf, parseCertificates } from '#production/tls/certificate-files.node'
import { bundleProgram } from '../../../harness/bundled-node.ts'
import { temporaryFolder } from '../../../harness/temporary-folder.ts'
import { notOnWindows } from '../../../harness/windows.ts'
import { freePort } from '../../cluster-command.ts'
import { SteadyClients } from '../../steady-clients.ts'

const HOSTS = ['127.0.0.2', '127.0.0.3', '127.0.0.4']

/** Runs a node of the folder, and restarts it whenever it exits, as systemd does. Resolves when it serves clients. */
function run(folder: string, id: string): Promise<Supervisor> {
  return new Promise((resolve, reject) => {
    const supervisor = new Supervisor({
      clock: new RealClock(),
      start: (onEnd) => {
        const onMessage = () => resolve(supervisor)
        return startProcess({ args: [join(folder, id, 'node.mjs')], onMessage, onEnd })
      },
      onEnd: (end) => {
        if (end.kind === 'failed') reject(new Error(`${id} exited: ${end.reason}`))
      },
    })
    onTestFinished(() => supervisor.stop())
  })
}

test('a CA rotation reaches all nodes, and no client gets an error or a wrong response', async (context) => {
  notOnWindows(context, 'has only one loopback address')
  vi.spyOn(console, 'log').mockReturnValue()
  onTestFinished(() => void vi.restoreAllMocks())
  const folder = join(temporaryFolder('renew'), 'blue')
  await init([folder, ...HOSTS, `--port=${await freePort()}`], bundleProgram)
  await Promise.all(['a', 'b', 'c'].map((id) => run(folder, id)))
  const operator = join(folder, 'operator')
  const cluster = await connectAdminClient({ as: operator })
  const { pass } = await readCredentials(operator)
  const servers = (await cluster.all()).map(({ forHttp }) => `https://${forHttp.host}:${forHttp.port}`)

  const clients = new SteadyClients(servers, pass, { pauseMs: 30 })
  const before = readFileSync(join(operator, 'ca.pem'), 'utf8')
  for (const step of [1, 2, 3]) {
    const answersBefore = clients.answers
    await renew(folder, { authority: 'new' })
    expect(clients.answers, `the clients ran during step ${step}`).toBeGreaterThan(answersBefore)
    const trusted = parseCertificates(readFileSync(join(operator, 'ca.pem'), 'utf8')).map(nameOf)
    const trust = { trusts: trusted, shows: step === 1 ? trusted[0] : trusted.at(-1) }
    const current = await connectAdminClient({ as: operator })
    for (const node of await current.all())
      expect(await current.statusOf(node), `step ${step} has reached ${node.id}`).toMatchObject({ trust })
    clients.useCredentials((await readCredentials(operator)).pass) // as the operator is instructed to
  }
  const after = readFileSync(join(operator, 'ca.pem'), 'utf8')
  expect(after).not.toContain(before)
  expect(readFileSync(join(folder, 'authority', 'ca.pem'), 'utf8'), 'the new CA signs from now on').toBe(after)
  await expect.poll(() => clients.answers, { timeout: 60_000 }).toBeGreaterThan(200)
  await clients.verify()
}, 180_000)
