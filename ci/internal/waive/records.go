package waive

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// A record is what an accepted break, an exception or the baseline stores of a finding.
// An exception has either a subject or a fingerprint.
type record struct {
	rule, subject, fingerprint string
	exceptionfile.Scope
}

// records returns those of accepted breaks, open exceptions and the baseline.
func (w *Waiver) records() (all []record) {
	for _, r := range w.acceptedRecords() {
		all = append(all, record{r.Rule, r.Subject, r.Fingerprint, exceptionfile.Scope{Breaks: r.Breaks, Digest: r.Digest}})
	}
	if file := w.Policy.Exceptions; file != nil {
		for _, e := range file.Exceptions {
			m := e.Match
			namesForm := m.Fingerprint != "" || m.Digest != ""
			if !namesForm || !e.ClosedAt.IsZero() {
				continue
			}
			for _, rule := range e.Rules {
				all = append(all, record{rule, m.Subject, m.Fingerprint, exceptionfile.Scope{Breaks: m.Breaks, Values: m.Values, Digest: m.Digest}})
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
		all = append(all, record{e.Rule, e.Subject, e.ID, exceptionfile.Scope{Breaks: e.Breaks}})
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

// A recordSet finds the records that may cover a break.
type recordSet struct {
	byFingerprint map[string][]record
	unmatched     map[[2]string][]record // by rule and subject: those that fit no finding in its present form
}

func newRecordSet(records []record, found []evctl.Finding) recordSet {
	present := map[string][]evctl.Finding{}
	for _, f := range ofSingleVersions(found) {
		present[f.ID()] = append(present[f.ID()], f)
	}
	set := recordSet{map[string][]record{}, map[[2]string][]record{}}
	for _, r := range records {
		set.byFingerprint[r.fingerprint] = append(set.byFingerprint[r.fingerprint], r)
		fits := func(f evctl.Finding) bool { return r.Excess(f) == "" }
		if !slices.ContainsFunc(present[r.fingerprint], fits) {
			key := [2]string{r.rule, r.subject}
			set.unmatched[key] = append(set.unmatched[key], r)
		}
	}
	return set
}

// mayHaveEarlierForm reports whether a record could cover a break under another fingerprint or digest.
func (s recordSet) mayHaveEarlierForm(f evctl.Finding) bool {
	own := s.byFingerprint[f.ID()]
	if slices.ContainsFunc(own, func(r record) bool { return r.Digest == f.Digest }) {
		return false
	}
	if slices.ContainsFunc(own, func(r record) bool { return r.Digest != "" }) {
		return true
	}
	others := slices.Concat(s.unmatched[[2]string{f.Rule, f.Subject}], s.unmatched[[2]string{f.Rule, ""}])
	return slices.ContainsFunc(others, func(r record) bool { return r.resembles(f) })
}
