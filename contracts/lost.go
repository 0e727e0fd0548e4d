package contracts

import (
	"context"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/rules"
	"github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/input"
)

// lostEvidence reports what a change takes from the evidence of a service on the base branch: a file,
// or a failure. Only a pass of a service that has changed since the failure replaces one.
// A failure may go with the operation, topic or event type that it is about.
func lostEvidence(ctx context.Context, now *service.Service, o Options) ([]evctl.Finding, error) {
	was, err := onBase(ctx, now, o)
	if was == nil {
		return nil, err
	}
	var found []evctl.Finding
	report := func(file, about, is, message string, args ...any) {
		f := contract.Weakened.At(evctl.Position{File: file}, message, args...)
		f.Subject, f.Path, f.Key = now.Metadata.Name, "/evidence/"+about, is
		f.Remedy = "restore the file, correct the service and test it again; or first merge an approved exception for this finding"
		found = append(found, f)
	}
	deleted := deletedProofs(was, now)
	for _, name := range deleted {
		if results := hidden.Of(was).Proofs[name].File.Results; len(results) > 0 && !slices.ContainsFunc(results, func(r evidence.Result) bool { return !removed(was, now, r.Item) }) {
			continue
		}
		report(was.Resolve(name), name, "deleted", "%s is evidence of %s on the base branch, and is deleted or no longer named", name, now.Metadata.Name)
	}
	results := resultsOf(now)
	for _, old := range resultsOf(was) {
		if old.Outcome != evidence.Fail || slices.ContainsFunc(deleted, func(name string) bool { return was.Resolve(name) == old.file }) {
			continue
		}
		about := old.about
		if old.Item != "" {
			about = strings.ToUpper(old.Clause) + " for " + renamed(was, now, old.Item)
		}
		find := func(outcome evidence.Outcome) int {
			return slices.IndexFunc(results, func(r result) bool { return (r.about == old.about || r.about == about) && r.Outcome == outcome })
		}
		switch pass := find(evidence.Pass); {
		case find(evidence.Fail) >= 0:
		case old.Item != "" && removed(was, now, old.Item), old.Item == "" && pass < 0 && noLongerApplies(was, now, old, o):
		case pass < 0 && (!old.undeclared || len(now.Reports) < len(was.Reports)), pass >= 0 && results[pass].outdated && old.Of != "" && results[pass].Of == old.Of:
			report(old.file, old.about, "dropped", "%s fails on the base branch, and no current pass replaces the failure", old.about)
		case unchanged(ctx, was, now, old):
			report(old.file, old.about, "pass", "%s fails on the base branch, and passes now although the service is unchanged", old.about)
		}
	}
	return found, nil
}

// onBase loads a service as the base branch has it, or returns nil.
func onBase(ctx context.Context, s *service.Service, o Options) (*service.Service, error) {
	if o.Base == nil {
		return nil, nil
	}
	files := []string{s.File}
	if _, err := fs.Stat(o.Base, s.File); err != nil { // it is new, or has moved
		if files, err = Files(o.Base, o.Globs, o.Guess, o.Others...); err != nil {
			return nil, err
		}
	}
	declared, _, err := Declared(o.Base, files)
	i := slices.IndexFunc(declared, func(c *service.Contract) bool { return c.File == s.File || c.Metadata.Name == s.Metadata.Name })
	if i < 0 {
		return nil, err
	}
	org := &service.Org{}
	*hidden.Of(org) = input.Run{Files: o.Base, Tree: evidence.TreeOf(ctx, o.Root, o.Base), Cache: o.Cache}
	return service.Load(ctx, o.Base, declared[i], org)
}

// deletedProofs returns the evidence files that are gone. One that has a new name is not.
func deletedProofs(was, now *service.Service) (names []string) {
	before, after := hidden.Of(was).Proofs, hidden.Of(now).Proofs
	added := map[evidence.Kind]int{}
	for name, p := range after {
		if _, had := before[name]; !had && p.File != nil {
			added[p.File.Kind]++
		}
	}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if _, has := after[name]; !has && before[name].File != nil {
			if added[before[name].File.Kind]--; added[before[name].File.Kind] < 0 {
				names = append(names, name)
			}
		}
	}
	return names
}

// A result is one of a test or of an analyzer. Of identifies the state of the service, if the file does.
type result struct {
	evidence.Result
	file, about string
	run         evidence.Run
	outdated    bool
	undeclared  bool // the analyzer does not list the rule, so it has no way to state a pass
}

func resultsOf(s *service.Service) (results []result) {
	proofs := hidden.Of(s).Proofs
	for _, name := range slices.Sorted(maps.Keys(proofs)) {
		p := proofs[name]
		if p.File == nil {
			continue
		}
		id := p.File.ID()
		for _, r := range p.File.Results {
			if r.Of == "" {
				r.Of = id
			}
			results = append(results, result{Result: r, file: s.Resolve(name), run: evidence.Run{File: s.Resolve(name)},
				about: strings.ToUpper(r.Clause) + " for " + r.Item, outdated: p.Outdated != "" || r.Of != id})
		}
	}
	for _, report := range s.Reports {
		outcomes := map[string]evidence.Outcome{}
		for _, rule := range report.Looked {
			if !report.Incomplete {
				outcomes[rule] = evidence.Pass
			}
		}
		for _, r := range report.Results {
			outcomes[r.Rule] = evidence.Fail
		}
		for _, rule := range slices.Sorted(maps.Keys(outcomes)) {
			if strings.HasPrefix(rule, "lint/") || slices.ContainsFunc(rules.All(), func(r evctl.Rule) bool { return r.ID == rule || slices.Contains(r.Aliases, rule) }) {
				results = append(results, result{evidence.Result{Outcome: outcomes[rule], Of: strings.Join(report.Revisions, " ")},
					report.File, rule, evidence.Run{File: report.File, Revisions: report.Revisions}, report.Outdated != "", !slices.Contains(report.Looked, rule)})
			}
		}
	}
	return results
}
