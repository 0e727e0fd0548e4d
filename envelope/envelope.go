package envelope

import (
	"embed"
	"encoding/json"
	"fmt"
	"time"
)

// An Envelope is one event. The fields marked "version 2" are all absent in version 1,
// and all required in version 2.
type Envelope struct {
	EventID          string    `json:"event_id"`             // version 7 UUID; generated once, kept when the event is resent
	EventType        string    `json:"event_type"`           // order.paid: names the subject of the schema
	SchemaVersion    int64     `json:"schema_version"`       // from 1
	SchemaRef        string    `json:"schema_ref,omitempty"` // version 2: registry/event_type@schema_version; Marshal derives it
	AggregateType    string    `json:"aggregate_type"`
	AggregateID      string    `json:"aggregate_id"`            // the record key; a string even for numeric keys
	AggregateVersion int64     `json:"aggregate_version"`       // from 1, consecutive per aggregate and epoch
	WriterEpoch      int64     `json:"writer_epoch,omitempty"`  // version 2: from 1, incremented at each failover
	OriginRegion     string    `json:"origin_region,omitempty"` // version 2
	OccurredAt       Timestamp `json:"occurred_at"`
	Producer         string    `json:"producer"` // the service that wrote the event
	CorrelationID    string    `json:"correlation_id"`
	Traceparent      string    `json:"traceparent,omitempty"` // W3C Trace Context
	// Payload is an object valid against the schema, or a base64 string if the
	// schema is Avro or Protobuf; see [BinaryPayload].
	Payload json.RawMessage `json:"payload"`
}

// QuarantinedType is the event type of a stub, which a replay sends in the place of a
// quarantined event. A stub has the other envelope fields of that event, and the payload
// {"event_type": ORIGINAL, "reason": TEXT}. A consumer advances the aggregate's version
// past a stub, and applies nothing.
const QuarantinedType = "evctl.quarantined"

// Version returns 2 if any field of version 2 is set, else 1.
func (e *Envelope) Version() int {
	if e.SchemaRef != "" || e.WriterEpoch != 0 || e.OriginRegion != "" {
		return 2
	}
	return 1
}

// timestampLayout is RFC 3339 in UTC with milliseconds, the one form allowed.
const timestampLayout = "2006-01-02T15:04:05.000Z"

// A Timestamp is a time that is encoded in UTC, truncated to milliseconds.
type Timestamp time.Time

// Time returns t as a time.Time.
func (t Timestamp) Time() time.Time { return time.Time(t) }

func (t Timestamp) String() string { return time.Time(t).UTC().Format(timestampLayout) }

// MarshalText formats t as the envelope requires: 2026-03-01T09:30:00.125Z.
func (t Timestamp) MarshalText() ([]byte, error) {
	if year := time.Time(t).UTC().Year(); year < 0 || year > 9999 {
		return nil, fmt.Errorf("year %d is outside the range of RFC 3339", year)
	}
	return []byte(t.String()), nil
}

// UnmarshalText accepts only the format that MarshalText writes.
func (t *Timestamp) UnmarshalText(text []byte) error {
	parsed, err := parseTimestamp(string(text))
	*t = Timestamp(parsed)
	return err
}

//go:embed schema/v1.json schema/v2.json
var schemas embed.FS

// Schema returns the JSON Schema (draft 2020-12) of envelope version 1 or 2. This
// package also checks what the schema cannot express: that schema_ref matches
// event_type and schema_version, that the date exists, and that integers are written
// without a fraction (2, not 2.0). The command evctl schema prints it in draft 7.
func Schema(version int) ([]byte, error) {
	if version != 1 && version != 2 {
		return nil, fmt.Errorf("unknown envelope version %d: want 1 or 2", version)
	}
	return schemas.ReadFile(fmt.Sprintf("schema/v%d.json", version))
}
