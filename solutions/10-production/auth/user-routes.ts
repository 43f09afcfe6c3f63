/**
 * The HTTP routes with which the operator manages users.
 *
 *     PUT /users/ada    { "grants": [{ "right": "read", "prefix": "order:" }] }
 *     201               { "name": "ada", "grants": [{ "right": "read", "prefix": "order:" }], "token": "mK2…" }
 *
 * The token is returned only once. `POST` replaces a user's permissions and keeps the token.
 */
import type { AuditedActions } from '#key-value-service/http/audit'
import { encodeBytesField } from '#key-value-service/http/json-bytes'
import { empty, json, type Respond } from '#key-value-service/http/message'
import { problem, problemFromOutcome } from '#key-value-service/http/problem'
import type { Handler, RouteContext, Routes } from '#key-value-service/http/route'
import { findUnknownField } from '#key-value-service/http/unknown-field'
import { toBinaryString } from '#key-value-service/store/binary-string'
import { OPERATOR } from '#production/auth/authenticator'
import type { Failure, UserStore } from '#production/auth/user-store'
import {
  GRANTS_MAX,
  GrantJson,
  grantFromJson,
  USER_NAME,
  USERS_MAX,
  type User,
  type Users,
} from '#production/auth/users'
import type { Grant } from '#production/permissions'
import { explain } from '#serialization/codec/decoded'
import { json as jsonCodec } from '#serialization/json/json'
import { list, struct } from '#serialization/schema'

/** With this header, a `PUT` supplies the SHA-256 of a token that the client has created, and is safe to retry. */
export const TOKEN_DIGEST_HEADER = 'token-sha256'

const Body = struct({ grants: list(GrantJson) })
const codec = jsonCodec(Body)

/**
 * The names that no user can have. They identify the operator, a Redis client that gives no user name, and other nodes.
 */
const RESERVED_NAMES = [OPERATOR, 'default', 'node']

/** The requests that change users, for the audit log. A token is never part of their bodies. */
export const USER_ACTIONS: AuditedActions = {
  'PUT /users/{name}': 'user.add',
  'POST /users/{name}': 'user.change',
  'DELETE /users/{name}': 'user.remove',
}

/** Creates tokens and computes their digests. */
export interface Tokens {
  newToken(): string
  digestOf(token: string): string
}

/** Returns the routes. `book` is a function that returns the user store. It is not called until a request arrives. */
export function userRoutes(book: () => UserStore, { newToken, digestOf }: Tokens): Routes {
  const listAll: Handler = async (_, respond) => {
    const found = await book().change(({ all }) => ({ result: [...all.values()].map(userToJson) }))
    respond('kind' in found ? problemFromOutcome(found) : json({ users: found.result }))
  }
  const add: Handler = (call, respond) =>
    withGrants(call, respond, async (name, grants) => {
      const given = call.headers[TOKEN_DIGEST_HEADER]
      if (given !== undefined && !/^[0-9a-f]{64}$/.test(String(given)))
        return respond(problem('bad-request', `${TOKEN_DIGEST_HEADER} must be 64 lowercase hexadecimal digits`))
      const token = given === undefined ? newToken() : undefined
      const user: User = { name, digest: token === undefined ? String(given) : digestOf(token), grants }
      let refusal = '' // A refusal holds even if some shards are unreachable.
      const found = await book().change((users) => {
        const present = users.all.get(name)
        const isRetry = present?.digest === user.digest
        refusal = isRetry ? '' : refusalOf(user, users)
        return present !== undefined || refusal !== ''
          ? { result: present }
          : { users: withUser(users, user), result: user }
      })
      if (refusal !== '') return respond(problem('changed', refusal))
      if ('kind' in found) return respond(problemFromOutcome(token === undefined ? found : withoutToken(name, found)))
      respond(json({ ...userToJson(found.result ?? user), token }, 201))
    })
  const change: Handler = (call, respond) =>
    withGrants(call, respond, async (name, grants) => {
      const found = await book().change((users) => {
        const user = users.all.get(name)
        return user === undefined
          ? { result: undefined }
          : { users: withUser(users, { ...user, grants }), result: { ...user, grants } }
      })
      if ('kind' in found) return respond(problemFromOutcome(found))
      respond(found.result === undefined ? userNotFound(name) : json(userToJson(found.result)))
    })
  const remove: Handler = async ({ key }, respond) => {
    const name = toBinaryString(key)
    const found = await book().change((users) => {
      if (!users.all.has(name)) return { result: false }
      const others = [...users.all].filter(([each]) => each !== name)
      return { users: { version: users.version + 1, all: new Map(others) }, result: true }
    })
    if ('kind' in found) return respond(problemFromOutcome(found))
    respond(found.result ? empty(204) : userNotFound(name))
  }
  return { '/users': { GET: listAll }, '/users/{name}': { PUT: add, POST: change, DELETE: remove } }
}

/** Returns the reason why the user cannot be added, or an empty string if the user can be added. */
function refusalOf({ name, digest }: User, { all }: Users): string {
  if (all.has(name)) return `${name} already exists: remove the user first, or change its permissions`
  if ([...all.values()].some((user) => user.digest === digest)) return 'another user has this token: create a new one'
  return all.size >= USERS_MAX ? `the limit of ${USERS_MAX} users has been reached` : ''
}

function withUser({ version, all }: Users, user: User): Users {
  return { version: version + 1, all: new Map([...all, [user.name, user]]) }
}

/**
 * Adds advice to a failure whose outcome is unknown. The user may have been created even though its token was never
 * returned. A retry would then be rejected, because the user already exists.
 */
function withoutToken(name: string, failure: Failure): Failure {
  if (failure.kind === 'not done') return failure
  return {
    ...failure,
    reason: `${name} may have been added, but its token was not returned: remove ${name} and add it again`,
  }
}

function userNotFound(name: string) {
  return problem('not-found', `there is no user ${JSON.stringify(name.slice(0, 100))}`)
}

function userToJson({ name, grants }: User): object {
  return { name, grants: grants.map(({ right, prefix }) => ({ right, ...encodeBytesField('prefix', prefix) })) }
}

function withGrants(
  { key, body }: RouteContext,
  respond: Respond,
  next: (name: string, grants: readonly Grant[]) => Promise<void>,
): void {
  const name = toBinaryString(key)
  const refuse = (reason: string) => respond(problem('bad-request', reason))
  if (!USER_NAME.test(name))
    return refuse(`a user name must look like ada or order-service, got ${JSON.stringify(name.slice(0, 100))}`)
  if (RESERVED_NAMES.includes(name)) return refuse(`${name} is a reserved user name`)
  const decoded = codec.decode(body)
  if (!decoded.ok) return refuse(`invalid permissions: ${explain(decoded.error)}`)
  const unknown = findUnknownField(Body, body)
  if (unknown !== undefined) return refuse(`invalid permissions: ${unknown}`)
  const grants = decoded.value.grants.flatMap((each) => grantFromJson(each) ?? [])
  if (grants.length < decoded.value.grants.length) return refuse('each grant needs either prefix or prefixBase64')
  if (grants.length > GRANTS_MAX) return refuse(`a user can have at most ${GRANTS_MAX} grants, got ${grants.length}`)
  void next(name, grants)
}
