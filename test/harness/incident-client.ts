/** What the customers of an incident's service need: a way to send a request, and a way to fail the run. */
import { request } from 'node:http'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Sim } from '#sim/api'
import { Unjudged } from './run-guards.ts'

/** How long a customer waits for a response. */
export const PATIENCE_MS = 10_000

/** A response. Its `status` is 0 if none arrived. */
export interface Answer {
  readonly status: number
  /** The fields of its body, if that is a JSON object. */
  readonly fields: Readonly<Record<string, unknown>>
  /** The response as part of a sentence, such as `"503 try again"` or `no response`. */
  readonly inWords: string
}

/** Fails the run. `seen` says what happened, and `conflictMs` when the earlier event was that this contradicts. */
export type Violate = (rule: string, seen: string, conflictMs?: number) => void

/** The cause of a violation that has a `conflictMs`. */
export class Conflict extends Error {
  readonly atMs: number

  constructor(seen: string, atMs: number) {
    super(seen)
    this.atMs = atMs
  }
}

/**
 * Declares the rules as invariants, and returns the function that violates one of them. Only the first violation counts. Its
 * report ends with `circumstances`, sentences about what the check has done in this run.
 */
export function declareRules(sim: Sim, rules: readonly string[], circumstances: () => readonly string[]): Violate {
  let first: { readonly rule: string; readonly seen: string; readonly conflictMs: number | undefined } | undefined
  for (const rule of rules) {
    sim.always(rule, () => {
      if (first?.rule !== rule) return true
      if (first.conflictMs === undefined) return first.seen
      throw new Conflict(first.seen, first.conflictMs)
    })
  }
  return (rule, seen, conflictMs) => {
    first ??= { rule, seen: [seen, ...circumstances()].filter(Boolean).join(' '), conflictMs }
  }
}

/** Ends the run without a verdict, because a fault never happened. */
export async function cannotJudge(reason: string): Promise<never> {
  await sleep(1) // a rule that this turn has violated comes first
  throw new Unjudged(`The checks can't tell whether your design is right: ${reason}.`)
}

/** Sends one request, on a connection of its own. It never rejects. */
export function send(method: string, url: string, payload?: object): Promise<Answer> {
  return new Promise((resolve) => {
    const finish = (answer: Answer) => {
      clearTimeout(timer)
      resolve(answer)
    }
    const fail = (inWords = 'no response') => finish({ status: 0, fields: {}, inWords })
    const headers = payload === undefined ? {} : { 'content-type': 'application/json' }
    const outgoing = request(url, { method, headers, agent: false }, (response) => {
      const status = response.statusCode ?? 0
      text(response).then(
        (body) => finish({ status, fields: fieldsOf(body), inWords: `"${`${status} ${body}`.trim()}"` }),
        () => fail(),
      )
    })
    const timer = setTimeout(() => {
      fail(`no response in ${PATIENCE_MS / 1_000} s`)
      outgoing.destroy()
    }, PATIENCE_MS)
    outgoing.on('error', () => fail()).end(JSON.stringify(payload))
  })
}

function fieldsOf(body: string): Answer['fields'] {
  try {
    return Object(JSON.parse(body))
  } catch {
    return {}
  }
}
