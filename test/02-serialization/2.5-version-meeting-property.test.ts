import { describe, expect, test } from 'vitest'
import { compareVersions, explainChange } from '#serialization/evolution'
import { checkProperty } from '../harness/property.ts'
import { anySchema } from './fixtures/any-schema.ts'
import { expectNothingWorse } from './fixtures/claims.ts'
import { formatSchema } from './fixtures/format-schema.ts'
import { versionPairs } from './fixtures/version-pairs.ts'

describe('for any schema', () => {
  test('after one change, the actual outcome is never worse than reported', () =>
    checkProperty(versionPairs(1), 60, async (pair, story) => expectNothingWorse(pair, story)))

  test('after several changes, the actual outcome is never worse than reported', () =>
    checkProperty(versionPairs(4), 40, async (pair, story) => expectNothingWorse(pair, story)))

  test('no change is reported for identical versions', () =>
    checkProperty(anySchema({ protobuf: true }), 50, async (schema, story) => {
      story.record(`both versions are ${formatSchema(schema)}`)
      expect(compareVersions(schema, schema).map(explainChange), 'a schema must not differ from itself').toEqual([])
    }))
})
