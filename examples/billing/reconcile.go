package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// grace is how long an entry may be on its way before it counts as missing.
const grace = time.Minute

// A position is how far an account has come, in the ledger or in billing.
type position struct {
	AccountID    int64 `json:"account_id"`
	EntrySeq     int64 `json:"entry_seq"`
	BalanceMinor int64 `json:"balance_minor"`
}

type ledgerEntry struct {
	AmountMinor       int64     `json:"amount_minor"`
	BalanceAfterMinor int64     `json:"balance_after_minor"`
	CreatedAt         time.Time `json:"created_at"`
}

// A ledgerAPI has one bearer token for each tenant.
type ledgerAPI struct {
	url    string
	tokens []string
}

// reconcile describes each account on which billing and the ledger disagree. It reads the
// ledger's API, because the topic cannot show an event that was lost.
func reconcile(ctx context.Context, pool *pgxpool.Pool, ledger ledgerAPI) (differences []string, err error) {
	// Billing is read first, so it is never ahead of what the ledger then reports.
	overdue := time.Now().Add(-grace)
	billed, p := map[int64]position{}, position{}
	rows, _ := pool.Query(ctx, `SELECT account_id, entries, balance_minor FROM billing_accounts`)
	_, err = pgx.ForEachRow(rows, []any{&p.AccountID, &p.EntrySeq, &p.BalanceMinor}, func() error {
		billed[p.AccountID] = p
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, token := range ledger.tokens {
		for after := int64(0); ; {
			accounts, err := getPage[position](ctx, token, fmt.Sprintf("%s/accounts?after=%d", ledger.url, after))
			if err != nil {
				return nil, err
			}
			if len(accounts) == 0 {
				break
			}
			for _, theirs := range accounts {
				after = theirs.AccountID
				ours := billed[after]
				delete(billed, after)
				agree := ours.EntrySeq == theirs.EntrySeq && ours.BalanceMinor == theirs.BalanceMinor
				if ours.EntrySeq < theirs.EntrySeq {
					if agree, err = ledger.inTransit(ctx, token, after, ours, overdue); err != nil {
						return nil, err
					}
				}
				if !agree {
					differences = append(differences, fmt.Sprintf("account %d: billing has %d entries and balance %d, the ledger has %d and %d",
						after, ours.EntrySeq, ours.BalanceMinor, theirs.EntrySeq, theirs.BalanceMinor))
				}
			}
		}
	}
	for _, id := range slices.Sorted(maps.Keys(billed)) {
		differences = append(differences, fmt.Sprintf("account %d: the ledger shows it to none of LEDGER_TOKENS", id))
	}
	return differences, nil
}

// inTransit reports whether billing is right as far as it has come, and lacks only recent entries.
func (l ledgerAPI) inTransit(ctx context.Context, token string, accountID int64, ours position, overdue time.Time) (bool, error) {
	entries, err := getPage[ledgerEntry](ctx, token, fmt.Sprintf("%s/accounts/%d/entries?after=%d", l.url, accountID, ours.EntrySeq))
	if err != nil || len(entries) == 0 {
		return false, err
	}
	next := entries[0]
	return next.BalanceAfterMinor-next.AmountMinor == ours.BalanceMinor && next.CreatedAt.After(overdue), nil
}

func getPage[T any](ctx context.Context, token, url string) ([]T, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("GET %s: %s", request.URL.Redacted(), response.Status)
	}
	var page struct{ Items []T }
	err = json.NewDecoder(response.Body).Decode(&page)
	return page.Items, err
}
