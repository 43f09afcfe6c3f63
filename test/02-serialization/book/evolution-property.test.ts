// @module-tag exhaustive
import { test } from 'vitest'
import { checkProperty } from '../../harness/property.ts'
import { expectNothingWorse } from '../fixtures/claims.ts'
import { versionPairs } from '../fixtures/version-pairs.ts'

test(
  'compareVersions never understates the outcome, for many random pairs of versions',
  () => checkProperty(versionPairs(3), 600, async (pair, story) => expectNothingWorse(pair, story)),
  60_000,
)
