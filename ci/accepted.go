package ci

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/consumers"
	exceptionrules "github.com/evctl/evctl/contracts/exceptions/rules"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
	"github.com/evctl/evctl/internal/text"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// acceptedBreaks are the entries of a run, and what became of them.
type acceptedBreaks struct {
	accepted.Set
	accepted.Outcome
	isNew map[*accepted.Entry]bool // the base branch lacks the entry in this form
	gone  accepted.Set             // the entries that the change deletes or edits
	// subjects are those of the new and the deleted entries. The run judges them, changed or not.
	subjects []string
}

// readAccepted reads the entries, unless the run has no use for them.
func (r *run) readAccepted() error {
	folder := accepted.Folder(r.config)
	if r.codeOnly || !r.options.All && !r.touchesSchemas() && !r.changesConfig() {
		return nil
	}
	set, err := accepted.Read(r.scope.unignored, folder)
	if err != nil {
		return err
	}
	r.accepted = acceptedBreaks{Set: *set, isNew: map[*accepted.Entry]bool{}}
	if r.base != nil {
		folder = accepted.Folder(r.base)
	}
	before, err := accepted.Read(r.scope.published, folder)
	if err != nil {
		before = &accepted.Set{} // then every entry counts as new
	}
	r.accepted.gone.Entries = before.Without(set)
	added := set.Without(before)
	for _, e := range added {
		r.accepted.isNew[e] = true
	}
	for _, e := range slices.Concat(added, r.accepted.gone.Entries) {
		r.accepted.subjects = append(r.accepted.subjects, e.Subjects()...)
	}
	return nil
}

// applyAccepted marks the accepted breaks, and adds what is wrong with the entries.
func (r *run) applyAccepted(ctx context.Context, s *sides, found []evctl.Finding) ([]evctl.Finding, error) {
	if len(r.accepted.Entries)+len(r.accepted.Faults)+len(r.accepted.gone.Entries) == 0 {
		return found, nil
	}
	breaks, err := r.breaks(ctx, s, found)
	if err != nil {
		return nil, err
	}
	policy := r.basePolicy()
	var unknown error
	r.accepted.Outcome = r.accepted.Apply(breaks, accepted.Run{
		Now: r.options.Now, Approvers: policy.Org.Approvers, SameChange: policy.Exceptions.SameChange == "allow",
		New: r.accepted.isNew, Landed: r.scope.landed,
		Spent: func(e *accepted.Entry, f evctl.Finding) bool {
			spent, err := r.spent(ctx, s, e, f)
			unknown = cmp.Or(unknown, err)
			return spent
		},
		Complete: func(record accepted.Record) bool {
			comparesAll := s.all && r.mode(s, record.Subject).All // else the next version ends the finding
			return r.selected.rule(record.Rule) && !r.unasked && (comparesAll || slices.Contains(r.accepted.subjects, record.Subject))
		},
	})
	if unknown != nil {
		return nil, fmt.Errorf("find out whether an approval is spent: %w", unknown)
	}
	for _, b := range breaks {
		if b.Accepted == nil && r.accepted.gone.Records(*b.Finding) {
			r.coverage.pinned[b.ID()] = true // the change takes the acceptance back, so it answers for the break
		}
	}
	for i, f := range r.accepted.Findings {
		if f.Rule == exceptionrules.Unused.ID && !r.scope.changed[f.Position.File] {
			r.excuse(&r.accepted.Findings[i], r.options.Now)
		}
	}
	waiting := slices.Collect(maps.Values(r.accepted.Waiting))
	for _, e := range r.accepted.Entries {
		if e.State() == "pending" && slices.Contains(waiting, e) {
			r.notes = append(r.notes, fmt.Sprintf("%s waits for an approver: %s", e.ID, e.DecideCommand()))
		}
	}
	if !r.selected.family("exception") {
		return found, nil
	}
	r.ledger.saw("exception", "accepted-breaks", len(r.accepted.Entries))
	return append(found, r.severities(r.wanted(r.accepted.Outcome.Findings))...), nil
}

