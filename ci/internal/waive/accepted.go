package waive

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/formernames"
	exceptionrules "github.com/evctl/evctl/contracts/exceptions/rules"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/text"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// applyAccepted marks the accepted breaks, and adds what is wrong with the entries.
func (w *Waiver) applyAccepted(ctx context.Context) error {
	found := w.out.Findings
	if len(w.Policy.Accepted.Entries)+len(w.Policy.Accepted.Faults)+len(w.Policy.Accepted.Withdrawn.Entries) == 0 {
		return nil
	}
	breaks, err := w.Breaks(ctx, found, w.acceptedSubjects(found))
	if err != nil {
		return err
	}
	approval := w.Policy.Approval
	var unknown error
	w.Accepted = w.Policy.Accepted.Apply(breaks, accepted.Run{
		Now: w.Now, Approvers: approval.Org.Approvers, SameChange: approval.Exceptions.SameChange == "allow",
		New: w.Policy.Accepted.IsNew, Landed: w.Change.Landed,
		Spent: func(e *accepted.Entry, f evctl.Finding) bool {
			spent, err := w.spent(ctx, e, f)
			unknown = cmp.Or(unknown, err)
			return spent
		},
		Complete: func(record accepted.Record) bool {
			comparesAll := w.Scope.All && w.Mode(record.Subject).All // else the next version ends the finding
			compared := comparesAll || slices.Contains(w.Policy.Accepted.Subjects, record.Subject)
			return compared && w.Scope.Rules.Rule(record.Rule) && !w.Registries.RemoteSkipped
		},
	})
	if unknown != nil {
		return fmt.Errorf("find out whether an approval is spent: %w", unknown)
	}
	for _, b := range breaks {
		if b.Accepted == nil && w.Policy.Accepted.Withdrawn.Records(*b.Finding) {
			w.out.Introduced[b.ID()] = true // the change takes the acceptance back, so it answers for the break
		}
	}
	for i, f := range w.Accepted.Findings {
		if f.Rule == exceptionrules.Unused.ID && !w.Change.Paths[f.Position.File] {
			w.excuse(&w.Accepted.Findings[i], w.Now)
		}
	}
	waiting := slices.Collect(maps.Values(w.Accepted.Waiting))
	for _, e := range w.Policy.Accepted.Entries {
		if e.State() == "pending" && slices.Contains(waiting, e) {
			w.out.Notef("%s waits for an approver: %s", e.ID, w.ApprovalSteps(e))
		}
	}
	if !w.Scope.Rules.Family("exception") {
		return nil
	}
	w.out.Families.Saw("exception", "accepted-breaks", len(w.Policy.Accepted.Entries))
	w.out.Findings = append(found, w.Grade(w.Accepted.Findings)...)
	return nil
}

// acceptedRecords returns the records of all entries, withdrawn ones included.
func (w *Waiver) acceptedRecords() (records []accepted.Record) {
	for _, e := range slices.Concat(w.Policy.Accepted.Entries, w.Policy.Accepted.Withdrawn.Entries) {
		records = append(records, e.Records...)
	}
	return records
}

// acceptedSubjects returns the subjects that an entry names, directly or by a finding's fingerprint.
func (w *Waiver) acceptedSubjects(found []evctl.Finding) map[string]bool {
	subjects, fingerprints := map[string]bool{}, map[string]bool{}
	for _, record := range w.acceptedRecords() {
		subjects[record.Subject] = true
		fingerprints[record.Fingerprint] = true
		fingerprints[record.Identity] = record.Identity != ""
	}
	isRecorded := func(id string) bool { return fingerprints[id] }
	for _, f := range found {
		if slices.ContainsFunc(match.Names(f), isRecorded) {
			subjects[f.Subject] = true
		}
	}
	return subjects
}

