package replay

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/kafka"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

const body = `{
  "source": { "topic": "ledger.entries", "region": "us-east-1", "from": "2026-08-01T00:00:00Z", "to": "2026-09-27T00:00:00Z" },
  "target_topic": "replay.billing-rebuild-20260927",
  "start_from_snapshot": "billing-projection@2026-08-01",
  "max_events_per_second": 200000,
  "honor_quarantine_list": true
}
`

func TestSpellingsOfOneRequest(t *testing.T) {
	const want = "ledger.entries in us-east-1 from 2026-08-01T00:00:00Z to 2026-09-27T00:00:00Z"
	for _, edit := range [][2]string{
		{"", ""}, {"\n", "\r\n"}, {"{\n", "\ufeff{\n"}, {"  ", "\t"}, {"200000", "2e5"},
		{`"from": "2026-08-01T00:00:00Z", `, ""}, {"08-01T00:00:00Z", "08-01T02:00:00+02:00"},
	} {
		r, err := parseRequest("r.json", []byte(strings.ReplaceAll(body, edit[0], edit[1])))
		if err != nil || r.Source.String() != want || r.clause.Rate.Value != 200000 {
			t.Errorf("%q: %v, %v", edit, r.Source, err)
		}
	}
}

func TestWrongRequests(t *testing.T) {
	for _, c := range [][3]string{
		{"max_events_per_second", "max_events_per_sec", "r.json:5:3:"},
		{`"region"`, `"topic"`, "r.json:2:"},
		{"ledger.entries", "../x", "r.json:2:15: source.topic"},
		{"replay.billing", "replay billing", "r.json:3:3: target_topic"},
		{"2026-09-27", "2026-07-27", "source.to is not later"},
		{"projection@", "projection", "r.json:4:3: start_from_snapshot"},
		{"200000", `"fast"`, "r.json:5:"},
		{body, "", "source.topic is missing"},
	} {
		if _, err := parseRequest("r.json", []byte(strings.Replace(body, c[0], c[1], 1))); err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: %v, want %s", c[1], err, c[2])
		}
	}
}

func TestBucketKeepsItsRate(t *testing.T) {
	j, now := &Job{rate: 1000}, time.Unix(1, 0)
	wait := func(events int) (last time.Duration) {
		for range events {
			last = j.reserve(now)
		}
		return last
	}
	if got := wait(1001); got != time.Second {
		t.Errorf("event 1001 waits %s", got)
	}
	now = now.Add(time.Hour)
	if got := wait(1001); got != 950*time.Millisecond {
		t.Errorf("after a pause, event 1001 waits %s", got)
	}
}

func TestProgressHasTheTimeLeft(t *testing.T) {
	r := Result{ID: "replay.a", Estimated: 10_000, Counts: Counts{Events: 4000}, Written: 1000}
	if got, want := r.Progress(10*time.Second), "replay.a: 4000 of about 10000 events (100/s), 1m0s left"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzParseRequest(f *testing.F) {
	f.Add([]byte(body))
	f.Fuzz(func(t *testing.T, text []byte) {
		if _, err := parseRequest("r.json", text); err != nil && !errors.As(err, new(*yamldoc.Error)) {
			t.Errorf("the error has no position: %v", err)
		}
	})
}

func FuzzStub(f *testing.F) {
	const id = "01938c22-10aa-7c43-9b1e-000000000001"
	f.Add([]byte("\x00\x00\x00\x00\x07" + `{"event_id":"` + id + `"}`))
	f.Add([]byte(`{"specversion":"1.0","id":"` + id + `","data_base64":""}`))
	f.Fuzz(func(t *testing.T, value []byte) {
		r := kafka.Record{Value: value}
		text, prefix := unframe(r)
		if found := (&screen{watched: map[string]bool{id: false}}).appendMentioned(nil, text); found == nil && strings.Contains(string(text), id) {
			t.Error("the id was not found")
		}
		if e := readEvent(r, text); e.hasStub(r) {
			e.stub(&r, prefix, "reason")
			if text, _ = unframe(r); readEvent(r, text).id != e.id {
				t.Errorf("the stub has another id: %q", r.Value)
			}
		}
	})
}
