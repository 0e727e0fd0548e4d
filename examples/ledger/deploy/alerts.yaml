# Prometheus rules. Of the groups ledger-debezium and ledger-relay, keep the one that publishes.
groups:
  - name: ledger
    rules:
      - alert: LedgerOperationsStuck
        expr: max(idempotency_stuck_in_progress{job="ledger"}) > 0
        for: 5m
        annotations:
          summary: An operation has started and is overdue.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#stuck-operations
      - alert: LedgerOperationsQueued
        expr: max(idempotency_queued_operations{job="ledger"}) > 0
        annotations:
          summary: An operation waits for a person.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#stuck-operations
      - alert: LedgerKeysReused
        expr: sum(increase(idempotency_fingerprint_mismatch_total{job="ledger"}[15m])) > 0
        annotations:
          summary: A client sends different requests with one key.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-client-misuses-keys
      - alert: LedgerClientReplays
        expr: >-
          (sum by (client) (increase(idempotency_replay_total{job="ledger"}[1h])) > 10)
          / sum by (client) (increase(idempotency_requests_total{job="ledger"}[1h])) > 0.1
        for: 15m
        annotations:
          summary: Over a tenth of a client's requests are replays. It may use one key for several operations.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-client-gets-many-replays
      - alert: LedgerOutcomesUnknown
        expr: sum(increase(ops_unknown_outcome_total{job="ledger"}[15m])) > 10
        annotations:
          summary: Requests fail after a possible effect.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#unknown-outcomes
  - name: ledger-debezium
    rules:
      - alert: LedgerSlotBehind
        expr: absent(cdc_slot_lag_bytes{job="ledger"} < 1e9) # also fires if the slot is lost or missing
        for: 5m
        annotations:
          summary: Debezium is behind or its slot is gone. A slot that lags fills the database's disk.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#the-slot-is-behind
  - name: ledger-relay
    rules:
      - alert: LedgerOutboxBehind
        expr: absent(outbox_oldest_unpublished_age_seconds{job="ledger"} < 60)
        for: 2m
        annotations:
          summary: An event has waited for more than a minute. Check the relay and the broker.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#the-outbox-is-behind
