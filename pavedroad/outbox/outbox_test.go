package outbox_test

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/outbox"
)

func (f fixture[Tx]) refusedEvent() {
	with := func(payload string) *envelope.Envelope {
		e := paid("a", 2)
		e.Payload = json.RawMessage(payload)
		return e
	}
	large := `{"note":"` + strings.Repeat("x", maxBytes) + `"}`
	cancelled, cancel := context.WithCancel(f.Context())
	cancel()
	f.exec(`CREATE TABLE orders (id TEXT)`)
	for _, test := range []struct {
		want    string
		ctx     context.Context
		box     *outbox.Outbox[Tx]
		topic   string
		event   *envelope.Envelope
		invalid bool
	}{
		{"note", f.Context(), f.box, "orders", with(`{"note":1}`), true},
		{"bytes", f.Context(), f.box, "orders", with(large), true},
		{"note", cancelled, f.box, "orders", with(`{"note":1}`), true},
		{"the limit is 2000", f.Context(), outbox.New(f.db, newValidator(f.T, envelope.Observe)), "orders", with(large), false},
		{"marshal", f.Context(), f.box, "orders", with(`{`), false},
		{"canceled", cancelled, f.box, "orders", paid("a", 2), false},
		{"duplicate key", f.Context(), f.box, "orders", paid("a", 1), false},
		{"U+FFFD", f.Context(), f.box, "orders", paid("a\ufffd", 1), false},
		{"U+FFFD", f.Context(), f.box, "orders", paid("a\xff", 1), false},
		{"topic is empty", f.Context(), f.box, "", paid("a", 2), false},
		{"event is nil", f.Context(), f.box, "orders", nil, false},
		{"validator is nil", f.Context(), outbox.New(f.db, nil), "orders", paid("a", 2), false},
	} {
		tx, t := f.begin(paid("a", 1))
		_, err := t.Exec(f.Context(), `INSERT INTO orders VALUES ('a')`)
		must(f.T, err)
		err = test.box.Insert(test.ctx, tx, test.topic, test.event)
		if _, invalid := errors.AsType[*envelope.InvalidError](err); err == nil || !strings.Contains(err.Error(), test.want) || invalid != test.invalid {
			f.Errorf("got %v, want %q", err, test.want)
		}
		if err := t.Commit(f.Context()); err == nil || f.count("orders")+f.count("outbox") > 0 {
			f.Fatalf("%s: the transaction committed", test.want)
		}
	}
}

func (f fixture[Tx]) validatedBytes() {
	_, rolledBack := f.begin(paid("ghost", 1))
	must(f.T, rolledBack.Rollback(f.Context()))
	e := paid("a", 1)
	e.Payload = json.RawMessage(`{"note":"\u0000 \u00e9 é \\x41","n":1.50e2}`)
	f.commit(e)
	validated, err := newValidator(f.T, envelope.Enforce).Marshal(e)
	must(f.T, err)

	b := f.broker(nil)
	f.start(f.relay(b, outbox.RelayOptions{}))
	f.drained()
	b.Lock()
	defer b.Unlock()
	if want := []outbox.Message{{Topic: "orders", Key: "a", ID: e.EventID, Value: validated}}; !reflect.DeepEqual(b.messages, want) {
		f.Errorf("got %q, want %q", b.messages, want)
	}
}

func (f fixture[Tx]) reusedID() {
	e := paid("a", 1)
	_, rolledBack := f.begin(e)
	must(f.T, rolledBack.Rollback(f.Context()))
	id := e.EventID
	e.AggregateVersion++ // another writer came first
	if f.commit(e); e.EventID != id || id == "" {
		f.Errorf("the id %q became %q", id, e.EventID)
	}
	f.exec(`DELETE FROM outbox`) // as the relay does
	f.commit(e)                  // the same event again
	f.exec(`DELETE FROM outbox`)
	otherType, otherPayload := *e, *e
	otherType.EventType, otherPayload.Payload = "order.refunded", json.RawMessage(`{"note":"other"}`)
	for _, copied := range []*envelope.Envelope{&otherType, &otherPayload} {
		tx, t := f.begin()
		if err := outbox.New(f.db, newValidator(f.T, envelope.Observe)).Insert(f.Context(), tx, "orders", copied); err == nil || !strings.Contains(err.Error(), "clear EventID") {
			f.Errorf("%s with %s: %v", copied.EventType, copied.Payload, err)
		}
		t.Rollback(f.Context())
	}
	for _, change := range []func(*envelope.Envelope){
		func(e *envelope.Envelope) { e.AggregateID = "other" },
		func(e *envelope.Envelope) { e.AggregateVersion++ },
	} {
		fresh := paid("b", 1)
		for _, original := range []*envelope.Envelope{e, fresh} {
			tx, t := f.begin(fresh)
			copied := *original
			change(&copied)
			if err := f.box.Insert(f.Context(), tx, "orders", &copied); err == nil || !strings.Contains(err.Error(), "clear EventID") || t.Commit(f.Context()) == nil {
				f.Errorf("a copy of %s: %v", original.AggregateID, err)
			}
			t.Rollback(f.Context())
		}
	}
}

