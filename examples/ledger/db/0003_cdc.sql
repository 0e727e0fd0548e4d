-- Debezium inserts a heartbeat, so that its replication slot advances while the outbox is idle.
CREATE TABLE cdc_heartbeat (
    id         BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    created_at TIMESTAMPTZ NOT NULL DEFAULT now()
);

CREATE PUBLICATION ledger_outbox FOR TABLE outbox, cdc_heartbeat WITH (publish = 'insert');
