package metrics

import (
	"fmt"
	"strconv"
	"strings"
)

// The counters of the standard that a request can raise.
const (
	Replays    = "idempotency_replay_total"
	Mismatches = "idempotency_fingerprint_mismatch_total"
)

// Required returns the metrics of the standard.
func Required() []string {
	return []string{Replays, Mismatches, "idempotency_stuck_in_progress", "ops_unknown_outcome_total"}
}

// Find finds a metric of the standard, however it is spelt.
func Find(families []Family, name string) (Family, bool) {
	for _, f := range families {
		got := strings.Replace(strings.ReplaceAll(f.Name, ".", "_"), "_total_total", "_total", 1)
		named := func(got string) bool { return got == name || strings.HasSuffix(got, "_"+name) }
		if named(got) || f.Type == "counter" && named(got+"_total") {
			return f, true
		}
	}
	return Family{}, false
}

// Outline returns the required metrics in the text format: their names, types and the names of their labels, but no values.
func Outline(families []Family) string {
	var text strings.Builder
	for _, name := range Required() {
		if f, ok := Find(families, name); ok {
			parts := []string{strconv.Quote(f.Name)}
			for _, label := range f.Labels {
				parts = append(parts, strconv.Quote(label)+`=""`)
			}
			fmt.Fprintf(&text, "# TYPE %s %s\n{%s} 0\n", parts[0], f.Type, strings.Join(parts, ","))
		}
	}
	return text.String()
}
