# Prometheus rules.
groups:
  - name: billing
    rules:
      - alert: BillingDeadLetters
        expr: max by (status) (inbox_dead_letters{job="billing"}) > 0
        for: 5m
        annotations:
          summary: Events are not applied.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#dead-letters
      - alert: BillingDiffersFromLedger
        expr: max(billing_reconciliation_differences{job="billing"}) > 0
        annotations:
          summary: Entries are missing or doubled.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#billing-differs-from-the-ledger
      - alert: BillingNotReconciled
        expr: absent(time() - billing_reconciliation_timestamp_seconds{job="billing"} < 3600)
        for: 15m
        annotations:
          summary: No reconciliation has finished for an hour.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#billing-is-not-reconciled
      - alert: BillingLagging
        expr: max(consumer_lag_records{job="billing"}) > 1000
        for: 5m
        annotations:
          summary: Events wait in the topic, or the consumer cannot read it.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-consumer-stands-still
      - alert: BillingSlowDelivery
        expr: max(consumer_delivery_age_seconds{job="billing"}) > 3
        for: 5m
        annotations:
          summary: A call of the handler hangs, or every call is slow.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-consumer-stands-still
