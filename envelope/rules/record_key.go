package rules

import "github.com/evctl/evctl"

// RecordKey is the rule envelope/record-key.
var RecordKey = evctl.Rule{
	ID:       "envelope/record-key",
	Severity: evctl.Warning,
	Doc: `The key of an event's record is missing, or is not the event's aggregate_id.

Kafka keeps the order of records only within a partition, and the key selects the partition. With another key, the events
of one aggregate can reach consumers out of order. Set the key to aggregate_id. A new key moves an aggregate to another
partition, so let consumers catch up before you change it. To refuse such records, set the rule to error. If you keep the
order in another way, such as a key for each customer, set the rule to off.

The key may be the id as text, a JSON string (also in Kafka Connect's wrapper), an Avro string, or a Protobuf message
with the id as its only field, number 1. A numeric id may also be 4 or 8 big-endian bytes, or an Avro number after a wire
header. Text and strings may follow a wire header too. All producers of a topic must use the same form, which evctl does not check.

The rule applies to events in the envelope that have no error. Plain records, CloudEvents and tombstones are exempt, and so
are inputs without keys, such as a file of events.`,
}
