/** Step 4b: a client that doesn't read its replies. */
import { type Check, simulated } from '#minikv-checks/harness/check'
import type { Client } from '#minikv-checks/harness/client.node'
import type { Lab } from '#minikv-checks/harness/lab.node'
import { NIL } from '#minikv-checks/harness/model'
import type { Command } from '#minikv-checks/harness/reply'
import { commands, Expectations } from '#minikv-checks/single/prompt.node'
import { expectAll, expectEach, startServer } from '#minikv-checks/single/server.node'

const VALUE_BYTES = 2 ** 18
const PROMISED_MIB = 64
/** Most servers stop reading long before the promised limit, so the checks try less first. */
const UNREAD_MIB: readonly number[] = [3, PROMISED_MIB]
const LONG_KEY = 'k'.repeat(2 ** 16)
/** A little more than 1 MiB of commands. Their replies are short, unless the long key has a value. */
const PADDING: readonly Command[] = Array.from({ length: 17 }, () => ['GET', LONG_KEY])
const UNDELAYED = 'a client that does not read delays nobody else'

interface Stalled {
  readonly slow: Client
  readonly other: Client
  readonly expected: Expectations
  readonly sent: readonly Command[]
  readonly replies: readonly Promise<string>[]
}

/** Gives the keys large values. Then lets a client send commands without reading, until the server stops executing them. */
async function stall(lab: Lab, keys: readonly string[] = ['big'], amounts = UNREAD_MIB): Promise<Stalled> {
  const expected = new Expectations()
  const writes = keys.map((key): Command => ['SET', key, 'x'.repeat(VALUE_BYTES)])
  await expectEach(lab, await startServer(lab), UNDELAYED, writes, expected)
  const other = lab.connect(undefined, { name: 'another client', timeoutMs: 1_000 })
  const slow = lab.connect(undefined, { isQuiet: true, isUnrecorded: true, timeoutMs: 60_000 })
  slow.socket.pause()
  const sent: Command[] = []
  const replies: Promise<string>[] = []
  const send = async (list: readonly Command[], note: string) => {
    lab.note(note)
    sent.push(...list)
    replies.push(...list.map((command) => slow.send(...command)))
    await lab.sleep(2_000)
  }
  for (const mebibytes of amounts) {
    const [reads, marker] = [(mebibytes * 2 ** 20) / VALUE_BYTES, `marker${mebibytes}`]
    await send(
      Array.from({ length: reads }, () => ['GET', 'big']),
      `a client sends ${reads} × GET big, and reads none of the ${mebibytes} MiB`,
    )
    await send([...PADDING, ['SET', marker, '1']], `it sends 1 MiB of other commands, and then SET ${marker} 1`)
    await expectEach(lab, other, UNDELAYED, commands('INCR n'), expected)
    const reply = await other.send('GET', marker)
    if (reply === NIL) return { slow, other, expected, sent, replies }
    lab.expect(UNDELAYED, ['GET', marker], reply, '"1"')
  }
  const seen =
    'The server executed a SET from a client that had 64 MiB of replies unread. Such a client can fill its memory.'
  return lab.fail('the server stops reading from a client that does not read', seen)
}

/** The checks of step 4b. */
export const SLOW_CLIENT_CHECKS: readonly Check[] = [
  simulated({
    name: 'a client that does not read is paused, and later gets every reply',
    isExhaustive: true,
    run: async (lab) => {
      const { slow, expected, sent, replies } = await stall(lab)
      lab.note('the slow client starts to read')
      slow.socket.resume()
      const promise = 'a client that reads again gets every reply, in order'
      await expectAll(lab, promise, sent, replies, expected)
      await expectEach(lab, slow, promise, commands('INCR n'), expected)
    },
  }),
  simulated({
    name: 'a client is also paused if all of its replies are large',
    isExhaustive: true,
    run: async (lab) => void (await stall(lab, ['big', LONG_KEY], [PROMISED_MIB])),
  }),
  simulated({
    name: 'the server carries on when a paused client disconnects',
    isExhaustive: true,
    run: async (lab) => {
      const { slow, other, expected } = await stall(lab)
      lab.note('the slow client resets its connection')
      slow.socket.resetAndDestroy()
      await lab.sleep(1_000)
      await expectEach(lab, other, UNDELAYED, commands('INCR n'), expected)
    },
  }),
]
