package ci

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// coverage collects what the families should have checked and did not. Every gap
// ends as a finding: the one that states its cause, or else registry/not-checked.
type coverage struct {
	gaps []gap
	// pinned holds the fingerprints that are never baselined, inherited or hidden.
	pinned map[string]bool

	current, ancestor *discover.Finder
	moves             map[string]string // see scope.moves

	links      map[string]string // symbolic link to its target; made when needed
	referenced map[string]bool   // files that the checked subjects refer to; made when needed
}

func newCoverage() *coverage { return &coverage{pinned: map[string]bool{}} }

// A gap is a file that was not checked.
type gap struct {
	file      string
	family    string // that should have checked it
	subject   string // if it is a version
	cause     string
	remedy    string         // besides excluding the file
	at        evctl.Position // if more is known than the file
	unchanged bool           // the change does not touch the file: only a warning
	guessed   bool           // only its content tells that the file is a contract: only a warning
	// unavoidable says that nothing published can be compared with the file: a warning of its own.
	unavoidable bool
}

// blockedFamily returns the family that a finding keeps from checking its file, or "".
func blockedFamily(f evctl.Finding) string {
	switch {
	case f.Rule == contractrules.Invalid.ID:
		return "contract"
	case strings.HasPrefix(f.Rule, "parse/"), f.Rule == registryrules.RefUnresolved.ID, f.Rule == registryrules.RefOutsideRoot.ID,
		f.Rule == registryrules.UnreadableFile.ID, f.Rule == registryrules.MixedFormats.ID:
		return "compat"
	}
	return ""
}

// cover completes the gaps with the files that no family claimed. It returns the
// findings without those about files that cannot be checked and are excluded.
func (r *run) cover(ctx context.Context, s *sides, found []evctl.Finding) []evctl.Finding {
	c := r.coverage
	for _, f := range found {
		unreadable := f.Rule == contractrules.Invalid.ID || f.Rule == registryrules.UnreadableFile.ID
		if unreadable && r.scope.changed[f.Position.File] {
			c.gaps = append(c.gaps, gap{file: f.Position.File, family: blockedFamily(f), cause: f.Message})
		}
	}
	r.coverFiles(ctx, s)
	layout := layoutOf(r.config)
	excluded := func(g gap) bool { return g.family == "compat" && g.at.File == "" && layout.Excludes(g.file) }
	for _, g := range c.gaps {
		if excluded(g) {
			found = slices.DeleteFunc(found, g.explainedBy)
		}
	}
	c.gaps = slices.Concat(slices.DeleteFunc(c.gaps, excluded), r.unmatched(s), r.coverQuarantine(s))
	return found
}

// coverFiles classifies the changed files, and with --all every file.
func (r *run) coverFiles(ctx context.Context, s *sides) {
	c := r.coverage
	c.current, c.ancestor, c.moves = discover.NewFinder(r.scope.current), discover.NewFinder(r.scope.ancestor), r.scope.moves()
	files := maps.Clone(r.scope.changed)
	if s.all {
		_ = fs.WalkDir(r.scope.unignored, path.Dir(r.config.File), func(file string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
			case d.IsDir() && (d.Name() == ".git" || d.Name() == "node_modules"):
				return fs.SkipDir
			case !d.IsDir():
				files[file] = r.scope.changed[file]
			}
			return nil
		})
	}
	var excluded []string
	for _, file := range slices.Sorted(maps.Keys(files)) {
		g, isGap := r.classify(ctx, s, file)
		if !isGap {
			continue
		}
		if why := r.exclusion(s, file); why == "" {
			g.file, g.unchanged = file, !files[file]
			c.gaps = append(c.gaps, g)
		} else if files[file] {
			excluded = append(excluded, fmt.Sprintf("%s (%s)", file, why))
		}
	}
	if n := len(excluded); n > 1 {
		r.notes = append(r.notes, fmt.Sprintf("excluded: %s and %s", excluded[0], text.Count(n-1, "more changed file", "more changed files")))
	} else if n == 1 {
		r.notes = append(r.notes, "excluded: "+excluded[0])
	}
}