// breaks returns the findings that an entry could cover.
func (r *run) breaks(ctx context.Context, s *sides, found []evctl.Finding) ([]accepted.Break, error) {
	var breaks []accepted.Break
	var touched []evctl.Finding
	isTouched := func(f evctl.Finding) bool {
		_, has := slices.BinarySearch(s.subjects, f.Subject)
		return has
	}
	for i, f := range found {
		if f.Digest != "" {
			breaks = append(breaks, accepted.Break{Finding: &found[i]})
			if isTouched(f) {
				touched = append(touched, f)
			}
		}
	}
	if len(breaks) == 0 {
		return nil, nil
	}
	var old []evctl.Finding
	if len(touched) > 0 && r.scope.tip != "" {
		old, _ = r.baseFindings(ctx, s, r.scope.published, touched) // without them, every break counts as new
	}
	declared, err := r.baseConsumers(ctx, s)
	if err != nil {
		return nil, err
	}
	own, err := r.readers(ctx, s)
	if err != nil {
		return nil, err
	}
	index, namesakes := newFindingIndex(old).beside(found), r.namesakes(s)
	for i, b := range breaks {
		was, has := index.take(*b.Finding)
		if has && r.byTag() && r.accepted.Records(was) && !r.accepted.Records(*b.Finding) {
			r.coverage.pinned[b.ID()] = true // no release has the recorded form, so the entry would stop covering the break
		}
		breaks[i].Inherited = !isTouched(*b.Finding) || has && !r.coverage.pinned[b.ID()]
		f := *b.Finding
		for _, c := range declared.Of(f.Subject) {
			// The base pass leaves merged breaks out, so a declaration that the change edits counts as hit.
			if breaks[i].Inherited && !slices.ContainsFunc(own.Of(f.Subject), func(now consumers.Consumer) bool { return readsAlike(c, now) }) {
				f.Consumers = append(slices.Clip(f.Consumers), c.Service)
			}
		}
		breaks[i].Objection = objection(f, namesakes(f.Subject), declared, breaks[i].Inherited || r.scope.landed)
	}
	return breaks, ctx.Err()
}

func readsAlike(a, b consumers.Consumer) bool {
	return a.Service == b.Service && a.Replays == b.Replays && slices.Equal(a.Versions, b.Versions) && slices.Equal(a.Reads, b.Reads)
}

// baseConsumers returns the consumers that the base branch declares.
func (r *run) baseConsumers(ctx context.Context, s *sides) (*consumers.Declared, error) {
	if r.scope.tip == "" {
		return &consumers.Declared{}, nil
	}
	if !r.changesConfig() && !r.changesSubjectPolicy() {
		return r.readers(ctx, s)
	}
	base := *r
	if base.underBase = true; base.base == nil {
		base.base = r.defaultConfig()
	}
	cfg, files := base.policyFiles(s)
	return decide.ReadConsumers(ctx, consumers.Sources{Config: cfg, Files: files, Offline: r.options.Staged || r.options.Offline})
}

// addOtherHits adds the consumers that a break hits through a version or a direction which
// the subject's mode does not compare.
func (r *run) addOtherHits(ctx context.Context, q decide.Question, found []evctl.Finding) error {
	if len(q.Consumers) == 0 || q.Mode == evctl.FullAll || !slices.ContainsFunc(found, func(f evctl.Finding) bool { return f.Digest != "" }) {
		return nil
	}
	q.Mode, q.ListStrict = evctl.FullAll, false
	full, err := q.Ask(ctx, r.decider)
	hits := map[string][]string{}
	for _, f := range full.Findings {
		hits[f.ID()] = append(hits[f.ID()], f.Consumers...)
	}
	for i, f := range found {
		if len(hits[f.ID()]) > 0 {
			found[i].Consumers = slices.Sorted(slices.Values(union(f.Consumers, hits[f.ID()])))
		}
	}
	return err
}

// objection says why declared consumers have a say in a break, or returns "". Once a break is
// merged, a consumer that has moved on to later versions has none.
func objection(f evctl.Finding, namesakes []string, declared *consumers.Declared, merged bool) string {
	if len(declared.Unread) > 0 && !merged {
		return declared.Unread[0].Position.File + " cannot be read on the base branch, and may declare a consumer"
	}
	broken := exceptionfile.ScopeOf(f).Breaks
	var names []string
	for _, c := range declared.Consumers {
		if c.Subject != f.Subject && (familyOf(f) != "compat" || !slices.Contains(namesakes, c.Subject)) {
			continue
		}
		readsBroken := c.Replays || slices.ContainsFunc(c.Versions, func(v int) bool {
			return slices.Contains(broken, v) || familyOf(f) == "compat" && len(broken) > 0 && v < slices.Max(broken)
		})
		switch {
		case f.Rule == registryrules.SubjectRemoved.ID, f.Rule == registryrules.TopicChanged.ID, f.Rule == registryrules.ContentTypeChanged.ID,
			familyOf(f) == "registry" && f.Old != nil && readsBroken,
			slices.Contains(f.Consumers, c.Service) && (!merged || readsBroken):
			names = append(names, c.Service)
		}
	}
	if names = slices.Compact(slices.Sorted(slices.Values(names))); len(names) == 0 {
		return ""
	}
	return fmt.Sprintf("the break hits the declared %s %s", text.Plural(len(names), "consumer", "consumers"), strings.Join(names, ", "))
}
