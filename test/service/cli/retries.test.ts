/** How long operator commands retry, and what they say about the outcome. */
import { beforeEach, describe, expect, test, vi } from 'vitest'
import { TOO_OLD } from '#key-value-service/peers/messages'
import { AdminClient } from '#operations/admin/admin-client.node'
import { ClusterRequests } from '#operations/admin/cluster-requests.node'
import { membersAt } from '#operations/local-cluster/options'
import { removeMember } from '#operations/membership/remove-member.node'
import { manageUsers } from '#operations/users/command.node'
import { inTurn, type Script, ScriptedNodes, type ScriptedResponse } from './scripted-nodes.ts'

beforeEach(() => {
  for (const stream of ['log', 'error'] as const) vi.spyOn(console, stream).mockReturnValue()
  vi.spyOn(process.stderr, 'write').mockReturnValue(true) // progress
  return () => vi.restoreAllMocks()
})

describe('a request of backup or restore', () => {
  test.each([
    [503, 14],
    [504, 14],
    [400, 0],
    [401, 0],
    [0, 0],
  ])('that always gets the status %i fails after %i s', async (status, seconds) => {
    const nodes = new ScriptedNodes(() => status)
    const [text, took] = await nodes.finish(new ClusterRequests(nodes.client, nodes.clock).get('/keys'))
    expect([text === 'ok', took]).toEqual([false, seconds])
  })

  test('gets past a node that is down and a node that is cut off', async () => {
    const nodes = new ScriptedNodes((request) => ({ a: 0, b: 503 })[request.charAt(0)] ?? 200)
    expect(await nodes.finish(new ClusterRequests(nodes.client, nodes.clock).get('/keys'))).toEqual(['ok', 0])
  })

  test.each([
    ['listed', 10],
    ['local', 20], // finding the members takes another timeout
  ])('waits only once for the first %s node if that node is frozen', async (kind, seconds) => {
    const nodes = new ScriptedNodes(() => 200)
    const members = membersAt(6_380, [...'abc'])
    const fetch = (url: string, { signal }: RequestInit) =>
      new Promise<Response>((resolve, reject) => {
        if (Number(new URL(url).port) === members[0]?.forHttp.port) signal?.addEventListener('abort', reject)
        else resolve({ ok: true, json: async () => ({ members }) } as Response) // all that the client uses
      })
    const credentials = { pass: { headers: {}, fetch }, nodes: kind === 'listed' ? members : [] }
    const cluster = new ClusterRequests(new AdminClient(6_380, undefined, credentials, nodes.clock), nodes.clock)
    const writeAll = async () => {
      for (let count = 0; count < 5; count++) await cluster.post('/transactions', {})
    }
    expect(await nodes.finish(writeAll())).toEqual(['ok', seconds])
  })

  test('returns to a node that was down once the node that replaced it fails', async () => {
    const responses = [0, 200, 200, 503, 200]
    const nodes = new ScriptedNodes(() => responses.shift() ?? 0)
    for (let count = 0; count < 4; count++) await nodes.finish(nodes.client.ask('/ready'))
    expect(nodes.requests.map((request) => request.charAt(0)).join('')).toBe('abbba')
  })

  test('is also retried if it is a write', async () => {
    const nodes = new ScriptedNodes(inTurn('POST', [503, 504, 200]))
    expect(await nodes.finish(new ClusterRequests(nodes.client, nodes.clock).post('/restore', {}))).toEqual(['ok', 0])
  })

  test('fails if its response stalls for 30 s', async () => {
    const nodes = new ScriptedNodes(() => 200)
    const chunks = new ClusterRequests(nodes.client, nodes.clock).chunks(new Response(new ReadableStream()))
    expect(await nodes.finish(chunks.next())).toEqual([expect.stringContaining('stopped sending'), 30])
  })
})