func (f fixture[Tx]) tenant() {
	tx, t := f.begin()
	_, err := t.Exec(f.Context(), `SET LOCAL search_path = tenant; SET LOCAL ROLE pg_monitor`)
	must(f.T, errors.Join(err, f.box.Insert(f.Context(), tx, "orders", paid("a", 1))))
	var role string
	must(f.T, driver.QueryRow(f.Context(), t, []any{&role}, `SELECT current_user::text`))
	if must(f.T, t.Commit(f.Context())); role != "pg_monitor" || f.count("outbox JOIN outbox_event_ids USING (id)") != 1 {
		f.Errorf("the role is %s, or the event is missing", role)
	}
}

func (f fixture[Tx]) prune() {
	f.exec(`INSERT INTO outbox_event_ids SELECT gen_random_uuid(), 0, now() - h * interval '1 hour' FROM unnest('{23,25}'::int[]) h`)
	f.fill("old", 1, 10_500)
	f.exec(`UPDATE outbox SET created_at = now() - interval '73 hours'`)
	f.fill("recent", 1, 3)
	f.exec(`UPDATE outbox SET created_at = now() - interval '71 hours' WHERE aggregateid = 'recent'`)
	f.start(outbox.NewPruner(f.db, outbox.PrunerOptions{}))
	f.await("pruning", func() bool {
		return f.count("outbox WHERE aggregateid = 'old'") == 0 && f.count("outbox_event_ids") == 1
	})
	if n := f.count("outbox"); n != 3 {
		f.Errorf("%d rows remain, want 3", n)
	}
}

func (f fixture[Tx]) invalidArguments() {
	for want, err := range map[string]error{
		"publisher":    f.relay(nil, outbox.RelayOptions{}).Run(f.Context()),
		"RelayOptions": f.relay(f.broker(nil), outbox.RelayOptions{Sweep: -time.Second}).Run(f.Context()),
		"Retention":    outbox.NewPruner(f.db, outbox.PrunerOptions{Retention: -time.Second}).Run(f.Context()),
	} {
		if err == nil || !strings.Contains(err.Error(), want) {
			f.Errorf("got %v, want %q", err, want)
		}
	}
}

// The original is still in the table, as under change data capture.
func (f fixture[Tx]) correction() {
	e := paid("a", 1)
	f.commit(e, paid("a", 2))
	ids := map[string]bool{e.EventID: true}
	for range 2 {
		tx, in := f.begin()
		must(f.T, f.box.Correct(f.Context(), tx, "orders", e))
		must(f.T, in.Commit(f.Context()))
		ids[e.EventID] = true
	}
	tx, in := f.begin()
	if err := f.box.Insert(f.Context(), tx, "orders", paid("a", 1)); driver.State(err) != "23505" {
		f.Errorf("Insert of a version that exists: %v", err)
	}
	must(f.T, in.Rollback(f.Context()))
	tx, in = f.begin()
	if f.box.Correct(f.Context(), tx, "orders", paid("a", 0)) == nil || in.Commit(f.Context()) == nil {
		f.Error("an invalid correction did not fail its transaction")
	}

	b := f.broker(nil)
	stop := f.start(f.relay(b, outbox.RelayOptions{}))
	f.drained()
	stop()
	b.want(4)
	last := b.messages[len(b.messages)-1]
	if len(ids) != 3 || last.ID != e.EventID || !strings.Contains(string(last.Value), `"aggregate_version":1,`) {
		f.Errorf("the ids are %v, and the last message is %s %s", ids, last.ID, last.Value)
	}
}
