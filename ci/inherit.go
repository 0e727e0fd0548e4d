package ci

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// inherit finds the findings that the base branch has too, against the same versions.
// They are marked as known, or with --new removed and returned as hidden. Without
// --new, a check of everything inherits nothing.
func (r *run) inherit(ctx context.Context, s *sides, found []evctl.Finding) (kept, hidden []evctl.Finding, err error) {
	if r.options.All && !r.options.New || r.scope.tip == "" {
		return found, nil, nil
	}
	evctl.SortFindings(found)
	open := slices.DeleteFunc(slices.Clone(found), func(f evctl.Finding) bool { return !r.inheritable(f) && !r.mayBeBroken(f) })
	if len(open) == 0 {
		return found, nil, nil
	}
	old, err := r.baseFindings(ctx, s, r.scope.published, open)
	if ctx.Err() != nil {
		return nil, nil, ctx.Err()
	}
	if err != nil {
		r.notes = append(r.notes, fmt.Sprintf("all findings count as new, because the base branch could not be checked: %v", err))
		return found, nil, nil
	}
	index := newFindingIndex(old).beside(found)
	var inherited []inheritance
	kept = make([]evctl.Finding, 0, len(found)) // never reallocated: inherited points into it
	for _, f := range found {
		was, has := evctl.Finding{}, false
		if r.inheritable(f) || r.mayBeBroken(f) {
			was, has = index.take(f)
		}
		if has = has && r.inheritable(f); was.Rule == "" && r.mayBeBroken(f) {
			f.Severity = r.config.Severity(f.Rule, evctl.Error)
		}
		if has && r.options.New {
			hidden = append(hidden, f)
			continue
		}
		if kept = append(kept, f); has {
			inherited = append(inherited, inheritance{&kept[len(kept)-1], was})
		}
	}
	return kept, hidden, r.markInherited(ctx, s, inherited)
}

// inheritable reports whether a finding would pass if the base branch had it too.
func (r *run) inheritable(f evctl.Finding) bool {
	switch {
	case r.coverage.pinned[f.ID()], isExpired(f) && !accepted.CanCover(f.Rule):
		return false
	case blinds(f): // describes this run, whatever the base branch has
		return false
	case familyOf(f) == "exception", isLoosening(f), f.Rule == registryrules.InvalidSettings.ID:
		return false
	}
	return r.options.New || !f.Waived() && (f.Severity > evctl.Info || r.underBase || r.config.FailOn.Fails(f.Severity))
}

func familyOf(f evctl.Finding) string { return evctl.Rule{ID: f.Rule}.Family() }

func isSchemaFamily(family string) bool {
	return family == "parse" || family == "schema" || family == "compat" || family == "registry"
}

// baseFindings checks the base branch's files under the change's configuration, as
// far as is needed to tell whether they have the given findings.
func (r *run) baseFindings(ctx context.Context, s *sides, files fs.FS, open []evctl.Finding) ([]evctl.Finding, error) {
	base := &sides{files: files, all: true, old: true, chosen: []string{}, broken: map[string][]int{}}
	var families []string
	for _, f := range open {
		family := familyOf(f)
		if families = append(families, family); family == "rfc" && r.analysed != nil {
			families = append(families, "lint") // some RFC rules report lint's findings
		}
		if isSchemaFamily(family) && s.git != nil {
			base.chosen = append(base.chosen, f.Subject)
			base.broken[f.Subject] = append(base.broken[f.Subject], brokenBy(f)...)
		}
	}
	slices.Sort(base.chosen)
	base.chosen = slices.Compact(base.chosen)
	base.subjects = base.chosen
	old := *r
	if s.current != nil {
		current, err := dir.Open(files, r.publishedLayout())
		if err != nil {
			return nil, err
		}
		base.base, base.git, base.current = current, s.git, current
		base.published, base.remote = s.published, s.remote
		if slices.ContainsFunc(base.chosen, s.meetsOthers) { // else the answers so far are reused
			base.remote, old.config = s.former, new(*r.config)
			old.config.Registry = r.formerRegistry()
		}
		if s.git != nil {
			current.Follow(s.current, r.scope.moves())
			current.Continue(s.git)
		}
	}
	old.selected = selection{only: slices.Compact(slices.Sorted(slices.Values(families)))}
	old.ledger, old.coverage, old.notes = newLedger(old.selected), newCoverage(), nil
	return old.collect(ctx, base)
}

// An inheritance is a finding of the change, and the base branch's that it matches.
type inheritance struct {
	finding *evctl.Finding
	was     evctl.Finding
}

// markInherited marks the findings as known, each with the commit that introduced it.
func (r *run) markInherited(ctx context.Context, s *sides, inherited []inheritance) error {
	if len(inherited) == 0 {
		return nil
	}
	o := origins{run: r, sides: s, blames: map[string][]string{}, pairs: map[[2]*evctl.Schema]findingIndex{}}
	commits := make([]string, len(inherited))
	for i, in := range inherited {
		commits[i] = o.commit(ctx, in.was)
	}
	times, err := git.Times(ctx, r.scope.repo, slices.Compact(slices.Sorted(slices.Values(commits))))
	if err != nil { // a lock may name commits that a shallow clone lacks
		if times, err = git.Times(ctx, r.scope.repo, []string{r.scope.tip}); err != nil {
			return err
		}
	}
	var short []string
	for i, in := range inherited {
		since := cmp.Or(times[commits[i]], times[r.scope.tip])
		in.finding.Baseline = &evctl.BaselineState{Since: since.Format(time.DateOnly), Commit: commits[i]}
		if id := fmt.Sprintf("%.7s", commits[i]); !slices.Contains(short, id) {
			short = append(short, id)
		}
	}
	const maxListed = 3
	list := text.Plural(len(short), "commit ", "commits ") + strings.Join(short[:min(len(short), maxListed)], ", ")
	if len(short) > maxListed {
		list += fmt.Sprintf(" and %d more", len(short)-maxListed)
	}
	r.notes = append(r.notes, fmt.Sprintf("inherited from the base branch: %s, from %s; -v lists them, and --all counts them", text.Count(len(inherited), "finding", "findings"), list))
	return nil
}
