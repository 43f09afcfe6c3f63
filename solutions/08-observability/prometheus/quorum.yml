# Prometheus for the three nodes of `npm run kv`:
#
#   prometheus --config.file=solutions/08-observability/prometheus/quorum.yml \
#     --storage.tsdb.path=.data/prometheus --web.listen-address=127.0.0.1:9090
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: quorum
    static_configs:
      - targets: ["127.0.0.1:8380", "127.0.0.1:8381", "127.0.0.1:8382"]