describe('remove-node', () => {
  const moving = (detail: string, blocked = false) => [202, { detail, blocked }] as const
  const NO_MEMBER = [503, { detail: 'c is no member: the members are a, b' }] as const

  function remove(script: Script, latencyMs = 0) {
    const nodes = new ScriptedNodes(script, latencyMs)
    return nodes.finish(removeMember(new ClusterRequests(nodes.client, nodes.clock), 'c'))
  }

  test.each<[ScriptedResponse[], string, number]>([
    [[503, moving('2 shards'), 204], 'c was removed from the cluster', 1],
    [[400], 'c was not removed: ', 0],
    [[NO_MEMBER], 'c was not removed: ', 0],
    [[503], 'c was not removed: ', 13],
    [[504, 503], 'cannot tell whether c was removed: ', 13],
    [[0, 0, 0, 503], 'cannot tell whether c was removed: ', 13],
    [[moving('2 shards'), 503], 'cannot tell whether c was removed: ', 13],
    [[moving('b is down', true)], 'c is still a member: b is down', 13],
  ])('reports the responses %j as "%s" after %i s', async (responses, text, seconds) => {
    expect(await remove(inTurn('DELETE', responses))).toEqual([expect.stringContaining(text), seconds])
  })

  test('succeeds if an earlier run has removed the node', async () => {
    expect(await remove(inTurn('DELETE', [NO_MEMBER], [200, { retired: ['c'] }]))).toEqual(['c was removed earlier', 0])
  })

  test('gives up ten minutes after the last shard has moved', async () => {
    const [text, seconds] = await remove((_, nowMs) => moving(nowMs < 300_000 ? '2 shards' : '1 shards'), 9_500)
    expect([text, Math.floor(seconds / 60)]).toEqual([expect.stringContaining('c is still a member: 1 shards'), 15])
  })
})

describe('user', () => {
  const UNCHANGED = /\. Nothing was changed$/

  test.each<[string, string, ScriptedResponse[], RegExp, number]>([
    ['add', 'PUT', [412], UNCHANGED, 0],
    ['add', 'PUT', [503], UNCHANGED, 10],
    ['add', 'PUT', [504, 503], /ada may have been added, .* remove ada and add it again$/, 10],
    ['add', 'PUT', [0, 412], /ada may have been added/, 0],
    ['change', 'POST', [0], /may have changed in some or all shards/, 10],
    ['remove', 'DELETE', [404], UNCHANGED, 0],
    ['remove', 'DELETE', [504, 404], /^ok$/, 0],
    ['remove', 'DELETE', [504, 503], /may have been removed/, 10],
    ['remove', 'DELETE', [503, 503, 503, 504, 204], /^ok$/, 0],
  ])('%s reports the %s responses %j as %s', async (action, method, responses, text, seconds) => {
    const nodes = new ScriptedNodes(inTurn(method, responses, [200, { version: '0.18.0' }]))
    expect(await nodes.finish(manageUsers(nodes.client, `${action} ada`, {}))).toEqual([
      expect.stringMatching(text),
      seconds,
    ])
  })

  test.each<[string, ScriptedResponse[]]>([
    ['a', [[200, { id: 'a' }]]],
    ['b', [[200, { id: 'a', version: '0.18.0' }], 503, [200, { id: 'b', version: '0.17.1' }]]],
  ])('add sends no user to %s, which runs an unsupported release', async (id, responses) => {
    const nodes = new ScriptedNodes(inTurn('GET', responses))
    expect(await nodes.finish(manageUsers(nodes.client, 'add ada', {}))).toEqual([
      `${id} ${TOO_OLD}. Nothing was changed`,
      0,
    ])
    expect(nodes.requests.filter((request) => !request.includes('GET'))).toEqual([])
  })

  test.each(['add', 'change', 'remove'])('%s sends no change to nodes that fail a probe', async (action) => {
    const nodes = new ScriptedNodes(() => 0)
    expect(await nodes.finish(manageUsers(nodes.client, `${action} ada`, {}))).toEqual([
      expect.stringMatching(UNCHANGED),
      0,
    ])
    expect(nodes.requests.filter((request) => !request.includes('GET'))).toEqual([])
  })
})