// Breaks returns the findings about the subjects that an entry could cover. They point into found.
func (w *Waiver) Breaks(ctx context.Context, found []evctl.Finding, subjects map[string]bool) ([]accepted.Break, error) {
	if !slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Digest != "" }) {
		return nil, nil
	}
	var breaks []accepted.Break
	var touched []evctl.Finding
	isTouched := func(f evctl.Finding) bool {
		_, has := slices.BinarySearch(w.Registries.Touched, f.Subject)
		return has
	}
	for i, f := range found {
		if f.Digest != "" && subjects[f.Subject] {
			breaks = append(breaks, accepted.Break{Finding: &found[i], Subjects: w.names.Of(ctx, f)})
			if isTouched(f) {
				touched = append(touched, f)
			}
		}
	}
	var old []evctl.Finding
	mayBeInherited := func(f evctl.Finding) bool { return !w.out.Introduced[f.ID()] }
	if slices.ContainsFunc(touched, mayBeInherited) && w.Change.HasBase() {
		old, _ = w.out.BaseFindings(ctx, touched) // without them, every break counts as new
	}
	declared, err := w.baseConsumers(ctx)
	if err != nil {
		return nil, err
	}
	own, err := w.out.Consumers(ctx)
	if err != nil {
		return nil, err
	}
	index, namesakes := match.NewIndex(old).Beside(found), w.Namesakes()
	for i, b := range breaks {
		was, has := index.Take(*b.Finding)
		if has && w.Policy.ByTag() && w.Policy.Accepted.Records(was) && !w.Policy.Accepted.Records(*b.Finding) {
			w.out.Introduced[b.ID()] = true // no release has the recorded form, so the entry would stop covering the break
		}
		breaks[i].Inherited = !isTouched(*b.Finding) || has && !w.out.Introduced[b.ID()]
		f := *b.Finding
		for _, c := range declared.Of(f.Subject) {
			// The base pass leaves merged breaks out, so a declaration that the change edits counts as hit.
			if breaks[i].Inherited && !slices.ContainsFunc(own.Of(f.Subject), func(now consumers.Consumer) bool { return readsAlike(c, now) }) {
				f.Consumers = append(slices.Clip(f.Consumers), c.Service)
			}
		}
		breaks[i].Objection = objection(f, slices.Concat(namesakes(f.Subject), formernames.InChange(w.out.Findings, f.Subject)), declared, breaks[i].Inherited || w.Change.Landed)
	}
	return breaks, ctx.Err()
}

func readsAlike(a, b consumers.Consumer) bool {
	return a.Service == b.Service && a.Replays == b.Replays && slices.Equal(a.Versions, b.Versions) && slices.Equal(a.Reads, b.Reads)
}

// baseConsumers returns the consumers that the base branch declares.
func (w *Waiver) baseConsumers(ctx context.Context) (*consumers.Declared, error) {
	if !w.Change.HasBase() {
		return &consumers.Declared{}, nil
	}
	if !w.Policy.IsEditedBy(w.Change) {
		return w.out.Consumers(ctx)
	}
	places := w.Policy.BaseConsumers(w.Change)
	places.Offline = w.Offline
	return decide.ReadConsumers(ctx, places)
}

// objection says why declared consumers have a say in a break, or returns "". Once a break is
// merged, a consumer that has moved on to later versions has none.
func objection(f evctl.Finding, namesakes []string, declared *consumers.Declared, merged bool) string {
	if len(declared.Unread) > 0 && !merged {
		return declared.Unread[0].Position.File + " cannot be read on the base branch, and may declare a consumer"
	}
	var names []string
	for _, c := range declared.Consumers {
		readsNamesake := finding.Family(f) == "compat" && slices.Contains(namesakes, c.Subject)
		readsSubject := c.Subject == f.Subject || readsNamesake
		if readsSubject && hits(f, c, merged) {
			names = append(names, c.Service)
		}
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("the break hits the declared %s %s", text.Plural(len(names), "consumer", "consumers"), strings.Join(names, ", "))
}

// hits reports whether a break harms a consumer of its subject.
func hits(f evctl.Finding, c consumers.Consumer, merged bool) bool {
	switch f.Rule {
	case registryrules.SubjectRemoved.ID, registryrules.TopicChanged.ID, registryrules.ContentTypeChanged.ID:
		return true
	}
	broken := match.ScopeOf(f).Breaks
	isBroken := func(version int) bool {
		precedesBroken := finding.Family(f) == "compat" && len(broken) > 0 && version < slices.Max(broken)
		return precedesBroken || slices.Contains(broken, version)
	}
	isNamed := slices.Contains(f.Consumers, c.Service)
	readsAll := len(c.Versions) == 0 && !merged
	if c.Replays || readsAll || slices.ContainsFunc(c.Versions, isBroken) {
		editsVersion := finding.Family(f) == "registry" && f.Old != nil
		return editsVersion || isNamed
	}
	return isNamed && !merged
}
