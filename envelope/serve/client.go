package serve

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
)

// buffer is what is read and written at once for a client, in bytes.
const buffer = 1 << 16

// A Verdict is the response to an event. For a valid event, only Valid is set.
type Verdict struct {
	Valid  bool                 `json:"valid"`
	Faults []envelope.Violation `json:"faults,omitempty"` // by position, the first maxFaults
	More   int                  `json:"more,omitempty"`   // number of violations omitted
	Error  string               `json:"error,omitempty"`  // why the event was not validated
}

// A fieldVerdict is a Verdict whose faults also name their fields.
type fieldVerdict struct {
	Verdict
	Faults []fault `json:"faults,omitempty"`
}

type fault struct {
	envelope.Violation
	Field string `json:"field,omitempty"`
}

// maxFaults bounds the faults of a verdict.
const maxFaults = 20

// Health is the response to the request "health", and to GET /healthz.
type Health struct {
	Health  string `json:"health"` // ok
	Events  int64  `json:"events"` // validated since the start
	Invalid int64  `json:"invalid"`
	Clients int64  `json:"clients"` // connected
	Seconds int64  `json:"seconds"` // since the start
}

// A protocol is how a client cuts what it sends into events.
type protocol interface {
	// next returns an event, valid until the next call, and its size; of one over
	// the limit just a part. The error is why there is none.
	next() (event []byte, size int, err error)
	valid() error           // answers that an event is valid
	answer(value any) error // answers anything else
}

// client answers one connection until it ends. Answers are sent before more is
// read, or when they fill the buffer.
func (s *server) client(conn *connection, r *bufio.Reader, p protocol) {
	for {
		event, size, err := p.next()
		if err != nil || s.judge(p, event, size) != nil {
			return
		}
		conn.next(r.Buffered() > 0)
	}
}

func (s *server) judge(p protocol, event []byte, size int) error {
	if string(event) == "health" {
		return p.answer(s.health())
	}
	if size > s.options.MaxBytes {
		s.events.Add(1)
		s.invalid.Add(1)
		message := fmt.Sprintf("event size of %d bytes exceeds the limit of %d", size, s.options.MaxBytes)
		return p.answer(Verdict{Faults: []envelope.Violation{{Rule: rules.EventSize.ID, Message: message, Severity: rules.EventSize.Severity}}})
	}
	result := s.check(record{value: event})
	if result.Valid {
		return p.valid()
	}
	return p.answer(result)
}

// check validates a record, and counts it.
func (s *server) check(r record) fieldVerdict {
	s.events.Add(1)
	var err error
	if r.keyed && s.options.Keyed != nil {
		err = s.options.Keyed(r.topic, r.key, r.headers, r.value)
	} else {
		err = s.validate(r.topic, r.headers, r.value)
	}
	if err == nil {
		return fieldVerdict{Verdict: Verdict{Valid: true}}
	}
	s.invalid.Add(1)
	result := fieldVerdict{Verdict: verdict(err)}
	for _, v := range result.Verdict.Faults {
		result.Faults = append(result.Faults, fault{Violation: v, Field: v.Field()})
	}
	return result
}

func (s *server) health() Health {
	return Health{"ok", s.events.Load(), s.invalid.Load(), s.clients.Load(), int64(time.Since(s.start).Seconds())}
}

func verdict(err error) Verdict {
	var invalid *envelope.InvalidError
	if !errors.As(err, &invalid) {
		return Verdict{Error: err.Error()}
	}
	v := Verdict{Faults: invalid.Violations()}
	if more := len(v.Faults) - maxFaults; more > 0 {
		v.Faults, v.More = v.Faults[:maxFaults], more
	}
	return v
}

// encode writes a value and a line break.
func encode(w io.Writer, value any) error {
	enc := json.NewEncoder(w)
	enc.SetEscapeHTML(false)
	return enc.Encode(value)
}
