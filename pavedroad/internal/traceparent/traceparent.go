// Package traceparent moves a W3C trace context between a context and its text. It needs no
// tracer provider, and none of the modules that the global one brings.
package traceparent

import (
	"bytes"
	"context"
	"encoding/json"

	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

// Name is that of the header, and of the envelope's field.
const Name = "traceparent"

// Of returns the traceparent of the context's span, or "" if there is none.
func Of(ctx context.Context) string {
	if !trace.SpanContextFromContext(ctx).IsValid() {
		return ""
	}
	fields := propagation.MapCarrier{}
	propagation.TraceContext{}.Inject(ctx, fields)
	return fields[Name]
}

// With returns a context whose span is the remote one that text names, or ctx if it names none.
func With(ctx context.Context, text string) context.Context {
	if text == "" {
		return ctx
	}
	return propagation.TraceContext{}.Extract(ctx, propagation.MapCarrier{Name: text})
}

// OfEvent returns the traceparent of an event in JSON, or "" if it has none.
func OfEvent(event []byte) string {
	var head struct {
		Traceparent string `json:"traceparent"`
	}
	if !bytes.Contains(event, []byte(Name)) || json.Unmarshal(event, &head) != nil {
		return ""
	}
	return head.Traceparent
}
