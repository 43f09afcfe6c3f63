/** Tests trace export from node processes to a collector over HTTP. */
import { once } from 'node:events'
import { mkdtemp, rm } from 'node:fs/promises'
import { createServer, type RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { connectClient } from '#key-value-service/client/client.node'
import { Channel } from '#message-passing/channel'
import type { ExplainedRequest } from '#observability/slow-log/slow-requests'
import { otlpHttpExporter } from '#observability/tracing/otlp-exporter.node'
import { notOnWindows } from '../../../harness/windows.ts'
import { ClusterCommand, freePort } from '../../cluster-command.ts'
import { partialSuccessBody, type ReceivedSpan, spansIn } from '../otlp-collector.ts'

const KEY = new Uint8Array([107])
const [TRACE, CALLER] = ['4bf92f3577b34da6a3ce929d0e0e4736', '00f067aa0ba902b7']

/** Starts an HTTP server that acts as the collector, and returns its URL. */
async function collector(answer: RequestListener): Promise<URL> {
  const server = createServer(answer).listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => {
    server.closeAllConnections()
    server.close()
  })
  return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`) // a TCP server's address is an object
}

/** Of four shards, this one holds the key. */
const SHARD = 1

test('the trace of a slow put spans three processes', { tags: 'exhaustive', timeout: 60_000 }, async (context) => {
  notOnWindows(context, 'has no signal that pauses a process')
  const received = new Channel<readonly ReceivedSpan[]>(1_000)
  const url = await collector(async (request, response) => {
    expect(`${request.method} ${request.url} ${request.headers['content-type']}`).toBe(
      'POST /v1/traces application/x-protobuf',
    )
    received.trySend(spansIn(await buffer(request)))
    response.end()
  })
  const [directory, port] = [await mkdtemp(join(tmpdir(), 'quorum-traces-')), await freePort()]
  const command = new ClusterCommand(directory, port, ['--traces', url.href, '--shards', '4'])
  try {
    await command.says('redis-cli')
    const leader = `http://127.0.0.1:${port + 2_000 + 'abc'.indexOf(command.leader)}`
    const followers = [...command.pids].filter(([id]) => id !== command.leader).map(([, pid]) => pid)
    const { client, close } = connectClient([leader])
    onTestFinished(close)
    await client.delete(KEY) // opens the session
    for (const pid of followers) process.kill(pid, 'SIGSTOP')
    const put = client.set(KEY, KEY, { headers: { traceparent: `00-${TRACE}-${CALLER}-00` } })
    await fetch(`${leader}/dashboard/cluster`) // waits for the two paused nodes, then times out
    for (const pid of followers) process.kill(pid, 'SIGCONT')
    expect(await put).toBeGreaterThan(0)

    const earlier: ReceivedSpan[] = []
    let ofPut: readonly ReceivedSpan[] = []
    for await (const spans of received) {
      ofPut = spans.filter(({ traceId }) => traceId === TRACE)
      if (ofPut.length > 0) break
      earlier.push(...spans)
    }
    const nodes = new Set(ofPut.map(({ attributes }) => attributes['service.instance.id']))
    expect([...nodes].sort()).toEqual(['a', 'b', 'c'])
    const lines = (await (await fetch(`${leader}/log`)).text()).trimEnd().split('\n')
    const found = lines.map((line) => JSON.parse(line)).find(({ trace_id }) => trace_id === TRACE)
    const request = ofPut.find(({ spanId }) => spanId === found.span_id)
    expect(found).toMatchObject({ command: 'transaction', outcome: 'done' })
    expect(request).toMatchObject({ name: 'transaction', kind: 'SPAN_KIND_SERVER', parentSpanId: CALLER })
    const { index } = found
    expect([found.shard, index]).toEqual([SHARD, expect.any(Number)])
    const requestOf = (span: ReceivedSpan): ReceivedSpan => {
      const parent = ofPut.find(({ spanId }) => spanId === span.parentSpanId)
      return parent === undefined ? span : requestOf(parent)
    }
    const spans = ofPut.filter((span) => requestOf(span) === request) // excludes client retries
    const entries = spans.map(({ attributes }) => [attributes['quorum.shard'], attributes['quorum.index']])
    expect(entries, 'each span identifies the log entry').toEqual(spans.map(() => [`${SHARD}`, `${index}`]))
    const slow: ExplainedRequest[] = await (await fetch(`${leader}/slow`)).json()
    expect(slow.map((each) => [each.command, each.shard, each.index])).toContainEqual(['transaction', SHARD, index])

    const elections = earlier.filter(({ name }) => name === 'election')
    expect(elections.map(({ attributes }) => attributes['quorum.shard'])).toContain(`${SHARD}`)
    expect(await (await fetch(`${leader}/metrics`)).text()).toContain('\nquorum_telemetry_dropped_total 0\n')
  } finally {
    await command.kill()
    await rm(directory, { recursive: true })
  }
})

test('traces are retried after a refused connection or a timeout', async () => {
  const url = await collector((request) => request.resume())
  expect(await otlpHttpExporter({ url, timeoutMs: 50 })([new Uint8Array(3)])).toMatchObject({ kind: 'not now' })
  const free = new URL(`http://127.0.0.1:${await freePort(1)}`)
  expect(await otlpHttpExporter({ url: free })([new Uint8Array(3)])).toMatchObject({
    kind: 'not now',
    reason: expect.stringContaining('ECONNREFUSED'),
  })
})

test.each([
  [
    'rejected spans',
    partialSuccessBody({ rejectedSpans: 5, errorMessage: 'old' }),
    { rejectedSpans: 5, errorMessage: 'old' },
  ],
  ['a count without a message', partialSuccessBody({ rejectedSpans: 1 }), { rejectedSpans: 1, errorMessage: '' }],
  ['an empty partial success', partialSuccessBody({}), undefined],
  ['a body that is not Protobuf', '<html>ok</html>', undefined],
  ['an oversized body', partialSuccessBody({ errorMessage: 'x'.repeat(100_000) }), undefined],
])('a 200 response with %s counts as accepted', async (_, body, partialSuccess) => {
  const url = await collector((request, response) => request.resume().on('end', () => response.end(body)))
  expect(await otlpHttpExporter({ url })([new Uint8Array(3)])).toEqual({ kind: 'taken', partialSuccess })
})
