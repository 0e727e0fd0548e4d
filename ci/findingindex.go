package ci

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
)

// A findingIndex matches findings with those of the base branch, each at most once.
type findingIndex struct {
	byKey map[string][]*evctl.Finding
	taken map[occurrence]bool
	stays map[stay]bool
}

// A stay is a form that a file of the change has.
type stay struct {
	form
	file string
}

// occurrence is a use of a base finding. Each new version of a subject may inherit it.
type occurrence struct {
	of   *evctl.Finding
	file string
}

func newFindingIndex(findings []evctl.Finding) findingIndex {
	x := findingIndex{map[string][]*evctl.Finding{}, map[occurrence]bool{}, map[stay]bool{}}
	for i := range findings {
		for _, key := range identities(findings[i]) {
			x.byKey[key] = append(x.byKey[key], &findings[i])
		}
	}
	return x
}

// identities returns the fingerprint and, for a break, its place in the published
// version, which stays when the change moves the element.
func identities(f evctl.Finding) []string {
	keys := []string{cmp.Or(f.Site, f.ID())}
	if f.Old != nil && f.Old.Path != "" {
		f.Path = fmt.Sprint("@", f.Old.Version, f.Old.Path)
		keys = append(keys, f.ID())
	}
	return keys
}

// beside tells the index all findings of the change, waived ones too. A break that stays where
// it is cannot also be the one that moved.
func (x findingIndex) beside(found []evctl.Finding) findingIndex {
	for _, f := range found {
		x.stays[stay{form{f.ID(), f.Digest}, f.Position.File}] = true
	}
	return x
}

// take prefers the same break at the same place, then the same break at another place, then
// one with the fingerprint and the old place. A position in a list may give one fingerprint to several fields.
func (x findingIndex) take(f evctl.Finding) (evctl.Finding, bool) {
	keys := identities(f)
	if was, has := x.takeAt(keys[0], f, func(was *evctl.Finding) bool { return was.Digest == f.Digest }); has {
		return was, true
	}
	if len(keys) > 1 {
		moved := func(was *evctl.Finding) bool {
			return !x.stays[stay{form{was.ID(), was.Digest}, f.Position.File}] && (was.Digest == f.Digest || slices.Equal(was.Values, f.Values))
		}
		if was, has := x.takeAt(keys[1], f, moved); has {
			return was, true
		}
	}
	return x.takeAt(keys[0], f, func(was *evctl.Finding) bool {
		return was.Old == nil || f.Old == nil || was.Old.Version != f.Old.Version || was.Old.Path == f.Old.Path
	})
}

func (x findingIndex) takeAt(key string, f evctl.Finding, fits func(was *evctl.Finding) bool) (evctl.Finding, bool) {
	for len(x.byKey[key]) > 0 && x.taken[occurrence{of: x.byKey[key][0]}] {
		x.byKey[key] = x.byKey[key][1:] // keeps many occurrences of one fingerprint linear
	}
	for _, was := range x.byKey[key] {
		use := occurrence{of: was}
		if isSchemaFamily(familyOf(f)) {
			use.file = f.Position.File
		}
		if !x.taken[use] && fits(was) && covers(*was, f) {
			x.taken[use] = true
			return *was, true
		}
	}
	return evctl.Finding{}, false
}

// covers reports whether an old finding breaks every version, in every direction,
// that a new one breaks.
func covers(was, f evctl.Finding) bool {
	if startsFailing(was, f) || len(f.Breaks) == 0 && f.Old != nil && (was.Old == nil || was.Old.Version != f.Old.Version) {
		return false
	}
	return !slices.ContainsFunc(f.ByDirection(), func(side evctl.Finding) bool {
		return !slices.ContainsFunc(was.ByDirection(), func(old evctl.Finding) bool {
			return old.Direction == side.Direction && !slices.ContainsFunc(side.Breaks, func(v int) bool { return !slices.Contains(old.Breaks, v) })
		})
	})
}
