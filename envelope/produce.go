package envelope

import (
	"crypto/rand"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"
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

// Marshal encodes an event for the outbox and validates the result as a producer. If
// the event id or the time is empty, Marshal first sets it in e. A resent event must
// keep its id, so marshal an event once and store the bytes.
func (v *Validator) Marshal(e *Envelope) ([]byte, error) {
	if e.EventID == "" {
		e.EventID = NewEventID()
	}
	if e.OccurredAt.Time().IsZero() {
		e.OccurredAt = Timestamp(time.Now())
	}
	event, err := json.Marshal(e)
	if err != nil {
		return nil, fmt.Errorf("marshal event %s: %w", e.EventType, err)
	}
	return event, v.Validate(event)
}

// ValidateEnvelope validates an event that is not yet encoded, as a producer.
func (v *Validator) ValidateEnvelope(e *Envelope) error {
	event, err := json.Marshal(e)
	if err != nil {
		return fmt.Errorf("marshal event %s: %w", e.EventType, err)
	}
	return v.Validate(event)
}
