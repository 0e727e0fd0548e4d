package gocode

import (
	"context"
	"slices"

	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/app/subjects"
	"github.com/evctl/evctl/internal/codefacts"
)

// firstSchemas returns init's lines about the payloads without a schema, if the check asks for them.
// A nested project is left to its own init.
func (l linter) firstSchemas(ctx context.Context, a *analysis) ([]string, error) {
	if !l.ListTypes || l.Scope.FixedModules {
		return nil, nil
	}
	own := slices.DeleteFunc(slices.Clone(a.facts.Payloads), func(p codefacts.Payload) bool {
		nested, _ := l.configOf(p.Position.File)
		return nested != "" || p.EnvelopeOnly
	})
	project, err := a.projectOf(".")
	if err != nil {
		return nil, err
	}
	lines := subjects.Advice(l.Policy.Config, l.Change.Unignored, project.checker.Lacking(ctx, own))
	if len(a.broken) > 0 || slices.ContainsFunc(a.findings, finding.BlocksAnalysis) {
		lines = append(lines, "published Go types may be missing here; fix what lint/incomplete reports, then list them:", "  evctl init --dry-run")
	}
	return lines, nil
}
