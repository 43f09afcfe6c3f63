import { beforeEach, describe, expect, test } from 'vitest'
import { HttpClient, summarizeResponse } from './http-client.ts'

let client: HttpClient

beforeEach(() => {
  client = new HttpClient()
})

function transact(body: unknown): readonly [status: number, body: unknown] {
  const text = typeof body === 'string' ? body : JSON.stringify(body)
  return summarizeResponse(
    client.ask('POST /transactions', { headers: { 'content-type': 'application/json; charset=utf-8' }, body: text }),
  )
}

describe('a transaction', () => {
  test('runs its steps atomically if all guards hold', () => {
    const transfer = {
      guards: [{ key: 'from', value: '100' }],
      steps: [
        { kind: 'increment', key: 'from', by: '-30' },
        { kind: 'increment', key: 'to', by: '30' },
      ],
      otherwise: [{ kind: 'get', key: 'from' }],
    }
    client.ask('PUT /keys/from', { body: '100' })
    expect(transact(transfer)).toEqual([
      200,
      { held: true, revision: 3, answers: [{ number: '70' }, { number: '30' }] },
    ])
    expect(transact(transfer)).toEqual([
      200,
      { held: false, revision: 3, answers: [{ value: '70', created: 2, modified: 3 }] },
    ])
  })

  test('supports every key operation, with binary keys and values', () => {
    const steps = [
      { kind: 'set', keyBase64: '/w==', value: 'é' },
      { kind: 'append', keyBase64: '/w==', valueBase64: '/w==' },
      { kind: 'get', keyBase64: '/w==' },
      { kind: 'delete', keyBase64: '/w==' },
      { kind: 'get', keyBase64: '/w==' },
      { kind: 'set', key: 'a', value: 'x', expiresAfterMs: 3_600_000 },
      { kind: 'increment', key: 'a' },
    ]
    expect(transact({ steps })).toEqual([
      200,
      {
        held: true,
        revision: 2,
        answers: [
          {},
          { number: '3' },
          { valueBase64: 'w6n/', created: 2, modified: 2 },
          { number: '1' },
          null,
          {},
          { refused: 'not an integer' },
        ],
      },
    ])
  })

  test.each([
    [{ key: 'a', revision: 2 }, true],
    [{ key: 'a', revision: 1 }, false],
    [{ key: 'b', revision: 0 }, true],
    [{ key: 'a', exists: true }, true],
    [{ key: 'a', exists: false }, false],
    [{ key: 'a', valueBase64: 'eA==' }, true],
    [{ key: 'a', value: 'y' }, false],
  ])('evaluates the guard %j', (guard, held) => {
    client.ask('PUT /keys/a', { body: 'x' })
    expect(transact({ guards: [guard], steps: [] })).toEqual([200, { held, revision: 2, answers: [] }])
  })

  test.each([
    ['', 'invalid transaction'],
    ['{"steps": [}', 'invalid transaction'],
    [{}, 'steps'],
    [{ steps: [{ kind: 'put', key: 'a' }] }, 'steps[0].kind'],
    [{ steps: [{ kind: 'get' }] }, 'steps[0] needs either key or keyBase64'],
    [{ steps: [{ kind: 'get', key: 'a', keyBase64: '' }] }, 'steps[0] needs either key or keyBase64'],
    [{ steps: [{ kind: 'set', key: 'a' }] }, 'steps[0] needs either value or valueBase64'],
    [{ steps: [{ kind: 'get', key: 'a'.repeat(16_384) }] }, 'steps[0] has a key of more than 16383 bytes'],
    [{ steps: [], guards: [{ key: 'a' }] }, 'guards[0] needs one of revision, exists, value and valueBase64'],
    [{ steps: [], guards: [{ key: 'a', exists: true, revision: 1 }] }, 'guards[0] needs one of'],
    [{ steps: [], gaurds: [] }, 'unknown field "gaurds"; valid fields: guards, steps, otherwise'],
    [{ steps: [{ kind: 'set', key: 'a', value: 'x', expiresAfter: 1 }] }, 'unknown field "expiresAfter"'],
    [{ steps: Array.from({ length: 1_001 }, () => ({ kind: 'get', key: 'a' })) }, 'guards and steps: 1001'],
  ])('that is invalid is rejected with the reason, and changes nothing: %j', (body, message) => {
    expect(transact(body)).toEqual([400, expect.objectContaining({ detail: expect.stringContaining(message) })])
    expect(client.service.held).toEqual([])
  })
})
