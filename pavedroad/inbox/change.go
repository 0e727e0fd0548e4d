package inbox

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"
)

// An outcome answers a replay, a force or a discard.
type outcome struct {
	Result string  `json:"result"` // applied, discarded, or already_discarded
	Letter *letter `json:"dead_letter"`
	// Copies were discarded with the letter: they are its event in other bytes.
	Copies []*letter `json:"copies,omitempty"`
	// Next is what holds up the aggregate now, such as a parked event that has failed in its turn.
	Next *DeadLetter `json:"held_up_by,omitzero"`
}

// change acts through the Consumer that reads the event's type. The result is what the tables
// hold afterwards, since another operator may act on the same dead letter.
func change(ctx context.Context, consumers []Administered, id int64, action, who, why string) (*outcome, error) {
	before, err := find(ctx, consumers[0], id)
	if err != nil {
		return nil, err
	}
	r := parse(before.Bytes)
	c := consumers[max(0, slices.IndexFunc(consumers, func(c Administered) bool { return c.wants(r) }))]
	before.Bytes = nil
	var failure error
	switch {
	case action == "discard":
		var done []*letter
		if done, failure = c.discard(ctx, id, who, why, true); done != nil {
			return conclude(ctx, c, "discarded", done[0], done[1:]...)
		}
	case before.Status == Forked && before.Discard == nil:
		return nil, refuse(http.StatusConflict, "not_applied", "the event is applied already, and forked: reconcile its effects, then discard the dead letter")
	case action == "force":
		failure = c.force(ctx, id)
	default:
		failure = c.replay(ctx, id)
	}
	after, err := find(ctx, c, id)
	switch p, _ := errors.AsType[*problem](err); {
	case p != nil && (action == "discard" || errors.Is(failure, ErrNotFound)):
		return nil, p
	case p != nil:
		return conclude(ctx, c, "applied", before)
	case err != nil:
		return nil, errors.Join(failure, err)
	case after.Discard != nil && action == "discard":
		return conclude(ctx, c, "already_discarded", after)
	case after.Discard != nil:
		return nil, refuse(http.StatusConflict, "discarded", "%s has discarded dead letter %d: %s", cmp.Or(after.Discard.By, "the service's code"), id, after.Discard.Why)
	case failure != nil:
		return nil, failure
	case after.Status == Forked:
		return conclude(ctx, c, "applied", before)
	}
	return nil, refuse(http.StatusConflict, "not_applied", "dead letter %d is %s: %s", id, after.Status, after.Reason)
}

func conclude(ctx context.Context, c Administered, result string, l *letter, copies ...*letter) (*outcome, error) {
	o := &outcome{Result: result, Letter: l, Copies: copies}
	if !l.isQueued() {
		return o, nil
	}
	head, err := c.list(ctx, false, inQueue+` ORDER BY writer_epoch, aggregate_version, dead_letter_id LIMIT 1`, l.AggregateType, l.AggregateID)
	if len(head) > 0 {
		o.Next = &head[0]
	}
	return o, err
}
