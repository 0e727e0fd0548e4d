package replay

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// resumeFrom creates a target whose only record has a checkpoint.
func (s *site) resumeFrom(checkpoint string) {
	s.create(s.target, s.width)
	s.produce(kgo.Record{Topic: s.target, Headers: []kgo.RecordHeader{{Key: "evctl-replay", Value: []byte(checkpoint)}}})
}

// These texts are a stored format: later releases must go on from them.
func TestCheckpointsOfVersion1(t *testing.T) {
	sink := []string{withArchive, "--archive-only", assumeComplete}
	for _, c := range []struct {
		fields string
		args   []string
		code   int
		want   string
	}{
		{`"next_offset": 3, "replayed_events": 3`, nil, 0, "8 events, 5 of them"},
		{`"next_offset": 3, "quarantine_stubs": 1, "quarantine_replaced": 2`, nil, 0, "1 replaced by a stub, 2 by a correction"},
		{`"next_offset": 3, "events_without_id": 2`, nil, 0, "2 records have no event id"},
		{`"next_offset": 3, "mentions": {"` + id(1) + `": 2}`, nil, 0, "orders/0, offset 2 mentions " + id(1)},
		{`"next_offset": 3, "quarantine": "0123456789abcdef"`, nil, 0, "the quarantine list has changed"},
		{`"next_offset": 3, "topic_id": "other"`, nil, 1, "its id was other"},
		{`"next_offset": 3, "first_offsets": [2]`, nil, 1, "began behind offsets 0 to 1"},
		{`"next_offset": 8`, nil, 1, "offsets 8 to 8 are missing"},
		{`"next_offset": 8, "done": true`, nil, 0, "0 of them"},
		{`"next_offset": 3, "archived": true, "counted_from": 0, "counted_to": 4`, sink, 0, "5 of them"},
		{`"next_offset": 4, "archived": true, "counted_to": 4`, sink, 0, "4 of them"},
		{`"next_offset": 4, "archived": true`, sink, 1, "that place is unknown"},
		{`"next_offset": 4, "counted_to": 4`, sink, 1, "without the archive"},
		{`"next_offset": 4, "archived": true, "counted_to": 4, "header_converter": "bytes", "inserted_headers": ["a", "b"], "sink_only_headers": ["c"]`,
			append(sink, "--header-converter=bytes", "--inserted-headers=b,a", "--sink-only-headers=c"), 0, "4 of them"},
		{`"next_offset": 4, "archived": true, "counted_to": 4, "header_converter": "bytes", "inserted_headers": ["a", "b"], "sink_only_headers": ["c"]`,
			append(sink, "--header-converter=bytes"), 1, "was written with --header-converter bytes --inserted-headers a,b --sink-only-headers c"},
	} {
		t.Run(c.fields, func(t *testing.T) {
			s, all := newSinkSite(t)
			s.confluent(all[:4]...)
			s.confluent(all[4:]...)
			s.resumeFrom(`{"version": 1, "source": {"topic": "orders"}, "partitions": 1, ` + c.fields + `}`)
			s.replay(c.code, c.want, c.args...)
		})
	}
}

// The correction was sent in its event's place, so its own record is left out.
func TestCorrectionInACheckpointOfVersion1(t *testing.T) {
	s := newSite(t, 1)
	s.list(replaced(1, 11))
	s.send(0, 1, event(1, 1), event(11, 1), event(2, 2))
	s.resumeFrom(`{"version": 1, "source": {"topic": "orders"}, "partitions": 1, "next_offset": 1, "corrections": {"` + id(11) + `": [3488520131, 3904355907]}}`)
	s.replay(0, "1 of them")
	s.hasEvents("", event(2, 2))
}

// A later version may change any other field.
func TestCheckpointOfALaterVersion(t *testing.T) {
	s := newSite(t, 1)
	s.resumeFrom(`{"source": ["orders"], "version": 2}`)
	s.replay(1, "upgrade evctl")
}
