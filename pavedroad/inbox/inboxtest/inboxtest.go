// Package inboxtest runs the full-replay test that the RFC requires of a consumer with side
// effects, and writes the evidence that the rules CON-011 and DLQ-001 read.
package inboxtest

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/pavedroad/inbox"
)

// A Consumer is an *inbox.Consumer, or a service's wrapper of one.
type Consumer interface {
	Handle(ctx context.Context, value []byte) error
	DeadLetters(ctx context.Context, after int64, limit int) ([]inbox.DeadLetter, error)
}

// A Test describes the test of one consumer. Records are events in JSON, as on the topic.
type Test struct {
	Consumer Consumer // with the service's own handler, on an empty database
	Topic    string   // as in the contract's consumes[].topic

	// Effects counts all effects so far: rows written, sums moved, calls that a vendor acted
	// on. Each effect must change the count, also one that is repeated.
	Effects func(ctx context.Context) (int, error)

	Window [][]byte // valid events, in the topic's order
	Poison []byte   // an event after the window that the consumer cannot apply
	Behind []byte   // the next event of the aggregate of Poison, valid
	Other  []byte   // a further event of another aggregate, valid and with an effect

	// Evidence is the file to write: the contract's fullReplayTest.evidence. Empty means none.
	Evidence string
	// Dir is the service's folder, with its contract, code and migrations; empty means the
	// working directory. The evidence holds until the service changes.
	Dir string
}

// Run delivers the window twice, and then Poison, Behind and Other twice. It fails the test
// unless the first delivery of the window has an effect and the second has none, Poison is a
// dead letter, Behind is parked, and Other has its effect once. It writes the evidence also
// if the test fails.
func Run(t testing.TB, test Test) {
	t.Helper()
	if test.Consumer == nil || test.Topic == "" || test.Effects == nil {
		t.Fatal("inboxtest: the Test needs a Consumer, a Topic and Effects")
	}
	var results []evidence.Result
	record := func(clause, detail string, err error) {
		t.Helper()
		result := evidence.Result{Clause: clause, Item: test.Topic, Outcome: evidence.Pass, Detail: detail}
		if err != nil {
			t.Errorf("inboxtest: %s: %v", clause, err)
			result.Outcome, result.Detail = evidence.Inconclusive, err.Error()
			if errors.As(err, new(violation)) {
				result.Outcome = evidence.Fail
			}
		}
		results = append(results, result)
	}
	detail, err := test.replay(t.Context())
	record("CON-011", detail, err)
	record("DLQ-001", "a poison event parked its own aggregate and no other", test.poison(t.Context()))
	if test.Evidence != "" {
		if err := evidence.Write(t.Context(), test.Evidence, cmp.Or(test.Dir, "."), evidence.File{Kind: evidence.FullReplay, Results: results}); err != nil {
			t.Errorf("inboxtest: %v", err)
		}
	}
}

// A violation is a fault of the consumer. Any other error means that the test proved nothing.
type violation struct{ error }

func violated(format string, args ...any) error { return violation{fmt.Errorf(format, args...)} }

// An outcome is what a delivery changed.
type outcome struct {
	effects int
	letters []inbox.DeadLetter // the new ones
	refused error              // of Handle; the delivery ended there
}

func (test Test) deliver(ctx context.Context, records ...[]byte) (o outcome, err error) {
	before, err := test.Effects(ctx)
	if err != nil {
		return o, fmt.Errorf("counting effects: %w", err)
	}
	old, err := test.Consumer.DeadLetters(ctx, 0, math.MaxInt32)
	if err != nil {
		return o, err
	}
	for _, record := range records {
		if o.refused = test.Consumer.Handle(ctx, record); o.refused != nil {
			break
		}
	}
	after, err := test.Effects(ctx)
	if err != nil {
		return o, fmt.Errorf("counting effects: %w", err)
	}
	var last int64
	if len(old) > 0 {
		last = old[len(old)-1].ID
	}
	o.effects = after - before
	o.letters, err = test.Consumer.DeadLetters(ctx, last, math.MaxInt32)
	o.letters = slices.DeleteFunc(o.letters, func(d inbox.DeadLetter) bool { return d.Status == inbox.Forked }) // is applied
	return o, err
}

