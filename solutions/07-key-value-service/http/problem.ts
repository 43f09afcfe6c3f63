/**
 * Error responses as problem details (RFC 9457): JSON with a `type` for programs and a `detail` for people. The type is
 * a path on the same server, which describes the problem.
 *
 * A client must know whether a failed write is safe to retry, so every problem has an `applied` field. It is `no` if
 * the write did not take effect and never will, and `unknown` if it may have taken effect or still may.
 */
import type { HttpResponse } from '#key-value-service/http/message'
import type { Refusal } from '#key-value-service/operation'
import type { Denied, Outcome } from '#key-value-service/service'

/** A problem type: its HTTP status, its title, and an explanation for the client. */
interface Kind {
  readonly status: number
  readonly title: string
  readonly meaning: string
}

/** All problem types, by the last segment of their `type` path. */
export const PROBLEMS = {
  'bad-request': {
    status: 400,
    title: 'The request is malformed',
    meaning: 'Part of the request is invalid, and the detail says which. Retrying the same request fails again.',
  },
  forbidden: {
    status: 403,
    title: 'Cross-site requests are not allowed',
    meaning:
      'A browser sent this request for a page of another site, or used a host name that could resolve to any address. Only pages from this server may call it, by its IP address or as localhost. Other clients are not affected.',
  },
  unauthorized: {
    status: 401,
    title: 'Authentication required',
    meaning:
      'This service requires authentication. Send the header Authorization with Bearer and your token. In a browser, enter your user name, and the token as the password.',
  },
  'no-permission': {
    status: 403,
    title: 'Permission denied',
    meaning: 'The detail names the missing permission, which the operator can grant. The request had no effect.',
  },
  'too-many-attempts': {
    status: 429,
    title: 'Too many failed authentication attempts',
    meaning: 'Too many invalid tokens came from this address, so this token was not checked. Retry later.',
  },
  'not-found': {
    status: 404,
    title: 'Not found',
    meaning: 'The path is unknown, or the key does not exist.',
  },
  'method-not-allowed': {
    status: 405,
    title: 'Method not allowed',
    meaning: 'The Allow header lists the methods that this path supports.',
  },
  'no-answer': {
    status: 409,
    title: 'The result is no longer available',
    meaning:
      'The service has already seen this command of the session, or the client acknowledged it with first-open. This duplicate had no effect, and the original result was discarded. Read the current state.',
  },
  'no-session': {
    status: 410,
    title: 'The session has expired',
    meaning:
      'The session has ended or never existed. Sessions expire an hour after their last command. This attempt had no effect, but an earlier attempt of the same command may have taken effect.',
  },
  'no-websocket': {
    status: 426,
    title: 'WebSocket required',
    meaning: 'Open a watch as a WebSocket, with a ws:// URL. This path does not serve plain HTTP requests.',
  },
  changed: {
    status: 412,
    title: 'Precondition failed',
    meaning:
      'The key does not satisfy If-Match or If-None-Match, and the request had no effect. If the key exists, ETag has its current tag. Read the key and retry.',
  },
  'wrong-type': {
    status: 422,
    title: 'The key holds another type of value',
    meaning:
      'The request reads or compares a string, but the key holds a hash or a stream. The request had no effect. Use the Redis commands for that type.',
  },
  'not-json': {
    status: 415,
    title: 'The body is not declared as JSON',
    meaning: 'This path requires a JSON body with the header Content-Type: application/json.',
  },
  'too-long': {
    status: 413,
    title: 'Content too large',
    meaning: 'The body, or the value that the write would produce, exceeds the size limit.',
  },
  'key-too-long': {
    status: 414,
    title: 'The key is too long',
    meaning: 'The key exceeds the maximum length, which the detail gives.',
  },
  busy: {
    status: 503,
    title: 'The server is overloaded',
    meaning: 'The request did not take effect and never will. Retry later.',
  },
  'not-done': {
    status: 503,
    title: 'The request was not applied',
    meaning:
      'The request did not take effect and never will, so it is safe to retry. The usual cause is that no majority of the servers is reachable.',
  },
  'not-serving': {
    status: 503,
    title: 'The node is not serving requests',
    meaning:
      'The node is starting or shutting down, and the detail says which. The request had no effect. Send it to another node, or retry later.',
  },
  uncertain: {
    status: 504,
    title: 'The outcome is unknown',
    meaning:
      'The write was submitted, but no result arrived in time. It may have taken effect, or still may. Retry only if the first attempt had a session header or a revision in If-Match, and send the same header again. Otherwise the write can be applied twice, even if a read does not show it yet.',
  },
  'out-of-memory': {
    status: 507,
    title: 'The storage quota is exhausted',
    meaning:
      'The request could add data, and nothing of it was applied. Reads and deletes still work. Delete keys, or restart the nodes with a larger --max-memory.',
  },
} as const satisfies Readonly<Record<string, Kind>>

