package outbox_test

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"time"

	"github.com/evctl/evctl/envelope"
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

func (f fixture[Tx]) prune() {
	f.fill("old", 1, 10_500)
	f.exec(`UPDATE outbox SET created_at = now() - interval '73 hours'`)
	f.fill("recent", 1, 3)
	f.exec(`UPDATE outbox SET created_at = now() - interval '71 hours' WHERE aggregateid = 'recent'`)
	f.start(outbox.NewPruner(f.db, outbox.PrunerOptions{}))
	f.await("pruning", func() bool { return f.count("outbox WHERE aggregateid = 'old'") == 0 })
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
