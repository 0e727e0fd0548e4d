"""The connection and the tables. A larger service would use a pool and a migration tool."""

import os

import psycopg
from psycopg.rows import TupleRow

Connection = psycopg.Connection[TupleRow]

SCHEMA = """
CREATE TABLE IF NOT EXISTS idempotency_keys (
    tenant_id text, endpoint text, idem_key text,
    fingerprint bytea NOT NULL,
    recovery_point text NOT NULL DEFAULT 'started',
    version integer NOT NULL DEFAULT 1,
    locked_until timestamptz NOT NULL,
    status integer, body bytea,
    created_at timestamptz NOT NULL DEFAULT now(),
    PRIMARY KEY (tenant_id, endpoint, idem_key)
);
CREATE TABLE IF NOT EXISTS payouts (
    id uuid PRIMARY KEY, tenant_id text NOT NULL, reference text NOT NULL, payee text NOT NULL, amount_minor bigint NOT NULL
);
CREATE TABLE IF NOT EXISTS outbox (
    id bigserial PRIMARY KEY, aggregate_id text NOT NULL, event text NOT NULL CHECK (octet_length(event) <= 65536)
);
CREATE TABLE IF NOT EXISTS inbox (event_id text PRIMARY KEY, received_at timestamptz NOT NULL DEFAULT now());
CREATE TABLE IF NOT EXISTS earnings (id bigserial PRIMARY KEY, order_id text NOT NULL, amount_minor bigint NOT NULL);
CREATE TABLE IF NOT EXISTS dead_letters (id bigserial PRIMARY KEY, record_key bytea, record bytea);

CREATE OR REPLACE PROCEDURE prune() LANGUAGE sql AS $$
    DELETE FROM idempotency_keys WHERE created_at < now() - interval '4 days' AND status IS NOT NULL;
    DELETE FROM inbox WHERE received_at < now() - interval '10 days';
$$;
"""


def connect() -> Connection:
    """Outside a transaction block, each statement commits by itself."""
    return psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
