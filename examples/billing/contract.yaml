# yaml-language-server: $schema=../../contracts/contract.schema.json
apiVersion: evctl/v1
kind: Service
metadata: {name: billing, owner: "@billing", region: us-east-1}
spec:
  stores:
    billing-db: {engine: postgres, migrations: db}
  openapi: openapi.yaml
  retries:
    istio: [deploy/istio.yaml]
  consumes:
    - topic: ledger.entries
      group: billing
      events: {ledger.entry_posted: [1]}
      reads: [/amount_minor]
      sideEffecting: true
      effects: [billing-db]
      dedupe: {mode: inbox, store: billing-db, table: inbox, retention: 15d}
      commit: after_tx
      fullReplayTest: {evidence: evidence/replay.json, maxAge: 30d}
