// Package schemas compares new versions with published ones, and checks the registry's rules:
// what is published never changes, retirements have evidence, and the remote registry agrees.
//
// internal/app/decide answers each compatibility question. A published state that never loaded
// is skipped, and the states of that version that did load are compared instead. Files named
// latest or current are aliases, which are compared unless they equal a version.
//
// An alias that equals no version is compared as the next version of the highest major version. The
// alias's published contents since the newest version count too, even after its file is deleted,
// unless they break the versions. Pushes and bundles leave aliases out.
package schemas

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/protomoves"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/decide"
)

// Check returns the findings about the subjects of an input: those of the comparison of
// versions, and those of the registry's rules.
func Check(ctx context.Context, in *check.Input, out *check.Result, log *protomoves.Log) (compared, registered []evctl.Finding, err error) {
	c := &comparer{Input: in, out: out, finder: protomoves.Finder{Change: in.Change, Policy: in.Policy, Log: log}}
	var results []subjectResult
	if in.Registries.Remote != nil || slices.ContainsFunc(comparedFamilies(), in.Scope.Rules.Family) {
		if results, err = c.compareAll(ctx); err != nil {
			return nil, nil, err
		}
	}
	c.countFamilies(results)
	for _, result := range results {
		c.nameSubject(result.findings)
		c.record(result)
		compared = append(compared, result.findings...)
	}
	if in.Scope.Rules.Family("registry") {
		registered, err = ruleChecker{in, out, c.moved}.check(ctx, results)
	}
	return compared, registered, err
}

func comparedFamilies() []string { return []string{"parse", "schema", "compat"} }

// nameSubject puts the subject before the message of findings in files that are not its own:
// what a shared file breaks looks the same for all who refer to it.
func (c *comparer) nameSubject(found []evctl.Finding) {
	for i, f := range found {
		owner, _ := c.Registries.Head.SubjectOf(f.Position.File)
		if f.Position.File != "" && owner != f.Subject {
			found[i].Message = f.Subject + ": " + f.Message
			found[i].Imported = true
		}
	}
}

// countFamilies notes how much each family has looked at.
func (c *comparer) countFamilies(results []subjectResult) {
	var checked, versions, cached int
	for _, result := range results {
		checked += result.schemas
		versions += result.versions
		cached += result.cached
	}
	for _, name := range comparedFamilies() {
		if c.Scope.Rules.Family(name) {
			c.out.Families.Saw(name, "schemas", checked)
		}
	}
	if len(results) == 0 || !c.Scope.Rules.Family("compat") {
		return
	}
	c.out.Families.Saw("compat", "versions", versions)
	if checked > 0 && cached == checked {
		c.out.Families["compat"].State = report.Cached
	}
}

// record adds all but the findings of a subject to the check's result.
func (c *comparer) record(result subjectResult) {
	if result.replaced != "" {
		note := fmt.Sprintf("the version numbers of %s also count the deleted file %s"+
			", which earlier releases of evctl did not count: to keep their numbers, run evctl registry freeze with the earlier release and commit evctl.lock; "+
			"to take the new numbers, correct contracts and schema refs, and run it with this release", result.subject, result.replaced)
		c.out.UpgradeNotes = append(c.out.UpgradeNotes, note)
	}
	if len(result.skipped) > 0 {
		c.out.NoteBackground(decide.SkippedNote(result.subject, result.skipped))
	}
	c.out.Questions[result.subject] = result.asked
	c.out.Gaps = append(c.out.Gaps, result.gaps...)
	for _, id := range result.introduced {
		c.out.Introduced[id] = true
	}
	for _, id := range result.rests {
		c.out.UsedExceptions[id] = true
	}
	strict := map[string]bool{}
	for _, p := range result.passed {
		for _, f := range p.strict {
			if p.fresh {
				strict[f.ID()] = true
			}
		}
	}
	c.out.Strict += len(strict)
}
