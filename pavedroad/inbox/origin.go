package inbox

import (
	"context"
	"fmt"

	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// An Origin is the place of a record in a topic. The zero value is an unknown place.
type Origin struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
	Offset    int64  `json:"offset"`
}

type originKey struct{}

// WithOrigin returns the context for the call of [Consumer.Handle] with one record. A dead letter
// keeps the origin of its first delivery. pavedroad/franz makes this call itself.
func WithOrigin(ctx context.Context, origin Origin) context.Context {
	return context.WithValue(ctx, originKey{}, origin)
}

func originOf(ctx context.Context) Origin {
	origin, _ := ctx.Value(originKey{}).(Origin)
	return origin
}

// insert creates the record's dead letter, with the columns that the database has.
func (s *step[Tx]) insert(ctx context.Context, r *record, status Status, reason string) error {
	var columns, values string
	args := []any{s.options.Name, r.digest[:], r.eventID, r.kind, r.id, r.epoch, r.version, string(status), reason, r.value}
	add := func(column string, value any) {
		args = append(args, value)
		columns, values = columns+", "+column, fmt.Sprintf("%s, $%d", values, len(args))
	}
	if s.migrated {
		add("wanted", !s.skips(r))
	}
	if r.origin.Topic != "" {
		if audited, err := s.audit.Applied(ctx, s.q); err != nil {
			return err
		} else if audited {
			add("origin_topic", retry.Storable(r.origin.Topic))
			add("origin_partition", r.origin.Partition)
			add("origin_offset", r.origin.Offset)
		}
	}
	_, err := s.q.Exec(ctx, `
		INSERT INTO inbox_dead_letters (consumer, digest, event_id, aggregate_type, aggregate_id, writer_epoch, aggregate_version, status, reason, record`+columns+`)
		VALUES ($1, $2, NULLIF($3, '')::uuid, $4, $5, $6, $7, $8, $9, $10`+values+`) ON CONFLICT (consumer, digest) DO NOTHING`, args...)
	return err
}
