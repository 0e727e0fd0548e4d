package inbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"iter"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/internal/driver"
	"github.com/evctl/evctl/pavedroad/internal/handling"
)

const reconcileBatch = 1000

// A Position names an aggregate's last event. Version 0 means that there is none.
type Position struct {
	AggregateID string
	Epoch       int64 // the writer epoch of that event; if the producer gives 0, only versions are compared
	Version     int64
}

// A Drift says how a consumer differs from the producer.
type Drift string

// The drifts.
const (
	Missing Drift = "missing" // the consumer has applied no event of the aggregate
	Behind  Drift = "behind"  // the consumer lacks the latest events
	Ahead   Drift = "ahead"   // the consumer has applied events that the producer lacks, or an aggregate that it does not list
)

// A Difference is an aggregate on which a consumer and the producer disagree.
type Difference struct {
	Drift              Drift
	Consumer, Producer Position
}

func (d Difference) String() string {
	text := fmt.Sprintf("%q is %s: the consumer is at version %d, the producer at %d", d.Consumer.AggregateID, d.Drift, d.Consumer.Version, d.Producer.Version)
	if ours, theirs := d.Consumer.Epoch, d.Producer.Epoch; ours != theirs && min(ours, theirs) > 0 {
		text += fmt.Sprintf(", in the epochs %d and %d", ours, theirs)
	}
	return text
}

// drift is "" if both sides agree.
func (d Difference) drift() Drift {
	order := cmp.Compare(d.Consumer.Version, d.Producer.Version)
	if d.Producer.Epoch > 0 && d.Producer.Version > 0 {
		order = cmp.Or(cmp.Compare(d.Consumer.Epoch, d.Producer.Epoch), order)
	}
	switch {
	case order == 0:
		return ""
	case order > 0:
		return Ahead
	case d.Consumer.Version == 0:
		return Missing
	}
	return Behind
}

// Reconcile returns the aggregates of one type on which the consumer differs from the producer,
// ordered by the bytes of their ids. producer yields the position of every aggregate in any order.
// It must read the producer's own data, since the topic cannot show an event that was lost.
//
// An event may be on its way, so a difference counts only if it outlasts grace: the consumer has not
// reached the position that the producer had before, or the producer that of the consumer. For the
// latter, Reconcile ranges over producer a second time. No clock of the producer is used.
//
// Reconcile holds no transaction meanwhile. It keeps 8 bytes for each aggregate, and the differences.
//
// Only last versions are compared. So with Increasing or AnyOrder, or after a forced gap, the loss of an
// earlier event goes unnoticed. A discarded dead event counts as applied. Versions say nothing about
// effects, so compare totals too.
func (c *Consumer[Tx]) Reconcile(ctx context.Context, aggregateType string, grace time.Duration, producer iter.Seq2[Position, error]) ([]Difference, error) {
	r := &reconciliation[Tx]{Consumer: c, kind: aggregateType, seed: maphash.MakeSeed()}
	err := r.compareListed(ctx, producer)
	if err == nil {
		err = r.findUnlisted(ctx)
	}
	if err == nil && len(r.lagging)+len(r.leading) > 0 {
		sleep.For(ctx, grace)
		if err = r.readConsumerAgain(ctx); err == nil {
			err = r.readProducerAgain(producer)
		}
	}
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return nil, fmt.Errorf("inbox: reconciling %s: %w", aggregateType, err)
	}
	all := append(r.lagging, r.leading...)
	slices.SortFunc(all, func(a, b Difference) int { return cmp.Compare(a.Consumer.AggregateID, b.Consumer.AggregateID) })
	return slices.Compact(all), nil
}

// A reconciliation looks aggregates up by id. A merge would need the producer's collation.
type reconciliation[Tx any] struct {
	*Consumer[Tx]
	kind             string
	seed             maphash.Seed
	listed           []uint64 // hashes of the producer's ids
	lagging, leading []Difference
}

