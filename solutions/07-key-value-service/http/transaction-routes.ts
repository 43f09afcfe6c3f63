/**
 * Transactions in JSON: steps that are applied atomically if all guards hold.
 *
 *     { "guards": [{ "key": "tea", "revision": 42 }], "steps": [{ "kind": "set", "key": "tea", "value": "5" }] }
 */
import { usesHeadroom } from '#key-value-service/http/headroom-header'
import { decodeBytesField, encodeBytesField } from '#key-value-service/http/json-bytes'
import { ZERO_TTL } from '#key-value-service/http/key-change'
import { type HttpResponse, json } from '#key-value-service/http/message'
import { problem, problemFromOutcome } from '#key-value-service/http/problem'
import type { Handler, Routes } from '#key-value-service/http/route'
import { inSession, normalizeCachedOutcome } from '#key-value-service/http/session-header'
import { findUnknownField } from '#key-value-service/http/unknown-field'
import { memoryOf } from '#key-value-service/limits/reply-backpressure'
import type { Answer, Guard, Step, TransactionAnswer } from '#key-value-service/operation'
import { KEY_BYTES_MAX } from '#key-value-service/store'
import { USE_HEADROOM } from '#key-value-service/store/quota'
import { isGuardRefused, isValueGuard, refuseTypedEntry } from '#key-value-service/store/wrong-type'
import { explain } from '#serialization/codec/decoded'
import { json as jsonCodec } from '#serialization/json/json'
import { bool, bytes, type Infer, i64, list, optional, string, struct, u53, union } from '#serialization/schema'

const key = { key: optional(string), keyBase64: optional(bytes) } as const
const value = { value: optional(string), valueBase64: optional(bytes) } as const

const KeyMember = struct(key)

const GuardMember = struct({ ...key, ...value, revision: optional(u53), exists: optional(bool) })

const StepMember = union('kind', {
  get: struct(key),
  set: struct({ ...key, ...value, expiresAfterMs: optional(u53) }),
  delete: struct(key),
  increment: struct({ ...key, by: optional(i64) }),
  append: struct({ ...key, ...value }),
  expire: struct({ ...key, atMs: u53 }),
  /** Changes a value that is not plain bytes. The change is in the type's own encoding, as in a backup. */
  other: struct({ ...key, type: string, changeBase64: bytes }),
})

/** The schema of the request body. */
export const TransactionBody = struct({
  guards: optional(list(GuardMember)),
  steps: list(StepMember),
  otherwise: optional(list(StepMember)),
})

const body = jsonCodec(TransactionBody)

/**
 * The maximum number of guards and steps. The limit is needed because the store does nothing else while it applies a
 * transaction.
 */
export const STEPS_MAX = 1_000

/**
 * The maximum number of steps of the kind `other` in a transaction. Each such step can return several MiB, and every
 * node computes every result.
 */
const OTHERS_MAX = 100

const transact: Handler = (call, respond) => {
  const decoded = body.decode(call.body)
  if (!decoded.ok) return respond(problem('bad-request', `invalid transaction: ${explain(decoded.error)}`))
  const unknown = findUnknownField(TransactionBody, call.body)
  if (unknown !== undefined) return respond(problem('bad-request', `invalid transaction: ${unknown}`))
  const { guards = [], steps, otherwise = [] } = decoded.value
  const count = guards.length + steps.length + otherwise.length
  if (count > STEPS_MAX)
    return respond(problem('bad-request', `too many guards and steps: ${count} (limit: ${STEPS_MAX})`))
  const otherCount = [...steps, ...otherwise].filter(({ kind }) => kind === 'other').length
  if (otherCount > OTHERS_MAX)
    return respond(problem('bad-request', `too many steps of the kind "other": ${otherCount} (limit: ${OTHERS_MAX})`))
  const isInHeadroom = usesHeadroom(call.headers)
  if (typeof isInHeadroom === 'string') return respond(problem('bad-request', isInHeadroom))
  const fault = new ValidationErrors()
  const transaction = {
    kind: 'transaction',
    guards: guards.map((guard, position) => guardOf(guard, fault.at(`guards[${position}]`))),
    steps: steps.map((step, position) => stepOf(step, fault.at(`steps[${position}]`))),
    otherwise: otherwise.map((step, position) => stepOf(step, fault.at(`otherwise[${position}]`))),
  } as const
  if (fault.first !== undefined) return respond(problem('bad-request', fault.first))
  if (isInHeadroom) transaction.otherwise.push(USE_HEADROOM)
  const update = inSession(call.headers, transaction)
  if (typeof update === 'string') return respond(problem('bad-request', update))
  call.service.update(update, (settled) => {
    const outcome = normalizeCachedOutcome(settled)
    if (outcome.kind !== 'transaction') return respond(problemFromOutcome(outcome))
    if (isGuardRefused(transaction, outcome)) return respond(wrongTypeInGuard(transaction.guards))
    const { isHeld, revision } = outcome
    const asked = isHeld ? outcome.answers : outcome.answers.slice(0, otherwise.length) // without `USE_HEADROOM`
    const answers = asked.map(refuseTypedEntry)
    const heldBytes = memoryOf(answers)
    if (heldBytes <= WHOLE_BYTES_MAX)
      return respond(json({ held: isHeld, revision, answers: answers.map(answerToJson) }))
    respond({ ...json(null), body: { pieces: encodeInChunks({ ...outcome, answers }), heldBytes } })
  })
}

