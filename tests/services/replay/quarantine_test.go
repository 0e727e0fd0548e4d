package replay

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func id(n int) string { return fmt.Sprintf("01938c22-10aa-7c43-9b1e-%012x", n) }

func event(n, version int) string {
	return fmt.Sprintf(`{"aggregate_id":"a","aggregate_type":"order","aggregate_version":%d,"event_id":%q,"event_type":"order.paid","payload":{"secret":1},"writer_epoch":2}`, version, id(n))
}

func (s *site) list(text string) {
	s.write("evctl.yaml", "version: 1\norg: {quarantine: q.yaml}\n")
	s.write("q.yaml", text)
}

func TestStubs(t *testing.T) {
	s := newSite(t, 1)
	const payload, prefix = `{"event_type":"order.paid","reason":"bad"}`, "\x00\x00\x00\x00\x07"
	stub := strings.NewReplacer(`"order.paid"`, `"evctl.quarantined"`, `{"secret":1}`, payload).Replace
	cloud := fmt.Sprintf(`{"data":{"secret":1},"id":%q,"specversion":"1.0","type":"order.paid"}`, id(1))
	upper, escaped := strings.Replace(event(1, 1), id(1), strings.ToUpper(id(1)), 1), strings.Replace(event(1, 1), `"0193`, `"\u0030193`, 1)
	mention := strings.Replace(event(2, 2), "secret", id(1), 1)
	cases := [][2]string{
		{event(1, 1), stub(event(1, 1))}, {prefix + event(1, 1), prefix + stub(event(1, 1))}, {"\ufeff" + event(1, 1), stub(event(1, 1))},
		{upper, stub(upper)}, {escaped, stub(escaped)}, {cloud, stub(cloud)}, {mention, mention}, {"\x02opaque", "\x02opaque"},
	}
	for _, c := range cases {
		s.produce(kgo.Record{Key: []byte("a"), Value: []byte(c[0])})
	}
	s.produce(kgo.Record{Key: []byte("a"), Value: []byte("\x02secret"), Headers: []kgo.RecordHeader{{Key: "ce_id", Value: []byte(id(1))}, {Key: "ce_type", Value: []byte("order.paid")}}})
	s.list("- {event_id: " + id(1) + ", reason: bad}\n")
	s.replay(0, "1 records have no event id that can be read")
	got := s.read(s.target)[0]
	for i, c := range append(cases, [2]string{1: payload}) {
		if string(got[i].Value) != c[1] || string(got[i].Key) != "a" {
			t.Errorf("record %d is %q, want %q", i, got[i].Value, c[1])
		}
	}
	if kind := got[len(cases)].Header("ce_type"); string(kind) != "evctl.quarantined" {
		t.Errorf("ce_type is %s", kind)
	}

	s.produce(kgo.Record{Value: []byte(prefix + "\x48" + id(1))}) // Avro
	s.replay(1, "orders/0, offset 9: the record has no event id that can be read, and mentions "+id(1))
	s.list("[]\n")
	s.replay(0, "the quarantine list has changed")
	s.list("- {event_id: 7}\n")
	s.replay(2, "q.yaml:1:")
}

func replaced(n, by int) string {
	return fmt.Sprintf("- {event_id: %s, reason: bad, replaced_by: %s}\n", id(n), id(by))
}

// send writes values to a partition at noon of a day.
func (s *site) send(partition int32, n int, values ...string) {
	for _, v := range values {
		s.produce(kgo.Record{Partition: partition, Value: []byte(v), Timestamp: day(n).Add(12 * time.Hour)})
	}
}

