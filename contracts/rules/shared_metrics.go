package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/rfc/metrics"
)

// registeredMetrics returns the required metrics as the Go code below the contract
// registers them, or nil unless it registers all.
func registeredMetrics(s *target) []metrics.Family {
	if uses := libraryUses(s, codefacts.Exposes, ""); len(uses) > 0 {
		var families []metrics.Family
		for _, name := range metrics.Required() {
			families = append(families, metrics.Family{Name: name, Position: uses[0].Position})
		}
		return families
	}
	files := s.run.Files
	if files == nil {
		return nil
	}
	families := metrics.Registered(files, s.Resolve("."))
	for _, name := range metrics.Required() {
		if _, ok := metrics.Find(families, name); !ok {
			return nil
		}
	}
	return families
}

// absentMetrics says that no file of the service names a required metric, or returns "".
// A service that may only answer reads is not searched, because the clause may not apply.
func absentMetrics(s *target) string {
	mayOnlyRead := s.API.State == service.Present && !takesRequests(s) && len(s.Spec.Consumes) == 0
	if mayOnlyRead || !s.run.Tree.Lacks(s.Resolve("."), namesMetric) {
		return ""
	}
	return "nothing in the service names the four required metrics; expose them, then save a scrape and name it in metrics.file"
}

// namesMetric reports whether a text names a required metric, or the library that has all four.
// A part of a name counts, because clients join a name from a namespace, a stem and a suffix.
func namesMetric(text []byte) bool {
	normal := strings.ReplaceAll(strings.ToLower(string(text)), ".", "_")
	parts := []string{"idempotency_replay", "replay_total", "fingerprint_mismatch", "stuck_in_progress", "unknown_outcome", "pavedroad/idempotency"}
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(normal, part) })
}
