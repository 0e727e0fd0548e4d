# yaml-language-server: $schema=../../contracts/contract.schema.json
apiVersion: evctl/v1
kind: Service
metadata: {name: fulfillment, owner: "@fulfillment", region: eu-west-1}
spec:
  stores:
    fulfillment-db: {engine: postgres, migrations: db}
  openapi: openapi.yaml
  retries:
    istio: [deploy/istio.yaml]
  consumes:
    - topic: orders.events
      group: fulfillment
      events: {order.paid: [1]}
      reads: [/order_id, /sku, /quantity]
      sideEffecting: true
      effects: [fulfillment-db]
      dedupe: {mode: inbox, store: fulfillment-db, table: inbox, retention: 15d}
      commit: after_tx
      fullReplayTest: {evidence: evidence/replay.json}
