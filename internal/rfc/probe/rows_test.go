package probe

import (
	"errors"
	"strings"
	"testing"
)

// parseHistory reads states such as "orders:7 outbox:7 | …". A row with ! belongs to other traffic.
func parseHistory(text string) (h history) {
	for state := range strings.SplitSeq(text, "|") {
		var rows []Row
		for word := range strings.FieldsSeq(state) {
			table, commit, _ := strings.Cut(strings.TrimPrefix(word, "!"), ":")
			rows = append(rows, Row{Table: table, Commit: commit, Text: `{"type": "order.paid"}`, ours: word[0] != '!'})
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
		"an update in the last phase":    {"| orders:6 | orders:7 outbox:7", Pass},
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

func TestCheckBroker(t *testing.T) {
	for address, allowed := range map[string]bool{"localhost:9092": true, "[::1]:9092": true, "listed.invalid:9092": true, "listed.invalid:9093": false, "other.invalid:9092": false} {
		if err := CheckBroker(address, []string{"listed.invalid:9092"}); (err == nil) != allowed || err != nil && !errors.Is(err, ErrNotAllowed) {
			t.Errorf("%s: got %v", address, err)
		}
	}
}