// hasEvents checks the values in the first partition of the target.
func (s *site) hasEvents(want ...string) {
	s.Helper()
	var got []string
	for _, r := range s.read(s.target)[0] {
		got = append(got, string(r.Value))
	}
	if !slices.Equal(got, want) {
		s.Errorf("the target has\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func TestCorrectionTakesThePlace(t *testing.T) {
	stub := strings.NewReplacer(`"order.paid"`, `"evctl.quarantined"`, `{"secret":1}`, `{"event_type":"order.paid","reason":"bad"}`).Replace
	e1, e2, e3, c1, c2, d2 := event(1, 1), event(2, 2), event(3, 3), event(11, 1), event(12, 2), event(22, 2)
	for name, test := range map[string]struct {
		list         string
		source, want []string
	}{
		"in another order":  {replaced(1, 11) + replaced(2, 12), []string{e1, e2, e3, c2, c1}, []string{c1, c2, e3}},
		"one after another": {replaced(1, 11) + replaced(2, 12), []string{e1, c1, e2, e3, c2}, []string{c1, c2, e3}},
		"redelivered":       {replaced(2, 12), []string{e1, e2, e2, c2, strings.Replace(e2, `epoch":2`, `epoch":3`, 1), c2, e3}, []string{e1, c2, e3}},
		"chain":             {replaced(2, 12) + replaced(12, 22), []string{e1, e2, e3, c2, d2}, []string{e1, d2, e3}},
		"chain to a stub":   {replaced(2, 12) + "- {event_id: " + id(12) + ", reason: bad}", []string{e1, e2, e3, c2}, []string{e1, stub(c2), e3}},
		"without its event": {replaced(2, 12), []string{e3, c2, c2}, []string{e3, c2}},
		"before its event":  {replaced(2, 12), []string{e1, c2, e2, e3}, []string{e1, c2, e3}},
		"faulty version":    {replaced(2, 12), []string{e1, event(2, -2), e3, c2}, []string{e1, c2, e3}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			s.send(0, 1, test.source...)
			s.list(test.list)
			s.replay(0, "completed")
			s.hasEvents(test.want...)
		})
	}
}

// A wrong replaced_by would move or drop an unrelated event.
func TestWrongCorrection(t *testing.T) {
	for name, test := range map[string]struct{ list, third string }{
		"version":        {replaced(2, 3), event(3, 3)},
		"aggregate":      {replaced(2, 3), strings.Replace(event(3, 2), `"a"`, `"b"`, 1)},
		"epoch":          {replaced(2, 3), strings.Replace(event(3, 2), `epoch":2`, `epoch":3`, 1)},
		"an earlier one": {replaced(2, 1), event(3, 3)},
		"another's":      {replaced(1, 3) + replaced(2, 3), event(3, 1)},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, 1)
			s.send(0, 1, event(1, 1), event(2, 2), test.third)
			s.list(test.list)
			s.replay(1, "has another aggregate, version or epoch than event "+id(2))
		})
	}
}

func TestCorrectionOfAnEventWithoutAPlace(t *testing.T) {
	s := newSite(t, 1)
	faulty := func(n int) string { return fmt.Sprintf(`{"event_id":%q,"aggregate_version":"2"}`, id(n)) }
	for _, r := range [][2]string{{"b", event(1, 1)}, {"a", faulty(2)}, {"b", event(3, 2)}, {"a", event(4, 2)}, {"", faulty(5)}, {"", faulty(6)}} {
		s.produce(kgo.Record{Key: []byte(r[0]), Value: []byte(r[1])})
	}
	for _, list := range []string{replaced(2, 1), replaced(2, 3), replaced(2, 4) + replaced(5, 6)} {
		s.list(list)
		s.replay(1, "no key in common")
	}
	s.list(replaced(2, 4))
	s.replay(0, "completed")
	s.hasEvents(event(1, 1), event(4, 2), event(3, 2), faulty(5), faulty(6))
}

func TestCorrectionOfACloudEvent(t *testing.T) {
	s := newSite(t, 1)
	faulty := fmt.Sprintf(`{"id":%q,"specversion":"1.0","subject":"a","version":1}`, id(1))
	s.send(0, 1, faulty)
	for _, e := range [][2]string{{id(2), "2"}, {id(9), "1"}} {
		s.produce(kgo.Record{Value: []byte(e[0]), Headers: []kgo.RecordHeader{
			{Key: "ce_id", Value: []byte(e[0])}, {Key: "ce_subject", Value: []byte("a")}, {Key: "ce_version", Value: []byte(e[1])}}})
	}
	s.write("evctl.yaml", "version: 1\norg: {quarantine: q.yaml}\nenvelope: {cloudevents: {version-attribute: version}}\n")
	s.write("q.yaml", replaced(1, 2))
	s.replay(1, "has another aggregate, version or epoch")
	s.write("q.yaml", replaced(1, 9))
	s.replay(0, "completed")
	s.hasEvents(id(9), id(2))
	if got := s.read(s.target)[0][0]; string(got.Header("ce_id")) != id(9) || string(got.Header("evctl-source-offset")) != "0" {
		t.Errorf("the correction has the headers %s", got.Headers)
	}
}

