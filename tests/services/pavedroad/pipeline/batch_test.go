package pipeline

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"go.opentelemetry.io/otel"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace/noop"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

// The first event has its trace in the envelope, the second in the header, and the third has none.
func TestTraceOfABatch(t *testing.T) {
	spans := tracetest.NewSpanRecorder()
	otel.SetTracerProvider(sdk.NewTracerProvider(sdk.WithSpanProcessor(spans)))
	t.Cleanup(func() { otel.SetTracerProvider(noop.NewTracerProvider()) })
	db := openPGX(t, pgtest.Shared(t).Database(t))
	must(t, pavedroad.Migrate(t.Context(), db, pavedroad.Inbox))

	const first, second = "00-4bf92f3577b34da6a3ce929d0e0e4736-1111111111111111-01", "00-5bf92f3577b34da6a3ce929d0e0e4736-2222222222222222-01"
	var records []inbox.Record
	for i, parents := range [][2]string{{first, second}, {"", second}, {}} {
		records = append(records, inbox.Record{Traceparent: parents[1], Value: fmt.Appendf(nil,
			`{"event_id":%q,"event_type":"a","aggregate_type":"order","aggregate_id":"1","aggregate_version":%d,"traceparent":%q}`, envelope.NewEventID(), i+1, parents[0])})
	}
	each := inbox.New(db, inbox.Options{Name: "each"}, func(context.Context, pgx.Tx, *envelope.Envelope) error { return nil })
	atOnce := inbox.NewBatch(db, inbox.Options{Name: "at once"}, func(context.Context, pgx.Tx, []*envelope.Envelope) error { return nil })
	for _, c := range []*inbox.Consumer[pgx.Tx]{each, atOnce} {
		_, err := c.HandleBatch(t.Context(), records)
		must(t, err)
	}
	var got []string
	for _, span := range spans.Ended() {
		text := fmt.Sprintf("%s under %.1s", span.Name(), span.Parent().SpanID())
		for _, link := range span.Links() {
			text += fmt.Sprintf(", link %.1s", link.SpanContext.SpanID())
		}
		got = append(got, text)
	}
	if want := []string{"process a under 1, link 2", "process a under 2", "process a under 0", "process under 0, link 1, link 2"}; !slices.Equal(got, want) {
		t.Errorf("the spans are %q, want %q", got, want)
	}
}
