// Package tracing records the library's spans with OpenTelemetry's global tracer provider.
package tracing

import (
	"cmp"
	"context"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/pavedroad/internal/traceparent"
)

const scope = "github.com/evctl/evctl/pavedroad"

// Process starts the span of a consumer's handler. Its parent is the event's traceparent, which a
// stored event keeps, or else the span of ctx. It links to a span of ctx that is not its parent,
// such as an operator's replay. The caller must call end with the handler's result.
func Process(ctx context.Context, consumer string, e *envelope.Envelope) (_ context.Context, end func(error)) {
	cause := trace.SpanContextFromContext(ctx)
	ctx = traceparent.With(ctx, e.Traceparent)
	options := []trace.SpanStartOption{trace.WithAttributes(attribute.String("messaging.message.id", e.EventID))}
	if cause.IsValid() && !cause.Equal(trace.SpanContextFromContext(ctx)) {
		options = append(options, trace.WithLinks(trace.Link{SpanContext: cause}))
	}
	return start(ctx, "process "+e.EventType, consumer, options...)
}

// ProcessBatch starts the span of a handler of several events. It links to the traceparent of each
// event, or else to the header of its record.
func ProcessBatch(ctx context.Context, consumer string, events []*envelope.Envelope, headers []string) (_ context.Context, end func(error)) {
	var links []trace.Link
	for i, e := range events {
		if parent := trace.SpanContextFromContext(traceparent.With(context.Background(), cmp.Or(e.Traceparent, headers[i]))); parent.IsValid() {
			links = append(links, trace.Link{SpanContext: parent, Attributes: []attribute.KeyValue{attribute.String("messaging.message.id", e.EventID)}})
		}
	}
	return start(ctx, "process", consumer, trace.WithLinks(links...), trace.WithAttributes(attribute.Int("messaging.batch.message_count", len(events))))
}

func start(ctx context.Context, name, consumer string, options ...trace.SpanStartOption) (_ context.Context, end func(error)) {
	ctx, span := otel.Tracer(scope).Start(ctx, name, append(options, trace.WithSpanKind(trace.SpanKindConsumer), trace.WithAttributes(
		attribute.String("messaging.operation.type", "process"),
		attribute.String("messaging.consumer.group.name", consumer),
	))...)
	return ctx, func(err error) {
		if err != nil {
			span.SetStatus(codes.Error, err.Error())
		}
		span.End()
	}
}

// Without returns a context that has no span, for a loop that outlasts the call that starts it.
func Without(ctx context.Context) context.Context {
	return trace.ContextWithSpanContext(ctx, trace.SpanContext{})
}
