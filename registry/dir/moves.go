package dir

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
)

// formerPaths maps each moved file to the path that the file had before.
// A file that has moved away from an entry of the layout keeps the claim of that entry.
type formerPaths map[string]string

// add records the moves of one change, unless their targets are known. Files are paired by their
// default names, and namesakes by their nearest folders, so that an edit cannot hide a move.
func (f formerPaths) add(deleted, added []string) {
	deepest := 0
	for _, file := range added {
		deepest = max(deepest, strings.Count(file, "/"))
	}
	for folders := range deepest + 1 {
		nameOf := func(file string) string {
			subject, version := discover.DefaultName(file)
			return path.Join(subject, version, tailOf(file, folders+1))
		}
		for from, to := range git.Namesakes(deleted, added, nameOf) {
			if f[to] == "" {
				f[to] = from
			}
		}
	}
}

// tailOf returns the last elements of a path.
func tailOf(file string, length int) string {
	elements := strings.Split(file, "/")
	return path.Join(elements[max(0, len(elements)-length):]...)
}

// findFormerPaths asks the history where the files of the search have been since the gate was
// configured. A clone that lacks the history finds nothing.
func (r *Registry) findFormerPaths(ctx context.Context) formerPaths {
	former := formerPaths{}
	isBoundToFolder := func(p Pattern) bool { return !strings.HasPrefix(p.Path, "**/") }
	if len(r.foundFiles) == 0 || r.layout.Dir == "" && !slices.ContainsFunc(r.layout.Patterns, isBoundToFolder) {
		return former
	}
	commits, err := r.history.commits(ctx, "")
	if err != nil {
		return former
	}
	asked := map[string]bool{}
	for files := r.foundFiles; len(files) > 0; {
		places := map[string]bool{}
		for _, file := range files {
			asked[file], places[git.PlaceOf(file)] = true, true
		}
		removals, err := commits.Removals(ctx, slices.Sorted(maps.Keys(places)))
		if err != nil {
			return former
		}
		files = nil
		for _, commit := range removals {
			moved := formerPaths{}
			moved.add(commit.Deleted, commit.Added)
			maps.DeleteFunc(moved, func(to, _ string) bool { return !asked[to] || former[to] != "" })
			if len(moved) == 0 {
				continue
			}
			if before, err := git.ReadFiles(r.history.repo, commit.Parent); err == nil && r.isConfigured(before) {
				maps.Copy(former, moved)
				files = slices.AppendSeq(files, maps.Values(moved))
			}
		}
	}
	return former
}

// formerPathsSince returns the published moves, and those that lead from the published files to r.
func (r *Registry) formerPathsSince(published *Registry) formerPaths {
	former := formerPaths{}
	maps.Copy(former, published.former)
	if added := missingFrom(published.fsys, r.foundFiles); len(added) > 0 && published.isConfigured(published.fsys) {
		files := slices.AppendSeq(slices.Collect(maps.Keys(published.files)), maps.Keys(published.catalog.documents))
		slices.Sort(files)
		former.add(missingFrom(r.fsys, slices.Compact(files)), added)
	}
	return former
}

func missingFrom(fsys fs.FS, files []string) []string {
	return slices.DeleteFunc(slices.Clone(files), func(file string) bool {
		_, err := fs.Stat(fsys, file)
		return err == nil
	})
}

// setFormerPaths lists the subjects again, if the moves may change their claims.
func (r *Registry) setFormerPaths(former formerPaths) {
	r.former = former
	if slices.ContainsFunc(r.foundFiles, func(file string) bool { return former[file] != "" }) {
		_ = r.listAll() // the same files have been listed before
	}
}

// keptClaims returns the claims that moved files keep: by file or, for versions, by series,
// so that a later version joins the moved ones.
func (r *Registry) keptClaims() map[string]claim {
	kept := map[string]claim{}
	for _, file := range slices.Sorted(maps.Keys(r.former)) {
		switch c, ok := r.formerClaim(file); {
		case !ok:
		case c.name == "":
			kept[file] = c
		case discover.NamesVersion(c.name):
			if series, version := seriesOf(file); version != "" {
				kept[series] = c
			}
		}
	}
	return kept
}

// formerClaim returns the claim of the last path at which the layout named a file.
func (r *Registry) formerClaim(file string) (claim, bool) {
	for range len(r.former) { // moves may form a cycle
		if file = r.former[file]; file == "" || r.layout.Excludes(file) {
			break
		}
		if c, ok := r.claim(file, false); ok {
			if c.pattern == nil { // the subject has left the embedded layout's folders
				c.pattern = &matcher{derives: true}
			}
			return c, true
		}
		for _, m := range r.matchersFor(file) {
			if subject, _, ok := m.match(file); ok && m.documents {
				return claim{subject: subject, pattern: m}, true
			}
		}
	}
	return claim{}, false
}

// seriesOf splits a path into its version, if it has one, and what all versions' paths share.
func seriesOf(file string) (series, version string) {
	if stem := discover.Stem(path.Base(file)); discover.NamesVersion(file) || discover.IsAlias(stem) {
		return path.Dir(file) + "/\x00", stem
	}
	place, _ := discover.PlaceOf(file)
	return place.Before + "\x00" + place.After, place.Name
}
