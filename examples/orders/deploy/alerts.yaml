groups:
  - name: orders
    rules:
      - alert: OrdersOutboxBehind
        expr: max(outbox_oldest_unpublished_age_seconds{job="orders"}) > 60
        for: 2m
        labels: {severity: page}
        annotations:
          summary: Events are not being published. Check the relay, the broker and the outbox's dead letters.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#the-outbox-is-behind
      - alert: OrdersStuckInProgress
        expr: max(idempotency_stuck_in_progress{job="orders"}) > 0
        for: 15m
        labels: {severity: page}
        annotations:
          summary: The resolver cannot finish a payment. A card may be charged for an unpaid order.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#stuck-operations
      - alert: OrdersOperationsQueued
        expr: max(idempotency_queued_operations{job="orders"}) > 0
        labels: {severity: page}
        annotations:
          summary: The resolver has given up a payment.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#stuck-operations
      - alert: OrdersUnknownOutcomes
        expr: sum(increase(ops_unknown_outcome_total{job="orders"}[10m])) > 10
        labels: {severity: ticket}
        annotations:
          summary: Many attempts end without a known outcome. Check the vendor.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#unknown-outcomes
      - alert: OrdersKeysReused
        expr: sum(increase(idempotency_fingerprint_mismatch_total{job="orders"}[1h])) > 0
        labels: {severity: ticket}
        annotations:
          summary: A client sends different requests with one key.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-client-misuses-keys
      - alert: OrdersRetryStorm
        expr: sum(rate(idempotency_replay_total{job="orders"}[5m])) > 10
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: Clients repeat many finished requests. Responses may be getting lost.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-client-misuses-keys
      - alert: OrdersClientReplays
        expr: >-
          (sum by (client) (increase(idempotency_replay_total{job="orders"}[1h])) > 10)
          / sum by (client) (increase(idempotency_requests_total{job="orders"}[1h])) > 0.1
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: Over a tenth of a client's requests are replays. It may use one key for several operations.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-client-gets-many-replays
      - alert: OrdersWritesDropped
        expr: sum(increase(idempotency_dropped_writes_total{job="orders"}[1h])) > 0
        labels: {severity: page}
        annotations:
          summary: A refusal has rolled back a part of an operation. A customer may have lost money.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#dropped-writes
