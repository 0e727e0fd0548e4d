package main

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

const maxAmountMinor = 1_000_000_000_000

var (
	errUnknownAccount    = errors.New("both accounts must exist and have the transfer's currency")
	errInsufficientFunds = errors.New("the amount exceeds the account's balance")
)

type transfer struct {
	ID          int64  `json:"transfer_id"`
	From        int64  `json:"from_account_id"`
	To          int64  `json:"to_account_id"`
	AmountMinor int64  `json:"amount_minor"`
	Currency    string `json:"currency"`
	Reference   string `json:"reference"`
}

// A receipt is the answer to a transfer.
type receipt struct {
	transfer
	Status  string        `json:"status"`
	Entries []receiptLine `json:"entries"`
}

type receiptLine struct {
	AccountID         int64 `json:"account_id"`
	AmountMinor       int64 `json:"amount_minor"`
	BalanceAfterMinor int64 `json:"balance_after_minor"`
	EntrySeq          int64 `json:"entry_seq"`
}

// entryPosted is the payload of ledger.entry_posted, version 1.
type entryPosted struct {
	TransferID        int64  `json:"transfer_id"`
	AmountMinor       int64  `json:"amount_minor"`
	Currency          string `json:"currency"`
	BalanceAfterMinor int64  `json:"balance_after_minor"`
	CounterAccountID  int64  `json:"counter_account_id"`
}

// createTransfer runs inside the idempotency middleware. A 422 is stored like a 201, so the
// retry of a refused transfer is refused too, even if the account has funds by then.
func (s *service) createTransfer(w http.ResponseWriter, r *http.Request) error {
	stallForProbe(r)
	var t transfer
	err := json.NewDecoder(r.Body).Decode(&t)
	if err != nil || t.From == t.To || t.AmountMinor < 1 || t.AmountMinor > maxAmountMinor || !validCurrency(t.Currency) || !validReference(t.Reference) {
		problem(w, http.StatusBadRequest, "invalid_request", "want two different accounts, amount_minor from 1 to 10^12, a currency and a reference of up to 200 bytes")
		return nil
	}
	entries, err := s.post(traceContext(r), &t)
	switch {
	case errors.Is(err, errUnknownAccount):
		problem(w, http.StatusUnprocessableEntity, "unknown_account", err.Error())
	case errors.Is(err, errInsufficientFunds):
		problem(w, http.StatusUnprocessableEntity, "insufficient_funds", err.Error())
	case err != nil:
		return err
	default:
		respond(w, http.StatusCreated, receipt{t, "POSTED", entries})
	}
	return nil
}

// post writes a transfer, its two entries and their events in the transaction of the key.
func (s *service) post(ctx context.Context, t *transfer) ([]receiptLine, error) {
	tx, err := s.keys.Tx(ctx)
	if err != nil {
		return nil, err
	}
	tenant := idempotency.Tenant(ctx)

	// Locks in ascending order keep two opposite transfers from deadlocking.
	rows, _ := tx.Query(ctx, `
		SELECT account_id, kind, currency, reference, balance_minor, entry_seq FROM accounts
		WHERE account_id IN ($1, $2) AND tenant = $3 AND currency = $4
		ORDER BY account_id FOR UPDATE`, t.From, t.To, tenant, t.Currency)
	accounts, err := pgx.CollectRows(rows, pgx.RowToStructByPos[account])
	if err != nil {
		return nil, err
	}
	if len(accounts) != 2 {
		return nil, errUnknownAccount
	}
	for _, a := range accounts {
		if a.ID == t.From && a.Kind == "USER" && a.BalanceMinor < t.AmountMinor {
			return nil, errInsufficientFunds
		}
	}

	err = tx.QueryRow(ctx, `
		INSERT INTO transfers (tenant, from_account_id, to_account_id, amount_minor, currency, reference)
		VALUES ($1, $2, $3, $4, $5, $6) RETURNING transfer_id`,
		tenant, t.From, t.To, t.AmountMinor, t.Currency, t.Reference).Scan(&t.ID)
	if err != nil {
		return nil, err
	}
	debit, err := s.postEntry(ctx, tx, t.From, entryPosted{TransferID: t.ID, AmountMinor: -t.AmountMinor, Currency: t.Currency, CounterAccountID: t.To})
	if err != nil {
		return nil, err
	}
	credit, err := s.postEntry(ctx, tx, t.To, entryPosted{TransferID: t.ID, AmountMinor: t.AmountMinor, Currency: t.Currency, CounterAccountID: t.From})
	return []receiptLine{debit, credit}, err
}

// postEntry needs the account's row lock, which puts the account's events in the order of entry_seq.
func (s *service) postEntry(ctx context.Context, tx pgx.Tx, accountID int64, e entryPosted) (receiptLine, error) {
	epoch, err := s.outbox.Epoch(ctx, tx)
	if err != nil {
		return receiptLine{}, err
	}
	var seq int64
	err = tx.QueryRow(ctx, `
		UPDATE accounts SET balance_minor = balance_minor + $2, entry_seq = entry_seq + 1 WHERE account_id = $1
		RETURNING balance_minor, entry_seq`,
		accountID, e.AmountMinor).Scan(&e.BalanceAfterMinor, &seq)
	if err != nil {
		return receiptLine{}, err
	}
	_, err = tx.Exec(ctx, `
		INSERT INTO ledger_entries (account_id, entry_seq, transfer_id, amount_minor, balance_after_minor)
		VALUES ($1, $2, $3, $4, $5)`, accountID, seq, e.TransferID, e.AmountMinor, e.BalanceAfterMinor)
	if err != nil {
		return receiptLine{}, err
	}
	payload, err := json.Marshal(e)
	if err != nil {
		return receiptLine{}, err
	}
	err = s.outbox.Insert(ctx, tx, "ledger.entries", &envelope.Envelope{
		EventType:        "ledger.entry_posted",
		SchemaVersion:    1,
		SchemaRef:        "events/ledger.entry_posted@1",
		AggregateType:    "account",
		AggregateID:      strconv.FormatInt(accountID, 10),
		AggregateVersion: seq,
		WriterEpoch:      epoch,
		OriginRegion:     s.region,
		Producer:         "ledger",
		CorrelationID:    "transfer-" + strconv.FormatInt(e.TransferID, 10),
		Payload:          payload,
	})
	return receiptLine{accountID, e.AmountMinor, e.BalanceAfterMinor, seq}, err
}

func (s *service) listTransfers(w http.ResponseWriter, r *http.Request) {
	list[transfer](w, r, s.pool, `
		SELECT transfer_id, from_account_id, to_account_id, amount_minor, currency, reference FROM transfers
		WHERE tenant = $1 AND transfer_id > $2 AND ($3 = '' OR reference = $3)
		ORDER BY transfer_id LIMIT 500`, r.FormValue("reference"))
}