/** The identifier of a problem type. */
export type ProblemCode = keyof typeof PROBLEMS

/** The problems for which the write, or an earlier attempt of it, may have taken effect. */
const UNKNOWN: ReadonlySet<ProblemCode> = new Set(['uncertain', 'no-session', 'no-answer'])

/** Creates a problem details response. */
export function problem(code: ProblemCode, detail: string, headers: HttpResponse['headers'] = {}): HttpResponse {
  const { status, title } = PROBLEMS[code]
  const applied = UNKNOWN.has(code) ? 'unknown' : 'no'
  return {
    status,
    headers: { 'content-type': 'application/problem+json', ...headers },
    body: `${JSON.stringify({ type: `/problems/${code}`, title, status, detail, applied })}\n`,
  }
}

/** The problems for well-formed requests that the store refuses. */
const REFUSALS: Partial<Readonly<Record<Refusal, readonly [code: ProblemCode, detail: string]>>> = {
  'too long': ['too-long', 'the value would exceed the maximum size'],
  'no session': ['no-session', 'the session has expired or does not exist'],
  acknowledged: ['no-answer', 'the result of this command was already acknowledged with first-open'],
  'answer not kept': ['no-answer', 'the command took effect, but its result was too large to keep'],
  'too many answers': ['busy', 'this session has too many unacknowledged results; acknowledge them with first-open'],
  'out of memory': ['out-of-memory', 'the storage quota is exhausted; delete keys or raise --max-memory'],
  'unknown type': ['bad-request', 'this node does not support the value type that the request uses'],
  'too many sessions': ['busy', 'too many sessions are open'],
}

const DENIED: Readonly<Record<Denied, ProblemCode>> = {
  unknown: 'unauthorized',
  forbidden: 'no-permission',
  'too many attempts': 'too-many-attempts',
}

/** Extra response headers for denied requests. `WWW-Authenticate` makes a browser prompt for a name and a password. */
const DENIED_HEADERS: Readonly<Record<Denied, HttpResponse['headers']>> = {
  unknown: { 'www-authenticate': 'Basic realm="quorum", charset="UTF-8"' },
  forbidden: {},
  'too many attempts': { 'retry-after': '1' },
}

/** Returns the problem response for an operation that failed or was refused. */
export function problemFromOutcome(outcome: Outcome): HttpResponse {
  switch (outcome.kind) {
    case 'not done':
      if (outcome.denied !== undefined)
        return problem(DENIED[outcome.denied], outcome.reason, DENIED_HEADERS[outcome.denied])
      if (outcome.isFinal) return problem('bad-request', outcome.reason)
      return problem('not-done', outcome.reason, {
        'retry-after': '1',
        ...(outcome.elsewhere !== undefined && { elsewhere: outcome.elsewhere }),
      })
    case 'perhaps done':
      return problem('uncertain', outcome.reason)
    case 'refused':
      return problem(
        ...(REFUSALS[outcome.reason] ?? ['bad-request', `the store rejected the request: ${outcome.reason}`]),
      )
    default:
      throw new TypeError(`unexpected kind of result from the store: ${outcome.kind}`)
  }
}
