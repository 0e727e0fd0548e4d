package waive

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/identity"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// A record is what an accepted break, an exception or the baseline stores of a finding.
// An exception has either a subject or a fingerprint.
type record struct {
	rule, subject, fingerprint string
	exceptionfile.Scope
	source source
}

type source int

const (
	fromAccepted source = iota
	fromException
	fromBaseline
)

// records returns those of accepted breaks, open exceptions and the baseline.
func (w *Waiver) records() (all []record) {
	for _, r := range w.acceptedRecords() {
		all = append(all, record{r.Rule, r.Subject, r.Fingerprint, r.Scope(), fromAccepted})
	}
	if file := w.Policy.Exceptions; file != nil {
		for _, e := range file.Exceptions {
			m := e.Match
			namesForm := m.Fingerprint != "" || m.Digest != ""
			if !namesForm || !e.ClosedAt.IsZero() {
				continue
			}
			for _, rule := range e.Rules {
				all = append(all, record{rule, m.Subject, m.Fingerprint, exceptionfile.Scope{Breaks: m.Breaks, Values: m.Values, Digest: m.Digest, Identity: m.Identity}, fromException})
			}
		}
	}
	if !w.Scope.All {
		return all // inheritance passes what the baseline has in an earlier form
	}
	known, _ := readBaseline(w.Change.Head.Files, w.Policy.Config.BaselineFile()) // applyBaseline reports the error
	if known == nil {
		return all
	}
	for _, e := range known.Entries {
		all = append(all, record{e.Rule, e.Subject, e.ID, exceptionfile.Scope{Breaks: e.Breaks, Identity: e.Identity}, fromBaseline})
	}
	return all
}

// fits reports whether the record covers a break in a form that is known already.
func (r record) fits(f evctl.Finding) bool {
	isNamed := r.fingerprint == f.ID() || slices.Contains(f.FormerIDs, r.fingerprint) || f.Recorded[r.Identity]
	return isNamed && r.Excess(f) == ""
}

// A recordSet finds the records that may be about a break.
type recordSet struct {
	byKey         map[identity.Key][]record
	byFingerprint map[string][]record
	unidentified  map[recordGroup]bool // the groups that have a record without an identity
}

type recordGroup struct {
	rule, subject string
	isBaseline    bool
}

func newRecordSet(records []record) recordSet {
	set := recordSet{map[identity.Key][]record{}, map[string][]record{}, map[recordGroup]bool{}}
	for _, r := range records {
		set.byFingerprint[r.fingerprint] = append(set.byFingerprint[r.fingerprint], r)
		if r.Identity == "" {
			set.unidentified[recordGroup{r.rule, r.subject, r.source == fromBaseline}] = true
			continue
		}
		for _, r.Identity = range strings.Fields(r.Identity) {
			key := identity.Parse(r.Identity).Key
			set.byKey[key] = append(set.byKey[key], r)
		}
	}
	return set
}

// withKeyOf returns the records whose identity has the element of a break, in one of the subjects.
func (s recordSet) withKeyOf(f evctl.Finding, subjects []string) (found []record) {
	key := identity.KeyOf(f)
	for _, key.Subject = range subjects {
		found = append(found, s.byKey[key]...)
	}
	return found
}

// needsEarlierForms reports whether no record covers a break, and one may have its earlier fingerprint or digest.
func (s recordSet) needsEarlierForms(f evctl.Finding, subjects []string) bool {
	isKnown, mayBeRecorded := false, false
	for _, r := range slices.Concat(s.byFingerprint[f.ID()], s.withKeyOf(f, subjects)) {
		switch {
		case !r.fits(f):
			mayBeRecorded = true
		case r.source == fromBaseline:
			isKnown = true
		default:
			return false
		}
	}
	return mayBeRecorded || slices.ContainsFunc(subjects, func(subject string) bool {
		mayBeKnown := !isKnown && s.unidentified[recordGroup{f.Rule, subject, true}]
		return mayBeKnown || s.unidentified[recordGroup{f.Rule, subject, false}]
	})
}
