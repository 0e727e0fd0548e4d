package pipeline

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kgo"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"
	"go.opentelemetry.io/otel/trace/noop"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad/inbox"
)

func textOf(span trace.Span) string {
	c := span.SpanContext()
	return fmt.Sprintf("00-%s-%s-%s", c.TraceID(), c.SpanID(), c.TraceFlags())
}

// header returns the traceparent of an order's record.
func (s shop[Tx]) header(order string) (text string) {
	client, err := kgo.NewClient(kgo.SeedBrokers(s.brokers...), kgo.ConsumeTopics(topic), kgo.FetchMaxWait(100*time.Millisecond))
	must(s.T, err)
	defer client.Close()
	ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
	defer cancel()
	for {
		fetches := client.PollFetches(ctx)
		must(s.T, fetches.Err())
		for r := range fetches.RecordsAll() {
			if string(r.Key) != order {
				continue
			}
			for _, h := range r.Headers {
				if h.Key == "traceparent" {
					text += string(h.Value)
				}
			}
			return text
		}
	}
}

func TestTrace(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	provider := sdk.NewTracerProvider(sdk.WithSpanProcessor(spans))
	otel.SetTracerProvider(provider)
	t.Cleanup(func() { otel.SetTracerProvider(noop.NewTracerProvider()) })
	tracer := provider.Tracer("test")

	var repaired atomic.Bool
	url := pgtest.Shared(t).Database(t)
	s := newShop(t, openPGX(t, url), func(ctx context.Context, _ pgx.Tx, e *envelope.Envelope) error {
		_, span := tracer.Start(ctx, fmt.Sprint("ship ", e.AggregateID))
		defer span.End()
		if e.AggregateID == "dead" && !repaired.Load() {
			return inbox.Permanent(errors.New("no address"))
		}
		return nil
	})
	// handled returns the library's span around the next call of the handler for an order.
	handled := func(t *testing.T, order string, parent trace.SpanContext) (process sdk.ReadOnlySpan) {
		t.Helper()
		await(t, "the span of order "+order, func() bool {
			var id trace.SpanID
			for _, span := range spans.Ended() {
				if span.Name() == "ship "+order {
					id = span.Parent().SpanID()
				} else if span.SpanContext().SpanID() == id {
					process = span
				}
			}
			return process != nil
		})
		spans.Reset()
		if got := process.Parent(); got.TraceID() != parent.TraceID() || got.SpanID() != parent.SpanID() ||
			process.Name() != "process order.placed" || process.SpanKind() != trace.SpanKindConsumer {
			t.Errorf("the %s span %q has the parent %s, want %s", process.SpanKind(), process.Name(), got.SpanID(), parent.SpanID())
		}
		return process
	}
	insert := func(ctx context.Context, e *envelope.Envelope) {
		conn, err := pgx.Connect(ctx, url)
		must(t, err)
		defer conn.Close(ctx)
		must(t, pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return s.box.Insert(ctx, tx, topic, e) }))
	}
	ctx, request := tracer.Start(t.Context(), "request")

	t.Run("from the request through the header to the handler", func(t *testing.T) {
		s.order(ctx, "traced")
		if links := handled(t, "traced", request.SpanContext()).Links(); len(links) > 0 || s.header("traced") != textOf(request) {
			t.Errorf("the header is %q, and the links are %v", s.header("traced"), links)
		}
	})

	t.Run("no span, no header", func(t *testing.T) {
		s.order(t.Context(), "untraced")
		if handled(t, "untraced", trace.SpanContext{}); s.header("untraced") != "" {
			t.Errorf("the header is %q", s.header("untraced"))
		}
	})

	t.Run("envelope version 2, which is left without a trace for its next use", func(t *testing.T) {
		e := placed("v2")
		e.SchemaRef, e.WriterEpoch, e.OriginRegion = "events/order.placed@1", 1, "eu"
		insert(ctx, e)
		if handled(t, "v2", request.SpanContext()); e.Traceparent != "" {
			t.Errorf("the caller's envelope has %q", e.Traceparent)
		}
	})

	t.Run("the caller's traceparent stays", func(t *testing.T) {
		_, other := tracer.Start(t.Context(), "other")
		e := placed("own")
		e.Traceparent = textOf(other)
		insert(ctx, e)
		handled(t, "own", other.SpanContext())
	})

	t.Run("another producer's header", func(t *testing.T) {
		client, err := kgo.NewClient(kgo.SeedBrokers(s.brokers...))
		must(t, err)
		defer client.Close()
		value := fmt.Appendf(nil, `{"event_id":%q,"event_type":"order.placed","aggregate_type":"order","aggregate_id":"foreign","aggregate_version":1}`, envelope.NewEventID())
		must(t, client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: value, Headers: []kgo.RecordHeader{{Key: "traceparent", Value: []byte(textOf(request))}}}).FirstErr())
		handled(t, "foreign", request.SpanContext())
	})

	t.Run("a replay continues the request's trace, and links to the operator's", func(t *testing.T) {
		s.order(ctx, "dead")
		if status := handled(t, "dead", request.SpanContext()).Status(); status.Code != codes.Error {
			t.Errorf("a failed call has the status %v", status)
		}
		var id int64
		conn, err := pgx.Connect(ctx, url)
		must(t, err)
		defer conn.Close(ctx)
		await(t, "the dead letter", func() bool {
			return conn.QueryRow(ctx, "SELECT dead_letter_id FROM inbox_dead_letters").Scan(&id) == nil
		})
		repaired.Store(true)
		ctx, operator := tracer.Start(t.Context(), "replay")
		must(t, s.consumer.Replay(ctx, id))
		if links := handled(t, "dead", request.SpanContext()).Links(); len(links) != 1 || !links[0].SpanContext.Equal(operator.SpanContext()) {
			t.Errorf("the links are %v", links)
		}
	})
}