func (r *reconciliation[Tx]) compareListed(ctx context.Context, producer iter.Seq2[Position, error]) error {
	var batch []Difference
	compare := func() error {
		err := r.readMarks(ctx, batch)
		for _, d := range batch {
			if d.Drift = d.drift(); d.Drift == Ahead {
				r.leading = append(r.leading, d)
			} else if d.Drift != "" {
				r.lagging = append(r.lagging, d)
			}
		}
		batch = batch[:0]
		return err
	}
	for p, err := range producer {
		if err != nil {
			return err
		}
		if err := handling.Placeable(r.kind, p.AggregateID, cmp.Or(p.Version, 1), p.Epoch); err != nil {
			return fmt.Errorf("the producer's position of %.100q: %w", p.AggregateID, err)
		}
		r.listed = append(r.listed, maphash.String(r.seed, p.AggregateID))
		if batch = append(batch, Difference{Producer: p}); len(batch) == reconcileBatch {
			if err := compare(); err != nil {
				return err
			}
		}
	}
	return compare()
}

func (r *reconciliation[Tx]) findUnlisted(ctx context.Context) error {
	slices.Sort(r.listed)
	for after := ""; ; {
		marks, err := r.marks(ctx, `aggregate_id > $3 ORDER BY aggregate_id LIMIT $4`, after, reconcileBatch)
		if err != nil || len(marks) == 0 {
			return err
		}
		for _, mark := range marks {
			after = mark.AggregateID
			if _, listed := slices.BinarySearch(r.listed, maphash.String(r.seed, after)); !listed && mark.Version > 0 {
				r.leading = append(r.leading, Difference{Ahead, mark, Position{AggregateID: after}})
			}
		}
	}
}

func (r *reconciliation[Tx]) readConsumerAgain(ctx context.Context) error {
	for batch := range slices.Chunk(r.lagging, reconcileBatch) {
		if err := r.readMarks(ctx, batch); err != nil {
			return err
		}
		for i := range batch {
			batch[i].Drift = batch[i].drift()
		}
	}
	r.lagging = slices.DeleteFunc(r.lagging, func(d Difference) bool { return d.Drift == "" || d.Drift == Ahead })
	return nil
}

func (r *reconciliation[Tx]) readProducerAgain(producer iter.Seq2[Position, error]) error {
	if len(r.leading) == 0 {
		return nil
	}
	latest, empty := map[string]Position{}, true
	for _, d := range r.leading {
		latest[d.Producer.AggregateID] = d.Producer
	}
	for p, err := range producer {
		if empty = false; err != nil {
			return err
		}
		if _, leads := latest[p.AggregateID]; leads {
			latest[p.AggregateID] = p
		}
	}
	if empty && len(r.listed) > 0 {
		return errors.New("the producer's positions were empty the second time: each range over them must read them again")
	}
	for i := range r.leading {
		d := &r.leading[i]
		d.Producer = latest[d.Producer.AggregateID]
	}
	r.leading = slices.DeleteFunc(r.leading, func(d Difference) bool { return d.drift() != Ahead })
	return nil
}

// readMarks sets the consumer's side of each difference.
func (r *reconciliation[Tx]) readMarks(ctx context.Context, batch []Difference) error {
	ids := make([]string, len(batch))
	for i, d := range batch {
		ids[i] = d.Producer.AggregateID
	}
	marks, err := r.marks(ctx, `aggregate_id = ANY ($3::text::text[])`, driver.Texts(ids))
	byID := make(map[string]Position, len(marks))
	for _, mark := range marks {
		byID[mark.AggregateID] = mark
	}
	for i, id := range ids {
		batch[i].Consumer = cmp.Or(byID[id], Position{AggregateID: id})
	}
	return err
}

// marks returns the high-water marks of a condition, whose parameters start at $3.
func (r *reconciliation[Tx]) marks(ctx context.Context, condition string, args ...any) (marks []Position, err error) {
	err = r.own(ctx, func(s session[Tx]) error {
		return s.q.Query(ctx, func(row driver.Row) error {
			var p Position
			err := row.Scan(&p.AggregateID, &p.Epoch, &p.Version)
			marks = append(marks, p)
			return err
		}, `SELECT aggregate_id, writer_epoch, aggregate_version FROM inbox_aggregates WHERE consumer = $1 AND aggregate_type = $2 AND `+condition,
			append([]any{r.options.Name, r.kind}, args...)...)
	})
	return marks, err
}
