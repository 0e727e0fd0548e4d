package replay

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// headed returns a record with the key "a" and headers of the form name=value.
func headed(value string, headers ...string) kgo.Record {
	r := kgo.Record{Key: []byte("a"), Value: []byte(value)}
	for _, h := range headers {
		name, text, _ := strings.Cut(h, "=")
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: name, Value: []byte(text)})
	}
	return r
}

func digits(n int) string { return strings.ReplaceAll(id(n), "-", "") }

func TestSpellingsOfAListedID(t *testing.T) {
	s := newSite(t, 1)
	for _, text := range []string{`"` + id(1) + `"`, "URN:uuid:" + id(1), "{" + id(1) + "}", id(1) + "\n", strings.ToUpper(digits(1))} {
		s.produce(headed("\x02secret", "ce_id="+text), headed(fmt.Sprintf(`{"event_id":%q}`, id(2)), "ce_id="+text),
			headed(fmt.Sprintf(`{"event_id":%q,"payload":{"event_id":%q}}`, text, id(2)), "id="+id(2)),
			headed(fmt.Sprintf(`{"payload":{"event_id":%q},"event_id":%q}`, id(2), text)),
			headed(fmt.Sprintf(`{"specversion":"1.0","id":%q}`, text)),
			headed(fmt.Sprintf(`{"event_id":%q,"event_id":%q}`, id(2), text)),
			headed(fmt.Sprintf(`{"specversion":"1.0","id":%q,"id":%q}`, id(2), text)))
	}
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.replay(0, "quarantined: 35 replaced by a stub")
}

// A forwarding service sends a CloudEvent as the data of its own.
func TestCloudEventInACloudEvent(t *testing.T) {
	s := newSite(t, 1)
	s.produce(headed(fmt.Sprintf(`{"specversion":"1.0","id":%q,"type":"inner"}`, id(2)), "ce_specversion=1.0", "ce_id="+id(1), "ce_type=outer"))
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.replay(0, "1 replaced by a stub")
	s.hasEvents(`{"event_type":"outer","reason":"bad"}`)
}

// Each record is event 2, and has the id of event 1 too: a service may pass on the headers of its input, or refer to it.
func TestRecordWithTheIDOfAnotherEvent(t *testing.T) {
	structured := fmt.Sprintf(`{"specversion":"1.0","id":%q,"type":"output"}`, id(2))
	stale := []string{"ce_id=" + id(1), "ce_specversion=1.0", "ce_type=input"}
	for name, r := range map[string]kgo.Record{
		"content type":      headed(structured, append(stale, "content-type=application/cloudevents+json")...),
		"faulty version":    headed(strings.Replace(structured, `"1.0"`, "1.0", 1), append(stale, "content-type=application/cloudevents+json")...),
		"extension":         headed(strings.Replace(structured, "{", `{"event_id":"`+id(1)+`",`, 1)),
		"reference in data": headed(`{"event_id":"`+id(1)+`","aggregate_id":"a"}`, "ce_id="+id(2), "ce_specversion=1.0", "ce_type=output"),
		"no type":           headed(`{"event_id":"`+id(1)+`"}`, "ce_id="+id(2), "ce_specversion=1.0"),
		"only an id":        headed(structured, stale[0]),
		"envelope":          headed(fmt.Sprintf(`{"event_id":%q,"event_type":"output","payload":{}}`, id(2)), stale...),
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			s.produce(r)
			s.list("- {event_id: " + id(1) + ", reason: bad}\n")
			s.replay(0, "mentions "+id(1))
			s.hasEvents(string(r.Value))
			s.remove(s.target)
			s.list("- {event_id: " + id(2) + ", reason: bad}\n")
			s.replay(0, "1 replaced by a stub")
			if stub := s.read(s.target)[0][0]; !strings.Contains(string(stub.Value)+string(stub.Header("ce_type")), "evctl.quarantined") {
				t.Errorf("the stub has no type: %s %s", stub.Value, stub.Headers)
			}
		})
	}
}

func TestDataThatRepeatsTheID(t *testing.T) {
	s := newSite(t, 1)
	for n, subject := range []string{"a", "b"} {
		s.produce(headed(fmt.Sprintf(`{"event_id":%q,"aggregate_id":"a"}`, id(n)), "ce_id="+id(n), "ce_specversion=1.0", "ce_type=earlier", "ce_type=", "ce_subject="+subject))
	}
	s.list(replaced(0, 1))
	s.replay(1, "has another aggregate, version or epoch")
	s.list("- {event_id: " + id(0) + ", reason: bad}\n")
	s.replay(0, "1 replaced by a stub")
	stub := s.read(s.target)[0][0]
	if headers := fmt.Sprintf("%s", stub.Headers); string(stub.Value) != `{"event_type":"","reason":"bad"}` || strings.Count(headers, "ce_type") != 1 || !strings.Contains(headers, "evctl.quarantined") {
		t.Errorf("the stub is %s with %s", stub.Value, headers)
	}
}

