import { expect, test } from 'vitest'
import type { Status } from '#key-value-service/service'
import { exposition } from '#observability/metrics/exposition'
import { certificateMetrics, storageMetrics } from '#observability/metrics/resource-metrics'

test('storage is reported in bytes for each shard, and the expiry of certificates in seconds', () => {
  const storage = [{ shard: 0, usedBytes: 1, quotaBytes: 2 }]
  const trust = { shows: '', trusts: [], untilMs: 3_000, caUntilMs: 4_000 }
  // The metrics read no other field of the status.
  const text = exposition([...storageMetrics({ storage } as unknown as Status), ...certificateMetrics(trust)])
  expect(text.split('\n').filter((line) => line.startsWith('quorum'))).toEqual([
    'quorum_storage_used_bytes{shard="0"} 1',
    'quorum_storage_quota_bytes{shard="0"} 2',
    'quorum_certificate_expiry_timestamp_seconds{certificate="node"} 3',
    'quorum_certificate_expiry_timestamp_seconds{certificate="ca"} 4',
  ])
})
