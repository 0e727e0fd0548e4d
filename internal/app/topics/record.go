package topics

import (
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/kafka"
)

// EventRecord converts a record, whose line is its offset plus 1. It appends to headers.
func EventRecord(r kafka.Record, headers []envelope.Header) envelope.Record {
	for _, h := range r.Headers {
		headers = append(headers, envelope.Header(h))
	}
	return envelope.Record{Text: r.Value, Header: r.Header(wire.Header), Headers: headers, Line: int(r.Offset) + 1,
		Offset: r.Offset, Next: r.Offset + 1, Last: r.Last, Time: r.Time}
}
