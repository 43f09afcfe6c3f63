groups:
  - name: quorum
    rules:
      - alert: NodeSilent
        expr: up{job="quorum"} == 0
        for: 10s
        annotations:
          summary: "{{ $labels.instance }} does not respond. It is down, unreachable or paused."

      - alert: NoLeader
        expr: sum(quorum_is_leader) == 0
        for: 10s
        annotations:
          summary: The cluster has no leader, so writes fail.

      - alert: ShardWithoutLeader
        expr: sum by (shard) (quorum_shard_is_leader) == 0
        for: 10s
        annotations:
          summary: "There is no leader for shard {{ $labels.shard }}, so writes to its keys fail."

      - alert: CertificateExpiresSoon
        expr: quorum_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within 14 days. Renew it."

      # Prometheus cannot scrape a node whose certificate has expired, so this alert uses the last value that it saw.
      - alert: CertificateExpired
        expr: last_over_time(quorum_certificate_expiry_timestamp_seconds[1d]) < time()
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has expired. New connections fail."

      - alert: FailedRequests
        expr: sum(rate(distributed_errors_total[1m])) / sum(rate(distributed_requests_total[1m])) > 0.01
        for: 1m
        annotations:
          summary: "{{ $value | humanizePercentage }} of all requests fail."

      # The fraction of slow requests is exact, whereas a percentile is interpolated between bucket bounds.
      # Errors are excluded, so that fast failures do not count as fast responses.
      - alert: SlowRequests
        expr: >
          1 - sum(rate(distributed_request_duration_seconds_bucket{le="0.5", outcome!~"not_done|perhaps_done"}[1m]))
          / sum(rate(distributed_request_duration_seconds_count{outcome!~"not_done|perhaps_done"}[1m])) > 0.01
        for: 1m
        annotations:
          summary: "{{ $value | humanizePercentage }} of all responses take longer than 500 ms."

      # The follower still responds, so no other alert fires. Its disk is slow, or it cannot reach the leader.
      - alert: FollowerBehind
        expr: max by (follower) (quorum_follower_lag_seconds) > 10
        for: 1m
        annotations:
          summary: "{{ $labels.follower }} is {{ $value | humanizeDuration }} behind the leader and cannot take over from another node."

      # All replicas of a shard report the same numbers. A quota of 0 means no quota.
      - alert: StorageAlmostFull
        expr: max by (shard) (quorum_storage_used_bytes / (quorum_storage_quota_bytes > 0)) > 0.8
        for: 5m
        annotations:
          summary: "{{ $value | humanizePercentage }} of the storage quota is used. Delete keys or raise --max-memory."

      - alert: StorageFull
        expr: max by (shard) (quorum_storage_used_bytes / (quorum_storage_quota_bytes > 0)) >= 1
        annotations:
          summary: The storage quota is exhausted, so writes are rejected. Delete keys or raise --max-memory.
