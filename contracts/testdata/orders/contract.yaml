# yaml-language-server: $schema=../../contract.schema.json
apiVersion: evctl/v1
kind: Service
metadata: {name: orders, owner: "@orders", region: eu-west-1}
spec:
  stores:
    orders-db: {engine: postgres, version: "16", migrations: db}
  openapi: openapi.yaml
  idempotency:
    key: {format: uuidv7}
    ttl: 72h
    expiredStatus: 422
    record: {store: orders-db, table: idempotency_keys, retention: 4d}
  operations:
    placeOrder: {tier: durable, effects: [orders-db]}
    payOrder:
      tier: durable
      moneyMoving: true
      effects: [orders-db]
      calls:
        - {to: acquirer, sideEffect: true, derivedKey: "{root}:charge", maxKeyLength: 64, keyRetention: 31d, timeout: 5s}
  clients:
    - {name: web-shop, role: key_holder, retryHorizon: 1h, keyPersistence: db, maxAttempts: 3, retryBudget: 0.1}
    - {name: mobile-app, role: key_holder, retryHorizon: 71h, keyPersistence: disk, maxAttempts: 3, retryBudget: 0.1}
  retries:
    istio: [mesh/istio.yaml]
    envoy: [mesh/envoy.yaml]
    gatewayApi: [mesh/gateway.yaml]
    grpc: [mesh/service-config.json]
  publishes:
    - {topic: orders.events, events: [order.paid], aggregate: order, via: outbox, envelope: v2, samples: [events/order.paid.ndjson], store: orders-db, table: outbox}
  consumes:
    - topic: payments.events
      group: orders
      events: {payment.settled: [1]}
      sideEffecting: true
      effects: [orders-db]
      dedupe: {mode: inbox, store: orders-db, table: inbox, retention: 8d}
      commit: after_tx
  metrics: {file: metrics.txt}
  waivers: [EX-2026-001]
