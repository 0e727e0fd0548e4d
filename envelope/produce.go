package envelope

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/bundlefile"
)

// NewEventID returns a version 7 UUID (RFC 9562, section 5.7): the time in
// milliseconds and 74 random bits.
func NewEventID() string {
	var id [16]byte
	binary.BigEndian.PutUint64(id[:], uint64(time.Now().UnixMilli())<<16)
	rand.Read(id[6:]) // never fails
	id[6] = id[6]&0x0f | 0x70
	id[8] = id[8]&0x3f | 0x80
	h := hex.EncodeToString(id[:])
	return h[:8] + "-" + h[8:12] + "-" + h[12:16] + "-" + h[16:20] + "-" + h[20:]
}

// BinaryPayload returns the Envelope.Payload that carries an Avro datum or a Protobuf
// message. The data may start with a serializer's wire header.
func BinaryPayload(data []byte) json.RawMessage {
	return json.RawMessage(`"` + base64.StdEncoding.EncodeToString(data) + `"`)
}

// Marshal encodes an event for the outbox and validates the result as a producer. If
// the event id or the time is empty, Marshal first sets it in e. A resent event must
// keep its id, so marshal an event once and store the bytes.
//
// If an event of version 2 has no SchemaRef, the bytes get the one that its type and
// version imply. The field in e stays empty.
func (v *Validator) Marshal(e *Envelope) ([]byte, error) {
	if e.EventID == "" {
		e.EventID = NewEventID()
	}
	if e.OccurredAt.Time().IsZero() {
		e.OccurredAt = Timestamp(time.Now())
	}
	event, err := v.encode(e)
	if err != nil {
		return nil, err
	}
	return event, v.Validate(event)
}

// ValidateEnvelope validates an event that is not yet encoded, as a producer. It derives
// schema_ref as Marshal does.
func (v *Validator) ValidateEnvelope(e *Envelope) error {
	event, err := v.encode(e)
	if err != nil {
		return err
	}
	return v.Validate(event)
}

func (v *Validator) encode(e *Envelope) ([]byte, error) {
	if e != nil && e.Version() == 2 && e.SchemaRef == "" {
		derived := *e
		derived.SchemaRef = fmt.Sprintf("%s/%s@%d", v.current.Load().registryOf(e.EventType), e.EventType, e.SchemaVersion)
		e = &derived
	}
	event, err := json.Marshal(e)
	switch {
	case err == nil:
		return event, nil
	case !json.Valid(e.Payload) && e.Payload != nil:
		return nil, fmt.Errorf("marshal event %s: the payload is not JSON; wrap Avro or Protobuf bytes in envelope.BinaryPayload: %w", e.EventType, err)
	}
	return nil, fmt.Errorf("marshal event %s: %w", e.EventType, err)
}

// registryOf returns the first part of the schema_ref of an event type.
func (c *Checker) registryOf(eventType string) string {
	var loaded string
	latest, err := c.store.schemaFor(context.Background(), evctl.SchemaRef{Subject: eventType}) // a Validator's store does no I/O
	if err == nil && latest.schema != nil {
		loaded = latest.schema.Registry
	}
	return cmp.Or(c.options.Registry, loaded, bundlefile.DefaultRegistry)
}
