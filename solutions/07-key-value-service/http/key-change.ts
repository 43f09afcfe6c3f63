/**
 * Applies a conditional write to one key. If the conditions fail, the response contains the key's current entity tag.
 */
import { ageHeader } from '#key-value-service/http/cache-control'
import { etagOf, parseConditions, preconditionsAt, preconditionsOf } from '#key-value-service/http/conditions'
import type { HttpResponse, Respond } from '#key-value-service/http/message'
import { problem, problemFromOutcome } from '#key-value-service/http/problem'
import type { RouteContext } from '#key-value-service/http/route'
import { inSession, normalizeCachedOutcome } from '#key-value-service/http/session-header'
import type { Precondition, Revision, Step, StepAnswer } from '#key-value-service/operation'
import { USE_HEADROOM } from '#key-value-service/store/quota'

/** The error for a TTL of zero, with which the store would delete the key. The text follows the name of the write. */
export const ZERO_TTL = 'has expiresAfterMs 0, but a TTL must be at least 1; omit it for a key that never expires'

/** The result of a successful write. */
interface Changed {
  /** The store's revision after the write. */
  readonly revision: Revision
  readonly answer: StepAnswer
  /**
   * Whether the write created the key. For a write in a session, this is always false, because the HTTP API
   * documents 204 for every such write, so a client may accept only that status.
   */
  readonly isNew: boolean
}

/**
 * Applies `step` if the request's conditions hold. On success, `done` builds the response. On failure, the response is
 * a problem (see `http/problem`).
 */
export function change(
  call: RouteContext,
  step: Step,
  respond: Respond,
  done: (changed: Changed) => HttpResponse,
): void {
  const conditions = parseConditions(call.headers)
  if (typeof conditions === 'string') return respond(problem('bad-request', conditions))
  const preconditions = preconditionsOf(conditions)
  if (preconditions !== undefined) return changeIf(preconditions, call, step, respond, done)
  call.service.read({ kind: 'revisions', keys: [call.key] }, (outcome) => {
    if (outcome.kind !== 'revisions') return respond(problemFromOutcome(outcome))
    changeIf(preconditionsAt(conditions, outcome.revisions[0] ?? 0), call, step, respond, done)
  })
}

function changeIf(
  preconditions: readonly Precondition[],
  { service, key, headers }: RouteContext,
  step: Step,
  respond: Respond,
  done: (changed: Changed) => HttpResponse,
): void {
  const guards = preconditions.map((condition) => ({ key, condition }))
  const reportsCreation = headers.session === undefined && step.kind === 'set'
  const existenceCheck: readonly Step[] =
    reportsCreation && guards.length === 0 ? [{ kind: 'exists', keys: [key] }] : []
  const otherwise: Step[] = guards.length === 0 ? [] : [{ kind: 'revisions', keys: [key] }]
  if (headers.headroom === 'true') otherwise.unshift(USE_HEADROOM)
  const update = inSession(headers, { kind: 'transaction', guards, steps: [...existenceCheck, step], otherwise })
  if (typeof update === 'string') return respond(problem('bad-request', update))
  service.update(update, (settled) => {
    const outcome = normalizeCachedOutcome(settled)
    if (outcome.kind !== 'transaction') return respond(problemFromOutcome(outcome))
    const { answers, isHeld, revision } = outcome
    const answer = answers.at(-1)
    if (answer === undefined || answer.kind === 'refused') return respond(problemFromOutcome(answer ?? outcome))
    if (!isHeld) {
      const modified = modifiedRevisionOf(answer)
      // Deleting a missing key returns 404 regardless of the conditions (RFC 9110, section 13.2.1).
      return respond(modified === 0 && step.kind === 'delete' ? noValue(revision) : conflict(modified, revision))
    }
    const [first] = answers
    const existed =
      existenceCheck.length === 0 ? preconditions[0]?.kind !== 'absent' : first?.kind === 'number' && first.number > 0
    respond(done({ revision, answer, isNew: reportsCreation && !existed }))
  })
}

/**
 * Returns the revision that last modified the key, or 0 if the key is missing. `answer` can also be a whole entry, if
 * an older release cached it.
 */
function modifiedRevisionOf(answer: StepAnswer): Revision {
  if (answer.kind === 'entry') return answer.entry?.modified ?? 0
  return answer.kind === 'revisions' ? (answer.revisions[0] ?? 0) : 0
}

/** The 412 response for a failed condition. `modified` is the key's last revision, or 0 if the key doesn't exist. */
export function conflict(modified: Revision, storeRevision: Revision): HttpResponse {
  const revision = String(storeRevision)
  if (modified === 0) return problem('changed', 'the key has no value', { revision })
  return problem('changed', `the key was last changed at revision ${modified}`, { etag: etagOf(modified), revision })
}

/** The 404 response for a key that doesn't exist. */
export function noValue(revision: Revision, ageMs?: number): HttpResponse {
  return problem('not-found', 'the key has no value', { revision: String(revision), ...ageHeader(ageMs) })
}
