package waive

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/identity"
	"github.com/evctl/evctl/internal/match"
)

// records returns those of accepted breaks, open exceptions and the baseline.
func (w *Waiver) records() (all []match.Record) {
	for _, r := range w.acceptedRecords() {
		all = append(all, r.Stored())
	}
	if file := w.Policy.Exceptions; file != nil {
		for _, e := range file.Exceptions {
			m := e.Match
			namesForm := m.Fingerprint != "" || m.Digest != ""
			if !namesForm || !e.ClosedAt.IsZero() {
				continue
			}
			for _, rule := range e.Rules {
				scope := match.Scope{Breaks: m.Breaks, Values: m.Values, Digest: m.Digest, Identity: m.Identity}
				all = append(all, match.Record{Kind: match.Exception, Rule: rule, Subject: m.Subject, Fingerprint: m.Fingerprint, Scope: scope})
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
		scope := match.Scope{Breaks: e.Breaks, Identity: e.Identity}
		all = append(all, match.Record{Kind: match.Baseline, Rule: e.Rule, Subject: e.Subject, Fingerprint: e.ID, Scope: scope})
	}
	return all
}

// A recordSet finds the records that may be about a break.
type recordSet struct {
	byKey         map[identity.Key][]match.Record
	byFingerprint map[string][]match.Record
	unidentified  map[recordGroup]bool // the groups that have a record without an identity
}

type recordGroup struct {
	rule, subject string
	isBaseline    bool
}

func newRecordSet(records []match.Record) recordSet {
	set := recordSet{map[identity.Key][]match.Record{}, map[string][]match.Record{}, map[recordGroup]bool{}}
	for _, r := range records {
		set.byFingerprint[r.Fingerprint] = append(set.byFingerprint[r.Fingerprint], r)
		if r.Identity == "" {
			set.unidentified[recordGroup{r.Rule, r.Subject, r.Kind == match.Baseline}] = true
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
func (s recordSet) withKeyOf(f evctl.Finding, subjects []string) (found []match.Record) {
	for _, form := range match.Forms(f) {
		key := identity.KeyOf(form)
		for _, key.Subject = range subjects {
			found = append(found, s.byKey[key]...)
		}
	}
	return found
}

// needsEarlierForms reports whether no record covers a break, and one may have its earlier fingerprint or digest.
func (s recordSet) needsEarlierForms(f evctl.Finding, subjects []string) bool {
	isKnown, mayBeRecorded := false, false
	for _, r := range slices.Concat(s.byFingerprint[f.ID()], s.withKeyOf(f, subjects)) {
		switch {
		case !r.Covers(f):
			mayBeRecorded = true
		case r.Kind == match.Baseline:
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
