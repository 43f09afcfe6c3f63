/** The turns of our minikv's replica, and the timing of a node's requests, with a fake clock, log and network. */
import { Server } from 'node:net'
import { PassThrough } from 'node:stream'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { ClusterNode } from '#minikv/cluster'
import { Log } from '#minikv/log'
import { Link } from '#minikv/peers'
import { encodeRecord } from '#minikv/record'
import { type Input, Replica } from '#minikv/replica'
import { membersOf } from './raft-node.ts'

const INCR = { name: 'INCR', key: 'sold' } as const
const STORAGE = { directory: 'unused', logBytes: 2 ** 30 }
const FROM_B = { from: 'b', term: 1, round: 0 }
const APPEND = { type: 'append', ...FROM_B, previousIndex: 0, previousTerm: 0, commitIndex: 0 } as const
const requestOf = (id: number) => ({ id: `s/${id}`, oldest: 0, commands: [INCR] })
const errorOf = (code: string) => [{ type: 'error', text: expect.stringMatching(`^${code} `) }]

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers().restoreAllMocks())

/** Every log that is opened shares the returned records. */
function fakeLog() {
  const records: unknown[] = []
  const append = vi.fn(async (added: unknown[]) => void records.push(...added))
  vi.spyOn(Log, 'open').mockResolvedValue({
    log: Object({ append, appendedBytes: 0, close: async () => {} }),
    records,
  })
  return { records, append }
}

describe('a replica', () => {
  async function start() {
    const [sent, applied]: [Input[], unknown[]] = [[], []]
    const onStatus = vi.fn()
    const replica = await Replica.start({
      ...{ id: 'a', members: membersOf('abc'), storage: STORAGE, onStatus, onAddresses: () => {} },
      send: (_, input) => sent.push(input),
      onResult: ({ requestId, replies }) => applied.push([requestId, ...replies]),
    })
    return { replica, sent, applied, onStatus }
  }

  test('starts no election if a heartbeat has waited in the mailbox behind the timeout', async () => {
    fakeLog()
    const { replica, sent, onStatus } = await start()
    vi.advanceTimersByTime(800)
    await replica.handle([...sent.splice(0), { ...APPEND, entries: [] }])
    expect(sent).toMatchObject([{ type: 'appendReply' }])
    expect(onStatus).toHaveBeenLastCalledWith({ role: 'follower', term: 1, leader: 'b', members: [...'abc'] })
  })

  test('as leader sends the requests of a turn in one message, and wakes once for each heartbeat until it stops', async () => {
    fakeLog()
    const { replica, sent } = await start()
    vi.advanceTimersByTime(800)
    await replica.handle([])
    await replica.handle([{ type: 'preVote', ...FROM_B, term: 0 }])
    await replica.handle([{ type: 'vote', ...FROM_B }])
    await replica.handle([...'bc'].map((from) => ({ type: 'appendReply', ...FROM_B, from, accepted: true, index: 1 })))
    sent.length = 0
    await replica.handle([1, 2].map((id) => ({ type: 'proposal', request: requestOf(id) })))
    vi.advanceTimersByTime(99)
    expect(sent.splice(0)).toMatchObject(Array(2).fill({ entries: [1, 2].map((id) => ({ request: requestOf(id) })) }))
    vi.advanceTimersByTime(1)
    expect(sent).toEqual([{ type: 'timeout' }])
    await replica.handle([])
    await replica.stop()
    expect(vi.getTimerCount()).toBe(0)
  })

  test('applies nothing of a turn that it could not save', async () => {
    const { append } = fakeLog()
    const { replica, applied } = await start()
    append.mockRejectedValue(new Error('EIO'))
    const turn = replica.handle([{ ...APPEND, entries: [{ term: 1, request: requestOf(1) }], commitIndex: 1 }])
    await expect(turn).rejects.toThrow('EIO')
    expect(applied).toEqual([])
  })

  test('after a restart, saves nothing again, waits for the commit index, and has no overwritten entry', async () => {
    const { records } = fakeLog()
    const entry = { term: 2, request: requestOf(4) }
    const first = await start()
    await first.replica.handle([{ ...APPEND, entries: [1, 2, 3].map((id) => ({ term: 1, request: requestOf(id) })) }])
    await first.replica.handle([{ ...APPEND, term: 2, previousIndex: 1, previousTerm: 1, entries: [entry] }])
    const { replica, sent, applied } = await start()
    expect(applied).toEqual([])
    expect(records.slice(4)).toEqual([
      { type: 'term', term: 2, votedFor: null, members: 'a,b,c' },
      { type: 'entry', index: 2, entry },
    ])
    await replica.handle([{ ...APPEND, term: 2, previousIndex: 2, previousTerm: 2, entries: [], commitIndex: 2 }])
    expect(applied.flat()).toMatchObject(['s/1', { value: 1n }, 's/4', { value: 2n }])
    vi.advanceTimersByTime(800)
    await replica.handle([])
    expect(sent.at(-1)).toMatchObject({ type: 'preVoteRequest', lastIndex: 2, lastTerm: 2 })
  })

  test('skips a retry after 11,000 other requests, a restart and a change of term', async () => {
    fakeLog()
    const entries = Array.from({ length: 11_001 }, (_, id) => ({ term: 1, request: requestOf(id) }))
    await (await start()).replica.handle([{ ...APPEND, entries }])
    const { replica, applied } = await start()
    const retry = [null, requestOf(0)].map((request) => ({ term: 2, request }))
    for (const commitIndex of [11_001, 11_003])
      await replica.handle([
        { ...APPEND, term: 2, previousIndex: 11_001, previousTerm: 1, entries: retry, commitIndex },
      ])
    expect(applied.length).toBe(11_001)
  })
})

