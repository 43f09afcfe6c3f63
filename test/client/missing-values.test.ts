/** A value that the application lacks, whether `undefined` or empty, switches no safeguard of `quorum/client` off. */
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { BasicClient, Client } from '#client/api'
import { resolveEndpoint } from '#client/connection/endpoint.node'
import { distributedLock, fencedValue, withLock } from '#client/locks/locks.node'
import { encodeSaga } from '#client/sagas/saga-records'
import { listSagas, saga, sagaStatus } from '#client/sagas/sagas.node'
import { transactions } from '#client/transactions/transactions.node'
import { temporaryFolder } from '../harness/temporary-folder.ts'
import { after, setUp, useFakeTime } from './mock-client.ts'
import { outcomeOf, scriptedClient } from './scripted-client.ts'

const steps = [{ kind: 'delete', key: 'seat' }] as const

test.each<[string, string, (kv: Client) => Promise<unknown>]>([
  // @ts-expect-error the compiler rejects each of these too
  ['set', 'ifRevision', (kv) => kv.set('seat', 'ben', { ifRevision: undefined })],
  // @ts-expect-error as above
  ['delete', 'ifRevision', (kv) => kv.delete('seat', { ifRevision: undefined })],
  // @ts-expect-error as above
  ['transaction', 'guards', (kv) => kv.transaction({ guards: undefined, steps })],
  // @ts-expect-error as above
  ['a guard', 'revision', (kv) => kv.transaction({ guards: [{ key: 'seat', revision: undefined }], steps })],
  // @ts-expect-error as above
  ['a guard', 'exists', (kv) => kv.transaction({ guards: [{ key: 'seat', exists: undefined }], steps })],
  // @ts-expect-error as above
  ['a guard', 'value', (kv) => kv.transaction({ guards: [{ key: 'seat', value: undefined }], steps })],
  // @ts-expect-error as above
  ['transactions', 'namespace', async (kv) => transactions(kv, { namespace: undefined })],
  // @ts-expect-error as above
  ['listSagas', 'prefix', (kv) => listSagas(kv, { prefix: undefined }).next()],
])('%s rejects an undefined %s, and sends nothing', async (_, name, call) => {
  const { kv, sent, finish } = scriptedClient()
  const message = expect.stringMatching(new RegExp(`^${name} is undefined; \\w`))
  await expect(finish(call(kv))).rejects.toMatchObject({ code: 'INVALID_ARGUMENT', mayHaveHappened: false, message })
  expect(sent).toEqual([])
})

describe('connect', () => {
  const nodes = ['a:1']

  test("takes the folder's token only if the option is omitted", async () => {
    const credentials = temporaryFolder('credentials')
    onTestFinished(() => rmSync(credentials, { recursive: true }))
    writeFileSync(join(credentials, 'token'), 'operator')
    const headersWith = async (options: object) =>
      (await resolveEndpoint({ nodes, credentials, ...options })).credentials.headers
    expect(await headersWith({})).toEqual({ authorization: 'Bearer operator' })
    expect(await headersWith({ token: undefined })).toEqual({})
  })

  test.each(['tls', 'credentials'])('sends no token unencrypted because %s is undefined', async (name) => {
    await expect(resolveEndpoint({ nodes, token: 'secret', [name]: undefined })).rejects.toThrow(`${name} is undefined`)
    expect(await resolveEndpoint({ nodes, [name]: undefined })).toMatchObject({ credentials: { headers: {} } })
  })

  test('does not take empty credentials for the current folder', () =>
    expect(resolveEndpoint({ nodes, credentials: '' })).rejects.toThrow('credentials must not be empty'))
})

describe('an empty name', () => {
  useFakeTime()
  const charge = () => ({ name: 'charge', run: vi.fn(async () => 'done' as const), compensate: async () => {} })

  test.each<[string, (kv: BasicClient) => Promise<unknown>]>([
    ['saga', (kv) => saga(kv, '', [charge()])],
    ['withLock', (kv) => withLock(kv, '', {}, () => {})],
    ['acquire', (kv) => distributedLock(kv, '').acquire(1_000, 0)],
    ['a fenced write', (kv) => fencedValue(kv, '').write(1, 'ada')],
    ['a fenced read', (kv) => fencedValue(kv, '').read(1)],
  ])('creates nothing in %s', async (_, call) => {
    const { kv, sets } = setUp()
    expect([await after(1_000, outcomeOf(call(kv))), sets]).toEqual(['INVALID_ARGUMENT false', []])
  })

  test('is not a key that a transaction can set', async () => {
    const writing = transactions(setUp().kv).run((transaction) => transaction.set('', 'ada'))
    expect(await after(1_000, outcomeOf(writing))).toBe('INVALID_ARGUMENT false')
  })

  test('of a stored saga resumes it, and is rejected once the saga has ended', async () => {
    const [{ kv }, step] = [setUp(), charge()]
    await after(10, kv.set('saga:', encodeSaga({ steps: ['charge'], state: { phase: 'running', step: 0 } })))
    expect(await after(1_000, saga(kv, '', [step]))).toBe('completed')
    expect(await after(1_000, outcomeOf(saga(kv, '', [step])))).toBe('INVALID_ARGUMENT false')
    expect(await after(10, sagaStatus(kv, ''))).toMatchObject({ id: '', phase: 'completed' })
    expect(step.run).toHaveBeenCalledOnce()
  })

  test('of a stored fenced value reads it', async () => {
    const { kv, entries } = setUp()
    await after(10, fencedValue(kv, 'report').write(1, 'ada'))
    await after(10, kv.set('fenced:', String(entries.get('fenced:report')?.value)))
    expect(await after(10, fencedValue(kv, '').read(2))).toBe('ada')
  })
})
