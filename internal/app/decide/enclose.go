package decide

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

// Enclose adds to each witness a whole event: the witness as the payload of a
// version 2 envelope that names the writer's schema. It reports false if some
// witness fits no envelope.
func Enclose(findings []evctl.Finding, old []*evctl.Schema, new *evctl.Schema) (all bool) {
	all = true
	for i := range findings {
		f := &findings[i]
		sides := f.ByDirection()
		f.Witness = enclosed(f.Witness, writerOf(sides[0], old, new))
		f.Sides = slices.Clone(f.Sides)
		for k, side := range f.Sides {
			f.Sides[k].Witness = enclosed(side.Witness, writerOf(sides[k], old, new))
		}
		for _, side := range f.ByDirection() {
			all = all && (side.Witness == nil || side.Witness.Event != nil)
		}
	}
	return all
}

// Enclose is the function [Enclose] for the question's versions and event type.
func (q Question) Enclose(findings []evctl.Finding) (all bool) {
	named := *q.New
	named.Subject = q.types.Index([]string{named.Subject}).Type(named.Subject)
	return Enclose(findings, slices.Concat(q.Old, q.Remote), &named)
}

// writerOf returns the version that wrote a finding's witness: the new one, or the
// newest that it breaks. An unnumbered version gets the next number.
func writerOf(f evctl.Finding, old []*evctl.Schema, new *evctl.Schema) evctl.SchemaRef {
	ref := new.SchemaRef
	last := 0
	for _, s := range old {
		last = max(last, s.Version, 1)
		if f.Direction == evctl.Backward && (len(f.Breaks) == 0 || s.Version == slices.Max(f.Breaks)) {
			ref.Version = max(1, s.Version)
			return ref
		}
	}
	ref.Version = cmp.Or(ref.Version, last+1)
	return ref
}

// enclosed returns the witness with its event, or as it is.
func enclosed(w *evctl.Witness, ref evctl.SchemaRef) *evctl.Witness {
	if w == nil {
		return nil
	}
	payload := payloadOf(w)
	if payload == nil {
		return w
	}
	ref.Registry = cmp.Or(ref.Registry, "events")
	aggregate, _, _ := strings.Cut(ref.Subject, ".")
	sum := sha256.Sum256([]byte(ref.String() + string(payload)))
	random := hex.EncodeToString(sum[:]) // each event has an id of its own, and the same in every run
	event, err := json.Marshal(envelope.Envelope{
		EventID:       "0190d3a0-7b1c-7" + random[:3] + "-8" + random[3:6] + "-" + random[6:18],
		EventType:     ref.Subject,
		SchemaVersion: int64(ref.Version), SchemaRef: ref.String(),
		AggregateType: aggregate, AggregateID: aggregate + "-" + random[18:22], AggregateVersion: 1, WriterEpoch: 1, OriginRegion: "eu-1",
		OccurredAt: envelope.Timestamp(time.Date(2026, 11, 30, 12, 0, 0, 0, time.UTC)),
		Producer:   "evctl", CorrelationID: "0190d3a0-7b1c-7c3e-8a2b-0123456789ac", Payload: payload,
	})
	if err != nil || !isEnvelope(event) {
		return w
	}
	whole := *w
	whole.Event = event
	return &whole
}

// payloadOf is the witness as an envelope carries it: JSON as it is, bytes as a
// base64 string.
func payloadOf(w *evctl.Witness) json.RawMessage {
	if w.Value != nil {
		return w.Value
	}
	raw, err := hex.DecodeString(w.Hex)
	if err != nil || w.Datum == nil && w.Hex == "" && w.Written == "" {
		return nil
	}
	return json.RawMessage(`"` + base64.StdEncoding.EncodeToString(raw) + `"`)
}

// isEnvelope reports whether the event keeps to the envelope, whatever its payload.
func isEnvelope(event []byte) bool {
	checker := envelope.NewChecker(nil, envelope.Options{Version: 2, Rules: map[string]evctl.Severity{"envelope/payload-unchecked": evctl.Off}})
	findings, err := checker.Check(context.Background(), "event", event)
	return err == nil && !HasError(findings)
}