func TestPlaceOfACloudEventIsThatOfItsMode(t *testing.T) {
	value := func(n int, subject string) string {
		return fmt.Sprintf(`{"specversion":"1.0","id":%q,"type":"inner","subject":%q}`, id(n), subject)
	}
	for mode, records := range map[string][]kgo.Record{
		"binary":     {headed(value(7, "a"), "ce_id="+id(1), "ce_type=outer"), headed(value(8, "b"), "ce_id="+id(11), "ce_type=outer")},
		"structured": {headed(value(1, "a"), "ce_subject=stale"), headed(value(11, "a"))},
	} {
		t.Run(mode, func(t *testing.T) {
			s := newSite(t, 1)
			s.produce(records...)
			s.list(replaced(1, 11))
			s.replay(0, "1 by a correction")
			s.hasEvents(string(records[1].Value))
		})
	}
}

func TestSpellingOfACorrection(t *testing.T) {
	s, correction := newSite(t, 1), strings.Replace(event(11, 1), id(11), digits(11), 1)
	s.send(0, 1, event(1, 1), event(2, 2), correction)
	s.list(replaced(1, 11))
	s.replay(0, "completed")
	s.hasEvents(correction, event(2, 2))
}

func TestRecordsWithoutACertainID(t *testing.T) {
	for name, test := range map[string]struct {
		record    kgo.Record
		unchecked float64
		mentions  bool
	}{
		"envelope":                  {record: headed(event(2, 2))},
		"payload first":             {record: headed(fmt.Sprintf(`{"payload":{"cause":%q},"event_id":%q}`, id(1), id(2)))},
		"CloudEvent":                {record: headed("\x48"+id(1), "ce_id="+id(2))},
		"publisher's id":            {record: headed("\x02opaque", "id="+id(2))},
		"tombstone":                 {record: kgo.Record{Key: []byte(id(1))}},
		"Avro container":            {record: headed("Obj\x01\x04" + `avro.schema{"fields":[{"name":"event_id"}]}`), unchecked: 1},
		"nested id":                 {record: headed(fmt.Sprintf(`{"meta":{"event_id":%q}}`, id(2))), unchecked: 1},
		"nested CloudEvent":         {record: headed(fmt.Sprintf(`{"id":%q,"data":{"specversion":"1.0"}}`, id(2))), unchecked: 1},
		"id that is a number":       {record: headed(`{"event_id":7}`), unchecked: 1},
		"id that is no UUID":        {record: headed("\x02opaque", "ce_id=42"), unchecked: 1},
		"id derived from a listed":  {headed("\x02opaque", "ce_id="+id(1)+"-2"), 1, true},
		"two ids":                   {headed(event(2, 2), "ce_id="+digits(1)), 1, true},
		"listed id in the data":     {headed(fmt.Sprintf(`{"event_id":%q}`, id(1)), "ce_id="+id(2)), 1, true},
		"publisher's id of another": {headed("\x48"+id(1), "id="+id(2)), 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			s.produce(test.record)
			s.list("- {event_id: " + id(1) + ", reason: bad}\n")
			report := s.replay(0, "COMPLETED", "--format=json")
			if s.decode(report)["events_without_id"] != test.unchecked || strings.Contains(string(report), "orders/0, offset 0 mentions "+id(1)) != test.mentions {
				t.Errorf("want %v without an id, and a mention: %v\n%s", test.unchecked, test.mentions, report)
			}
			s.hasEvents(string(test.record.Value))
		})
	}
}

func TestEveryMentionIsReportedByLaterRuns(t *testing.T) {
	s := newSite(t, 1)
	s.produce(headed("\x48"+id(1), "id="+id(9)), headed("\x48"+id(1)+"\x48"+id(2), "id="+id(9)))
	s.list("- {event_id: " + id(1) + ", reason: bad}\n- {event_id: " + id(2) + ", reason: bad}\n")
	s.replay(0, "offset 1 mentions "+id(2))
	s.replay(0, "offset 0 mentions "+id(1))
}

func TestMoreMentionsThanACheckpointKeeps(t *testing.T) {
	s, list := newSite(t, 1), ""
	for n := range 101 {
		s.produce(headed("\x48"+id(n), "id="+id(999)))
		list += "- {event_id: " + id(n) + ", reason: bad}\n"
	}
	s.list(list)
	s.replay(0, "orders/0: only the first 100 mentioned ids are named")
}

func TestListedIDInTheKey(t *testing.T) {
	s := newSite(t, 1)
	s.produce(kgo.Record{Key: []byte(id(1)), Value: []byte("\x02opaque")})
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.replay(1, "mentions "+id(1))
}

func TestHintsForAMissingCorrection(t *testing.T) {
	s := newSite(t, 1)
	s.produce(headed("\x02opaque", "id="+id(1)))
	s.list(replaced(1, 11))
	s.replay(1, "publish the correction, or run again with a quarantine list without that entry")
	s.produce(headed("\x48"+id(1)+"\x48"+id(11), "id=7"))
	s.replay(1, "orders/0, offset 1 mentions the correction "+id(11))
}

func TestStubInPlaceOfAHiddenCorrection(t *testing.T) {
	s := newSite(t, 1)
	s.send(0, 1, event(1, 1), "will publish "+id(11))
	s.list(replaced(1, 11))
	s.replay(1, "remove replaced_by for a stub")
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.replay(0, "1 replaced by a stub")
}
