package waive

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/identity"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// A record is what an accepted break, an exception or the baseline stores of a finding.
// An exception has either a subject or a fingerprint.
type record struct {
	rule, subject, fingerprint string
	exceptionfile.Scope
	isException bool // nothing but its identity keeps an exception from a repeated break
}

// records returns those of accepted breaks, open exceptions and the baseline.
func (w *Waiver) records() (all []record) {
	for _, r := range w.acceptedRecords() {
		all = append(all, record{r.Rule, r.Subject, r.Fingerprint, r.Scope(), false})
	}
	if file := w.Policy.Exceptions; file != nil {
		for _, e := range file.Exceptions {
			m := e.Match
			namesForm := m.Fingerprint != "" || m.Digest != ""
			if !namesForm || !e.ClosedAt.IsZero() {
				continue
			}
			for _, rule := range e.Rules {
				all = append(all, record{rule, m.Subject, m.Fingerprint, exceptionfile.Scope{Breaks: m.Breaks, Values: m.Values, Digest: m.Digest, Identity: m.Identity}, true})
			}
		}
	}
	if len(all) == 0 && !w.Scope.All {
		return nil // inheritance passes what the baseline has in an earlier form
	}
	known, _ := readBaseline(w.Change.Head.Files, w.Policy.Config.BaselineFile()) // applyBaseline reports the error
	if known == nil {
		return all
	}
	for _, e := range known.Entries {
		all = append(all, record{e.Rule, e.Subject, e.ID, exceptionfile.Scope{Breaks: e.Breaks, Identity: e.Identity}, false})
	}
	return all
}

// resembles reports whether a break has the record's values, and one of its versions.
func (r record) resembles(f evctl.Finding) bool {
	isBroken := func(version int) bool { return slices.Contains(finding.BrokenVersions(f), version) }
	sharesVersion := len(r.Breaks) == 0 || slices.ContainsFunc(r.Breaks, isBroken)
	return sharesVersion && exceptionfile.Scope{Values: r.Values}.Excess(f) == ""
}

// ofSingleVersions returns the breaks of the subjects that have them in one version file only.
// Several new versions may each have a recorded break in another form.
func ofSingleVersions(found []evctl.Finding) []evctl.Finding {
	files, hasSeveral := map[string]string{}, map[string]bool{}
	for _, f := range found {
		if f.Digest == "" || f.Imported {
			continue
		}
		if file, seen := files[f.Subject]; seen && file != f.Position.File {
			hasSeveral[f.Subject] = true
		}
		files[f.Subject] = f.Position.File
	}
	return finding.Filter(found, func(f evctl.Finding) bool { return f.Digest != "" && !hasSeveral[f.Subject] })
}

// names reports whether a break has the record's fingerprint and digest, or has had them.
func (r record) names(f evctl.Finding) bool {
	hasFingerprint := r.fingerprint == "" || r.fingerprint == f.ID() || slices.Contains(f.FormerIDs, r.fingerprint)
	hasDigest := r.Digest == "" || r.Digest == f.Digest || slices.Contains(f.FormerDigests, r.Digest)
	return hasFingerprint && hasDigest
}

// fits reports whether the record covers a break as the break is.
func (r record) fits(f evctl.Finding) bool { return r.names(f) && r.Excess(f) == "" }

// A recordSet finds the records that may be about a break.
type recordSet struct {
	byKey         map[identity.Key][]record
	byFingerprint map[string][]record
	unmatched     map[[2]string][]record // by rule and subject: those without an identity that fit no finding
}

func newRecordSet(records []record, found []evctl.Finding) recordSet {
	present := map[string][]evctl.Finding{}
	for _, f := range ofSingleVersions(found) {
		present[f.ID()] = append(present[f.ID()], f)
	}
	set := recordSet{map[identity.Key][]record{}, map[string][]record{}, map[[2]string][]record{}}
	for _, r := range records {
		set.byFingerprint[r.fingerprint] = append(set.byFingerprint[r.fingerprint], r)
		if r.Identity != "" {
			key := identity.Parse(r.Identity).Key
			set.byKey[key] = append(set.byKey[key], r)
		} else if !slices.ContainsFunc(present[r.fingerprint], r.fits) {
			key := [2]string{r.rule, r.subject}
			set.unmatched[key] = append(set.unmatched[key], r)
		}
	}
	return set
}

// candidates returns the records of which only a comparison tells whether they cover a break.
// The names are those of the break's subject.
func (s recordSet) candidates(f evctl.Finding, names []string) []record {
	found := slices.Clone(s.byFingerprint[f.ID()])
	unmatched := s.unmatched[[2]string{f.Rule, ""}]
	key := identity.KeyOf(f)
	for _, key.Subject = range names {
		found = append(found, s.byKey[key]...)
		unmatched = slices.Concat(unmatched, s.unmatched[[2]string{f.Rule, key.Subject}])
	}
	for _, r := range unmatched {
		if r.resembles(f) {
			found = append(found, r)
		}
	}
	return slices.DeleteFunc(found, func(r record) bool { return !r.isException && r.fits(f) })
}
