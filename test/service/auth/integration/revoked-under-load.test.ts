/** Removes a user under load on three nodes with four shards, and checks the responses to that user's clients. */
// @module-tag exhaustive
import { createClient } from 'redis'
import { expect, onTestFinished, test } from 'vitest'
import { ProtectedCluster } from '../protected-cluster.ts'

const NODES = 3

/** A client's operation, its start time, and whether it was acknowledged. */
interface Operation {
  readonly what: string
  readonly beganMs: number
  readonly isConfirmed: boolean
}

/** The operations of all of a user's clients. */
class History {
  readonly all: Operation[] = []
  #grow = () => {}
  /** Resolves when 1,000 operations are recorded. */
  readonly isLong = new Promise<void>((resolve) => {
    this.#grow = resolve
  })

  add(record: Operation): void {
    this.all.push(record)
    if (this.all.length === 1_000) this.#grow()
  }
}

/** Repeats an operation until `shouldContinue` returns false or authentication fails. */
async function repeat(
  record: History,
  what: string,
  shouldContinue: () => boolean,
  act: (turn: number) => Promise<unknown>,
) {
  for (let turn = 1; shouldContinue(); turn++) {
    const beganMs = performance.now()
    try {
      await act(turn)
      record.add({ what, beganMs, isConfirmed: true })
    } catch (error) {
      record.add({ what, beganMs, isConfirmed: false })
      if (!/NOAUTH|401/.test(String(error))) throw error
      return
    }
  }
}

async function clientOf(cluster: ProtectedCluster, node: number, username: string, password: string) {
  const client = createClient({ username, password, socket: { host: '127.0.0.1', port: cluster.port + node } })
  client.on('error', () => {})
  await client.connect()
  onTestFinished(() => client.destroy())
  return client
}

/** Reads and writes keys of all shards at every node, over both protocols. Resolves when all clients have stopped. */
async function workAs(
  name: string,
  token: string,
  cluster: ProtectedCluster,
  record: History,
  shouldContinue = () => true,
) {
  const workers = Array.from({ length: NODES }, async (_, node) => {
    const client = await clientOf(cluster, node, name, token)
    const key = (kind: string, turn: number) => `${name}:${kind}:${node}:${turn % 8}`
    const byHttp = async (turn: number, init: RequestInit) => {
      const { status } = await cluster.ask(node, `/keys/${key('http', turn)}`, init, token)
      if (status >= 300) throw new Error(String(status))
    }
    await Promise.all([
      repeat(record, `SET at ${node}`, shouldContinue, (turn) => client.set(key('set', turn), turn)),
      repeat(record, `GET at ${node}`, shouldContinue, (turn) => client.get(key('set', turn))),
      repeat(record, `INCR at ${node}`, shouldContinue, (turn) => client.incr(key('count', turn))),
      repeat(record, `PUT at ${node}`, shouldContinue, (turn) => byHttp(turn, { method: 'PUT', body: String(turn) })),
    ])
  })
  await Promise.all(workers)
}

async function valuesOf(cluster: ProtectedCluster, prefix: string): Promise<unknown> {
  return (await (await cluster.ask(1, `/keys?prefix=${prefix}&limit=1000`)).json()).keys
}

test('once a user’s removal is acknowledged, no node executes that user’s requests', async () => {
  const cluster = await ProtectedCluster.start(NODES, ['--shards', '4'])
  const [ada, eve] = [await cluster.add('ada', 'ada:'), await cluster.add('eve', 'eve:')]
  const [ofAda, ofEve] = [new History(), new History()]
  let isOver = false
  const adaEnds = workAs('ada', ada, cluster, ofAda)
  const eveEnds = workAs('eve', eve, cluster, ofEve, () => !isOver)
  await ofAda.isLong
  await cluster.add('bob', 'bob:') // existing users must be unaffected

  const { status } = await cluster.ask(2, '/users/ada', { method: 'DELETE' })
  const confirmedMs = performance.now()
  expect(status).toBe(204)
  const left = await valuesOf(cluster, 'ada:')
  await adaEnds
  isOver = true
  await eveEnds

  expect(await valuesOf(cluster, 'ada:'), 'no write takes effect after the confirmation').toEqual(left)
  const late = ofAda.all.filter(({ beganMs, isConfirmed }) => isConfirmed && beganMs >= confirmedMs)
  expect(late, 'no request that began after the confirmation succeeds').toEqual([])
  expect(ofAda.all.filter(({ isConfirmed }) => !isConfirmed).length, 'each of ada’s clients was rejected').toBe(
    4 * NODES,
  )
  expect(
    ofEve.all.filter(({ isConfirmed }) => !isConfirmed),
    'another user gets no error',
  ).toEqual([])
}, 90_000)
