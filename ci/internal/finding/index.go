package finding

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/identity"
)

// An Index matches findings with those of the base branch, each at most once.
type Index struct {
	byKey map[string][]*evctl.Finding
	taken map[occurrence]bool
	stays map[stay]bool
}

// A stay is a break that a file of the change has.
type stay struct {
	fingerprint, digest, file string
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
	keys := []string{cmp.Or(f.Site, f.ID())}
	if f.Old != nil {
		keys = append(keys, fmt.Sprint(identity.KeyOf(f)))
	}
	return keys
}

// Beside tells the index all findings of the change, waived ones too. A break that stays where
// it is cannot also be the one that moved.
func (x Index) Beside(found []evctl.Finding) Index {
	for _, f := range found {
		x.stays[stay{f.ID(), f.Digest, f.Position.File}] = true
	}
	return x
}

// Take returns the match of a finding, and uses that match up.
// Several findings may have one key, so it prefers the one that is unchanged.
func (x Index) Take(f evctl.Finding) (evctl.Finding, bool) {
	keys := keysOf(f)
	isUnchanged := func(was *evctl.Finding) bool { return was.Digest == f.Digest }
	if was, has := x.takeAt(keys[0], f, isUnchanged); has {
		return was, true
	}
	isGone := func(was *evctl.Finding) bool { return !x.stays[stay{was.ID(), was.Digest, f.Position.File}] }
	return x.takeAt(keys[len(keys)-1], f, isGone)
}

func (x Index) takeAt(key string, f evctl.Finding, fits func(was *evctl.Finding) bool) (evctl.Finding, bool) {
	for len(x.byKey[key]) > 0 && x.taken[occurrence{of: x.byKey[key][0]}] {
		x.byKey[key] = x.byKey[key][1:] // keeps many occurrences of one fingerprint linear
	}
	for _, was := range x.byKey[key] {
		use := occurrence{of: was}
		if IsSchemaFamily(Family(f)) {
			use.file = f.Position.File
		}
		if !x.taken[use] && fits(was) && Covers(*was, f) {
			x.taken[use] = true
			return *was, true
		}
	}
	return evctl.Finding{}, false
}

// Covers reports whether an old finding breaks every version, in every direction,
// that a new one breaks.
func Covers(was, f evctl.Finding) bool {
	startsFailing := IsFailure(f) && !IsFailure(was)
	otherVersion := f.Old != nil && (was.Old == nil || was.Old.Version != f.Old.Version)
	if startsFailing || len(f.Breaks) == 0 && otherVersion {
		return false
	}
	return !slices.ContainsFunc(f.ByDirection(), func(side evctl.Finding) bool {
		return !slices.ContainsFunc(was.ByDirection(), func(old evctl.Finding) bool {
			return old.Direction == side.Direction && !slices.ContainsFunc(side.Breaks, func(v int) bool { return !slices.Contains(old.Breaks, v) })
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
