package validator

import (
	"context"
	"errors"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"

	hamba "github.com/hamba/avro/v2"
	"google.golang.org/protobuf/proto"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/tests/validation/validator/ledger"
)

const entryEventAvro = `{"type":"record","name":"Event","fields":[
	{"name":"event_id","type":"string"},{"name":"event_type","type":"string"},{"name":"schema_version","type":"long"},
	{"name":"aggregate_type","type":"string"},{"name":"aggregate_id","type":"string"},{"name":"aggregate_version","type":"long"},
	{"name":"occurred_at","type":"string"},{"name":"producer","type":"string"},{"name":"correlation_id","type":"string"},
	{"name":"payload","type":` + entryAvro + `}]}`

type entryEvent struct {
	EventID          string `avro:"event_id"`
	EventType        string `avro:"event_type"`
	SchemaVersion    int64  `avro:"schema_version"`
	AggregateType    string `avro:"aggregate_type"`
	AggregateID      string `avro:"aggregate_id"`
	AggregateVersion int64  `avro:"aggregate_version"`
	OccurredAt       string `avro:"occurred_at"`
	Producer         string `avro:"producer"`
	CorrelationID    string `avro:"correlation_id"`
	Payload          entry  `avro:"payload"`
}

// numbered is a source with one version of each subject, and its id.
type numbered map[string]evctl.Schema

func (n numbered) Get(_ context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	s := n[ref.Subject]
	s.SchemaRef, s.File = evctl.SchemaRef{Subject: ref.Subject, Version: 1}, ref.Subject+s.Format.Ext()
	return &s, nil
}

func (n numbered) Versions(ctx context.Context, subject string) ([]*evctl.Schema, error) {
	s, err := n.Get(ctx, evctl.SchemaRef{Subject: subject})
	return []*evctl.Schema{s}, err
}

// BenchmarkRecords measures records with Confluent's prefix as a producer validates them. The
// peers only decode: they know the schema, and skip the prefix.
func BenchmarkRecords(b *testing.B) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	source := numbered{
		"entry.avro":  {ID: 1, Format: evctl.Avro, Text: []byte(entryAvro)},
		"event.avro":  {ID: 2, Format: evctl.Avro, Text: []byte(entryEventAvro)},
		"entry.proto": {ID: 3, Format: evctl.Protobuf, Text: entryProto},
	}
	options := envelope.Options{Topics: map[string]envelope.TopicOptions{"entries": {Plain: true}}}
	v := must(envelope.NewValidator(b.Context(), source, options, "entry.avro", "event.avro", "entry.proto"))
	run := func(name, prefix string, bodies [][]byte, decode func([]byte) error) {
		var records [][]byte
		for _, body := range bodies {
			records = append(records, slices.Concat([]byte(prefix), body))
		}
		b.Run(name, func(b *testing.B) {
			race(b, agreeing(b, records, []peer{
				{"evctl", func(record []byte) bool { return v.ValidateForTopic(envelope.Writer(), "entries", nil, record) == nil }},
				{"decode", func(record []byte) bool { return decode(record[len(prefix):]) == nil }},
			}), records)
		})
	}
	entrySchema, eventSchema := hamba.MustParse(entryAvro), hamba.MustParse(entryEventAvro)
	inAvro, inProtobuf := entries(b, entrySchema)
	run("avro", "\x00\x00\x00\x00\x01", inAvro, func(data []byte) error { return hamba.Unmarshal(entrySchema, data, new(entry)) })
	run("protobuf", "\x00\x00\x00\x00\x03\x00", inProtobuf, func(data []byte) error { return proto.Unmarshal(data, new(ledger.Entry)) })

	r := rand.New(rand.NewPCG(7, 7))
	for i := range inAvro {
		e := entryEvent{envelope.NewEventID(), "entry.avro", 1, "account", "acc_1", int64(i + 1), "2026-03-01T09:30:00.125Z", "ledger", uuid(r), entry{}}
		m := &ledger.Event{
			EventId: e.EventID, EventType: "entry.proto", SchemaVersion: 1, AggregateType: e.AggregateType, AggregateId: e.AggregateID,
			AggregateVersion: e.AggregateVersion, OccurredAt: e.OccurredAt, Producer: e.Producer, CorrelationId: e.CorrelationID, Payload: &ledger.Entry{},
		}
		if err := errors.Join(hamba.Unmarshal(entrySchema, inAvro[i], &e.Payload), proto.Unmarshal(inProtobuf[i], m.Payload)); err != nil {
			b.Fatal(err)
		}
		inAvro[i], inProtobuf[i] = must(hamba.Marshal(eventSchema, e)), must(proto.Marshal(m))
	}
	run("avro-envelope", "\x00\x00\x00\x00\x02", inAvro, func(data []byte) error { return hamba.Unmarshal(eventSchema, data, new(entryEvent)) })
	run("protobuf-envelope", "\x00\x00\x00\x00\x03\x02\x04", inProtobuf, func(data []byte) error { return proto.Unmarshal(data, new(ledger.Event)) })
}
