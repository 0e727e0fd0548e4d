package waive

import (
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/identity"
	"github.com/evctl/evctl/internal/match"
)

// Identify sets the identity of each break, for a caller that records breaks.
// It goes subject by subject, so that only one history is in memory.
func (w *Waiver) Identify(ctx context.Context, found []evctl.Finding) error {
	breaks := map[string][]*evctl.Finding{}
	for i, f := range found {
		if f.Digest != "" {
			breaks[f.Subject] = append(breaks[f.Subject], &found[i])
		}
	}
	advance := w.Progress.Start("recording breaks", len(breaks))
	for _, subject := range slices.Sorted(maps.Keys(breaks)) {
		for _, f := range breaks[subject] {
			if id, ok := w.tracer.Identify(ctx, *f); ok {
				f.Identity = id.String()
			}
		}
		w.tracer.Forget()
		advance()
	}
	return w.tracer.Err()
}

// recognize marks each break with the forms in which it is recorded, so that the later stages
// only look it up. It compares nothing for a break that no record could be about.
func (w *Waiver) recognize(ctx context.Context) error {
	found := w.out.Findings
	all := w.records()
	if len(all) == 0 {
		return nil
	}
	records := newRecordSet(all)
	for i := range found {
		if found[i].Digest != "" {
			w.recognizeBreak(ctx, &found[i], records)
		}
	}
	return w.tracer.Err()
}

func (w *Waiver) recognizeBreak(ctx context.Context, f *evctl.Finding, records recordSet) {
	names := w.names.Of(ctx, *f)
	addForm(f, *f, names)
	for _, r := range records.withKeyOf(*f, names) {
		if !r.Covers(*f) || r.Kind == match.Exception { // only the identity keeps an exception from a repeat
			w.matchIdentity(ctx, f, r.Identity)
		}
	}
	subjects := names
	if w.Scope.All { // a change inherits a merged break, and need not search for a record that names no subject
		subjects = append(slices.Clip(names), "")
	}
	if slices.ContainsFunc(match.Forms(*f), func(form evctl.Finding) bool { return records.needsEarlierForms(form, subjects) }) {
		for form := range w.tracer.Forms(ctx, *f) {
			addForm(f, form.Finding, names)
		}
	}
}

// matchIdentity notes whether a stored identity stands for a break, or for the same break before a revert.
func (w *Waiver) matchIdentity(ctx context.Context, f *evctl.Finding, stored string) {
	matches, isRepeat := w.tracer.Match(ctx, *f, identity.Parse(stored))
	if !matches {
		return
	}
	if f.Recorded == nil {
		f.Recorded = map[string]bool{}
	}
	f.Recorded[stored] = !isRepeat
}

// addForm gives a break the digest of a form, and that form's fingerprint under each name of the subject.
func addForm(f *evctl.Finding, form evctl.Finding, names []string) {
	own := f.ID()
	for _, form.Subject = range names {
		for _, reported := range match.Forms(form) {
			f.FormerIDs = appendNew(f.FormerIDs, reported.ID(), own)
		}
	}
	for _, digest := range append([]string{form.Digest}, form.FormerDigests...) {
		f.FormerDigests = appendNew(f.FormerDigests, digest, f.Digest)
	}
}

func appendNew(former []string, value, present string) []string {
	if value == present || slices.Contains(former, value) {
		return former
	}
	return append(slices.Clip(former), value)
}
