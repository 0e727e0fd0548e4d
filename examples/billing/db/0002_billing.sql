CREATE TABLE billing_accounts (
    account_id    BIGINT PRIMARY KEY,
    entries       BIGINT NOT NULL, -- how many entries were applied: the ledger's entry_seq, if none is lost or doubled
    balance_minor BIGINT NOT NULL, -- the sum of their amounts
    fees_minor    BIGINT NOT NULL
);
