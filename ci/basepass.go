package ci

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// A basePass checks a change that edits the policy a second time, under the base
// branch's policy: its configuration, subject settings, consumers and contracts. What either
// pass finds counts, so the stricter policy decides, also where two values have no order.
type basePass struct {
	run   *run
	sides *sides
	found []evctl.Finding // at the base branch's severities, without inherited ones
}

// checkUnderBase returns nil if the change leaves the policy alone. own are the findings
// under the change's policy.
func (r *run) checkUnderBase(ctx context.Context, own []evctl.Finding) (*basePass, error) {
	base, configured := r.base, r.changesConfig()
	wholeCode := r.codeOnly && r.options.All && !r.options.New && !r.options.Staged // is compared with no base
	if r.scope.tip == "" || wholeCode || !configured && !r.changesSubjectPolicy() {
		return nil, nil
	}
	if base == nil {
		if base = r.config; configured {
			base = r.defaultConfig()
		}
	}
	second := *r
	second.underBase, second.base = true, r.overrides.on(base)
	second.config = r.withPlaces(*second.base)
	second.options.All, second.options.New, second.options.WriteBaseline = false, false, false
	if !configured {
		second.selected.skip = slices.Concat(r.selected.skip, []string{"envelope", "lint", "rfc", "contract"})
	}
	second.ledger, second.coverage, second.notes, second.analysed = newLedger(second.selected), newCoverage(), nil, nil
	s, found, err := second.check(ctx)
	if err == nil {
		found = slices.DeleteFunc(second.graded(found), func(f evctl.Finding) bool {
			return isLoosening(f) || f.Position.File == base.File && base.File != "" // the change has its own file
		})
		found, _, err = second.inherit(ctx, s, found)
	}
	if err != nil {
		return nil, fmt.Errorf("check under the base branch's configuration: %w", err)
	}
	p := &basePass{&second, s, slices.DeleteFunc(found, evctl.Finding.Waived)}
	if err := p.addBaseContracts(ctx, r, own); err != nil {
		return nil, fmt.Errorf("check under the base branch's contracts: %w", err)
	}
	return p, nil
}

// changesConfig reports whether the change adds, edits or removes a configuration.
func (r *run) changesConfig() bool {
	if !fs.ValidPath(cmp.Or(r.config.File, ".")) {
		return false // it lies outside the repository
	}
	unstaged := r.options.Staged && r.config.File != "" && !exists(r.scope.current, r.config.File)
	target := linkTarget(r.scope.current, r.config.File)
	return unstaged || r.scope.touches(func(file string) bool {
		return file == r.config.File || file == target || discover.OwnName(file) == "evctl.yaml"
	})
}

// changesSubjectPolicy reports whether the change edits a file that says how subjects
// are compared, who reads them or how long their events live.
func (r *run) changesSubjectPolicy() bool {
	return r.scope.touches(func(file string) bool {
		return r.isPolicyFile(file) || slices.ContainsFunc(r.config.Consumers, func(place string) bool { return isBelow(file, place) })
	})
}

func (r *run) isPolicyFile(file string) bool {
	name, org := discover.OwnName(file), r.config.Org
	return name == "subject.yaml" || name == "contract.yaml" || matchesAny(r.config.Contracts, file) ||
		file == org.Topics || file == org.Replay || file == org.Quarantine
}

// defaultConfig is the policy of a base branch without a readable configuration.
func (r *run) defaultConfig() *config.Config {
	c, err := config.Parse(r.config.File, []byte("version: 1\n"))
	if err != nil {
		c = config.Default()
	}
	c.Root, c.Registry.Name = r.config.Root, r.config.Registry.Name
	c.Org.Adopted = r.config.Org.Adopted // hides no failure of the change: see limitRollout
	_ = c.Fill(r.scope.published)        // where the search fails, the change's places remain
	return c
}

// withPlaces adds the change's inputs to the base branch's configuration, and drops the
// places that are gone, so that files may move.
func (r *run) withPlaces(c config.Config) *config.Config {
	own, now := r.config, r.scope.current
	if c.Registry.Dir == "" || !exists(now, path.Join(c.Registry.Dir, c.Registry.Name)) {
		c.Registry.Dir, c.Registry.Name = own.Registry.Dir, own.Registry.Name
	}
	if c.Registry.Dir == own.Registry.Dir && c.Registry.Dir != "" {
		root := path.Join(c.Registry.Dir, c.Registry.Name)
		c.Schemas = slices.DeleteFunc(slices.Clone(c.Schemas), func(l config.Layout) bool { return r.base == nil && isBelow(l.Path, root) })
	}
	c.Exclude = r.harmlessExcludes(&c)
	c.Schemas = union(r.renamedPlaces(), union(c.Schemas, own.Schemas))
	c.ImportRoots = union(c.ImportRoots, own.ImportRoots)
	c.Envelope.Events = union(c.Envelope.Events, own.Envelope.Events)
	c.Contracts = union(c.Contracts, own.Contracts)
	c.Consumers = union(c.Consumers, slices.DeleteFunc(slices.Clone(own.Consumers), func(place string) bool { return exists(r.scope.published, place) }))
	c.Lint.Packages = union(c.Lint.Packages, own.Lint.Packages)
	if !exists(now, c.Org.Topics) {
		c.Org.Topics = own.Org.Topics
	}
	c.File, c.Exceptions.File = own.File, own.Exceptions.File
	return &c
}