// redeliver wants nothing to change.
func (test Test) redeliver(ctx context.Context, records ...[]byte) error {
	switch o, err := test.deliver(ctx, records...); {
	case err != nil:
		return err
	case o.effects != 0:
		return violated("the second delivery of %d events changed the count of effects by %d", len(records), o.effects)
	case o.refused != nil:
		return violated("the second delivery failed: %w", o.refused)
	case len(o.letters) > 0:
		return violated("the second delivery left a dead letter: %s", o.letters[0].Reason)
	}
	return nil
}

func (test Test) replay(ctx context.Context) (string, error) {
	first, err := test.deliver(ctx, test.Window...)
	switch {
	case err != nil:
		return "", err
	case first.refused != nil:
		return "", fmt.Errorf("the first delivery failed: %w", first.refused)
	case len(first.letters) > 0:
		return "", fmt.Errorf("the window has an event that was not applied (%s): %s", first.letters[0].Status, first.letters[0].Reason)
	case first.effects == 0:
		return "", errors.New("the first delivery had no effect, so the second proves nothing; check Window and Effects")
	}
	return fmt.Sprintf("%d events had %d effects, and none when delivered again", len(test.Window), first.effects), test.redeliver(ctx, test.Window...)
}

// poisonDeliveries is how often a poison event may fail before its aggregate steps aside.
const poisonDeliveries = 5

func (test Test) poison(ctx context.Context) error {
	if a := aggregateOf(test.Poison); a == "" || a != aggregateOf(test.Behind) || a == aggregateOf(test.Other) || aggregateOf(test.Other) == "" {
		return errors.New("the test needs Poison and Behind of one aggregate, and Other of another")
	}
	has := func(o outcome, status inbox.Status) bool {
		return slices.ContainsFunc(o.letters, func(d inbox.DeadLetter) bool { return d.Status == status })
	}
	o, err := test.deliver(ctx, test.Poison)
	for n := 1; n < poisonDeliveries && err == nil && o.refused != nil && o.effects == 0; n++ {
		o, err = test.deliver(ctx, test.Poison)
	}
	switch {
	case err != nil:
		return err
	case o.refused != nil:
		return violated("the poison event stops its partition; return inbox.Permanent from the handler: %w", o.refused)
	case len(o.letters) > 0 && !has(o, inbox.Dead) && !has(o, inbox.Retrying):
		return fmt.Errorf("the poison event did not reach the handler (%s): %s", o.letters[0].Status, o.letters[0].Reason)
	case len(o.letters) == 0:
		return violated("the poison event was accepted or skipped, and left no dead letter")
	case o.effects != 0:
		return violated("the poison event changed the count of effects by %d", o.effects)
	}
	switch o, err := test.deliver(ctx, test.Behind); {
	case err != nil:
		return err
	case o.refused != nil || o.effects != 0 || !has(o, inbox.Parked):
		return violated("the event behind the poison event was not parked")
	}
	switch o, err := test.deliver(ctx, test.Other); {
	case err != nil:
		return err
	case o.refused != nil || has(o, inbox.Parked):
		return violated("the poison event holds up another aggregate")
	case o.effects == 0 || len(o.letters) > 0:
		return errors.New("the event Other had no effect, so it proves nothing; give its aggregate's next version")
	}
	return test.redeliver(ctx, test.Poison, test.Behind, test.Other)
}

// aggregateOf returns "" if the record names no aggregate.
func aggregateOf(record []byte) string {
	var e struct {
		Type string `json:"aggregate_type"`
		ID   string `json:"aggregate_id"`
	}
	if json.Unmarshal(record, &e) != nil || e.ID == "" {
		return ""
	}
	return e.Type + "\x00" + e.ID
}
