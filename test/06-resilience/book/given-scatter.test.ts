import { expect, expectTypeOf, test } from 'vitest'
import type { Gathered } from '#resilience/scatter'

test('Gathered has three cases, each with only its own fields', () => {
  function summarize(gathered: Gathered<string, number>): string {
    switch (gathered.kind) {
      case 'complete':
        return `${gathered.parts.size} answers`
      case 'partial':
        return `${gathered.parts.size} answers, ${gathered.failures.size} failures`
      case 'failed':
        return `${gathered.failures.size} failures`
    }
  }
  expect(summarize({ kind: 'failed', failures: new Map([['a', 'no disk']]) })).toBe('1 failures')
  expectTypeOf<Extract<Gathered<string, number>, { kind: 'failed' }>>().not.toHaveProperty('parts')
  expectTypeOf<Extract<Gathered<string, number>, { kind: 'complete' }>>().not.toHaveProperty('failures')
})