// renamedPlaces returns the change's entries for renamed files. They precede the base branch's
// patterns, so that each file keeps its subject under the base branch's policy too.
func (r *run) renamedPlaces() []config.Layout {
	renamed := slices.Collect(maps.Values(r.scope.moves()))
	return slices.DeleteFunc(slices.Clone(r.written.Schemas), func(l config.Layout) bool {
		return l.Subject == "" || !slices.Contains(renamed, l.Path)
	})
}

func union[T comparable](first, second []T) []T {
	seen := map[T]bool{}
	return slices.DeleteFunc(slices.Concat(first, second), func(item T) bool {
		defer func() { seen[item] = true }()
		return seen[item]
	})
}

// harmlessExcludes returns the base branch's excludes, and those of the change that
// hide no published subject. These take effect at once.
func (r *run) harmlessExcludes(base *config.Config) []string {
	kept := slices.Clone(base.Exclude)
	var published *dir.Registry
	for _, glob := range r.config.Exclude {
		if slices.Contains(kept, glob) {
			continue
		}
		layout := layoutOf(base)
		if published == nil {
			if published, _ = dir.Open(r.scope.published, layout); published == nil {
				return kept
			}
		}
		names := published.Subjects()
		layout.Exclude = append(slices.Clone(base.Exclude), glob)
		rest, err := dir.Open(r.scope.published, layout)
		hides := err != nil || len(rest.Subjects()) < len(names) || r.scope.touches(func(file string) bool {
			name, _ := published.SubjectOf(file)
			_, isPublished := slices.BinarySearch(names, name)
			return isPublished && layout.Excludes(file)
		})
		if !hides {
			kept = append(kept, glob)
		}
	}
	return kept
}

// policyFiles returns where the consumers, topics and replay windows of a side are read.
func (r *run) policyFiles(s *sides) (*config.Config, fs.FS) {
	if !r.underBase {
		return r.config, s.files
	}
	base := *r.base
	base.Consumers = slices.DeleteFunc(slices.Clone(base.Consumers), func(place string) bool {
		return !consumers.IsAddress(place) && !exists(r.scope.published, place) && !existsOnDisk(base.Path(place))
	})
	return &base, r.scope.published
}

// addTo adds the findings that the change's own policy lacks, and raises the
// severities that it lowers.
func (p *basePass) addTo(r *run, found []evctl.Finding) []evctl.Finding {
	if p == nil {
		return found
	}
	// The subject is left out: each configuration may have its own name for it.
	type key struct {
		rule, path, key string
		at              evctl.Position
	}
	keyOf := func(f evctl.Finding) key { return key{f.Rule, f.Path, f.Key + "\x00" + f.Below, f.Position} }
	own := map[key][]int{}
	for i, f := range found {
		own[keyOf(f)] = append(own[keyOf(f)], i)
	}
	added := 0
	for _, f := range p.found {
		twins := own[keyOf(f)]
		at := slices.IndexFunc(twins, func(i int) bool { return found[i].Subject == f.Subject })
		if at >= 0 { // the consumers of either side count
			twin := &found[twins[at]]
			if len(f.Consumers) > 0 {
				twin.Consumers = slices.Sorted(slices.Values(union(twin.Consumers, f.Consumers)))
			}
			f.Consumers, twin.Digest = twin.Consumers, cmp.Or(twin.Digest, f.Digest)
		}
		switch {
		case len(twins) == 0:
			found = append(found, f)
		case at >= 0 && !covers(found[twins[at]], f):
			f.Severity = max(f.Severity, found[twins[at]].Severity)
			found[twins[at]] = f
		case found[twins[max(at, 0)]].Severity < f.Severity:
			found[twins[max(at, 0)]].Severity = f.Severity
		default:
			continue
		}
		added++
		r.coverage.pinned[f.ID()] = r.coverage.pinned[f.ID()] || p.run.coverage.pinned[f.ID()]
		if family := familyOf(f); r.ledger[family].State != report.LookedAt {
			r.ledger[family] = p.run.ledger[family]
		}
	}
	if added > 0 {
		r.notes = append(r.notes, fmt.Sprintf("%s from the base branch's stricter policy: a loosening takes effect after the merge",
			text.Count(added, "finding comes", "findings come")))
	}
	return found
}

// failOn returns the fail-on that decides the run, or "" if it is the one that the caller
// has. The base branch's decides if the change fails by it, and not by its own.
func (p *basePass) failOn(r *run, out report.Report) string {
	if p != nil && ExitCode(out, nil, r.config.FailOn) == ExitClean {
		caused := map[evctl.Position]bool{}
		for _, f := range p.found {
			caused[f.Position] = true
		}
		stricter := p.run.config.FailOn
		if slices.ContainsFunc(out.Findings, func(f evctl.Finding) bool {
			return (caused[f.Position] || isLoosening(f)) && !f.Waived() && stricter.Fails(f.Severity)
		}) {
			r.notes = append(r.notes, fmt.Sprintf("fail-on is %s on the base branch: a loosening takes effect after the merge", stricter))
			return stricter.String()
		}
	}
	if r.config.FailOn != r.options.Config.FailOn {
		return r.config.FailOn.String()
	}
	return ""
}
