package inbox_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/inbox"
)

type reconciler interface {
	Reconcile(context.Context, string, time.Duration, iter.Seq2[inbox.Position, error]) ([]inbox.Difference, error)
}

// positions yields the next of some lists such as "a1 b2@3" at each range, and then calls after.
func positions(after func(), lists ...string) iter.Seq2[inbox.Position, error] {
	return func(yield func(inbox.Position, error) bool) {
		list := lists[0]
		lists = lists[min(1, len(lists)-1):]
		for name := range strings.FieldsSeq(list) {
			p, err := inbox.Position{AggregateID: name[:1]}, error(nil)
			if fmt.Sscanf(name[1:], "%d@%d", &p.Version, &p.Epoch); name == "!" {
				err = errVendor
			}
			if !yield(p, err) {
				return
			}
		}
		after()
	}
}

func TestReconcile(t *testing.T) {
	f := newFixture(t, pgtest.Shared(t), true, "road")
	c := f.connect(inbox.Options{})
	reconcile := func(producer iter.Seq2[inbox.Position, error]) string {
		list, err := c.(reconciler).Reconcile(t.Context(), "order", time.Millisecond, producer)
		if err != nil {
			return "error"
		}
		var got []string
		for _, d := range list {
			got = append(got, d.Consumer.AggregateID+":"+string(d.Drift))
		}
		return strings.Join(got, " ")
	}
	for _, test := range []struct{ applied, producer, want string }{
		{"a1 B1 b1 b2", "b2 a1 c0 B1", ""},
		{"a1 b1 b2 d1 e2 f1!permanent", "e2 c1 b1 a2 a2", "a:behind b:ahead c:missing d:ahead e:missing"},
		{"a1", "", "a:ahead"},
		{"a1 a2 b1 b1@2", "a2@2 b1@1", "a:behind b:ahead"},
		{"a1 a2@2", "a2", ""},
		{"a1 a2 b1", "a1|a3 b1", ""}, // the producer moves on while it is read
		{"a1 a2", "a1|", "error"},
		{"a1", "a1 !", "error"},
		{"a1 a2", "a1|!", "error"},
		{"a1", "\xff1", "error"},
		{"a1", "a-1", "error"},
	} {
		f.reset()
		f.deliver(c, test.applied)
		if got := reconcile(positions(func() {}, strings.Split(test.producer, "|")...)); got != test.want {
			t.Errorf("%s against %q: got %q, want %q", test.applied, test.producer, got, test.want)
		}
	}

	// Several batches, in an order that is not the database's. The first has been compared when the consumer catches up.
	f.reset()
	f.exec(`INSERT INTO inbox_aggregates (consumer, aggregate_type, aggregate_id, writer_epoch, aggregate_version)
		SELECT 'test', 'order', n, 1, 1 FROM generate_series(1, 2501) n UNION SELECT 'test', 'account', 1, 1, 9 UNION SELECT 'other', 'order', 1, 1, 9`)
	many := func(yield func(inbox.Position, error) bool) {
		for n := 2500; n > 0 && yield(inbox.Position{AggregateID: fmt.Sprint(n), Version: int64(1 + n/2499)}, nil); n-- {
		}
		f.exec(`UPDATE inbox_aggregates SET aggregate_version = 3 WHERE aggregate_id = '2500'`)
	}
	if got := reconcile(many); got != "2499:behind 2501:ahead" {
		t.Errorf("got %q", got)
	}

	ctx, cancel := context.WithCancel(t.Context())
	if _, err := c.(reconciler).Reconcile(ctx, "order", time.Hour, positions(cancel, "a1")); !errors.Is(err, context.Canceled) {
		t.Errorf("after an interrupt: %v", err)
	}
}
