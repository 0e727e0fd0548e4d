package schemas

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry"
)

// warnOfStrict warns of the new versions that a registry without a dry run may refuse: those
// that fail the strict policy in a direction that the registry's mode checks.
func (q *inquiry) warnOfStrict(ctx context.Context) error {
	for _, p := range q.result.passed {
		if !p.fresh || len(p.strict) == 0 || q.plan.Submission(q.result.subject, p.schema) == nil {
			continue
		}
		mode, level, err := q.registries.Remote.Mode(ctx, q.result.subject)
		if err != nil && !sources.IsNoMode(err) && level == "" {
			return err
		}
		causes := slices.DeleteFunc(slices.Clone(p.strict), func(f evctl.Finding) bool { return !slices.Contains(mode.Directions(), f.Direction) })
		if len(causes) == 0 {
			continue
		}
		f := registry.WouldRefuse(p.schema, "", evctl.Judgement{Findings: causes})
		f.Severity, f.Key = evctl.Warning, "unasked"
		f.Message = "the registry cannot be asked in advance, and its mode " + level + " may refuse this version of " + q.result.subject + ", which breaks a reader that rejects unknown fields"
		f.Remedy = "a refusal uses up the version's number: after the merge, push to a staging registry first, or have an administrator lower the subject's mode"
		q.findings = append(q.findings, f)
	}
	return nil
}
