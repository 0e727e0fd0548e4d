package coverage

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
)

// SpareProvisional turns the old errors of provisional subjects into warnings. No baseline has
// these errors, so an upgrade of evctl would otherwise fail the check of everything.
func SpareProvisional(out *check.Result) {
	in := out.Input
	if !in.Scope.All || in.Scope.New {
		return
	}
	for i, f := range out.Findings {
		isOld := in.Change.Landed || !slices.Contains(in.Registries.Touched, f.Subject)
		if isOld && (in.Registries.Head.Provisional(f.Subject) || in.Registries.Published.Provisional(f.Subject)) {
			out.Findings[i].Severity = min(f.Severity, evctl.Warning)
		}
	}
}
