package metrics

import (
	"fmt"
	"slices"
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

// Find finds a metric of the standard, however it is spelt. Of several it prefers one in a known namespace.
func Find(families []Family, name string) (found Family, ok bool) {
	for _, f := range families {
		if prefix, is := prefixOf(f, name); is && (prefix == "" || isShared(families, prefix)) {
			return f, true
		} else if is && !ok {
			found, ok = f, true
		}
	}
	return found, ok
}

// Lookalike returns a metric that Find takes for a required one, although its prefix may change its
// meaning, as non_ does. A prefix is a namespace if it is the service's name, or two required metrics share it.
func Lookalike(families []Family, service string) (Family, bool) {
	own := strings.NewReplacer("-", "_", ".", "_").Replace(service) + "_"
	for _, name := range Required() {
		f, _ := Find(families, name)
		if prefix, is := prefixOf(f, name); is && prefix != "" && prefix != own && !isShared(families, prefix) {
			return f, true
		}
	}
	return Family{}, false
}

// prefixOf returns what stands before a required name in the name of a family.
func prefixOf(f Family, name string) (string, bool) {
	got := strings.Replace(strings.ReplaceAll(f.Name, ".", "_"), "_total_total", "_total", 1)
	prefix, ok := strings.CutSuffix(got, name)
	if !ok && f.Type == "counter" {
		prefix, ok = strings.CutSuffix(got+"_total", name)
	}
	return prefix, ok && (prefix == "" || strings.HasSuffix(prefix, "_"))
}

func isShared(families []Family, prefix string) bool {
	return len(slices.DeleteFunc(Required(), func(name string) bool {
		return !slices.ContainsFunc(families, func(f Family) bool {
			got, ok := prefixOf(f, name)
			return ok && got == prefix
		})
	})) > 1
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