function wrongTypeInGuard(guards: readonly Guard[]): HttpResponse {
  const suspects = guards.flatMap((guard, position) => (isValueGuard(guard) ? [`guards[${position}]`] : []))
  return problem('wrong-type', `${suspects.join(' or ')} compares a value, but its key holds a hash or a stream`)
}

/** Answers of up to 256 KiB are encoded at once. Larger ones are streamed, because 1,000 steps can read 1,000 MiB. */
const WHOLE_BYTES_MAX = 256 * 1_024

function* encodeInChunks({ isHeld, revision, answers }: TransactionAnswer): Generator<Uint8Array, void> {
  const encoder = new TextEncoder()
  let text = `{"held":${isHeld},"revision":${revision},"answers":[`
  for (const [position, answer] of answers.entries()) {
    text += `${position > 0 ? ',' : ''}${JSON.stringify(answerToJson(answer))}`
    if (text.length < WHOLE_BYTES_MAX) continue
    yield encoder.encode(text)
    text = ''
  }
  yield encoder.encode(`${text}]}\n`)
}

/** Records the first error found by the checks that the schema cannot express. */
class ValidationErrors {
  first: string | undefined
  #position = ''

  at(position: string): this {
    this.#position = position
    return this
  }

  /** Records an error, and returns empty bytes as a placeholder. */
  note(message: string): Uint8Array {
    this.first ??= `${this.#position} ${message}`
    return new Uint8Array(0)
  }
}

function parseKey(member: Infer<typeof KeyMember>, faults: ValidationErrors): Uint8Array {
  const found = decodeBytesField(member.key, member.keyBase64)
  if (found === undefined) return faults.note('needs either key or keyBase64')
  return found.length > KEY_BYTES_MAX ? faults.note(`has a key of more than ${KEY_BYTES_MAX} bytes`) : found
}

function guardOf(guard: Infer<typeof GuardMember>, faults: ValidationErrors): Guard {
  const { revision, exists } = guard
  const expected = decodeBytesField(guard.value, guard.valueBase64)
  const count = [revision, exists, guard.value, guard.valueBase64].filter((each) => each !== undefined).length
  if (count !== 1) faults.note('needs one of revision, exists, value and valueBase64')
  const guarded = parseKey(guard, faults)
  if (revision !== undefined) return { key: guarded, condition: { kind: 'unchanged', revision } }
  if (expected !== undefined) return { key: guarded, condition: { kind: 'equal', value: expected } }
  return { key: guarded, condition: { kind: exists === true ? 'present' : 'absent' } }
}

function stepOf(step: Infer<typeof StepMember>, faults: ValidationErrors): Step {
  const changed = parseKey(step, faults)
  switch (step.kind) {
    case 'get':
      return { kind: 'entry', key: changed }
    case 'delete':
      return { kind: 'delete', keys: [changed] }
    case 'increment':
      return { kind: 'increment', key: changed, by: step.by ?? 1n }
    case 'expire':
      return { kind: 'expire', key: changed, lifetime: { kind: 'until', atMs: step.atMs }, only: [] }
    case 'other':
      return { kind: 'other', key: changed, type: step.type, change: step.changeBase64 }
    case 'set':
    case 'append': {
      const written = decodeBytesField(step.value, step.valueBase64) ?? faults.note('needs either value or valueBase64')
      if (step.kind === 'append') return { kind: 'append', key: changed, value: written }
      const { expiresAfterMs } = step
      if (expiresAfterMs === 0) faults.note(ZERO_TTL)
      return { kind: 'set', key: changed, value: written, condition: undefined, expiresAfterMs }
    }
  }
}

/** Converts a step's result to JSON. A result without data becomes an empty object. */
function answerToJson(answer: Answer): object | null {
  switch (answer.kind) {
    case 'entry':
      return answer.entry === undefined
        ? null
        : {
            ...encodeBytesField('value', answer.entry.value),
            created: answer.entry.created,
            modified: answer.entry.modified,
          }
    case 'value':
      return encodeBytesField('value', answer.value)
    case 'number':
      return { number: String(answer.number) }
    case 'refused':
      return { refused: answer.reason }
    default:
      return {}
  }
}

/** The transaction route. */
export const transactionRoutes: Routes = { '/transactions': { POST: transact } }
