# yaml-language-server: $schema=../../contracts/contract.schema.json
apiVersion: evctl/v1
kind: Service
metadata: {name: orders, owner: "@orders", region: eu-west-1}
spec:
  stores:
    orders-db: {engine: postgres, migrations: db}
  openapi: openapi.yaml
  idempotency:
    key: {format: uuidv7}
    ttl: 72h
    expiredStatus: 422
    record: {store: orders-db, table: idempotency_keys}
  operations:
    placeOrder: {tier: durable, effects: [orders-db]}
    payOrder:
      tier: durable
      moneyMoving: true
      effects: [orders-db]
      calls:
        - {to: payments, sideEffect: true, derivedKey: "{root}:charge", maxKeyLength: 64, keyRetention: 31d, timeout: 5s}
  clients:
    - {name: web-shop, role: key_holder, retryHorizon: 1h, keyPersistence: db, maxAttempts: 3, retryBudget: 0.1}
  retries:
    istio: [deploy/istio.yaml]
  publishes:
    - topic: orders.events
      events: [order.placed, order.paid]
      aggregate: order
      via: outbox
      envelope: v2
      store: orders-db
      table: outbox
      samples: [events/orders.ndjson]
  metrics: {file: metrics.txt}
  probe:
    evidence: evidence/probe.json
    safe: true # the vendor is evctl's stub
    setup:
      - {op: placeOrder, body: probe/order.json, capture: {order_id: /order_id}}
    cases:
      placeOrder:
        body: probe/order.json
        resourceId: /order_id
        mutate: /quantity
        stall: {header: {X-Stall: "true"}}
        oracle: {get: "/orders?reference={{ref}}", count: /items}
      payOrder:
        path: {order_id: "{{fixture.order_id}}"}
        resourceId: /payment_id
        oracle: {get: "/payments?reference={{ref}}", count: /items}
