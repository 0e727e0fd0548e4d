package dir

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl/internal/schema/discover"
)

// formerPaths maps each moved file to the path that the file had before.
// A file that has moved away from an entry of the layout keeps the claim of that entry.
type formerPaths map[string]string

// add records the moves that keep a file's default name, unless their targets are known.
func (f formerPaths) add(moves map[string]string) {
	for from, to := range moves {
		origin := f[to] // a reverted move leads back to its target, and must not hide the first arrival
		for n := len(f); n > 0 && origin != "" && origin != to; n-- {
			origin = f[origin]
		}
		if (f[to] == "" || origin == to) && defaultName(from) == defaultName(to) {
			f[to] = from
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
		if c, ok := r.formerClaim(file); ok && c.name == "" {
			kept[file] = c
		} else if ok && version != "" && discover.NamesVersion(c.name) {
			kept[series] = c
		}
	}
	return kept
}

// formerClaim returns the claim of the last path at which the layout named a file.
func (r *Registry) formerClaim(file string) (claim, bool) {
	for range len(r.past.former) { // moves may form a cycle
		if file = r.past.former[file]; file == "" || r.layout.Excludes(file) {
			break
		}
		if c, ok := r.claim(file, false); ok {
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

// seriesOf splits a path into its version, if it has one, and what all versions' paths share.
func seriesOf(file string) (series, version string) {
	if stem := discover.Stem(path.Base(file)); discover.NamesVersion(file) || discover.IsAlias(stem) {
		return path.Dir(file) + "/\x00", stem
	}
	place, _ := discover.PlaceOf(file)
	return place.Before + "\x00" + place.After, place.Name
}
