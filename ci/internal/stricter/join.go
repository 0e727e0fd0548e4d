package stricter

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/rules"
)

// AddLoosenings adds a finding for each setting and contract under which more passes than on the
// base branch. base is the result of CheckUnderBase.
func AddLoosenings(ctx context.Context, own, base *check.Result) error {
	in := own.Input
	if base != nil && in.Policy.Base != nil {
		in.Policy.MarkUncovered(in.Change, own.Findings, base.Input.Registries.Has)
	}
	settings := in.Policy.LoosenedKeys(in.Change)
	for _, name := range in.Registries.Touched {
		if in.Registries.IsPublished(name) && in.Registries.Has(name) {
			own.Findings = append(own.Findings, in.Policy.Demoted(in.Registries.Published, in.Registries.Head, name)...)
			settings = append(settings, policy.LoosenedSubject(in.Change, in.Registries.Published, in.Registries.Head, name)...)
		}
	}
	settings = slices.DeleteFunc(settings, func(f evctl.Finding) bool { return correctsNames(ctx, in, f) })
	if len(settings) > 0 && in.Scope.Rules.Family("exception") {
		own.Families.Saw("exception", "settings", len(settings))
	}
	own.Findings = slices.Concat(own.Findings, settings, in.Policy.LoosenedModes(in.Registries.Published))
	own.Findings = append(own.Findings, in.Policy.TakenTypes(in.Registries.Published, in.Registries.Head)...)

	if !in.Change.HasBase() || !in.Scope.Rules.Family("contract") {
		return nil
	}
	weakened, deleted, err := in.Policy.WeakenedContracts(in.Change)
	if deleted > 0 {
		own.Families.Saw("contract", "contracts", deleted)
	}
	own.Findings = append(own.Findings, weakened...)
	return err
}

// Join adds to the graded findings of own those that only the base branch's policy gives, and
// raises the severities that the change lowers. base may be nil.
func Join(own, base *check.Result) {
	if base == nil {
		return
	}
	maps.Copy(own.UsedExceptions, base.UsedExceptions)
	for subject, asked := range base.Questions {
		own.Questions[subject] = slices.Concat(asked, own.Questions[subject])
	}
	found := own.Findings
	// The subject is left out: each configuration may have its own name for it.
	type key struct {
		rule, path, key string
		at              evctl.Position
	}
	keyOf := func(f evctl.Finding) key { return key{f.Rule, f.Path, f.Key + "\x00" + f.Below, f.Position} }
	positions := map[key][]int{}
	for i, f := range found {
		positions[keyOf(f)] = append(positions[keyOf(f)], i)
	}
	added := 0
	for _, f := range base.Findings {
		twins := positions[keyOf(f)]
		if settlesRename(own, base, f, len(twins) > 0) {
			continue
		}
		at := slices.IndexFunc(twins, func(i int) bool { return found[i].Subject == f.Subject })
		if at >= 0 { // the consumers of either side count
			twin := &found[twins[at]]
			if len(f.Consumers) > 0 {
				twin.Consumers = slices.Sorted(slices.Values(change.Union(twin.Consumers, f.Consumers)))
			}
			f.Consumers, twin.Digest = twin.Consumers, cmp.Or(twin.Digest, f.Digest)
		}
		switch {
		case len(twins) == 0:
			found = append(found, f)
		case at >= 0 && !match.BreaksNoMore(found[twins[at]], f):
			f.Severity = max(f.Severity, found[twins[at]].Severity)
			found[twins[at]] = f
		case found[twins[max(at, 0)]].Severity < f.Severity:
			found[twins[max(at, 0)]].Severity = f.Severity
		default:
			continue
		}
		added++
		own.Introduced[f.ID()] = own.Introduced[f.ID()] || base.Introduced[f.ID()]
		if family := finding.Family(f); own.Families[family].State != report.LookedAt {
			own.Families[family] = base.Families[family]
		}
	}
	if added > 0 {
		own.Notef("%s from the base branch's stricter policy: a loosening takes effect after the merge",
			text.Count(added, "finding comes", "findings come"))
	}
	own.Findings = found
}

// settlesRename reports whether a finding of base is a rename that the change has dealt with:
// a new entry keeps the published name, or all consumers now declare the new name.
func settlesRename(own, base *check.Result, f evctl.Finding, isOwnToo bool) bool {
	was, is := f.Key, f.Subject
	endsTakeover := was == is && !isOwnToo // an entry confirms that a similar file continues the subject
	if f.Rule != rules.SubjectClaimedTwice.ID || !endsTakeover && !base.Input.Registries.Ancestor.Renamed(is) {
		return false
	}
	if !isOwnToo {
		name, _ := own.Input.Registries.Head.SubjectOf(f.Position.File)
		return name == was || name == "" && own.Input.Registries.Has(was) // a document has no single subject
	}
	readers := len(base.Readers(was))
	return readers > 0 && len(own.Readers(is)) >= readers
}

// FailOn returns the base branch's fail-on, if the reported findings fail by that setting and
// not by the change's own. base may be nil.
func FailOn(own, base *check.Result, reported []evctl.Finding) (_ config.FailOn, decides bool) {
	ownLevel := own.Input.Policy.Config.FailOn
	if base == nil || finding.Fails(reported, ownLevel) {
		return ownLevel, false
	}
	caused := map[evctl.Position]bool{}
	for _, f := range base.Findings {
		caused[f.Position] = true
	}
	counted := finding.Filter(reported, func(f evctl.Finding) bool { return caused[f.Position] || finding.IsLoosening(f) })
	baseLevel := base.Input.Policy.Config.FailOn
	if !finding.Fails(counted, baseLevel) {
		return ownLevel, false
	}
	return baseLevel, true
}
