package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/evctl/evctl/pavedroad/inbox"
)

// A total is how far an account has come, in the ledger or in billing.
type total struct {
	AccountID    int64 `json:"account_id"`
	EntrySeq     int64 `json:"entry_seq"`
	BalanceMinor int64 `json:"balance_minor"`
}

// A ledgerAPI has one bearer token for each tenant.
type ledgerAPI struct {
	url    string
	tokens []string
}

// An account is one of the ledger's, with the token that may read it.
type account struct {
	total
	token string
}

// reconcile describes each account on which billing and the ledger disagree. It reads the
// ledger's API, because the topic cannot show an event that was lost. An entry may be on its way
// for the time grace before it counts as missing.
func (s *service) reconcile(ctx context.Context, grace time.Duration) (differences []string, err error) {
	agreed := map[string]account{} // as first read, so billing has reached them if the inbox finds no difference
	drifts, err := s.consumer.Reconcile(ctx, "account", grace, func(yield func(inbox.Position, error) bool) {
		first := len(agreed) == 0
		for a, err := range s.ledger.accounts(ctx) {
			id := strconv.FormatInt(a.AccountID, 10)
			if first {
				agreed[id] = a
			}
			if !yield(inbox.Position{AggregateID: id, Version: a.EntrySeq}, err) {
				return
			}
		}
	})
	if err != nil {
		return nil, err
	}
	for _, d := range drifts {
		differences = append(differences, "account "+d.String())
		delete(agreed, d.Producer.AggregateID)
	}
	for _, id := range slices.Sorted(maps.Keys(agreed)) {
		if difference, err := s.compareTotals(ctx, agreed[id]); err != nil {
			return nil, err
		} else if difference != "" {
			differences = append(differences, difference)
		}
	}
	return differences, nil
}

// compareTotals finds what versions cannot show: an event whose effect is wrong, or was discarded.
func (s *service) compareTotals(ctx context.Context, theirs account) (string, error) {
	ours := total{AccountID: theirs.AccountID}
	err := s.pool.QueryRow(ctx, `SELECT entries, balance_minor FROM billing_accounts WHERE account_id = $1`, ours.AccountID).Scan(&ours.EntrySeq, &ours.BalanceMinor)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return "", err
	}
	if ours.EntrySeq > theirs.EntrySeq { // both have moved on
		entries, err := getPage[struct {
			Balance int64 `json:"balance_after_minor"`
		}](ctx, theirs.token, fmt.Sprintf("%s/accounts/%d/entries?after=%d", s.ledger.url, ours.AccountID, ours.EntrySeq-1))
		if err != nil {
			return "", err
		} else if len(entries) > 0 {
			theirs.EntrySeq, theirs.BalanceMinor = ours.EntrySeq, entries[0].Balance
		}
	}
	if ours == theirs.total {
		return "", nil
	}
	return fmt.Sprintf(`account "%d": billing has %d entries and balance %d, the ledger has %d and %d`,
		ours.AccountID, ours.EntrySeq, ours.BalanceMinor, theirs.EntrySeq, theirs.BalanceMinor), nil
}

// accounts yields the accounts of every tenant.
func (l ledgerAPI) accounts(ctx context.Context) iter.Seq2[account, error] {
	return func(yield func(account, error) bool) {
		for _, token := range l.tokens {
			for after, more := int64(0), true; more; {
				page, err := getPage[total](ctx, token, fmt.Sprintf("%s/accounts?after=%d", l.url, after))
				if err != nil {
					yield(account{}, err)
					return
				}
				for _, t := range page {
					if after = t.AccountID; !yield(account{t, token}, nil) {
						return
					}
				}
				more = len(page) > 0
			}
		}
	}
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
