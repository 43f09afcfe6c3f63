/** Clients wait at node a of a real cluster, and then the other two nodes die. Later node a dies too. */
// @module-tag exhaustive
import { Redis } from 'ioredis'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { WebSocket } from 'ws'
import { connectClient } from '#key-value-service/client/client.node'
import { WatchUnavailable, watchKeys } from '#key-value-service/client/watch.node'
import { formatAddress } from '#networking/transport'
import { askUntil, NodeProcesses, untilPrinted } from '../../node-processes.ts'

const IDS = ['a', 'b', 'c']
const TIMEOUT_MS = 120_000
const PREFIX = '{jobs}'
const STREAM = `${PREFIX}:stream`
const encoder = new TextEncoder()

/** Sends one command on a new connection. Resolves with the reply or the error as text. */
async function command(nodes: NodeProcesses, name: string, ...args: readonly string[]): Promise<string> {
  const redis = new Redis({ ...nodes.member('a').forClients, retryStrategy: () => null, enableReadyCheck: false })
  redis.on('error', () => {})
  try {
    return String(await redis.call(name, ...args).catch((error: Error) => error.message))
  } finally {
    redis.disconnect()
  }
}

/** Starts one wait of each kind at node a, and resolves when all of them are established. */
async function startWaits(nodes: NodeProcesses) {
  const { forHttp } = nodes.member('a')
  await askUntil(async () => {
    expect(await command(nodes, 'XGROUP', 'CREATE', STREAM, 'g', '$', 'MKSTREAM')).toMatch(/OK|BUSYGROUP/)
  })
  const read = command(nodes, 'XREAD', 'BLOCK', '0', 'STREAMS', STREAM, '$')
  const groupRead = command(nodes, 'XREADGROUP', 'GROUP', 'g', 'ada', 'BLOCK', '0', 'STREAMS', STREAM, '>')
  const messages: string[] = []
  const socket = new WebSocket(`ws://${formatAddress(forHttp)}/watch?prefix=${encodeURIComponent(PREFIX)}`)
  socket.on('message', (message) => messages.push(String(message)))
  const socketEnd = new Promise((resolve) => socket.on('close', () => resolve(messages.at(-1))))
  const watch = watchKeys([forHttp], { prefix: encoder.encode(PREFIX), retryMsMax: 1_000 })
  await watch.next()
  const libraryEnd = (async () => {
    for await (const _ of watch);
  })().catch((error: unknown) => error)
  const kvWatch = nodes.kv('a', 'watch', PREFIX, '--retry-seconds', '1')
  await untilPrinted(kvWatch, 'watching')
  await askUntil(async () => expect(await command(nodes, 'INFO', 'clients')).toContain('blocked_clients:2'))
  const kvLoad = nodes.kv('a', 'load', '--seconds', '3', '--connections', '5')
  await untilPrinted(kvLoad, 'users a second')
  return { read, groupRead, socketEnd, libraryEnd, kvWatch, kvLoad }
}

describe.each([
  ['one shard', []],
  ['four shards', ['--shards', '4']],
])('a node with %s that loses its majority', { timeout: TIMEOUT_MS }, (_, flags) => {
  let nodes: NodeProcesses
  let waits: Awaited<ReturnType<typeof startWaits>>

  beforeAll(async () => {
    nodes = await NodeProcesses.plan(IDS)
    for (const id of IDS) nodes.start(id, flags)
    for (const id of IDS) await nodes.untilOk(id, '/ready')
    waits = await startWaits(nodes)
    await Promise.all([nodes.kill('b'), nodes.kill('c')])
  }, TIMEOUT_MS)
  afterAll(() => nodes.close())

  test('fails Redis commands, HTTP requests and calls of the client library', async () => {
    const { client, close } = connectClient([`http://${formatAddress(nodes.member('a').forHttp)}`])
    const commands = [['GET', 'k'], ['SET', 'k', 'v'], ['DBSIZE'], ['XREAD', 'BLOCK', '0', 'STREAMS', STREAM, '$']]
    const replies = commands.map(([name = '', ...args]) => command(nodes, name, ...args))
    const responses = [
      nodes.fetch('a', '/keys/k', { method: 'PUT', body: 'v' }),
      ...['/keys/k', '/keys', '/backup', '/ready'].map((path) => nodes.fetch('a', path)),
    ]
    await expect(client.set(encoder.encode('k'), encoder.encode('v'))).rejects.toThrow()
    await close()
    for (const reply of replies) expect(await reply).toMatch(/^(NOTDONE|UNCERTAIN|CLUSTERDOWN) /)
    for (const response of responses) expect([503, 504]).toContain((await response).status)
  })

  test('ends XREAD BLOCK 0 with an error', async () => {
    expect(await waits.read).toMatch(/^NOTDONE /)
  })

  test('ends XREADGROUP BLOCK 0 with an error', async () => {
    expect(await waits.groupRead).toMatch(/^(NOTDONE|UNCERTAIN) /)
  })

  test('ends a WebSocket watch with the reason', async () => {
    expect(await waits.socketEnd).toMatch(/"ended":"(cut off|unavailable)"/)
  })

  test('makes watchKeys throw', async () => {
    expect(await waits.libraryEnd).toBeInstanceOf(WatchUnavailable)
  })

  test('makes kv watch exit with the reason', async () => {
    expect(await waits.kvWatch.exitCode).toBe(1)
    expect(waits.kvWatch.output).toMatch(/no node has served the watch for 1 s .*no majority/)
  })

  test('makes kv load exit with the reasons', async () => {
    expect(await waits.kvLoad.exitCode).toBe(1)
    expect(waits.kvLoad.output).toMatch(
      /\d+ s {2}\d+ answered.*failures by reason.*no majority.*users got no response/s,
    )
  })

  test('stays alive, and ends the waits of its clients when it dies too', async () => {
    expect((await nodes.fetch('a', '/health')).status).toBe(200)
    const read = command(nodes, 'XREAD', 'BLOCK', '0', 'STREAMS', STREAM, '$')
    await askUntil(async () => expect(await command(nodes, 'INFO', 'clients')).toContain('blocked_clients:1'))
    await nodes.kill('a')
    expect(await read).toMatch(/closed/)
    const kvWatch = nodes.kv('a', 'watch', PREFIX, '--retry-seconds', '0')
    expect(await kvWatch.exitCode).toBe(1)
    expect(kvWatch.output).toContain('ECONNREFUSED')
  })
})
