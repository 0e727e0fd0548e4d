# yaml-language-server: $schema=../../contracts/contract.schema.json
apiVersion: evctl/v1
kind: Service
metadata: {name: ledger, owner: "@ledger", region: us-east-1}
spec:
  stores:
    ledger-db: {engine: postgres, migrations: db}
  openapi: openapi.yaml
  idempotency:
    key: {format: uuidv7}
    ttl: 72h
    expiredStatus: 422
    record: {store: ledger-db, table: idempotency_keys, retention: 4d}
  operations:
    openAccount: {tier: durable, effects: [ledger-db]}
    createTransfer: {tier: durable, moneyMoving: true, effects: [ledger-db]}
    createBatch: {tier: durable, moneyMoving: true, effects: [ledger-db]}
  clients:
    - {name: checkout, role: key_holder, retryHorizon: 24h, keyPersistence: db, maxAttempts: 3, retryBudget: 0.1, honorsRetryAfter: true}
  retries:
    istio: [deploy/istio.yaml]
  publishes:
    - topic: ledger.entries
      events: [ledger.entry_posted]
      aggregate: account
      via: cdc
      connector: connector.json
      route: ledger.entries
      envelope: v2
      store: ledger-db
      table: outbox
      samples: [events/entries.ndjson]
  metrics: {file: metrics.txt}
  probe:
    evidence: evidence/probe.json
    safe: true # transfers stay between accounts that the probe opens
    setup:
      - {op: openAccount, capture: {from: /account_id}}
      - {op: openAccount, capture: {to: /account_id}}
    cases:
      openAccount:
        body: probe/account.json
        resourceId: /account_id
        mutate: /reference
        stall: {header: {X-Stall: "true"}}
        oracle: {get: "/accounts?reference={{ref}}", count: /items}
      createTransfer:
        body: probe/transfer.json
        businessError: probe/wrong-currency.json
        resourceId: /transfer_id
        mutate: /amount_minor
        stall: {header: {X-Stall: "true"}}
        countSql: SELECT count(*) FROM transfers WHERE reference = {{ref}}
      createBatch:
        body: probe/batch.json
        resourceId: /items/0/transfer_id
        mutate: /items/0/transfer/amount_minor
        stall: {header: {X-Stall: "true"}}
        countSql: SELECT count(*) FROM transfers WHERE reference = {{ref}}
