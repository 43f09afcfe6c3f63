/** How the clients' HTTP requests fared, by host and route. A health check that works says nothing about the other routes. */
import type { Sent } from '#sim/report/timeline'

/** A route on which no request has succeeded. */
export interface FailingRoute {
  readonly host: string
  /** The first request, such as `PUT /seats/12`. */
  readonly request: string
  /** The reply to it, if there was one. */
  readonly reply: string | undefined
  /** Whether a server error shows that the route is broken. A long poll has no reply either, and a 503 may only shed load. */
  readonly isBroken: boolean
}

const REQUEST = /^[A-Z]+ \/[^\s?]*/
/** With these, a server turns a request away before the application has handled it. */
const REJECTION = /^(?:40[01345]|415|42[29])\b/
/** Any other redirect may follow a success, as it does after a form. */
const LOGIN_REDIRECT =
  /^30[1237] to [^\s?]*(?:\b|_)(?:log[-_]?[io]n|sign[-_]?in|o?auth(?:2|ori[sz]e|enticate)?|sso|sessions?\/new)\b/i
/** These routes lead to a login page when they succeed. */
const LOGIN_ROUTE = /\b(?:log[-_]?(?:in|out)|sign[-_]?(?:in|out|up)|register|o?auth|sso)\b/i
/** GraphQL reports a failure with the status 200. */
const GRAPHQL_ERROR = /^200 \{(?:"data":.*,)?"errors":\[\{"message"/
/** Matches the text of a reply with a 5xx status. */
export const SERVER_ERROR = /^5\d\d\b/

export class Routes {
  readonly #clients: readonly string[]
  readonly #failing = new Map<string, Omit<FailingRoute, 'isBroken'>>()
  /** The results of `familyOf` for which no host has had a success. */
  readonly #failingFamilies = new Set<string>()
  /** The routes that have followed a server error with a status such as 409, which may only answer the retry. */
  readonly #doubtful = new Set<string>()

  /** Takes the routes from messages that no fault has disturbed. Call `add` for their run too. */
  constructor(undisturbed: readonly Sent[], clients: readonly string[]) {
    this.#clients = clients
    for (const exchange of this.#exchangesOf(undisturbed)) {
      const route = routeOf(exchange.host, exchange.request)
      if (this.#failing.get(route)?.reply === undefined) this.#failing.set(route, exchange)
      this.#failingFamilies.add(familyOf(exchange.request))
    }
  }

  /** Clears the routes that succeed in a run. */
  add(messages: readonly Sent[]): void {
    if (this.#failing.size === 0) return
    for (const { host, request, reply } of this.#exchangesOf(messages)) {
      if (reply === undefined || SERVER_ERROR.test(reply) || isRejection(request, reply)) continue
      const route = routeOf(host, request)
      if (reply.startsWith('4') && SERVER_ERROR.test(this.#failing.get(route)?.reply ?? '')) this.#doubtful.add(route)
      else this.#failing.delete(route)
      this.#failingFamilies.delete(familyOf(request))
    }
  }

  get failing(): readonly FailingRoute[] {
    return [...this.#failing.values()].flatMap((route) => {
      const { request, reply = '' } = route
      const isFamilyFailing = this.#failingFamilies.has(familyOf(request))
      if (isRejection(request, reply) && !isFamilyFailing) return []
      if (this.#doubtful.has(routeOf(route.host, request))) return [{ ...route, isBroken: false }]
      return [{ ...route, isBroken: SERVER_ERROR.test(reply) && (isFamilyFailing || !reply.startsWith('503')) }]
    })
  }

  #exchangesOf(messages: readonly Sent[]): readonly Omit<FailingRoute, 'isBroken'>[] {
    return messages.flatMap(({ from, to, text, answers = '', isReply, isUnanswered }) => {
      const [client, host] = isReply ? [to, from] : [from, to]
      const request = REQUEST.exec(isUnanswered ? text : answers)?.[0]
      if (request === undefined || !this.#clients.includes(client) || /^10[023]\b/.test(text)) return []
      return [{ host, request, reply: isReply ? text : undefined }]
    })
  }
}

function isRejection(request: string, reply: string): boolean {
  return (
    REJECTION.test(reply) || GRAPHQL_ERROR.test(reply) || (LOGIN_REDIRECT.test(reply) && !LOGIN_ROUTE.test(request))
  )
}

/** A path segment that contains a digit is taken for an ID. */
function routeOf(host: string, request: string): string {
  return `${host} ${request.replace(/\/[^/]*/g, (segment) => (/\d/.test(segment) ? '/*' : segment))}`
}

/** Returns the method and the resource, such as `PUT /api/seats`, because the later segments may be names. */
function familyOf(request: string): string {
  return /^\S+ (?:\/api|\/v\d+)*\/?[^/]*/.exec(request)?.[0] ?? request
}