func TestCorrectionBeyondTheRange(t *testing.T) {
	s := newSite(t, 1)
	for n := 1; n <= 4; n++ {
		s.send(0, n, event(n, n))
	}
	s.list(replaced(2, 9))
	s.request(days(1, 4), 1000)
	s.replay(1, "orders/0, offset 1: the correction "+id(9)+" of event "+id(2)+" does not follow")
	s.send(0, 20, event(5, 5), event(9, 2), event(9, 2))
	s.archive(0, 4, 7)
	s.replay(0, "1 by a correction", withArchive)
	s.replay(0, "completed: 3 events, 0 of them")
	s.hasEvents(event(1, 1), event(9, 2), event(3, 3))
}

// The first run stops between a correction's place and its own record.
func TestCorrectionIsSentByOneRun(t *testing.T) {
	s := newSite(t, 1)
	s.send(0, 1, event(1, 1), event(2, 2), event(3, 3), event(4, 4), event(11, 1))
	s.list(replaced(1, 11) + replaced(4, 14))
	s.replay(1, "does not follow")
	s.hasEvents(event(11, 1), event(2, 2))
	s.send(0, 2, event(1, 1), event(5, 5), event(14, 4))
	s.replay(0, "completed")
	s.hasEvents(event(11, 1), event(2, 2), event(3, 3), event(14, 4), event(5, 5))
}

// Partitions were added between the event and its correction.
func TestCorrectionInAnotherPartition(t *testing.T) {
	s := newSite(t, 2)
	s.send(0, 1, event(1, 1), event(2, 2))
	s.send(1, 2, event(3, 3), event(9, 1))
	s.list(replaced(1, 9))
	s.archive(0, 2)
	s.expire(s.source, 2)
	s.replay(0, "completed", withArchive, "--partitions=0")
	s.hasEvents(event(9, 1), event(2, 2))
}

// The source passes validate with its list, and so does the target.
func TestValidateReadsTheTarget(t *testing.T) {
	for name, spell := range map[string]func(int) string{"standard": id, "no hyphens": digits, "URN": func(n int) string { return "urn:uuid:" + id(n) }} {
		t.Run(name, func(t *testing.T) { validateSourceAndTarget(t, spell) })
	}
}

func validateSourceAndTarget(t *testing.T, spell func(int) string) {
	s := newSite(t, 1)
	s.write("schemas/events/order.paid/1.json", `{"type":"object","required":["n"],"properties":{"n":{"type":"integer"}}}`)
	paid := func(n, version int, amount string) string {
		return fmt.Sprintf(`{"event_id":%q,"event_type":"order.paid","schema_version":1,"aggregate_type":"order","aggregate_id":"a","aggregate_version":%d,`+
			`"occurred_at":"2026-08-01T09:30:00.125Z","producer":"orders","correlation_id":"r","payload":{"n":%s}}`, id(n), version, amount)
	}
	faulty := func(n int) string { return strings.Replace(paid(n, n, `"x"`), id(n), spell(n), 1) }
	s.send(0, 1, faulty(1), faulty(2), "\x00\x00\x00\x00\x07"+faulty(3), paid(4, 4, "1"), paid(9, 1, "1"))
	binary := kgo.Record{Value: []byte(`{"n":"x"}`)}
	for key, value := range map[string]string{"ce_id": spell(5), "ce_specversion": "1.0", "ce_source": "/orders", "ce_type": "order.paid"} {
		binary.Headers = append(binary.Headers, kgo.RecordHeader{Key: key, Value: []byte(value)})
	}
	s.produce(binary)
	s.list(replaced(1, 9) + fmt.Sprintf("- {event_id: %s, reason: bad}\n- {event_id: %s, reason: bad}\n- {event_id: %s, reason: bad}\n", id(2), id(3), id(5)))
	s.replay(0, "3 replaced by a stub, 1 by a correction")
	for _, topic := range []string{s.source, s.target} {
		s.run(s.command("validate", "kafka://"+s.brokers+"/"+topic))
	}
}
