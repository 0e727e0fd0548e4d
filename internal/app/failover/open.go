package failover

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/library"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/kafka"
)

// OpenOutbox takes a snapshot of the outbox in a PostgreSQL database.
func OpenOutbox(ctx context.Context, url string) (*Side, error) {
	db, err := library.Database{URL: url}.Snapshot(ctx)
	if err != nil {
		return nil, err
	}
	s := &Side{Name: db.Name, Topics: db.Topics, Clock: Inserted, Close: db.Close, database: db, since: never()}
	if db.Since != nil {
		s.since = *db.Since
	}
	s.Place = func(_, seq int) (string, int) { return fmt.Sprintf("%s/outbox@%d", s.Name, seq), 1 }
	s.Read = func(ctx context.Context, emit Emit) error {
		return db.Events(ctx, s.Topics, func(seq int64, event []byte, created time.Time) error {
			return emit(0, envelope.Record{Text: slices.Clone(event), Line: int(seq), Time: created})
		})
	}
	return s, nil
}

// OpenTopic connects to a topic, whose partitions are the lanes.
func OpenTopic(ctx context.Context, cfg *config.Config, topic topics.Topic) (*Side, error) {
	topic.Environ = os.Getenv
	client, ranges, err := topic.Open(ctx, cfg)
	if err != nil {
		return nil, err
	}
	s := &Side{Name: "kafka://" + topic.Brokers[0] + "/" + topic.Name, Topics: []string{topic.Name}, Clock: Published, Close: client.Close, Partitioned: true}
	settings, err := client.Config(ctx, topic.Name)
	s.compacted = settings.Compacted
	s.Thinned = err != nil || s.compacted // a user may be allowed to read the records only
	s.Place = func(partition, line int) (string, int) { return fmt.Sprintf("%s/%d@%d", s.Name, partition, line-1), 1 }
	s.Read = func(ctx context.Context, emit Emit) error {
		return client.Read(ctx, topic.Name, ranges, func(_ context.Context, r *kafka.Reader) error {
			return s.ReadPartition(int(r.Partition), r.From > 0, r.Next, emit)
		})
	}
	return s, nil
}
