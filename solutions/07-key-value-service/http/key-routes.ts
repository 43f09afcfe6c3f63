/**
 * Keys as HTTP resources. The body is the key's raw value, and the entity tag is the revision of its last change. The
 * `revision` response header has the store's revision: a watch that starts after that revision misses no change.
 */

import { ageHeader, ageMsMaxOf } from '#key-value-service/http/cache-control'
import { etagOf, holds, parseConditions } from '#key-value-service/http/conditions'
import { usesHeadroom } from '#key-value-service/http/headroom-header'
import { encodeBytesField } from '#key-value-service/http/json-bytes'
import { change, conflict, noValue, ZERO_TTL } from '#key-value-service/http/key-change'
import { empty, type HttpResponse, json } from '#key-value-service/http/message'
import { problem, problemFromOutcome } from '#key-value-service/http/problem'
import type { Handler, Routes } from '#key-value-service/http/route'
import { integerParameter, parametersOf, percentEncoded } from '#key-value-service/http/target'
import type { StoreEntry } from '#key-value-service/operation'
import type { Outcome } from '#key-value-service/service'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { describeValue } from '#serialization/codec/describe'

const get: Handler = ({ service, key, query, headers }, respond) => {
  if (query !== '') return respond(unexpectedQuery(query))
  const ifMatch = parseConditions({ 'if-match': headers['if-match'] })
  if (typeof ifMatch === 'string') return respond(problem('bad-request', ifMatch))
  const ifNoneMatch = parseConditions({ 'if-none-match': headers['if-none-match'] })
  const settle = (outcome: Outcome, ageMs?: number) => {
    if (outcome.kind !== 'entry') return respond(problemFromOutcome(outcome))
    const { entry, revision } = outcome
    if (entry === undefined) return respond(noValue(revision, ageMs))
    const state = { etag: etagOf(entry.modified), revision: String(revision), ...ageHeader(ageMs) }
    if (entry.type !== undefined) return respond(problem('wrong-type', describeWrongType(key, entry.type), state))
    if (!holds(ifMatch, entry.modified)) return respond(conflict(entry.modified, revision))
    // A malformed `If-None-Match` is treated as not matching.
    if (typeof ifNoneMatch === 'object' && !holds(ifNoneMatch, entry.modified)) return respond(empty(304, state))
    respond({ status: 200, headers: { 'content-type': 'application/octet-stream', ...state }, body: entry.value })
  }
  service.read({ kind: 'entry', key }, settle, ageMsMaxOf(headers))
}

function describeWrongType(key: Uint8Array, type: string): string {
  return `the key ${describeValue(new TextDecoder().decode(key))} holds a ${type}, not a string`
}

const put: Handler = (call, respond) => {
  const parameters = parametersOf(call.query, ['expiresAfterMs'])
  const expiresAfterMs = typeof parameters === 'string' ? parameters : integerParameter(parameters, 'expiresAfterMs')
  if (typeof expiresAfterMs === 'string') return respond(problem('bad-request', expiresAfterMs))
  if (expiresAfterMs === 0) return respond(problem('bad-request', `the request ${ZERO_TTL}`))
  if (call.headers['content-range'] !== undefined) {
    return respond(problem('bad-request', 'Content-Range is not supported; send the whole value'))
  }
  const isInHeadroom = usesHeadroom(call.headers)
  if (typeof isInHeadroom === 'string') return respond(problem('bad-request', isInHeadroom))
  const { key, body: value } = call
  const step = { kind: 'set', key, value, condition: undefined, expiresAfterMs } as const
  change(call, step, respond, ({ revision, isNew }) =>
    empty(isNew ? 201 : 204, { etag: etagOf(revision), revision: String(revision) }),
  )
}

const remove: Handler = (call, respond) => {
  if (call.query !== '') return respond(unexpectedQuery(call.query))
  change(call, { kind: 'delete', keys: [call.key] }, respond, ({ revision, answer }) => {
    const wasGone = answer.kind === 'number' && answer.number === 0
    return wasGone ? noValue(revision) : empty(204, { revision: String(revision) })
  })
}

/**
 * Rejects a query string. The client probably forgot to encode a `?` in the key, so ignoring the query would access the
 * wrong key.
 */
function unexpectedQuery(query: string): HttpResponse {
  const detail = `unexpected query ${JSON.stringify(`?${query}`)}; write a "?" in a key as "%3F"`
  return problem('bad-request', detail)
}

/** The default number of keys per page. */
export const PAGE_KEYS = 100

/** The maximum number of keys per page. */
const PAGE_KEYS_MAX = 1_000

const list: Handler = ({ service, query, headers }, respond) => {
  const parameters = parametersOf(query, ['prefix', 'from', 'limit'])
  if (typeof parameters === 'string') return respond(problem('bad-request', parameters))
  const limit = integerParameter(parameters, 'limit') ?? PAGE_KEYS
  if (typeof limit === 'string' || limit < 1 || limit > PAGE_KEYS_MAX) {
    const given = JSON.stringify(toBinaryString(parameters.get('limit') ?? new Uint8Array(0)).slice(0, 40))
    return respond(problem('bad-request', `limit must be an integer from 1 to ${PAGE_KEYS_MAX}, got ${given}`))
  }
  const prefix = parameters.get('prefix') ?? new Uint8Array(0)
  const settle = (outcome: Outcome, ageMs?: number) => {
    if (outcome.kind !== 'range') return respond(problemFromOutcome(outcome))
    const { revision, entries, next } = outcome
    const rest = next && `/keys?prefix=${percentEncoded(prefix)}&from=${percentEncoded(next)}&limit=${limit}`
    respond(json({ revision, keys: entries.map(entryToJson), next: rest }, 200, ageHeader(ageMs)))
  }
  service.read({ kind: 'range', prefix, from: parameters.get('from'), limit }, settle, ageMsMaxOf(headers))
}

function entryToJson({ key, value, created, modified, expiresAtMs, type }: StoreEntry): object {
  return { ...encodeBytesField('key', key), ...encodeBytesField('value', value), created, modified, expiresAtMs, type }
}

/** The routes that read, write and list keys. */
export const keyRoutes: Routes = { '/keys': { GET: list }, '/keys/{key}': { GET: get, PUT: put, DELETE: remove } }
