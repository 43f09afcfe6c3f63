/** Who may log in, how wrong tokens are limited, and what the audit log learns of them. */
import { expect, test } from 'vitest'
import { VirtualClock } from '#message-passing/virtual-clock'
import { Authenticator } from '#production/auth/authenticator'
import type { FailedLogin } from '#production/auth/failed-logins'
import { UserCache } from '#production/auth/user-cache'
import { UserStore } from '#production/auth/user-store'
import { UsersKeys } from '#production/auth/users-keys'
import { PromptService } from '../redis/redis-client.ts'

/** A node with two operator tokens, and a user ada that another node has added. A token is its own digest. */
async function setUp() {
  const [clock, store] = [new VirtualClock(), new PromptService()]
  const failures: FailedLogin[] = []
  const newCache = () => new UserCache(new UsersKeys(2), store, store)
  const all = new Map([['ada', { name: 'ada', digest: 'of ada', grants: [] }]])
  await new UserStore(newCache(), store).change(() => ({ users: { version: 1, all }, result: true }))
  const digests = { operator: ['old', 'new'], digestOf: String, areSame: Object.is }
  const authenticator = new Authenticator(newCache(), clock, digests, (failure) => failures.push(failure))
  const logIn = (name: string | undefined, secret: string, from = 'one') =>
    new Promise((resolve) =>
      authenticator.authenticate({ name, secret, from, protocol: 'redis' }, (found) =>
        resolve('kind' in found ? found.denied : found.name),
      ),
    )
  return { clock, failures, logIn }
}

test.each([
  [undefined, 'old', 'operator'],
  ['operator', 'new', 'operator'],
  [undefined, 'of ada', 'ada'],
  ['ada', 'old', 'unknown'],
  ['operator', 'of ada', 'unknown'],
  ['ben', 'of ada', 'unknown'],
])('a client with the name %s and the token %j is %s', async (name, token, expected) => {
  expect(await (await setUp()).logIn(name, token)).toBe(expected)
})

test('a failed login names the user only if it exists, because another name may be a token', async () => {
  const { failures, logIn } = await setUp()
  for (const name of ['ada', 'operator', 'of ada', undefined]) await logIn(name, 'wrong')
  const common = { protocol: 'redis', reason: 'wrong_token', from: 'one' }
  expect(failures).toEqual([{ ...common, user: 'ada' }, { ...common, user: 'operator' }, common, common])
})

test('an address may send ten wrong tokens and then one a second, and no other address is affected', async () => {
  const { clock, failures, logIn } = await setUp()
  for (let count = 0; count < 10; count++) expect(await logIn('ada', 'wrong')).toBe('unknown')
  await clock.advance(900)
  expect([await logIn('ada', 'wrong'), failures.at(-1)?.reason]).toEqual(['too many attempts', 'rate_limited'])
  expect([await logIn('ada', 'of ada'), await logIn(undefined, 'old'), await logIn('ada', 'wrong', 'other')]).toEqual([
    'ada',
    'operator',
    'unknown',
  ])
  await clock.advance(1_000)
  expect([await logIn('ada', 'wrong'), await logIn('ada', 'wrong')]).toEqual(['unknown', 'too many attempts'])
})
