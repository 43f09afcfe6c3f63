# promtool test rules solutions/08-observability/prometheus/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 5s

tests:
  - name: a certificate is reported 14 days before it expires, and after expiry although scrapes fail
    interval: 5s
    input_series:
      - series: quorum_certificate_expiry_timestamp_seconds{instance="a", certificate="node"}
        values: "1209620x8"
      - series: quorum_certificate_expiry_timestamp_seconds{instance="b", certificate="ca"}
        values: "12 12 12 stale"
    alert_rule_test:
      - eval_time: 10s
        alertname: CertificateExpired
        exp_alerts: []
      - eval_time: 15s
        alertname: CertificateExpiresSoon
        exp_alerts: []
      - eval_time: 30s
        alertname: CertificateExpiresSoon
        exp_alerts:
          - exp_labels: { instance: a, certificate: node }
            exp_annotations: { summary: "The node certificate of a expires within 14 days. Renew it." }
      - eval_time: 30s
        alertname: CertificateExpired
        exp_alerts:
          - exp_labels: { instance: b, certificate: ca }
            exp_annotations: { summary: "The ca certificate of b has expired. New connections fail." }

  - name: a node that does not respond is reported, but one that misses a single scrape is not
    interval: 5s
    input_series:
      - series: up{job="quorum", instance="a"}
        values: "1 1 0 0 0 0 0"
      - series: up{job="quorum", instance="b"}
        values: "1 1 0 1 1 1 1"
    alert_rule_test:
      - eval_time: 15s
        alertname: NodeSilent
        exp_alerts: []
      - eval_time: 25s
        alertname: NodeSilent
        exp_alerts:
          - exp_labels: { job: quorum, instance: a }
            exp_annotations: { summary: "a does not respond. It is down, unreachable or paused." }

  - name: a brief election does not alert, but a cluster that stays leaderless does
    interval: 5s
    input_series:
      - series: quorum_is_leader{instance="a"}
        values: "1 0 0 0 0 0 0"
      - series: quorum_is_leader{instance="b"}
        values: "0 0 1 1 0 0 0"
    alert_rule_test:
      - eval_time: 10s
        alertname: NoLeader
        exp_alerts: []
      - eval_time: 30s
        alertname: NoLeader
        exp_alerts:
          - exp_annotations: { summary: "The cluster has no leader, so writes fail." }

  - name: one shard without a leader is reported, and a node that has given a shard away doesn't count
    interval: 5s
    input_series:
      - series: quorum_shard_is_leader{instance="a", shard="1"}
        values: "1 0 0 0 0 0 0"
      - series: quorum_shard_is_leader{instance="b", shard="1"}
        values: "0 0 1 1 1 1 1"
      - series: quorum_shard_is_leader{instance="a", shard="2"}
        values: "1 1 0 0 0 0 0"
      - series: quorum_shard_is_leader{instance="b", shard="2"}
        values: "0 0 0 0 0 0 0"
    alert_rule_test:
      - eval_time: 15s
        alertname: ShardWithoutLeader
        exp_alerts: []
      - eval_time: 30s
        alertname: ShardWithoutLeader
        exp_alerts:
          - exp_labels: { shard: 2 }
            exp_annotations: { summary: "There is no leader for shard 2, so writes to its keys fail." }

  - name: two slow requests in a hundred are reported, although one of the nodes restarted
    interval: 15s
    input_series:
      - series: distributed_request_duration_seconds_bucket{instance="a", le="0.5"}
        values: "0+98x4 0+98x8"
      - series: distributed_request_duration_seconds_count{instance="a"}
        values: "0+100x4 0+100x8"
      - series: distributed_request_duration_seconds_bucket{instance="b", le="0.5"}
        values: "90000+98x12"
      - series: distributed_request_duration_seconds_count{instance="b"}
        values: "90000+100x12"
    alert_rule_test:
      - eval_time: 3m
        alertname: SlowRequests
        exp_alerts:
          - exp_annotations: { summary: "2% of all responses take longer than 500 ms." }

  - name: fast errors do not hide slow responses
    interval: 15s
    input_series:
      - series: distributed_request_duration_seconds_bucket{outcome="done", le="0.5"}
        values: "0+98x12"
      - series: distributed_request_duration_seconds_count{outcome="done"}
        values: "0+100x12"
      - series: distributed_request_duration_seconds_bucket{outcome="not_done", le="0.5"}
        values: "0+10000x12"
      - series: distributed_request_duration_seconds_count{outcome="not_done"}
        values: "0+10000x12"
    alert_rule_test:
      - eval_time: 3m
        alertname: SlowRequests
        exp_alerts:
          - exp_annotations: { summary: "2% of all responses take longer than 500 ms." }

  - name: one request in ten fails for a minute, whichever of the two errors it is
    interval: 15s
    input_series:
      - series: distributed_errors_total{outcome="not_done"}
        values: "0+4x12"
      - series: distributed_errors_total{outcome="perhaps_done"}
        values: "0+6x12"
      - series: distributed_requests_total{command="set"}
        values: "0+100x12"
    alert_rule_test:
      - eval_time: 1m
        alertname: FailedRequests
        exp_alerts: []
      - eval_time: 3m
        alertname: FailedRequests
        exp_alerts:
          - exp_annotations: { summary: "10% of all requests fail." }

  - name: a follower that is a moment behind is healthy, and one that stays behind is reported once
    interval: 15s
    input_series:
      - series: quorum_follower_lag_seconds{instance="a", follower="b"}
        values: "0 0.1 12 0 0 0.1 0 0 0"
      - series: quorum_follower_lag_seconds{instance="a", follower="c"}
        values: "0 15 30 45 60 75 90 105 120"
    alert_rule_test:
      - eval_time: 2m
        alertname: FollowerBehind
        exp_alerts:
          - exp_labels: { follower: c }
            exp_annotations: { summary: "c is 2m 0s behind the leader and cannot take over from another node." }

  - name: a store is reported once as it fills up, and again when it is full; a store without a quota never is
    interval: 1m
    input_series:
      - series: quorum_storage_used_bytes{instance="a", shard="1"}
        values: "700 900x7 1010x2"
      - series: quorum_storage_used_bytes{instance="b", shard="1"}
        values: "700 900x7 1010x2"
      - series: quorum_storage_quota_bytes{instance="a", shard="1"}
        values: "1000x11"
      - series: quorum_storage_quota_bytes{instance="b", shard="1"}
        values: "1000x11"
      - series: quorum_storage_used_bytes{instance="a", shard="2"}
        values: "5000x11"
      - series: quorum_storage_quota_bytes{instance="a", shard="2"}
        values: "0x11"
    alert_rule_test:
      - eval_time: 3m
        alertname: StorageAlmostFull
        exp_alerts: []
      - eval_time: 7m
        alertname: StorageAlmostFull
        exp_alerts:
          - exp_labels: { shard: "1" }
            exp_annotations: { summary: "90% of the storage quota is used. Delete keys or raise --max-memory." }
      - eval_time: 7m
        alertname: StorageFull
        exp_alerts: []
      - eval_time: 10m
        alertname: StorageFull
        exp_alerts:
          - exp_labels: { shard: "1" }
            exp_annotations:
              { summary: "The storage quota is exhausted, so writes are rejected. Delete keys or raise --max-memory." }
