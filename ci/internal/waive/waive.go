// Package waive decides which findings a change does not answer for.
//
// A record covers the break with its identity; see package identity. It also covers the break with its
// fingerprint, versions and content digest, since an entry need not have an identity. An accepted break is spent once the base branch
// has had its break since the commit that the entry records.
//
// The stages share the base branch's findings. If that branch cannot be checked, every break
// counts as new for accepted breaks, and inheritance adds a note and inherits nothing. The other
// stages fail, because they would otherwise waive too much.
//
// An inherited finding names the first commit that published the break, or else the last commit
// that changed the line. For a subject with many old breaks, it may name the commit after the
// newest broken version.
//
// A merged break is blocked only by a consumer that lists an older version, replays, or has its
// declaration edited by the change. Once an entry and its break are both merged, neither a consumer
// nor a new list of approvers undoes the entry. An approval of a removal, an edit or a version file
// ends when the subject's files move.
package waive

import (
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/formernames"
	"github.com/evctl/evctl/ci/internal/identity"
	"github.com/evctl/evctl/ci/internal/schemas"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/decide"
)

// A Waiver applies stages to the graded findings of one check.
type Waiver struct {
	*check.Input
	out    *check.Result
	tracer *identity.Tracer
	names  *formernames.Finder
	lapsed []evctl.Finding // listed in the baseline, but overdue

	registryPast map[string]bool // by fingerprint: whether a break of a newly connected registry's version is old

	WriteBaseline bool // write or shrink the baseline

	Accepted accepted.Outcome // what the accepted breaks did
	Hidden   []evctl.Finding  // inherited findings that --new has removed
}

// New returns a Waiver that changes the findings and notes of a result.
func New(result *check.Result) *Waiver {
	tools := result.Input.Tools
	compare := func(ctx context.Context, q decide.Question) (decide.Answer, error) {
		return schemas.Compare(ctx, tools, q)
	}
	w := &Waiver{Input: result.Input, out: result}
	w.tracer = &identity.Tracer{Questions: result.Questions, History: w.history, Compare: compare, Compiler: tools.Compiler}
	w.names = &formernames.Finder{Input: w.Input, Tracer: w.tracer}
	return w
}

// history returns a question whose old versions are the published states of a subject.
func (w *Waiver) history(ctx context.Context, subject string) (decide.Question, error) {
	published := w.Registries.Published
	q := decide.NewQuestion(w.Policy.Config, subject, published.Settings(subject))
	states, err := published.States(ctx, subject)
	for _, state := range states {
		q.Old = append(q.Old, state.Schema)
	}
	return q, err
}

// A Stage marks, adds or removes findings.
type Stage func(*Waiver, context.Context) error

// Recorded returns the stages that apply what files record: exceptions, accepted breaks, reasons in code and the baseline.
func Recorded() []Stage {
	return []Stage{
		(*Waiver).recognize,
		(*Waiver).traceCalls,
		(*Waiver).traceDoubts,
		(*Waiver).traceRenames,
		(*Waiver).applyExceptions,
		(*Waiver).dropReused,
		(*Waiver).refuseCopies,
		(*Waiver).applyAccepted,
		(*Waiver).applyIgnores,
		(*Waiver).findRegistryPast,
		(*Waiver).applyBaseline,
		(*Waiver).excuseExtended,
	}
}

// All returns the stages of a check: Recorded, and then inheritance.
func All() []Stage {
	return append(Recorded(),
		(*Waiver).dropPromoted,
		(*Waiver).Inherit,
		(*Waiver).PassAdditions,
		(*Waiver).excuseExpired,
		(*Waiver).inheritReminders,
	)
}

// Apply runs the stages in order.
func (w *Waiver) Apply(ctx context.Context, stages []Stage) error {
	for _, stage := range stages {
		if err := stage(w, ctx); err != nil {
			return err
		}
	}
	return nil
}
