/**
 * The OpenAPI 3.1 description of the HTTP API, from which tools generate clients and documentation. Nodes serve it at
 * `/openapi.json`, and a test checks it against the actual routes.
 */
import { inHeader, json, list, natural, object, problems, READ, text } from '#key-value-service/http/openapi-parts'
import type { ProblemCode } from '#key-value-service/http/problem'

const octets = { 'application/octet-stream': { schema: { type: 'string', format: 'binary' } } } as const

const inQuery = (name: string, description: string, schema: object = text) => ({
  name,
  in: 'query',
  description,
  schema,
})

/** The response headers that carry the revisions of the key and of the store. */
const headers = {
  etag: { description: 'The revision of the last change of the key, in quotes.', schema: text },
  revision: {
    description: 'The revision of the store: a watch that starts after it misses no change.',
    schema: natural,
  },
}

const CHANGE = [...READ, 'too-long', 'no-session', 'no-answer', 'uncertain'] as const

const keyFields = {
  key: { ...text, description: 'The key, as UTF-8 text.' },
  keyBase64: { ...text, description: 'Instead of key: any bytes, in Base64.' },
}
const valueFields = { value: text, valueBase64: text }

const entry = object({ ...keyFields, ...valueFields, created: natural, modified: natural, expiresAtMs: natural }, [
  'created',
  'modified',
])

const keyParameter = {
  name: 'key',
  in: 'path',
  required: true,
  description: 'Any bytes, percent-encoded. Slashes need no encoding.',
  schema: text,
}
const ifMatch = inHeader('If-Match', 'Requires the key to have one of these entity tags. * requires it to exist.')
const ifNoneMatch = inHeader(
  'If-None-Match',
  'Requires the key to have none of these entity tags. * requires it not to exist.',
)

const session = inHeader(
  'Session',
  'For example 7;serial=3;first-open=2: command 3 of session 7 takes effect once, however often it is sent.',
)
const headroom = inHeader('Headroom', 'With true, a full store accepts the write while it has headroom left.')
const maxAge = inHeader(
  'Cache-Control',
  'With max-age=5 the response may be up to 5 seconds stale. Age gives an upper bound on its age.',
)
const memberOfCluster = {
  parameters: [{ ...keyParameter, name: 'id', description: 'The server ID.' }],
  put: {
    summary: 'Adds a server to the cluster.',
    requestBody: {
      required: true,
      content: { 'text/plain': { schema: text } },
      description: 'The peer address of the server.',
    },
    responses: {
      204: { description: 'The server receives the log, and becomes a voter once it has caught up.' },
      ...problems(...CHANGE),
    },
  },
  delete: {
    summary: 'Removes a server from the cluster permanently.',
    responses: {
      202: {
        description:
          'Its shards are still moving. `detail` has the progress, and `blocked` is true while they cannot move.',
      },
      204: { description: 'Done.' },
      ...problems(...CHANGE),
    },
  },
}

const ttl = { ...natural, minimum: 1 }

const key = {
  parameters: [keyParameter],
  get: {
    summary: 'The value of a key',
    parameters: [ifMatch, ifNoneMatch, maxAge],
    responses: {
      200: { description: 'The raw value.', headers, content: octets },
      304: { description: 'The client already has the current value.', headers },
      ...problems(...READ, 'not-found', 'changed', 'key-too-long', 'wrong-type'),
    },
  },
  put: {
    summary: 'Sets the value of a key',
    parameters: [ifMatch, ifNoneMatch, session, headroom, inQuery('expiresAfterMs', 'The TTL in milliseconds.', ttl)],
    requestBody: { required: true, content: octets },
    responses: {
      201: { description: 'The key was created.', headers },
      204: { description: 'The key was updated. In a session, this status is also used for a new key.', headers },
      ...problems(...CHANGE, 'changed', 'key-too-long', 'out-of-memory'),
    },
  },
  delete: {
    summary: 'Removes a key',
    parameters: [ifMatch, ifNoneMatch, session],
    responses: { 204: { description: 'Done.' }, ...problems(...CHANGE, 'not-found', 'changed', 'key-too-long') },
  },
}

const keys = {
  get: {
    summary: 'Lists keys in byte order, in pages',
    parameters: [
      inQuery('prefix', 'The key prefix, percent-encoded.'),
      inQuery('from', 'The first key of the page.'),
      inQuery('limit', 'The maximum number of keys.', { type: 'integer', minimum: 1, maximum: 1_000, default: 100 }),
      maxAge,
    ],
    responses: {
      200: json(
        'A page of keys. next is the path of the next page.',
        object({ revision: natural, keys: list(entry), next: text }),
      ),
      ...problems(...READ),
    },
  },
}

const guard = object({ ...keyFields, ...valueFields, revision: natural, exists: { type: 'boolean' } })
const step = object(
  {
    kind: { enum: ['get', 'set', 'delete', 'increment', 'append', 'expire'] },
    ...keyFields,
    ...valueFields,
    expiresAfterMs: ttl,
    atMs: { ...natural, description: 'For expire: the expiration time, in Unix milliseconds.' },
    by: { ...text, description: 'For increment: an integer as a string.' },
  },
  ['kind'],
)
const transaction = object({ guards: list(guard), steps: list(step), otherwise: list(step) }, ['steps'])
const result = object({ held: { type: 'boolean' }, revision: natural, answers: list({ type: ['object', 'null'] }) })

