package inbox

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"unicode"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/schema/guid"
	"github.com/evctl/evctl/pavedroad/internal/handling"
)

type aggregate struct{ kind, id string }

// A position is a place in an aggregate's history. The zero value precedes all events.
type position struct{ epoch, version int64 }

func (p position) after(q position) bool {
	return cmp.Or(cmp.Compare(p.epoch, q.epoch), cmp.Compare(p.version, q.version)) > 0
}

func (p position) String() string { return fmt.Sprintf("version %d of epoch %d", p.version, p.epoch) }

// A record is what a topic delivered. Its aggregate is zero if it has no usable one.
type record struct {
	value  []byte
	text   []byte // the event in value
	digest [sha256.Size]byte
	origin Origin // of a delivery
	aggregate
	position
	eventID   string       // empty if it is no UUID
	eventType string       // empty if it is no string
	defect    error        // why the record is not an event
	stored    int64        // its dead letter, or 0
	status    Status       // of its dead letter
	wanted    sql.NullBool // a Consumer that received the record reads its type; null if that is unknown

	decoded   envelope.Envelope
	undecoded error // why decoded is not complete
}

func (r *record) String() string { return fmt.Sprintf("%s %q, %s", r.kind, r.id, r.position) }

func withoutBOM(value []byte) []byte { return bytes.TrimPrefix(value, []byte("\ufeff")) }

// maxInflated bounds an event that Glue's serializer has compressed.
const maxInflated = 8 << 20

// unframe returns a value without the header of a registry's serializer.
func unframe(value []byte) ([]byte, error) {
	frame, err := wire.Parse(value)
	if err != nil {
		return nil, err
	}
	text, err := frame.Inflate(maxInflated)
	return withoutBOM(text), err
}

// isBinary looks for control characters. Only the registry knows whether a schema id means Avro or Protobuf.
func isBinary(text []byte) bool {
	isControl := func(r rune) bool { return r < ' ' && !unicode.IsSpace(r) }
	return !bytes.HasPrefix(text, []byte("{")) && bytes.ContainsFunc(text, isControl)
}

// parse needs only the fields that place an event, so that an event with another defect
// still parks what follows it.
func parse(value []byte) *record {
	r := &record{value: append([]byte{}, value...), digest: sha256.Sum256(value)} // nil would be NULL
	var head struct {
		EventID   any    `json:"event_id"`
		EventType any    `json:"event_type"`
		Type      string `json:"aggregate_type"`
		ID        string `json:"aggregate_id"`
		Version   int64  `json:"aggregate_version"`
		Epoch     int64  `json:"writer_epoch"`
	}
	var err, badFrame error
	r.text, badFrame = unframe(r.value)
	if r.undecoded = json.Unmarshal(r.text, &r.decoded); r.undecoded == nil {
		e := &r.decoded
		head.EventID, head.EventType, head.Type, head.ID, head.Version, head.Epoch = e.EventID, e.EventType, e.AggregateType, e.AggregateID, e.AggregateVersion, e.WriterEpoch
	} else {
		err = json.Unmarshal(r.text, &head)
	}
	r.eventType, _ = head.EventType.(string)
	switch misplaced := handling.Placeable(head.Type, head.ID, head.Version, head.Epoch); {
	case len(value) == 0:
		r.defect = errors.New("the record has no value (a tombstone)")
	case err != nil && badFrame == nil && isBinary(r.text):
		r.defect = errors.New("the record is binary, such as Avro or Protobuf; the inbox reads only envelopes in JSON")
	case err != nil:
		r.defect = fmt.Errorf("the record is not an event in JSON: %w", cmp.Or(badFrame, err))
	case misplaced != nil:
		r.defect = misplaced
	default:
		r.aggregate, r.position = aggregate{head.Type, head.ID}, position{max(head.Epoch, 1), head.Version}
		if id, _ := head.EventID.(string); guid.Valid(id) {
			r.eventID = id
		} else {
			r.defect = errors.New("event_id is not a UUID")
		}
	}
	return r
}

// event returns a copy of the whole envelope, which a handler may change.
func (r *record) event() (*envelope.Envelope, error) {
	if err := cmp.Or(r.defect, r.undecoded); err != nil {
		return nil, err
	}
	e := r.decoded
	if e.EventType == "" {
		return nil, errors.New("event_type is missing")
	}
	e.Payload = bytes.Clone(e.Payload)
	return &e, nil
}
