package servicecheck

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/rules"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/contracts/verdict"
)

// reviewUnkeyed lists the operations with the mode none, and returns a finding for each first
// classification that needs an exception. Package policy reports the edit of an earlier classification.
func (c checker) reviewUnkeyed(result contracts.Result) (found []evctl.Finding, _ error) {
	before, _, err := c.Policy.ChangedContracts(c.Change, c.Change.Base.Files)
	if err != nil {
		return nil, err
	}
	for _, s := range result.Services {
		if len(s.Unkeyed) == 0 {
			continue
		}
		now := s.Unkeyed[0].Service.Contract
		was := now
		if c.Change.Paths[s.File] {
			was = policy.Counterpart(now, before)
		}
		var onBase map[string]policy.BaseOperation
		if was != nil {
			onBase = policy.BaseOperations(c.Change, was, now)
		}
		for _, o := range s.Unkeyed {
			old, isOld := onBase[o.Name()]
			inChange := old.Mode != "none"
			c.out.Exemptions = append(c.out.Exemptions, exemptionOf(s, o, inChange))
			switch {
			case was == nil || !inChange: // a first contract weakens nothing
			case !isOld && o.Writes != "" && !failsKeyClause(s, o), old.IsOpen && o.Writes != "":
				found = append(found, refuseNone(s, o, o.Writes))
			case old.IsOpen && o.Overdue != "":
				found = append(found, refuseNone(s, o, "its due date was "+o.Overdue))
			}
		}
	}
	return found, nil
}

// failsKeyClause reports whether KEY-001 asks for an exception already.
func failsKeyClause(s contracts.Service, o contracts.Unkeyed) bool {
	return slices.ContainsFunc(s.Verdicts, func(v verdict.Verdict) bool {
		fails := v.Outcome == verdict.Fail || v.Outcome == verdict.Waived
		return fails && v.Rule == rules.Key001.ID && v.Item == o.Name()
	})
}

func exemptionOf(s contracts.Service, o contracts.Unkeyed, inChange bool) report.Exemption {
	covers := s.Name + " " + o.Name()
	if route := o.Method + " " + o.Path; o.Method != "" && route != o.Name() {
		covers += fmt.Sprintf(" (%s)", route)
	}
	return report.Exemption{Kind: report.ByModeNone, Title: "idempotency mode none", Covers: covers, Position: modePosition(o), InChange: inChange}
}

// refuseNone returns a finding about the operation, so that one exception can list many operations.
// An exception for an edit of the mode, which package policy reports, matches too.
func refuseNone(s contracts.Service, o contracts.Unkeyed, why string) evctl.Finding {
	f := contractrules.Weakened.At(modePosition(o), "%s of %s is classified as mode: none, but %s", o.Name(), s.Name, why)
	f.Subject = s.Name
	f.Path = "/operations/" + o.Name() + "/idempotency/mode"
	f.Key = "none"
	f.FormerIDs, f.FormerPaths = []string{f.ID()}, []string{f.Path}
	f.Path = o.Name()
	f.Cause = "the operation is classified as mode: none, but " + why
	f.Remedy = "require an Idempotency-Key, or first merge an approved exception for this finding"
	return f
}

func modePosition(o contracts.Unkeyed) evctl.Position {
	return o.Service.Position("spec", "operations", o.Name(), "idempotency", "mode")
}
