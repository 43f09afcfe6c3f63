/** What the checks of stages 3 and 4 do with a server. */
import type { Client } from '#minikv-checks/harness/client.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { type Command, errorCode, isSuccess, showCommand, showReply } from '#minikv-checks/harness/reply'
import { type Crash, crash } from '#minikv-checks/single/disk-faults.node'
import { Expectations } from '#minikv-checks/single/prompt.node'

const RETRIES_MAX = 20
const RETRY_MS = 100

/** Starts the server, and returns a connection once the server has recovered its data. */
export async function startServer(lab: Lab, args?: readonly string[]): Promise<Client> {
  await lab.program().start(args)
  await lab.listening()
  const probe = lab.connect(undefined, { isQuiet: true })
  await read(lab, probe, 'ready')
  probe.close()
  return lab.connect()
}

/** Fails unless a GET succeeds within two seconds. A server may turn it away while it recovers. */
async function read(lab: Lab, client: Client, key: string): Promise<void> {
  let reply = await client.send('GET', key)
  for (let retries = 0; retries < RETRIES_MAX && errorCode(reply) === 'NOTDONE'; retries++) {
    await lab.sleep(RETRY_MS)
    reply = await client.send('GET', key)
  }
  if (!isSuccess(reply))
    lab.fail('the server answers commands', `${showCommand(['GET', key])} returned ${showReply(reply)}.`)
}

/** Crashes and restarts the server, reads the keys, and fails unless the whole history is linearizable. */
export async function verifyAfter(lab: Lab, how: Crash, keys: readonly string[], promise: string): Promise<void> {
  crash(lab, how)
  await lab.program().start()
  await lab.listening()
  const client = lab.connect()
  for (const key of keys) await read(lab, client, key)
  lab.requireLinearizable(promise)
}

/** Sends commands one at a time, and fails at the first wrong reply. */
export async function expectEach(
  lab: Lab,
  client: Client,
  promise: string,
  list: readonly Command[],
  expected: Expectations = new Expectations(),
): Promise<void> {
  for (const command of list) lab.expect(promise, command, await client.send(...command), expected.next(command))
}

/** Fails at the first wrong one of the replies to commands that were sent together. */
export async function expectAll(
  lab: Lab,
  promise: string,
  list: readonly Command[],
  replies: readonly Promise<string>[],
  expected: Expectations = new Expectations(),
): Promise<void> {
  for (const [index, command] of list.entries())
    lab.expect(promise, command, (await replies[index]) ?? '', expected.next(command))
}
