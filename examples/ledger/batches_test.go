package main

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/evctl/evctl/pavedroad/idempotency"
	"github.com/evctl/evctl/pavedroad/idempotency/idempotencytest"
)

const (
	postBatch = "POST /v1/transfer-batches"
	balances  = `SELECT string_agg(balance_minor::text, ' ' ORDER BY account_id) FROM accounts`
	// threeAccounts leaves the SYSTEM account 1, and the empty USER accounts 2 and 3.
	threeAccounts = `TRUNCATE accounts, outbox, idempotency_keys RESTART IDENTITY CASCADE;
		INSERT INTO accounts (tenant, kind, currency, reference) SELECT 'shop', unnest('{SYSTEM,USER,USER}'::text[]), 'USD', ''`
)

func keyOf(n int) string { return fmt.Sprintf("erp-document-%04d", n) }

func itemOf(n, from, to, amount int) string {
	return fmt.Sprintf(`{"key":%q,"transfer":%s}`, keyOf(n), transferOf(from, to, amount))
}

func batchOf(items ...string) string { return `{"items":[` + strings.Join(items, ",") + `]}` }

// deposits moves 1, 2, 3 and so on to account 2.
func deposits(count int) string {
	var items []string
	for n := 1; n <= count; n++ {
		items = append(items, itemOf(n, 1, 2, n))
	}
	return batchOf(items...)
}

func TestBatchHasAnOutcomeForEachItem(t *testing.T) {
	l, id := newLedger(t), idempotency.NewKey()
	l.exec(threeAccounts)
	batch := batchOf(itemOf(1, 1, 2, 100), itemOf(2, 2, 3, 500), itemOf(3, 2, 3, -5), itemOf(4, 2, 3, 30),
		itemOf(1, 1, 2, 100), itemOf(1, 1, 2, 7), `{"key":"short"}`)
	want := batchOf(
		`{"key":"erp-document-0001","status":201,"transfer_id":1}`,
		`{"key":"erp-document-0002","status":422,"code":"insufficient_funds"}`,
		`{"key":"erp-document-0003","status":400,"code":"invalid_request"}`,
		`{"key":"erp-document-0004","status":201,"transfer_id":2}`,
		`{"key":"erp-document-0001","status":201,"transfer_id":1}`,
		`{"key":"erp-document-0001","status":422,"code":"idempotency_key_reused"}`,
		`{"key":"short","status":400,"code":"idempotency_key_malformed"}`)
	for _, batchID := range []string{id, id, idempotency.NewKey()} {
		if got := l.send(200, "a", batchID, postBatch, batch); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
	l.send(201, "a", keyOf(4), "POST /v1/transfers", transferOf(2, 3, 30))
	l.send(200, "b", id, postBatch, batch) // another tenant has no such accounts
	l.want("-100 70 30", balances)

	corrected := batchOf(itemOf(3, 2, 3, 5))
	l.send(422, "a", id, postBatch, corrected)
	l.send(200, "a", idempotency.NewKey(), postBatch, corrected)
	l.want("-100 65 35", balances)
}

func TestInvalidBatchAppliesNoItem(t *testing.T) {
	l := newLedger(t)
	l.exec(threeAccounts)
	for _, batch := range []string{batchOf(), deposits(maxItems + 1), batchOf(itemOf(1, 1, 2, 1), `{"key":"\u0000"}`)} {
		l.send(400, "a", idempotency.NewKey(), postBatch, batch)
	}
	l.want("0 0 0", balances)
}

func TestKilledBatchAppliesEachItemOnce(t *testing.T) {
	l, id := newLedger(t), idempotency.NewKey()
	l.exec(threeAccounts)
	l.exec(`CREATE FUNCTION die() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_terminate_backend(pg_backend_pid()); RETURN NEW; END'`)
	for _, n := range []int{1, 4, 10} { // the connection dies between the two entries of item n
		l.exec(fmt.Sprintf(`CREATE TRIGGER die BEFORE INSERT ON ledger_entries FOR EACH ROW WHEN (NEW.amount_minor = %d) EXECUTE FUNCTION die()`, n))
		l.send(503, "a", id, postBatch, deposits(10))
		l.want(fmt.Sprint(n-1), "SELECT count(*) FROM transfers")
		l.exec("DROP TRIGGER die ON ledger_entries")
	}
	if got := l.send(200, "a", id, postBatch, deposits(10)); strings.Count(got, `"status":201`) != 10 {
		t.Errorf("want 10 transfers, got %s", got)
	}
	l.want("-55 55 0", balances)
	l.want("20", "SELECT count(*) FROM outbox")
}

func TestResolverFinishesABatch(t *testing.T) {
	l := newLedger(t)
	idempotencytest.Run(t, idempotencytest.Test{
		Handler: l,
		Prepare: func(ctx context.Context) (*http.Request, error) {
			_, err := l.pool.Exec(ctx, threeAccounts)
			return newRequest("a", "", postBatch, batchOf(itemOf(1, 2, 3, 30), itemOf(2, 1, 2, 100), itemOf(3, 2, 3, 30))), err
		},
		Effects: func(ctx context.Context) (effects string, err error) {
			err = l.pool.QueryRow(ctx, balances).Scan(&effects)
			return effects, err
		},
	})
	l.want("-100 70 30", balances)
}

// A step for each item would send as many statements, but ever longer ones. So the test counts bytes.
func TestCostOfABatchIsLinear(t *testing.T) {
	l := newLedger(t)
	bytesPerItem := func(count int) int64 {
		l.exec(threeAccounts)
		before := l.sent.Load()
		l.send(200, "a", idempotency.NewKey(), postBatch, deposits(count))
		sent := l.sent.Load() - before
		l.want(fmt.Sprint(count), "SELECT count(*) FROM transfers")
		return sent / int64(count)
	}
	small, large := bytesPerItem(maxItems/10), bytesPerItem(maxItems)
	t.Logf("an item costs %d bytes in a small batch, and %d in a full one", small, large)
	if large > small*5/4 {
		t.Error("the cost of an item grows with the batch")
	}
}
