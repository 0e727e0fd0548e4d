-- Money enters and leaves the ledger through SYSTEM accounts, so all balances sum to zero.
CREATE TABLE accounts (
    account_id    BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    tenant        TEXT NOT NULL,
    kind          TEXT NOT NULL CHECK (kind IN ('USER', 'SYSTEM')),
    currency      TEXT NOT NULL,
    reference     TEXT NOT NULL,
    balance_minor BIGINT NOT NULL DEFAULT 0,
    entry_seq     BIGINT NOT NULL DEFAULT 0, -- of the last entry; unlike a sequence, it rolls back and leaves no gap
    CHECK (kind = 'SYSTEM' OR balance_minor >= 0)
);
CREATE INDEX accounts_by_reference ON accounts (tenant, reference);

CREATE TABLE transfers (
    transfer_id     BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    tenant          TEXT NOT NULL,
    from_account_id BIGINT NOT NULL REFERENCES accounts,
    to_account_id   BIGINT NOT NULL REFERENCES accounts,
    amount_minor    BIGINT NOT NULL CHECK (amount_minor > 0),
    currency        TEXT NOT NULL,
    reference       TEXT NOT NULL,
    created_at      TIMESTAMPTZ NOT NULL DEFAULT now()
);
CREATE INDEX transfers_by_reference ON transfers (tenant, reference);

CREATE TABLE ledger_entries (
    account_id          BIGINT NOT NULL REFERENCES accounts,
    entry_seq           BIGINT NOT NULL,
    transfer_id         BIGINT NOT NULL REFERENCES transfers,
    amount_minor        BIGINT NOT NULL CHECK (amount_minor <> 0),
    balance_after_minor BIGINT NOT NULL,
    created_at          TIMESTAMPTZ NOT NULL DEFAULT now(),
    PRIMARY KEY (account_id, entry_seq)
);
