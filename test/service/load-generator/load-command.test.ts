/** `kv load` on a virtual clock, with scripted connections. */
import { expect, onTestFinished, test, vi } from 'vitest'
import { sleep } from '#message-passing/clock'
import { RealClock } from '#message-passing/clock.node'
import { VirtualClock } from '#message-passing/virtual-clock'
import { AdminClient, AdminRequestError } from '#operations/admin/admin-client.node'
import { load } from '#operations/load/command.node'
import { VirtualUser } from '#operations/load/virtual-user.node'
import * as awakeTime from '#sim/awake-time.node'
import { captureOutput } from '../deployment/cluster-folders.ts'
import { useFixedSeeds } from '../fixed-seeds.ts'

async function run(args: readonly string[], isClusterDead = false, pauseMs = 0) {
  const [clock, output] = [new VirtualClock(), captureOutput()]
  onTestFinished(() => void vi.restoreAllMocks())
  useFixedSeeds()
  // The process pauses after its first second.
  const pausedMs = () => (clock.now() >= 1_000 ? pauseMs : 0)
  vi.spyOn(awakeTime, 'pausedMs').mockImplementation(pausedMs)
  vi.spyOn(RealClock.prototype, 'now').mockImplementation(() => clock.now() + pausedMs())
  vi.spyOn(RealClock.prototype, 'schedule').mockImplementation((delayMs, wake) => clock.schedule(delayMs, wake))
  vi.spyOn(AdminClient.prototype, 'ask').mockResolvedValue(new Response())
  vi.spyOn(AdminClient.prototype, 'all').mockResolvedValue([{ id: 'a', forHttp: { host: '127.0.0.1', port: 0 } }])
  const send = vi.spyOn(VirtualUser.prototype, 'send').mockImplementation(async (_, timeoutMs = 10_000) => {
    if (!isClusterDead) return
    await sleep(clock, timeoutMs)
    throw new Error('timed out')
  })
  const ended = load(args)
    .catch((error: unknown) => error)
    .then((error) => ({ error, endedMs: clock.now() }))
  await clock.advance(30_000)
  return { ...(await ended), output: output.join('\n'), sent: send.mock.calls }
}

test('by default, 200 users arrive per second for ten seconds, and each connection’s key is deleted at the end', async () => {
  const { error, output, sent, endedMs } = await run(['--connections', '2'])
  const commands = sent.map(([[command, key]]) => `${command} ${key}`)
  expect(commands.splice(-2)).toEqual(['DEL quorum:load:0', 'DEL quorum:load:1'])
  expect(new Set(commands)).toEqual(new Set(['SET quorum:load:0', 'SET quorum:load:1']))
  expect([error, Math.round(endedMs / 1_000), Math.round(commands.length / 1_000)]).toEqual([undefined, 10, 2])
  expect(output).toMatch(/^200 users a second for 10 s.* 9 s {2}\d+ answered.*from user arrival/s)
  expect(output).not.toContain('warning')
})

test('against a dead cluster, the command fails with the reasons, at most 12 seconds after the test', async () => {
  const { error, output, sent, endedMs } = await run(['--rate', '50', '--seconds', '1', '--connections', '1'], true)
  expect(error).toBeInstanceOf(AdminRequestError)
  expect([sent[0]?.[1], sent.at(-1)?.[1], Math.round(endedMs)]).toEqual([10_000, 2_000, 13_000])
  expect(output).toMatch(/^50 users a second for 1 s.*failures by reason.* 2 {2}timed out/s)
})

test('the report says how much of a pause of the machine its latencies leave out', async () => {
  const { error, output } = await run(['--rate', '5', '--seconds', '2'], false, 7_000)
  expect(error).toBeUndefined()
  expect(output).toContain('warning: this machine or this command paused, and the latencies leave out 7 s')
})
