
-- pavedroad outbox/0002
-- The aggregates that have stepped aside. Their events wait in outbox_dead_letters, without a reason.
CREATE TABLE outbox_retries (
    aggregatetype   TEXT NOT NULL,
    aggregateid     TEXT NOT NULL,
    seq             BIGINT NOT NULL, -- of the event that fails
    attempts        INTEGER NOT NULL,
    last_error      TEXT NOT NULL,
    failing_since   TIMESTAMPTZ NOT NULL,
    next_attempt_at TIMESTAMPTZ NOT NULL,
    PRIMARY KEY (aggregatetype, aggregateid)
);

-- The event ids of the last day, by which Insert notices an id that is used again.
CREATE TABLE outbox_event_ids (
    id            UUID PRIMARY KEY,
    position_hash BIGINT NOT NULL, -- of the aggregate and version
    created_at    TIMESTAMPTZ NOT NULL DEFAULT now()
);
CREATE INDEX outbox_event_ids_by_time ON outbox_event_ids (created_at);
INSERT INTO pavedroad_migrations (name) VALUES ('outbox/0002');
