package rules

import (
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
