package dir

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl/internal/schema/discover"
)

// formerPaths maps each moved file to the paths that the file had before, newest first.
// A file that has moved away from an entry of the layout keeps the claim of that entry.
type formerPaths map[string][]string

// add records those moves of the next change that keep a file's default name.
func (f formerPaths) add(moves map[string]string) {
	for from, to := range moves {
		if defaultName(from) == defaultName(to) {
			f[to] = append([]string{from}, f[from]...)
		}
	}
}

func defaultName(file string) [3]string {
	subject, version := discover.DefaultName(file)
	return [3]string{subject, version, path.Base(file)}
}

// keptClaims returns the claims that moved files keep: by file or, for versions, by series,
// so that a later version joins the moved ones.
func (r *Registry) keptClaims() map[string]claim {
	kept := map[string]claim{}
	for _, file := range slices.Sorted(maps.Keys(r.past.former)) {
		series, version := seriesOf(file)
		if c, ok := r.formerClaim(r.past.former[file]); ok && c.name == "" {
			kept[file] = c
		} else if ok && version != "" && discover.NamesVersion(c.name) {
			kept[series] = c
		}
	}
	return kept
}

// formerClaim returns the claim of the last path at which the layout named a file.
func (r *Registry) formerClaim(paths []string) (claim, bool) {
	for _, file := range paths {
		if r.layout.Excludes(file) {
			break
		}
		if c, ok := r.claim(file, false); ok && r.found[file].file == "" {
			c.pattern = cmp.Or(c.pattern, &matcher{derives: true}) // the embedded layout's folders have no pattern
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

// dropLocked ends the claim of each file that has returned to an unlisted folder, if evctl.lock
// has the file under its default name, or with versions that since leaves out. Release 0.6 ended such a claim.
func (f formerPaths) dropLocked(ctx context.Context, r *Registry) {
	for _, file := range r.foundFiles {
		c, _ := r.formerClaim(f[file])
		name, paths := discover.LegalName(defaultName(file)[0]), append([]string{file}, f[file]...)
		unlisted := paths[:max(0, slices.Index(paths, c.file))]
		hasReturned := len(slices.Compact(slices.Sorted(slices.Values(unlisted)))) < len(unlisted)
		isOwn := func(v locked) bool { return slices.Contains(paths, v.Path) }
		hasFile := func(s string) bool { return path.Base(s) == name && slices.ContainsFunc(r.lock.Subjects[s], isOwn) }
		if kept := c.legal(c.subject); hasReturned && (kept != name && r.lock.Subjects[kept] == nil && slices.ContainsFunc(r.Frozen(), hasFile) ||
			kept == name && r.history.countsBefore(ctx, r.lock.Subjects[name], c.pattern.Since)) {
			maps.DeleteFunc(f, func(at string, _ []string) bool { return slices.Contains(unlisted, at) })
		}
	}
}

// countsBefore reports whether locked versions start before the content that a ref has. h may be nil.
func (h *history) countsBefore(ctx context.Context, versions []locked, since string) bool {
	if h == nil || since == "" || len(versions) < 2 {
		return false
	}
	positions, _ := h.commitPositions(ctx) // reading the subject reports a lack of history
	start, _ := h.repo.Resolve(ctx, since)
	return positions[versions[1].Commit] > 0 && positions[versions[1].Commit] <= positions[start]
}

// seriesOf splits a path into its version, if it has one, and what all versions' paths share.
func seriesOf(file string) (series, version string) {
	if stem := discover.Stem(path.Base(file)); discover.NamesVersion(file) || discover.IsAlias(stem) {
		return path.Dir(file) + "/\x00", stem
	}
	place, _ := discover.PlaceOf(file)
	return place.Before + "\x00" + place.After, place.Name
}
