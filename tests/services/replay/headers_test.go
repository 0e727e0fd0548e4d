package replay

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// confluentHeader stores headers, each as a name and a value, beside a file with one record.
func (s *site) confluentHeader(offset int, pairs ...string) {
	var list []string
	for h := range slices.Chunk(pairs, 2) {
		list = append(list, fmt.Sprintf(`{"key":%q,"value":%q}`, h[0], h[1]))
	}
	s.write(fmt.Sprintf("archive/topics/orders/partition=0/orders+0+%010d.headers.json", offset), "["+strings.Join(list, ",")+"]")
}

func b64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func TestQuarantinedIDInBase64(t *testing.T) {
	s := newSite(t, 1)
	s.confluent(s.grow(0, 1)...)
	s.expire(s.source, 1)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.confluentHeader(0, "ce_id", b64(id(1)))
	s.refused(1, "--header-converter", withArchive)
	s.replay(0, "1 replaced by a stub", withArchive, "--header-converter=bytes")
}

func TestStatedHeaderConverter(t *testing.T) {
	for _, c := range []struct{ converter, name, stored, want string }{
		{"string", "context", "dGVuYW50LTQy", "dGVuYW50LTQy"},
		{"string", "signature", "/wCBAA==", "/wCBAA=="},
		{"string", "ce_specversion", "1", "1"},
		{"simple", "ce_specversion", "1", "1.0"},
		{"bytes", "city", "TWFsbcO2", "Malmö"},
		{"bytes", "id", "yMnK", "\xc8\xc9\xca"},
	} {
		t.Run(c.converter+" "+c.name, func(t *testing.T) {
			s := newSite(t, 1)
			s.confluent(s.grow(0, 1)...)
			s.expire(s.source, 1)
			s.confluentHeader(0, c.name, c.stored)
			s.refused(1, "--header-converter", withArchive)
			s.replay(0, "completed", withArchive, "--header-converter="+c.converter, "--inserted-headers=none")
			if got := s.read(s.target)[0][0].Header(c.name); string(got) != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestHeaderThatATransformHasInserted(t *testing.T) {
	s := newSite(t, 1)
	s.confluent(s.grow(0, 1)...)
	s.expire(s.source, 1)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.confluentHeader(0, "ce_id", b64(id(1)), "ce_specversion", "1.0")
	s.refused(1, "--header-converter", withArchive)
	s.refused(1, `header "ce_specversion" is not base64`, withArchive, "--header-converter=bytes")
	s.replay(0, "1 replaced by a stub", withArchive, "--header-converter=bytes", "--inserted-headers=ce_specversion")
}

func TestWrongConverterHidesNoQuarantinedEvent(t *testing.T) {
	s := newSite(t, 1)
	s.confluent(s.grow(0, 1)...)
	s.expire(s.source, 1)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	for name, value := range map[string]string{"ce_id": id(1), "CE-ID": id(1), "event_id": id(1), "id": `"` + id(1) + `"`} {
		s.confluentHeader(0, name, b64(value), "ce_specversion", "1")
		for _, converter := range []string{"string", "simple"} {
			s.refused(1, "contradicts --header-converter "+converter, withArchive, "--header-converter="+converter)
		}
	}
}

func TestInsertedTextThatIsBase64(t *testing.T) {
	s := newSite(t, 1)
	s.confluent(s.grow(0, 1)...)
	s.expire(s.source, 1)
	s.confluentHeader(0, "city", b64("Malmö"), "env", "prod")
	s.refused(1, "--inserted-headers", withArchive, "--header-converter=bytes")
	s.refused(2, "--inserted-headers requires --header-converter", withArchive, "--inserted-headers=env")
	s.replay(0, "completed", withArchive, "--header-converter=bytes", "--inserted-headers=env")
	if r := s.read(s.target)[0][0]; string(r.Header("city")) != "Malmö" || r.Header("env") != nil {
		t.Errorf("got %q, want the producer's header only", r.Headers)
	}
	s.replay(1, "was written with --header-converter bytes --inserted-headers env", withArchive, "--header-converter=bytes", "--inserted-headers=none")
}

func TestTopicContradictsTheConverter(t *testing.T) {
	for _, c := range []struct{ name, sent, stored, wrong, right string }{
		{"tenant", "t-42", b64("t-42"), "string", "bytes"},
		{"tenant", "t-42", b64("t-42"), "simple", "bytes"},
		{"token", b64("t-42"), b64("t-42"), "bytes", "string"},
		{"ce_specversion", "1.0", "1", "string", "simple"},
	} {
		t.Run(c.name+" "+c.wrong, func(t *testing.T) {
			s, r := newSite(t, 1), numbered(0)
			r.Headers = []kgo.RecordHeader{{Key: c.name, Value: []byte(c.sent)}}
			s.produce(r)
			s.confluent(s.read(s.source)[0]...)
			s.confluentHeader(0, c.name, c.stored)
			s.refused(1, "are not the topic's", withArchive, "--header-converter="+c.wrong, "--skip-holes")
			s.replay(0, "completed", withArchive, "--header-converter="+c.right)
			if got := s.read(s.target)[0][0].Header(c.name); string(got) != c.sent {
				t.Errorf("got %q, want %q", got, c.sent)
			}
		})
	}
}

func TestTopicContradictsTheInsertedHeaders(t *testing.T) {
	s, r := newSite(t, 1), numbered(0)
	r.Headers = []kgo.RecordHeader{{Key: "ce_id", Value: []byte(id(1))}}
	s.produce(r)
	s.confluent(s.read(s.source)[0]...)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.confluentHeader(0, "ce_id", "in-archive") // as a map keeps it
	s.refused(1, "the quarantine could miss", withArchive)
	s.confluentHeader(0, "ce_id", id(1), "ce_id", "in-archive", "env", "eu")
	for _, names := range []string{"none", "env", "env,ce_id,ce_id"} {
		s.refused(1, "the quarantine could miss", withArchive, "--header-converter=string", "--inserted-headers="+names)
	}
	s.replay(0, "1 replaced by a stub", withArchive, "--header-converter=string", "--inserted-headers=env,ce_id")
	s.replay(1, "was written with --header-converter string --inserted-headers ce_id,env", withArchive)
}

func TestIDThatOnlyTheSinkWrites(t *testing.T) {
	s := newSite(t, 1)
	for _, r := range s.grow(0, 2) {
		s.confluent(r)
	}
	s.expire(s.source, 2)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.confluentHeader(0, "env", "eu")
	s.confluentHeader(1, "eventId", id(1), "id", id(2))
	s.refused(1, "--sink-only-headers", withArchive, "--header-converter=string", "--inserted-headers=id")
	s.replay(1, "mentions "+id(1), withArchive, "--header-converter=string", "--sink-only-headers=id")
}

func TestAcceptedChangeOfAHeader(t *testing.T) {
	s, r := newSite(t, 1), numbered(0)
	r.Headers = []kgo.RecordHeader{{Key: "ce_sequence", Value: []byte("007")}, {Key: "ce_subject", Value: []byte("01")}}
	s.produce(r)
	s.confluent(s.read(s.source)[0]...)
	s.confluentHeader(0, "ce_sequence", "7", "ce_subject", "1")
	s.refused(1, `are not the topic's: "ce_sequence,ce_subject"`, withArchive)
	s.refused(1, `are not the topic's: "ce_subject"`, withArchive, "--accept-changed-headers=ce_sequence")
	s.replay(0, "other keys, values or headers than its archive", withArchive, "--accept-changed-headers=ce_sequence,ce_subject")
}

func TestChangedIDIsNotAcceptedWithAQuarantine(t *testing.T) {
	s, r := newSite(t, 1), numbered(0)
	r.Headers = []kgo.RecordHeader{{Key: "event_id", Value: []byte(id(1))}}
	s.produce(r)
	s.confluent(s.read(s.source)[0]...)
	s.confluentHeader(0, "event_id", id(1), "id", id(2))
	flags := []string{withArchive, "--header-converter=string", "--inserted-headers=none", "--accept-changed-headers=id"}
	s.replay(0, "about 1 events", append(flags, "--dry-run")...)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.refused(1, "the quarantine could miss", flags...)
}

// The header may give the id of an older record than those that are compared.
func TestChangedIDHeaderBesideAnotherID(t *testing.T) {
	s, r := newSite(t, 1), numbered(0)
	r.Headers = []kgo.RecordHeader{{Key: "ce_id", Value: []byte(id(1))}, {Key: "id", Value: []byte("007")}}
	s.produce(r)
	s.confluent(s.read(s.source)[0]...)
	s.confluentHeader(0, "ce_id", id(1), "id", "7")
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.refused(1, "if the sink adds no other header, pass --inserted-headers none", withArchive, "--header-converter=simple")
	s.refused(1, `header "id" is not the topic's, so the quarantine could miss`, withArchive, "--header-converter=simple", "--inserted-headers=none", "--accept-changed-headers=id")
}

// A sink may store headers in a map, so their order must not decide.
func TestTwoHeadersWithDifferentIDs(t *testing.T) {
	for _, c := range []struct{ first, prefix, second string }{{"id", "", "event_id"}, {"event_id", "", "id"}, {"event_id", "urn:uuid:", "id"}, {"id", "", "ID"}} {
		t.Run(c.first+" "+c.prefix+c.second, func(t *testing.T) {
			s, r := newSite(t, 1), numbered(0)
			r.Headers = []kgo.RecordHeader{{Key: c.first, Value: []byte(c.prefix + id(1))}, {Key: c.second, Value: []byte(id(2))}}
			s.produce(r)
			s.list("- {event_id: " + id(1) + ", reason: bad}\n")
			s.replay(1, "mentions "+id(1))
			s.list("- {event_id: " + id(3) + ", reason: bad}\n")
			s.replay(0, "1 records have no event id")
		})
	}
}

func TestIDHeaderThatIsNoUUID(t *testing.T) {
	s, r := newSite(t, 1), numbered(0)
	r.Headers = []kgo.RecordHeader{{Key: "id", Value: []byte("order-line/2026-03-01/warehouse-0002")}, {Key: "x-event-id", Value: []byte(id(1))}}
	s.produce(r)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.replay(1, "mentions "+id(1))
}

// Without the topic, nothing shows that a flag names a producer's header.
func TestListedIDInARemovedHeader(t *testing.T) {
	for _, c := range []struct {
		flags   string
		headers []string
		code    int
	}{
		{"string --sink-only-headers=id", []string{"id", id(1)}, 1},
		{"bytes --inserted-headers=eventId", []string{"eventId", b64(id(1))}, 1},
		{"string --sink-only-headers=event_id", []string{"event_id", id(1), "id", id(2)}, 0},
		{"string --inserted-headers=ce_id", []string{"ce_id", id(2), "ce_id", id(1)}, 0},
		{"string --sink-only-headers=ce_id", []string{"ce_id", digits(1), "id", id(2)}, 0},
		{"string --inserted-headers=event_id", []string{"id", id(2), "event_id", digits(1)}, 0},
		{"bytes --sink-only-headers=ce_id", []string{"ce_id", b64(digits(1)), "id", b64(id(2))}, 0},
	} {
		t.Run(c.flags, func(t *testing.T) {
			s := newSite(t, 1)
			s.confluent(s.grow(0, 1)...)
			s.expire(s.source, 1)
			s.confluentHeader(0, c.headers...)
			s.list("- {event_id: " + id(1) + ", reason: bad}\n")
			s.replay(c.code, "mentions "+id(1), strings.Fields(withArchive+" --header-converter="+c.flags)...)
		})
	}
}

// Without its ce_id, the data of a CloudEvent may pass for an envelope.
func TestRemovedIDBesideAnIDInTheData(t *testing.T) {
	s, r := newSite(t, 1), numbered(0)
	r.Value = []byte(`{"event_id":"` + id(2) + `"}`)
	s.produce(r)
	s.confluent(s.read(s.source)[0]...)
	s.expire(s.source, 1)
	s.confluentHeader(0, "ce_id", id(1))
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.replay(0, "mentions "+id(1), withArchive, "--header-converter=string", "--sink-only-headers=ce_id")
}

// A producer that forwards an event may keep its headers, and add its own.
func TestListedIDOfAForwardedEvent(t *testing.T) {
	s, r := newSite(t, 1), numbered(0)
	r.Headers = []kgo.RecordHeader{{Key: "ce_id", Value: []byte(id(1))}, {Key: "ce_id", Value: []byte(id(2))}}
	s.produce(r)
	records := s.read(s.source)[0]
	s.confluent(records...)
	s.confluentHeader(0, "ce_id", id(1), "ce_id", id(2))
	s.expire(s.source, 1)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.replay(0, "completed: 1 events", withArchive, "--header-converter=string", "--inserted-headers=none")
	s.hasValues(records)
}

func TestTopicHasASinkOnlyHeader(t *testing.T) {
	s, r := newSite(t, 1), numbered(0)
	r.Headers = []kgo.RecordHeader{{Key: "tenant", Value: []byte("\xff\x00\x81")}}
	s.produce(r)
	s.confluent(s.read(s.source)[0]...)
	s.confluentHeader(0, "tenant", "/wCB")
	s.refused(1, `are not the topic's: "tenant"`, withArchive, "--header-converter=bytes", "--sink-only-headers=tenant")
}

func TestQuarantinedIDInAnUnknownHeader(t *testing.T) {
	s := newSite(t, 1)
	s.confluent(s.grow(0, 1)...)
	s.expire(s.source, 1)
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.confluentHeader(0, "eventId", b64(id(1)))
	s.replay(1, "mentions "+id(1), withArchive, "--header-converter=string")
}

func TestInsertedHeadersThatEarlierRunsHaveKept(t *testing.T) {
	s := newSite(t, 1)
	s.confluent(s.grow(0, 1)...)
	s.expire(s.source, 1)
	s.confluentHeader(0, "env", "eu")
	s.replay(0, "completed", withArchive)
	s.replay(0, "completed", withArchive, "--header-converter=string")
	s.replay(1, "was written with no header flags", withArchive, "--header-converter=string", "--inserted-headers=env")
	s.replay(1, "was written with no header flags", withArchive, "--header-converter=string", "--sink-only-headers=env")
}

func TestWrongHeaderConverter(t *testing.T) {
	s := newSite(t, 1)
	s.confluent(s.grow(0, 1)...)
	s.expire(s.source, 1)
	for converter, stored := range map[string]string{"simple": "MS4w", "string": "MS4w", "bytes": "1"} {
		s.confluentHeader(0, "ce_specversion", stored)
		s.refused(1, "contradicts --header-converter "+converter, withArchive, "--header-converter="+converter)
	}
	s.confluentHeader(0, "n", "MQ==")
	s.replay(0, "completed", withArchive, "--header-converter=simple")
	s.grow(1, 2)
	s.replay(0, "completed: 2 events")
	s.replay(1, "was written with --header-converter simple", withArchive, "--header-converter=bytes")
	s.replay(1, "was written with --header-converter simple", withArchive, "--header-converter=bytes", "--skip-holes")
	s.replay(0, "completed: 2 events", withArchive, "--header-converter=simple", "--inserted-headers=none")
}

func TestSinkThatHasChangedItsConverter(t *testing.T) {
	s := newSite(t, 1)
	records := s.grow(0, 2)
	s.expire(s.source, 2)
	s.confluent(records[0])
	s.confluentHeader(0, "ce_specversion", "1")
	s.replay(0, "completed: 1 events", withArchive, "--header-converter=simple", "--archive-only", assumeComplete)
	s.confluent(records[1])
	s.confluentHeader(1, "ce_specversion", "MS4w")
	s.replay(0, "completed: 2 events", withArchive, "--header-converter=bytes", "--assume-reconfigured")
	for _, r := range s.read(s.target)[0] {
		if got := r.Header("ce_specversion"); string(got) != "1.0" {
			t.Errorf("offset %d has the specversion %q", r.Offset, got)
		}
	}
}

func TestLostFileOfKeys(t *testing.T) {
	for lost := range 3 {
		t.Run(fmt.Sprint(lost), func(t *testing.T) {
			s := newSite(t, 1)
			records := s.grow(0, 3)
			for _, r := range records {
				s.confluent(r)
			}
			s.must(os.Remove(filepath.Join(s.dir, fmt.Sprintf("archive/topics/orders/partition=0/orders+0+%010d.keys.json", lost))))
			if out := s.replay(0, "COMPLETED", withArchive, "--format=json"); bytes.Contains(out, []byte("created again")) {
				t.Errorf("a lost key was compared: %s", out)
			}
			s.hasValues(records)
			s.remove(s.target)
			s.expire(s.source, 3)
			s.refused(1, "has no file of keys beside it", withArchive)
		})
	}
}

func TestHeaderThatTheSinkHasChanged(t *testing.T) {
	s, r := newSite(t, 1), numbered(0)
	r.Headers = []kgo.RecordHeader{{Key: "n", Value: []byte("007")}}
	s.produce(r)
	s.confluent(s.read(s.source)[0]...)
	s.confluentHeader(0, "n", "7")
	s.replay(0, "other keys, values or headers than its archive", withArchive)
}

func TestLostFileOfHeaders(t *testing.T) {
	for lost, want := range []string{"a file of headers may be missing", "orders+0+0000000001.json has no file of headers", "orders+0+0000000002.json has no file of headers"} {
		t.Run(want, func(t *testing.T) {
			s := newSite(t, 1)
			for n := range 3 {
				r := numbered(n)
				r.Headers = []kgo.RecordHeader{{Key: "h", Value: []byte("1")}}
				s.produce(r)
				if s.confluent(s.read(s.source)[0][n]); n != lost {
					s.confluentHeader(n, "h", "1")
				}
			}
			s.replay(0, "completed: 3 events", withArchive)
			if s.read(s.target)[0][lost].Header("h") == nil {
				t.Error("the topic's header was not replayed")
			}
			s.remove(s.target)
			s.expire(s.source, 3)
			s.refused(1, want, withArchive)
			s.refused(min(lost, 1), want, withArchive, assumeComplete, "--dry-run")
			s.replay(0, want, withArchive, "--skip-holes")
		})
	}
}
