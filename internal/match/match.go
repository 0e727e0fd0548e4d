// Package match decides whether a finding is one that is known already. The waivers share the
// names of a finding, and differ only in what else must be equal:
//
//	waiver           names a finding by              is limited by
//	accepted break   one of its [Names]              versions and content, or the identity
//	exception        one of its [Targets]            the parts of a [Scope] that it has
//	baseline         one of its [Names]              versions, or the identity
//	inheritance      its [Site] or its [Element]     versions and directions; once for each occurrence
//
// The first three store a [Record], and inheritance uses an [Index]. The package reads no history:
// the gate first notes in each finding the names that the finding has had.
package match

import (
	"cmp"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl"
)

// Site returns the most exact fingerprint of a finding: that of its call, if it has one.
func Site(f evctl.Finding) string { return cmp.Or(f.Site, f.ID()) }

// Names returns the fingerprints and identities under which a finding may be stored, the present ones first.
func Names(f evctl.Finding) []string {
	return append(fingerprints(f), slices.Sorted(maps.Keys(f.Recorded))...)
}

// Element names the rule, the type and the field of a break. Stored identities have a digest of the result.
func Element(f evctl.Finding) []string {
	place, member := f.Path, f.Key
	if f.Old != nil {
		place = cmp.Or(f.Old.Element, f.Old.Path)
	}
	addsMember := f.Rule == "compat/required-field-added" || f.Rule == "compat/enum-value-added"
	if addsMember && member == "" { // Protobuf has the name in the path
		member = path.Base(f.Path)
	}
	return []string{f.Rule, place, member, f.Below}
}

// A Kind is a waiver that is stored in a file.
type Kind int

// The kinds.
const (
	Accepted Kind = iota
	Exception
	Baseline
)

// A Record is what a waiver stores of one finding.
type Record struct {
	Kind                       Kind
	Rule, Subject, Fingerprint string
	Scope
}

// Covers reports whether a record stands for a finding.
func (r Record) Covers(f evctl.Finding) bool {
	switch {
	case f.Recorded[r.Identity]:
		return true
	case !slices.Contains(fingerprints(f), r.Fingerprint):
		return false
	case r.Kind == Baseline: // an entry without versions covers a break of none
		return containsAll(r.Breaks, f.Breaks)
	}
	return r.Excess(f) == ""
}

// HasContentOf is Covers for an accepted break, whichever versions the finding breaks.
func (r Record) HasContentOf(f evctl.Finding) bool {
	hasForm := slices.Contains(fingerprints(f), r.Fingerprint) && hasDigest(f, r.Digest)
	return hasForm || f.Recorded[r.Identity]
}

func containsAll(known, versions []int) bool {
	return !slices.ContainsFunc(versions, func(v int) bool { return !slices.Contains(known, v) })
}

// A Target selects findings of one rule. An empty field matches any value.
type Target struct{ Rule, Name, Service, Subject, Path string }

// Targets returns the targets that select a finding. For a finding about code, service is the
// code's service, if that is known.
func Targets(f evctl.Finding, service string) (targets []Target) {
	names := Names(f)
	for _, rule := range rules(f) {
		for _, name := range names {
			targets = append(targets, Target{Rule: rule, Name: name})
		}
		for _, path := range append(paths(f), "") {
			if service != "" {
				targets = append(targets, Target{Rule: rule, Service: service, Path: path})
			}
			for _, subject := range append(subjects(f), "") {
				targets = append(targets, Target{Rule: rule, Subject: subject, Path: path})
			}
		}
	}
	// Only a waiver of the call or of its function follows a publish across the commit.
	targets = slices.DeleteFunc(targets, func(t Target) bool {
		follows := t.Name != "" || t.Subject != "" && t.Rule == f.FormerRule
		return isPublish(f) && t.Rule != f.Rule && !follows
	})
	for _, was := range Forms(f)[1:] {
		targets = append(targets, Targets(was, service)...)
	}
	return targets
}