// unmatched returns the configured paths that match no file. A hook does not report
// them, since the files may not be staged yet.
func (r *run) unmatched(s *sides) []gap {
	var gaps []gap
	add := func(family, glob string, keys ...any) {
		if at := r.config.Position(keys...); at != r.config.Position() && !r.options.Staged && !r.underBase {
			gaps = append(gaps, gap{file: glob, at: at, family: family, cause: "the path matches no file", remedy: "correct the path, or remove it"})
		}
	}
	for _, i := range s.current.Unmatched() {
		add("compat", r.config.Schemas[i].Path, "schemas", i, "path")
	}
	for i, glob := range r.config.Envelope.Events {
		if files, err := discover.Glob(s.files, []string{glob}); err == nil && len(files) == 0 {
			add("envelope", glob, "envelope", "events", i)
		}
	}
	return gaps
}

func (g gap) explainedBy(f evctl.Finding) bool {
	return !g.unavoidable && blockedFamily(f) == g.family && (f.Position.File == g.file || g.subject != "" && f.Subject == g.subject)
}

// unexplained returns a finding for each gap that no error accounts for, pins the
// errors that do, and counts the gaps of each family.
func (r *run) unexplained(found []evctl.Finding) []evctl.Finding {
	blocking := slices.DeleteFunc(slices.Clone(found), func(f evctl.Finding) bool { return blockedFamily(f) == "" || f.Severity != evctl.Error })
	var added []evctl.Finding
	seen := map[string]bool{}
	for _, g := range r.coverage.gaps {
		if seen[g.file] || !r.selected.family(g.family) && !slices.Contains(r.selected.only, registryrules.NotChecked.ID) {
			continue
		}
		seen[g.file] = true
		r.ledger.missed(g.family)
		explained := false
		for _, f := range blocking {
			if g.explainedBy(f) {
				explained = true
				r.coverage.pinned[f.ID()] = r.coverage.pinned[f.ID()] || !g.unchanged
			}
		}
		if !explained && !slices.Contains(r.selected.skip, registryrules.NotChecked.ID) {
			if g.family == "compat" && g.at.File == "" && !g.unchanged {
				r.schemaChanged()
			}
			f := g.finding()
			r.coverage.pinned[f.ID()] = !g.unchanged
			added = append(added, f)
		}
	}
	return added
}

func (g gap) finding() evctl.Finding {
	f := registryrules.NotChecked.At(evctl.Position{File: g.file}, "not checked: %s", g.cause)
	f.Subject, f.Key = g.subject, g.file
	f.Remedy = fmt.Sprintf("%s, or add %q to exclude in evctl.yaml", cmp.Or(g.remedy, "fix the cause"), g.file)
	if g.at.File != "" {
		f.Position, f.Message, f.Remedy = g.at, fmt.Sprintf("%s: %s", g.file, g.cause), g.remedy
	}
	if g.unavoidable {
		f.Remedy = g.remedy
	}
	if g.unchanged || g.guessed || g.unavoidable {
		f.Severity = evctl.Warning
	}
	return f
}

// schemaChanged withdraws the reason of the families that were skipped because no subject changed.
func (r *run) schemaChanged() {
	for _, name := range []string{"parse", "schema", "registry", "envelope"} {
		if r.selected.family(name) && r.ledger[name].State == report.NotLookedAt {
			r.ledger[name].Note = ""
		}
	}
}

// missed counts a file that a family did not check.
func (l ledger) missed(name string) {
	f := l[name]
	f.Counts["unchecked-files"]++
	if f.State == report.NotLookedAt || f.State == report.NotConfigured {
		f.State, f.Note = report.NotLookedAt, ""
	}
}