describe('a node', () => {
  async function start(ids: string) {
    vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
      queueMicrotask(() => this.emit('listening'))
      return this
    })
    const address = { host: '127.0.0.1', port: 6501 }
    const peers = [...ids].map((id) => ({ id, address }))
    const node = new ClusterNode({ self: { id: 'a', address }, peers, joins: false }, STORAGE)
    void node.run()
    await vi.advanceTimersByTimeAsync(1_000)
    const replies: unknown[] = []
    const submit = (count: number) => {
      for (let each = 0; each < count; each++) void node.execute([INCR]).then((reply) => replies.push(reply))
    }
    return { node, submit, replies }
  }

  /** The test plays the replica. `attempts` has the times at which the node has forwarded a request. */
  async function startFollower(isLinkUp = true) {
    const startReplica = vi.spyOn(Replica, 'start').mockReturnValue(new Promise(() => {}))
    const started = await start('abc')
    const [attempts, startMs]: [number[], number] = [[], performance.now()]
    const send = vi.spyOn(Link.prototype, 'send').mockImplementation(() => {
      attempts.push(performance.now() - startMs)
      return isLinkUp
    })
    function follow(leader: string, term = 7) {
      const context = startReplica.mock.lastCall?.[0]
      context?.onAddresses(membersOf('abc'), [])
      context?.onStatus({ role: 'follower', term, leader, members: [...'abc'] })
    }
    return { ...started, attempts, follow, send }
  }

  test('stops reading from a peer while its mailbox is full, and loses no message', async () => {
    const [batches, peer]: [number[], PassThrough] = [[], new PassThrough()]
    const handle = async (inputs: Input[]) => void batches.push(inputs.length)
    vi.spyOn(Replica, 'start').mockReturnValue(new Promise((started) => setTimeout(started, 1_100, Object({ handle }))))
    await start('abc')
    Object(vi.mocked(Server.prototype.listen).mock.contexts[0]).emit('connection', peer)
    const record = encodeRecord({ type: 'vote', ...FROM_B, to: 'a', replyTo: membersOf('b')[0] })
    for (const count of [1_025, 1]) {
      peer.write(Buffer.concat(Array(count).fill(record)))
      await vi.advanceTimersByTimeAsync(1)
    }
    expect(peer.readableLength).toBe(record.length)
    await vi.advanceTimersByTimeAsync(100)
    expect([batches[0], batches.reduce((sum, count) => sum + count)]).toEqual([1_024, 1_026])
  })

  test('reports no term while it starts', async () => {
    const { node, follow } = await startFollower()
    expect(node.info).toBe('role:starting\r\n')
    follow('b')
    expect(node.info).toBe('role:follower\r\nterm:7\r\nmembers:a,b,c\r\n')
  })

  test.each([
    [0, [0, 100, 300, 700, 1_100, 1_500, 1_900, 2_300, 2_700, 3_100, 3_500, 3_900]],
    [0.5, [0, 150, 450, 1_050, 1_650, 2_250, 2_850, 3_450]],
  ])('with a jitter of %d doubles its wait up to a limit, and gives up after 4 s', async (random, times) => {
    const { submit, replies, attempts, follow } = await startFollower(false)
    vi.spyOn(Math, 'random').mockReturnValue(random)
    follow('b')
    submit(1)
    await vi.advanceTimersByTimeAsync(3_999)
    expect(replies).toEqual([])
    await vi.advanceTimersByTimeAsync(1)
    expect([attempts, replies]).toEqual([times, [errorOf('NOTDONE')]])
  })

  test('sends a slow request again only after a connection has closed, or in a new term', async () => {
    const { submit, replies, follow, send } = await startFollower()
    follow('b')
    submit(1)
    const counts: number[] = []
    for (const change of [() => {}, () => Object(send.mock.contexts[0]).losses++, () => follow('b', 8), () => {}]) {
      change()
      await vi.advanceTimersByTimeAsync(1_000)
      counts.push(send.mock.calls.length)
    }
    expect([counts, replies]).toEqual([[1, 2, 3, 3], [errorOf('UNCERTAIN')]])
  })

  test('does not say of a read that times out that it was not committed', async () => {
    const { node, follow } = await startFollower()
    follow('b')
    const replies = node.execute([{ name: 'GET', key: 'sold' }])
    await vi.advanceTimersByTimeAsync(4_000)
    expect(await replies).toEqual([{ type: 'error', text: 'UNCERTAIN no result within 4000 ms' }])
  })

  test('as leader logs a request once, however long its disk takes', async () => {
    const { append, records } = fakeLog()
    const { submit, replies } = await start('a')
    append.mockImplementation(
      (added) => new Promise((resolve) => setTimeout(() => resolve(void records.push(...added)), 1_000)),
    )
    submit(1)
    await vi.advanceTimersByTimeAsync(4_000)
    expect([replies, JSON.stringify(records).match(/INCR/g)]).toEqual([[[{ type: 'integer', value: 1n }]], ['INCR']])
  })

  test('without a leader keeps trying, and forwards to one that appears after 3 s', async () => {
    const { submit, replies, attempts, follow } = await startFollower()
    submit(1)
    await vi.advanceTimersByTimeAsync(3_000)
    follow('c')
    await vi.advanceTimersByTimeAsync(1_000)
    expect([attempts.length > 0, replies]).toEqual([true, [errorOf('UNCERTAIN')]])
  })

  test('as leader executes 500 commands at once, never one that it has shed, and then has room again', async () => {
    vi.spyOn(Math, 'random').mockReturnValue(0.5) // a heartbeat at the end of the start would delay the next turn
    fakeLog()
    const { submit, replies } = await start('a')
    for (const value of [500n, 1_000n]) {
      submit(501)
      await vi.advanceTimersByTimeAsync(0)
      expect([replies.length, replies[0], replies.at(-1)]).toMatchObject([501, errorOf('NOTDONE'), [{ value }]])
      expect(vi.getTimerCount(), 'only the heartbeat is pending').toBe(1)
      replies.length = 0
    }
  })

  test('as leader answers in time although its disk hangs', async () => {
    const { append } = fakeLog()
    const { node } = await start('a')
    append.mockReturnValue(new Promise(() => {}))
    const onReply = vi.fn()
    void node.execute([INCR]).then(onReply)
    await vi.advanceTimersByTimeAsync(4_000)
    expect(onReply).toHaveBeenCalledWith(errorOf('UNCERTAIN'))
  })
})
