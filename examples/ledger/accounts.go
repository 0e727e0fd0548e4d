package main

import (
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/evctl/evctl/pavedroad/idempotency"
)

type account struct {
	ID           int64  `json:"account_id"`
	Kind         string `json:"kind"`
	Currency     string `json:"currency"`
	Reference    string `json:"reference"`
	BalanceMinor int64  `json:"balance_minor"`
	EntrySeq     int64  `json:"entry_seq"`
}

type entry struct {
	Seq               int64     `json:"entry_seq"`
	TransferID        int64     `json:"transfer_id"`
	AmountMinor       int64     `json:"amount_minor"`
	BalanceAfterMinor int64     `json:"balance_after_minor"`
	CreatedAt         time.Time `json:"created_at"`
}

func validCurrency(code string) bool {
	return len(code) == 3 && strings.Trim(code, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == ""
}

// validReference excludes what PostgreSQL's text cannot hold.
func validReference(text string) bool {
	return len(text) <= 200 && utf8.ValidString(text) && !strings.ContainsRune(text, 0)
}

func (s *service) openAccount(w http.ResponseWriter, r *http.Request) error {
	stallForProbe(r)
	var a account
	err := json.NewDecoder(r.Body).Decode(&a)
	if err != nil || a.Kind != "USER" && a.Kind != "SYSTEM" || !validCurrency(a.Currency) || !validReference(a.Reference) {
		problem(w, http.StatusBadRequest, "invalid_request", "want the kind USER or SYSTEM, a currency and a reference of up to 200 bytes")
		return nil
	}
	ctx := r.Context()
	tx, err := s.keys.Tx(ctx)
	if err == nil {
		err = tx.QueryRow(ctx, `
			INSERT INTO accounts (tenant, kind, currency, reference) VALUES ($1, $2, $3, $4)
			RETURNING account_id, balance_minor, entry_seq`,
			idempotency.Tenant(ctx), a.Kind, a.Currency, a.Reference).Scan(&a.ID, &a.BalanceMinor, &a.EntrySeq)
	}
	if err == nil {
		respond(w, http.StatusCreated, a)
	}
	return err
}

func (s *service) listAccounts(w http.ResponseWriter, r *http.Request) {
	list[account](w, r, s.pool, `
		SELECT account_id, kind, currency, reference, balance_minor, entry_seq FROM accounts
		WHERE tenant = $1 AND account_id > $2 AND ($3 = '' OR reference = $3)
		ORDER BY account_id LIMIT 500`, r.FormValue("reference"))
}

func (s *service) listEntries(w http.ResponseWriter, r *http.Request) {
	id, err := strconv.ParseInt(r.PathValue("account"), 10, 64)
	if err != nil {
		problem(w, http.StatusBadRequest, "invalid_request", "the account must be a number")
		return
	}
	list[entry](w, r, s.pool, `
		SELECT e.entry_seq, transfer_id, amount_minor, balance_after_minor, created_at
		FROM ledger_entries e JOIN accounts USING (account_id)
		WHERE tenant = $1 AND e.entry_seq > $2 AND account_id = $3
		ORDER BY e.entry_seq LIMIT 500`, id)
}
