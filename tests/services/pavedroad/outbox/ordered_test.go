package outbox

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/franz"
	"github.com/evctl/evctl/pavedroad/outbox"
)

type countedPublisher struct {
	*franz.Publisher
	calls int
}

func (p *countedPublisher) Publish(ctx context.Context, messages []outbox.Message) []error {
	p.calls++
	return p.Publisher.Publish(ctx, messages)
}

func TestRepublishABusyAggregate(t *testing.T) {
	const versions = 20
	server := pgtest.Shared(t)
	for name, c := range map[string]struct {
		option        kgo.Opt
		tenth         int // the size of the tenth event
		calls, stored int
	}{
		"in one call":               {kgo.ClientID("any"), 0, 1, versions},
		"without idempotent writes": {kgo.DisableIdempotentWrite(), 0, versions, versions},
		"too large for the broker":  {kgo.ProducerBatchMaxBytes(20_000), 9000, 1, 9},
		"too large for the client":  {kgo.ProducerBatchMaxBytes(2000), 9000, 1, 9},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSystem(t, server, kfake.BrokerConfigs(map[string]string{"message.max.bytes": "4000"}))
			var events []*envelope.Envelope
			for version := 1; version <= versions; version++ {
				var note strings.Builder
				for version == 10 && note.Len() < c.tenth {
					note.WriteString(rand.Text())
				}
				events = append(events, paid(1, version, note.String()))
			}
			s.commit(topic, events...)
			inner, err := franz.NewPublisher(s.seeds(), c.option)
			must(t, err)
			defer inner.Close()
			p := &countedPublisher{Publisher: inner}
			_, err = outbox.Republish(t.Context(), pavedroad.FromPGX(s.pool), p, outbox.RepublishOptions{Since: time.Now().Add(-time.Hour)})
			if rejected := strings.Contains(fmt.Sprint(err), "rejected"); p.calls != c.calls || rejected != (c.tenth > 0) {
				t.Errorf("%d calls: %v", p.calls, err)
			}
			s.consume(topic, c.stored)
			next := &kgo.Record{Topic: topic, Key: []byte("1")}
			must(t, s.client().ProduceSync(t.Context(), next).FirstErr())
			if next.Offset != int64(c.stored) {
				t.Errorf("the topic has %d events, want %d", next.Offset, c.stored)
			}
		})
	}
}