const transactions = {
  post: {
    summary: 'Atomically applies steps if all guards hold, and otherwise the alternative steps',
    parameters: [session, headroom],
    requestBody: { required: true, content: { 'application/json': { schema: transaction } } },
    responses: {
      200: json('The result of the transaction.', result),
      ...problems(...CHANGE, 'not-json', 'out-of-memory', 'wrong-type'),
    },
  },
}

const sessions = {
  post: {
    summary: 'Opens a session, in which writes can be retried safely',
    requestBody: { required: true, content: { 'application/json': { schema: object({}) } } },
    responses: {
      201: json('The session ID.', object({ session: natural })),
      ...problems(...READ, 'not-json', 'uncertain'),
    },
  },
}
const sessionEnd = {
  parameters: [{ ...keyParameter, name: 'id', description: 'The session ID.' }],
  delete: {
    summary: 'Closes a session',
    responses: { 204: { description: 'Done.' }, ...problems(...READ, 'not-found', 'no-session', 'uncertain') },
  },
}

const restore = {
  post: {
    summary: 'Prepares an empty cluster for the keys of a backup',
    requestBody: {
      required: true,
      content: { 'application/json': { schema: object({ above: natural }, ['above']) } },
      description: 'The revision of the backup.',
    },
    responses: {
      200: json('The revision from which the store continues.', object({ revision: natural })),
      ...problems(...READ, 'changed', 'not-json', 'uncertain'),
    },
  },
}

const watch = {
  get: {
    summary: 'Opens a WebSocket that streams changes',
    parameters: [
      inQuery('prefix', 'The key prefix, percent-encoded.'),
      inQuery('after', 'Streams the changes after this revision. Default: from now on.', natural),
    ],
    responses: {
      101: { description: 'The WebSocket is open.' },
      ...problems('bad-request', 'forbidden', 'busy', 'no-websocket'),
    },
  },
}

const member = object({ id: text })
const cluster = object({
  id: text,
  pid: natural,
  role: { enum: ['follower', 'candidate', 'leader'] },
  leader: { type: ['string', 'null'] },
  term: natural,
  commitIndex: natural,
  appliedIndex: natural,
  members: list(member),
  learners: list(member),
  retired: list(text),
  cluster: { ...text, description: 'The name of the cluster.' },
  storeId: { ...text, description: 'The ID of the data directory of the node, or of its etcd cluster.' },
  version: { ...text, description: 'The version of the node program.' },
  release: { ...text, description: 'The release name of the node, if one is configured.' },
  dataBytes: { ...natural, description: 'The size of the data on this node, as the storage quota counts it.' },
  startedMs: { ...natural, description: 'When the process was started, by its own clock.' },
  notServing: { ...text, description: 'Why the node refuses all commands until it is restarted, if it does.' },
  health: {
    ...object({
      faults: list(object({ reason: text, shard: natural }, ['reason'])),
      storage: list(object({ shard: natural, usedBytes: natural, quotaBytes: natural })),
      spaceAlarm: text,
    }),
    description: 'With ?health=true: why the node cannot serve, and how full its stores or etcd are.',
  },
  trust: {
    ...object({ shows: text, trusts: list(text), untilMs: natural }),
    description:
      'With TLS: the CA that issued the node’s certificate, the CAs that it trusts, and when the certificate expires.',
  },
})

const nodes = object({ from: text, nodes: list(object({ id: text, seen: { oneOf: [cluster, { type: 'null' }] } })) })

const plainGet = (summary: string, response: object, ...codes: readonly ProblemCode[]) => ({
  get: { summary, responses: { 200: response, ...problems('forbidden', ...codes) } },
})

const Problem = {
  ...object({ type: text, title: text, status: natural, detail: text, applied: { enum: ['no', 'unknown'] } }),
  description: 'RFC 9457. applied says whether the change may have taken effect.',
}

/** The OpenAPI document. */
export const OPENAPI = {
  openapi: '3.1.0',
  info: { title: 'Quorum', version: '1', description: 'A replicated key-value service.' },
  paths: {
    '/health': plainGet('Liveness probe', json('The process is running.', object({ status: text }))),
    '/ready': plainGet(
      'Whether the node can serve clients',
      json('The node is ready.', object({ status: text, leader: text })),
      'not-done',
      'not-serving',
    ),
    '/cluster': plainGet(
      'The cluster as this node sees it',
      json('The leader, and the progress of this node.', cluster),
    ),
    '/cluster/nodes': plainGet(
      'The cluster as each member sees it',
      json('seen is null for a node that does not respond.', nodes),
    ),
    '/cluster/members/{id}': memberOfCluster,
    '/problems/{code}': {
      parameters: [{ ...keyParameter, name: 'code', description: 'The last part of a problem’s type.' }],
      ...plainGet(
        'What a problem means',
        json('The description of the problem.', object({ title: text, meaning: text })),
        'not-found',
      ),
    },
    '/openapi.json': plainGet('This document', json('The OpenAPI document.', object({}))),
    '/keys': keys,
    '/keys/{key}': key,
    '/transactions': transactions,
    '/sessions': sessions,
    '/sessions/{id}': sessionEnd,
    '/watch': watch,
    '/restore': restore,
    '/backup': plainGet('Downloads all data as one file', { description: 'A backup.', content: octets }, 'not-done'),
  },
  components: {
    schemas: { Problem },
    securitySchemes: { token: { type: 'http', scheme: 'bearer' }, password: { type: 'http', scheme: 'basic' } },
  },
  security: [{}, { token: [] }, { password: [] }],
}
