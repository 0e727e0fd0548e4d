# Prometheus rules.
groups:
  - name: billing
    rules:
      - alert: BillingDeadLetters
        expr: max by (status) (inbox_dead_letters{job="billing"}) > 0
        for: 5m
        annotations: {summary: Events are not applied. Run "billing dead-letters".}
      - alert: BillingDiffersFromLedger
        expr: max(billing_reconciliation_differences{job="billing"}) > 0
        annotations: {summary: Entries are missing or doubled. Run "billing reconcile".}
      - alert: BillingNotReconciled
        expr: absent(time() - billing_reconciliation_timestamp_seconds{job="billing"} < 3600)
        for: 15m
        annotations: {summary: No reconciliation has finished for an hour.}
