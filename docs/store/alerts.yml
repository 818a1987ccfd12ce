# Prometheus alerting rules for the key-value store. List this file under `rule_files`.
groups:
  - name: synod
    rules:
      - alert: SynodNodeDown
        expr: up{job="synod"} == 0
        for: 30s
        annotations:
          summary: "The node at {{ $labels.instance }} is unreachable."
      - alert: SynodNodeUnhealthy
        expr: synod_healthy == 0
        for: 30s
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} cannot serve clients; see its /healthz for the cause."
      - alert: SynodNoLeader
        expr: max by (cluster) (synod_leader) == 0
        for: 10s
        annotations:
          summary: "Cluster {{ $labels.cluster }} has no leader, so reads and writes fail."
      - alert: SynodCannotSave
        expr: synod_suspended == 1
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} cannot write to disk; see its /status for the cause."
      - alert: SynodClientsRefused
        expr: sum by (cluster) (rate(synod_answers_total{status=~"503|504"}[5m])) > 0
        annotations:
          summary: "Cluster {{ $labels.cluster }} is rejecting requests (503) or timing out (504)."
      - alert: SynodNodeBehind
        expr: max by (cluster) (synod_applied_index) - on (cluster) group_right synod_applied_index > 10000
        for: 1m
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} is {{ $value }} log entries behind."
      - alert: SynodCertificateExpiring
        expr: synod_certificate_expiry_timestamp_seconds - time() < 14 * 24 * 3600
        annotations:
          summary: "The {{ $labels.certificate }} certificate of node {{ $labels.node }} expires within 14 days."
      - alert: SynodQuotaNearlyFull
        expr: synod_held_bytes / synod_quota_bytes > 0.8
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} uses over 80% of its quota; at 100%, writes get 507."
      - alert: SynodIdempotencyKeysNearlyFull
        expr: synod_idempotency_bytes / synod_idempotency_limit_bytes > 0.8
        annotations:
          summary: "Node {{ $labels.node }} of {{ $labels.cluster }} uses over 80% of idempotency_bytes; at 100%, new keys get 507."
      - alert: SynodStateDiffers
        expr: synod_state_differs > 0
        annotations:
          summary: "The data of node {{ $labels.node }} of {{ $labels.cluster }} differs from a peer's; see its /status."
