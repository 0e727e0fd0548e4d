groups:
  - name: fulfillment
    rules:
      - alert: FulfillmentDeadLetters
        expr: max by (status) (inbox_dead_letters{job="fulfillment"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: A paid order may not ship, or the database does not answer.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#dead-letters
      - alert: FulfillmentDown
        expr: absent(inbox_dead_letters{job="fulfillment"})
        for: 5m
        labels: {severity: page}
        annotations:
          summary: No instance runs.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-consumer-is-down
      - alert: FulfillmentLagging
        expr: max(consumer_lag_records{job="fulfillment"}) > 1000
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Events wait in the topic, or the consumer cannot read it.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-consumer-stands-still
      - alert: FulfillmentSlowDelivery
        expr: max(consumer_delivery_age_seconds{job="fulfillment"}) > 3
        for: 5m
        labels: {severity: page}
        annotations:
          summary: A call of the handler hangs, or every call is slow.
          runbook_url: https://github.com/evctl/evctl/blob/main/docs/operations/runbook.md#a-consumer-stands-still
