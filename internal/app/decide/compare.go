package decide

import (
	"cmp"
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
)

// A Request is what evctl compat asks.
type Request struct {
	Config      *config.Config // nil outside a repository
	WorkDir     string
	Old, New    string // see [Pair]; Old may also be a subject, see [Proposal]
	Overrides   Overrides
	WholeEvents bool // show witnesses in their envelope
	Tool        string
}

// Overrides replace configured settings. Zero values replace nothing.
type Overrides struct {
	Mode    *evctl.Mode
	Policy  evctl.Policy
	Formats string // annotate or assert
	Draft   string
	Level   evctl.Level
	Message string
}

// Apply replaces the settings of a change.
func (o Overrides) Apply(change *evctl.Change) {
	if o.Mode != nil {
		change.Mode = *o.Mode
	}
	s := &change.Semantics
	s.Policy, s.Draft, s.Level = cmp.Or(o.Policy, s.Policy), cmp.Or(o.Draft, s.Draft), cmp.Or(o.Level, s.Level)
	if o.Formats != "" {
		s.AssertFormats = o.Formats == "assert"
	}
	if o.Message == "" {
		return
	}
	withMessage := func(s *evctl.Schema) *evctl.Schema {
		s = new(*s)
		s.Message = o.Message
		return s
	}
	change.New = withMessage(change.New)
	for i, old := range change.Old {
		change.Old[i] = withMessage(old)
	}
}

// Compare answers a request, and also returns the schemas that it compared.
func Compare(ctx context.Context, decider evctl.Decider, r Request) (report.Report, evctl.Change, error) {
	if both, err := openDocuments(ctx, r); err != nil {
		return report.Report{}, evctl.Change{}, err
	} else if both != nil {
		return both.compare(ctx, decider, r)
	}
	q, err := r.question(ctx)
	if err != nil {
		return report.Report{}, q.Change, err
	}
	answer, err := q.Ask(ctx, decider)
	if err != nil {
		return report.Report{}, q.Change, err
	}
	against := report.Against{Kind: "file", Name: r.Old, Mode: q.Mode.String(), Policy: string(q.Semantics.Policy)}
	out := report.New(r.Tool, against, families(answer.Judgement, len(q.Old)+1), answer.Findings)
	out.Summary.Verdict = answer.Verdict
	if len(answer.Skipped) > 0 {
		out.Notes = append(out.Notes, SkippedNote(q.New.Subject, answer.Skipped))
	}
	if answer.Verdict != evctl.Compatible && !HasError(answer.Findings) {
		out.Notes = append(out.Notes, "no finding is an error, because the configuration lowers its rule")
	}
	if r.WholeEvents && !q.Enclose(out.Findings) {
		out.Notes = append(out.Notes, "some events are shown without an envelope: the payload must be an object or bytes, and the subject a name like order.paid")
	}
	return out, q.Change, nil
}

func (r Request) question(ctx context.Context) (Question, error) {
	if err := resolveRules(r.Config); err != nil {
		return Question{}, err
	}
	build := Pair
	if NamesSubject(r.WorkDir, r.Old) {
		build = Proposal
	}
	q, err := build(ctx, r.Config, r.WorkDir, r.Old, r.New)
	if err != nil {
		return q, err
	}
	r.Overrides.Apply(&q.Change)
	if subject := Subject(q.Change); subject != "" && r.Config != nil {
		declared, err := WorkTreeConsumers(ctx, r.Config, false)
		if err != nil {
			return q, err
		}
		q.Consumers = declared.Readers(subject)
	}
	return q, nil
}

// families reports what a question about this many schemas checked.
func families(j evctl.Judgement, schemas int) []report.Family {
	counts := map[string]int{"schemas": schemas}
	compat := report.Family{Name: "compat", State: report.LookedAt, Counts: counts}
	switch {
	case j.Verdict == evctl.Invalid:
		compat = report.Family{Name: "compat", State: report.NotLookedAt, Note: "a schema is invalid"}
	case j.Cached:
		compat.State = report.Cached
	}
	return []report.Family{{Name: "parse", State: report.LookedAt, Counts: counts}, compat}
}
