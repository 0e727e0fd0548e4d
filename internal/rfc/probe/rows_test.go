package probe

import (
	"errors"
	"strings"
	"testing"
)

// parseHistory reads states such as "orders:7 outbox:7 | …". A row with ! belongs to other traffic.
// A row holds the response 201 with the id 55, unless other values follow it, as in "keys:7=55".
func parseHistory(text string) (h history) {
	for state := range strings.SplitSeq(text, "|") {
		var rows []Row
		for word := range strings.FieldsSeq(state) {
			word, values, given := strings.Cut(word, "=")
			if !given {
				values = "201,55"
			}
			table, commit, _ := strings.Cut(strings.TrimPrefix(word, "!"), ":")
			rows = append(rows, Row{Table: table, Commit: commit, Text: `{"type": "order.paid"}`, ours: word[0] != '!', holds: partsIn(201, "/orders/55")(values)})
		}
		h = append(h, rows)
	}
	return h
}

func TestWhatSnapshotsShow(t *testing.T) {
	for name, test := range map[string]struct {
		history string
		want    Outcome
	}{
		"one transaction":                {"| orders:7 outbox:7", Pass},
		"the relay marks the row later":  {"| orders:7 outbox:7 | orders:7 outbox:8", Pass},
		"the relay deletes the row":      {"| orders:7 outbox:7 | orders:7", Pass},
		"a part of the effect is apart":  {"| orders:6 orders:7 outbox:7", Inconclusive},
		"the relay was first":            {"| orders:7 outbox:8", Inconclusive},
		"the event is late":              {"| orders:7 | orders:7 outbox:8", Fail},
		"the event is early":             {"| outbox:7 | orders:8 outbox:7", Fail},
		"an effect that is not named":    {"| orders:6 | orders:6 !orders:7 outbox:7", Inconclusive},
		"the event of the setup is sent": {"orders:5 outbox:5 | orders:5 outbox:6 | orders:7 outbox:6", ""},
		"the event of another request":   {"| orders:7 | orders:7 !outbox:8", ""},
	} {
		h := parseHistory(test.history)
		if got := h.stores("outbox", "order.paid", []string{"orders"}); got != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
		if got := h.stores("outbox", "order", []string{"orders"}); got != "" {
			t.Errorf("%s: a part of the event type gives %q", name, got)
		}
	}
}

func TestFurtherTransactionsLeaveADoubt(t *testing.T) {
	request := target{Operation: Operation{Tables: []string{"orders"}, Record: "keys"}}
	accepted, consumer := request, request
	accepted.accepts, consumer.accepts, consumer.Topic = true, true, "orders"
	for name, test := range map[string]struct {
		target        target
		history, want string
	}{
		"a claim, then one transaction":  {request, "| keys:6= | keys:7 orders:7", ""},
		"the record names the resource":  {request, "| keys:6= | keys:7=55 orders:7", ""},
		"the claim has the id":           {request, "| keys:6=55 | keys:7 orders:7", ""},
		"only the lease is renewed":      {request, "| keys:6= | keys:7=1.201,555 orders:7", "no response"},
		"a claim with the id is renewed": {request, "| keys:6=55 | keys:7=55 orders:7", "no response"},
		"only the status is stored":      {request, "| keys:6= | keys:7=201 orders:7", "no response"},
		"the response is stored first":   {request, "| keys:6 | keys:7 orders:7", "no response"},
		"the response is stored later":   {request, "| keys:6 | keys:7 orders:7 | keys:8 orders:7", "after the effect"},
		"the response touches the row":   {request, "| keys:7 orders:7 | keys:8 orders:8", "several transactions"},
		"the row is filled later":        {request, "| keys:7 orders:7 | keys:7 orders:8", "several transactions"},
		"the work behind a 202":          {accepted, "| keys:7 orders:7 | keys:7 orders:8", ""},
		"the inbox with the effect":      {consumer, "| keys:7 orders:7", ""},
		"the inbox commits first":        {consumer, "| keys:6 | keys:7 orders:7", "before its effect"},
		"the inbox is marked later":      {consumer, "| keys:7 orders:7 | keys:8 orders:7", "after the effect"},
	} {
		if got := parseHistory(test.history).recordDoubt(&test.target); !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestReleasingALockLeavesNoDoubt(t *testing.T) {
	const committed = `{"locked_at": "2026-01-01T10:00:00", "updated_at": "2026-01-01T10:00:00", "done_at": null, "state": "a"}`
	request := target{Operation: Operation{Tables: []string{"orders"}, Record: "keys"}}
	for later, wantDoubt := range map[string]bool{
		`{"locked_at": null, "updated_at": "2026-01-01T10:00:01", "done_at": null, "state": "a"}`:                  false,
		`{"locked_at": null, "updated_at": "2026-01-01T10:00:01", "done_at": null, "state": "b"}`:                  true,
		`{"locked_at": null, "updated_at": "2026-01-01T10:00:01", "done_at": "2026-01-01T10:00:01", "state": "a"}`: true,
		committed: true,
	} {
		h := parseHistory("| keys:6= | keys:7 orders:7 | keys:8 orders:7")
		h[2][0].Text, h[3][0].Text = committed, later
		if got := h.recordDoubt(&request); (got != "") != wantDoubt {
			t.Errorf("%s: got the doubt %q", later, got)
		}
	}
}

func TestCheckBroker(t *testing.T) {
	for address, allowed := range map[string]bool{"localhost:9092": true, "[::1]:9092": true, "listed.invalid:9092": true, "listed.invalid:9093": false, "other.invalid:9092": false} {
		if err := CheckBroker(address, []string{"listed.invalid:9092"}); (err == nil) != allowed || err != nil && !errors.Is(err, ErrNotAllowed) {
			t.Errorf("%s: got %v", address, err)
		}
	}
}
