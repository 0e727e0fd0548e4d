package main

import (
	"context"
	"embed"
	"encoding/json"
	"io/fs"
	"log/slog"
	"net/http"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

const (
	topic = "ledger.entries"
	// feeMinor is charged for each entry that takes money out of an account.
	feeMinor = 10
)

//go:embed schemas
var schemas embed.FS

// newConsumer applies each account's entries once, in the order of entry_seq. An invalid
// event becomes a dead letter and holds up its own account only.
func newConsumer(ctx context.Context, pool *pgxpool.Pool) (*inbox.Consumer[pgx.Tx], error) {
	dir, err := fs.Sub(schemas, "schemas")
	if err != nil {
		return nil, err
	}
	source, err := envelope.FromFS(dir)
	if err != nil {
		return nil, err
	}
	validator, err := envelope.NewValidator(ctx, source, envelope.Options{Role: envelope.Reader(evctl.SchemaRef{})})
	if err != nil {
		return nil, err
	}
	options := inbox.Options{Name: "billing", Types: []string{"ledger.entry_posted"}, Validator: validator, TooOld: inbox.StopTooOld,
		ApplyCorrections: true} // the ledger's primary key rules out two entries with one entry_seq
	return inbox.NewBatch(pavedroad.FromPGX(pool), options, bill), nil
}

// bill adds to totals, so without the inbox a redelivered event would be charged twice. One
// statement books all entries of a batch.
func bill(ctx context.Context, tx pgx.Tx, events []*envelope.Envelope) error {
	var accounts, amounts []int64
	for _, e := range events {
		accountID, err := strconv.ParseInt(e.AggregateID, 10, 64)
		if err != nil {
			return inbox.Permanent(err)
		}
		var entry struct {
			AmountMinor int64 `json:"amount_minor"`
		}
		if err := json.Unmarshal(e.Payload, &entry); err != nil {
			return inbox.Permanent(err)
		}
		accounts, amounts = append(accounts, accountID), append(amounts, entry.AmountMinor)
	}
	_, err := tx.Exec(ctx, `
		INSERT INTO billing_accounts AS a (account_id, entries, balance_minor, fees_minor)
		SELECT account, count(*), sum(amount), $3 * count(*) FILTER (WHERE amount < 0)
		FROM unnest($1::bigint[], $2::bigint[]) AS entry (account, amount) GROUP BY account
		ON CONFLICT (account_id) DO UPDATE SET entries = a.entries + excluded.entries,
			balance_minor = a.balance_minor + excluded.balance_minor, fees_minor = a.fees_minor + excluded.fees_minor`,
		accounts, amounts, feeMinor)
	return err
}

func (s *service) showFees(w http.ResponseWriter, r *http.Request) {
	accountID, err := strconv.ParseInt(r.PathValue("account"), 10, 64)
	if err != nil {
		http.Error(w, "the account must be a number", http.StatusBadRequest)
		return
	}
	var fees int64
	err = s.pool.QueryRow(r.Context(), `SELECT coalesce(sum(fees_minor), 0) FROM billing_accounts WHERE account_id = $1`, accountID).Scan(&fees)
	if err != nil {
		slog.ErrorContext(r.Context(), "reading fees failed", "error", err)
		http.Error(w, "try again", http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	json.NewEncoder(w).Encode(map[string]int64{"account_id": accountID, "fees_minor": fees})
}
