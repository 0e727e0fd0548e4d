package match

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
)

// An Index matches findings with those of the base branch, each at most once.
type Index struct {
	byKey map[string][]*evctl.Finding
	taken map[occurrence]bool
	stays map[stay]bool
}

// A stay is a break that a file of the change has.
type stay struct {
	fingerprint, file string
	form              string // its digest, or its last key
}

// occurrence is a use of a base finding. Each new version of a subject may inherit it.
type occurrence struct {
	of   *evctl.Finding
	file string
}

// NewIndex indexes the findings of the base branch.
func NewIndex(findings []evctl.Finding) Index {
	x := Index{map[string][]*evctl.Finding{}, map[occurrence]bool{}, map[stay]bool{}}
	for i := range findings {
		for _, key := range keysOf(findings[i]) {
			x.byKey[key] = append(x.byKey[key], &findings[i])
		}
	}
	return x
}

// keysOf returns the fingerprint and, for a break, the key of its identity.
func keysOf(f evctl.Finding) []string {
	keys := []string{Site(f)}
	if f.Old != nil {
		keys = append(keys, fmt.Sprintf("%q%q", f.Subject, Element(f)))
	}
	return keys
}

// Beside tells the index all findings of the change, waived ones too. A break that stays where
// it is cannot also be the one that moved.
func (x Index) Beside(found []evctl.Finding) Index {
	for _, f := range found {
		keys := keysOf(f)
		x.stays[stay{f.ID(), f.Position.File, f.Digest}] = true
		x.stays[stay{f.ID(), f.Position.File, keys[len(keys)-1]}] = true
	}
	return x
}

// Take returns the match of a finding, and uses that match up.
// Several findings may have one key, so it prefers the one that is unchanged, and then the one at the same place.
func (x Index) Take(f evctl.Finding) (evctl.Finding, bool) {
	keys := keysOf(f)
	isUnchanged := func(was *evctl.Finding) bool { return was.Digest == f.Digest }
	for _, site := range append([]string{Site(f)}, formerSites(f)...) {
		if was, has := x.takeAt(site, f, isUnchanged); has {
			return was, true
		}
	}
	element := keys[len(keys)-1]
	stays := func(was *evctl.Finding, form string) bool { return x.stays[stay{was.ID(), f.Position.File, form}] }
	isEdited := func(was *evctl.Finding) bool { return was.ID() == f.ID() && !stays(was, was.Digest) }
	if was, has := x.takeAt(element, f, isEdited); has {
		return was, true
	}
	isGone := func(was *evctl.Finding) bool { return !stays(was, was.Digest) && !stays(was, element) }
	return x.takeAt(element, f, isGone)
}

func (x Index) takeAt(key string, f evctl.Finding, fits func(was *evctl.Finding) bool) (evctl.Finding, bool) {
	for len(x.byKey[key]) > 0 && x.taken[occurrence{of: x.byKey[key][0]}] {
		x.byKey[key] = x.byKey[key][1:] // keeps many occurrences of one fingerprint linear
	}
	for _, was := range x.byKey[key] {
		use := occurrence{of: was}
		if IsSchemaFamily(evctl.Rule{ID: f.Rule}.Family()) {
			use.file = f.Position.File
		}
		if !x.taken[use] && fits(was) && BreaksNoMore(*was, f) {
			x.taken[use] = true
			return *was, true
		}
	}
	return evctl.Finding{}, false
}

// BreaksNoMore reports whether an old finding breaks every version, in every direction,
// that a new one breaks.
func BreaksNoMore(was, f evctl.Finding) bool {
	startsFailing := IsFailure(f) && !IsFailure(was)
	otherVersion := f.Old != nil && (was.Old == nil || was.Old.Version != f.Old.Version)
	if startsFailing || len(f.Breaks) == 0 && otherVersion {
		return false
	}
	return !slices.ContainsFunc(f.ByDirection(), func(side evctl.Finding) bool {
		return !slices.ContainsFunc(was.ByDirection(), func(old evctl.Finding) bool {
			return old.Direction == side.Direction && containsAll(old.Breaks, side.Breaks)
		})
	})
}

// First returns the first finding with a fingerprint or call site, or nil.
func (x Index) First(key string) *evctl.Finding {
	if len(x.byKey[key]) == 0 {
		return nil
	}
	return x.byKey[key][0]
}

// Mentions reports whether a finding has the fingerprint or the place of f, whatever it breaks.
func (x Index) Mentions(f evctl.Finding) bool {
	return slices.ContainsFunc(keysOf(f), func(key string) bool { return x.byKey[key] != nil })
}

// IsSchemaFamily reports whether the findings of a family are about subjects.
func IsSchemaFamily(family string) bool {
	return family == "parse" || family == "schema" || family == "compat" || family == "registry"
}

// IsFailure reports whether an RFC finding is a failed clause. A risk and an inconclusive
// verdict have the same fingerprint.
func IsFailure(f evctl.Finding) bool {
	return f.Outcome == "fail" || f.Outcome == "waived"
}
