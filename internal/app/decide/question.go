// Package decide answers a compatibility question: may a schema follow the
// published versions of its subject?
//
// [Question.Ask] is the only place where a subject's mode and policy, closed
// readers, rule severities and declared consumers meet the compatibility engines,
// so every command gives the same answer. Exceptions and the baseline belong to
// the gate.
package decide

import (
	"cmp"
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/compat/impact"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/compat/rules/parse"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/eventtype"
	"github.com/evctl/evctl/registry/dir"
)

// A Question is a change with the settings that apply to its subject.
type Question struct {
	evctl.Change
	ClosedReaders bool                      // readers reject unknown fields
	Severities    map[string]evctl.Severity // by rule id
	Consumers     []impact.Consumer         // nil if no contract declares any
	// History says that Old holds published versions, which the caller cannot change:
	// those that never loaded are skipped.
	History bool
	// Merged says that New is published already. A consumer that lists no fields has then
	// done without the optional ones that New removed.
	Merged bool
	// ListStrict asks for Answer.Strict, which doubles the work.
	ListStrict bool
	// Remote holds the versions that only a remote registry has; see JoinRemote.
	Remote         []*evctl.Schema
	remoteIsLatest bool // the registry's latest version is among them

	types eventtype.Settings
}

// NewQuestion returns a question without schemas, with the subject's settings over
// those of the configuration. The rule names in cfg must be resolved.
func NewQuestion(cfg *config.Config, subject string, settings dir.Settings) Question {
	q := Question{ClosedReaders: settings.Closed, Severities: cfg.Rules}
	q.types = sources.TypeSettings(cfg)
	q.Mode, q.Semantics = cfg.Mode(subject), cfg.Semantics.Evctl()
	if settings.Mode != nil {
		q.Mode = *settings.Mode
	}
	q.Semantics.Policy = cmp.Or(settings.Policy, q.Semantics.Policy)
	return q
}

// An Answer is a verdict with its findings at their configured severities.
type Answer struct {
	evctl.Judgement
	// Strict lists what would break only a reader that rejects unknown fields.
	Strict []evctl.Finding
	// Unchecked says why the schema, or a part of it, was not compared; "" if it was.
	Unchecked string
	Skipped   []int // published versions that never loaded

	question Question
	about    *evctl.Schema   // see about
	remote   *Answer         // about Question.Remote
	full     *Answer         // under FULL_ALL; see addFull
	reasons  []evctl.Finding // before consumers and severities
}

// Ask answers the question. An error means that no verdict was reached.
func (q Question) Ask(ctx context.Context, decider evctl.Decider) (Answer, error) {
	asked := q
	q.Published, q.Semantics = q.History, q.ReaderSemantics()
	if q.History {
		published, err := withoutCorrectedNames(ctx, decider, q.Change)
		if err != nil {
			return Answer{}, err
		}
		q.Old = published
	}
	checked, err := compat.Check(ctx, decider, q.Change)
	if err != nil {
		return Answer{}, err
	}
	if err := q.addDeparted(ctx, decider, &checked.Judgement); err != nil {
		return Answer{}, err
	}
	q.Change = checked.Change
	a := Answer{Judgement: checked.Judgement, Unchecked: checked.Unchecked, Skipped: checked.Skipped, question: q, reasons: checked.Findings}
	a.about = about(ctx, decider, q.Change, a.Verdict)
	if q.ListStrict && q.New.Format == evctl.Protobuf {
		a.Strict = toleratedValues(a.reasons)
	}
	if q.needsStrict(a) {
		if err := a.addStrict(ctx, decider); err != nil {
			return Answer{}, err
		}
	}
	locate(a.Strict, q.Old, q.New)
	if err := a.addRemote(ctx, decider); err != nil {
		return Answer{}, err
	}
	a.Findings = a.For(ctx, q.Consumers)
	if err := a.addFull(ctx, decider, asked); err != nil {
		return Answer{}, err
	}
	return a, nil
}

// ReaderSemantics returns the semantics under which the schemas are compared first. For
// Protobuf, the strict policy finds all that the lenient one does, so closed readers need no other.
func (q Question) ReaderSemantics() evctl.Semantics {
	sem := q.Semantics
	if q.ClosedReaders && q.New.Format == evctl.Protobuf {
		sem.Policy = evctl.Strict
	}
	return sem
}

// toleratedValues returns the findings about Protobuf that are errors only under the strict policy.
func toleratedValues(findings []evctl.Finding) []evctl.Finding {
	return slices.DeleteFunc(slices.Clone(findings), func(f evctl.Finding) bool {
		return f.Rule != compatrules.EnumValueAdded.ID || f.Severity != evctl.Warning
	})
}

// Compared returns Question.Old, with the skipped versions marked as retired.
func (a Answer) Compared() []*evctl.Schema { return a.question.Old }

// Loads reports whether the new schema is valid, and all its references resolve.
func (a Answer) Loads() bool {
	return a.Verdict != evctl.Invalid && !slices.ContainsFunc(a.reasons, func(f evctl.Finding) bool { return f.Rule == parse.UnresolvedRef.ID })
}

// needsStrict reports whether the strict policy can add to the answer. Closed
// readers need it even beside other findings, since those may be waived.
func (q Question) needsStrict(a Answer) bool {
	lenientJSON := q.New.Format == evctl.JSON && q.Semantics.Policy != evctl.Strict
	return lenientJSON && (q.ClosedReaders && a.Verdict != evctl.Invalid || q.ListStrict && a.Verdict == evctl.Compatible)
}

// addStrict asks again under the strict policy and keeps the errors that are new.
func (a *Answer) addStrict(ctx context.Context, decider evctl.Decider) error {
	change := a.question.Change
	change.Semantics.Policy = evctl.Strict
	strict, err := decider.Decide(ctx, change)
	if err != nil {
		return err
	}
	a.Cached = a.Cached && strict.Cached
	known := map[string]bool{}
	for _, f := range a.reasons {
		known[f.ID()] = true
	}
	added := slices.DeleteFunc(strict.Findings, func(f evctl.Finding) bool {
		return f.Severity < evctl.Error || f.Direction == "" || known[f.ID()]
	})
	if !a.question.ClosedReaders {
		a.Strict = added
	} else if len(added) > 0 {
		a.reasons = append(a.reasons, added...)
		if a.Verdict != evctl.Incompatible {
			a.Verdict = strict.Verdict
		}
	}
	return nil
}

// For returns the findings as they are if only these consumers are declared.
func (a Answer) For(ctx context.Context, consumers []impact.Consumer) []evctl.Finding {
	findings := slices.Clone(a.reasons)
	if consumers != nil && a.Verdict != evctl.Invalid {
		findings = impact.Judge(ctx, a.question.Change, findings, a.question.readers(consumers))
	}
	locate(findings, a.question.Old, a.about)
	for i, f := range findings {
		if severity, ok := a.question.Severities[f.Rule]; ok {
			findings[i].Severity = severity
		}
	}
	if a.remote != nil {
		findings = mergeRemote(findings, a.remote.For(ctx, consumers))
	}
	if a.full != nil {
		addHits(findings, a.full.For(ctx, consumers))
	}
	return slices.DeleteFunc(findings, func(f evctl.Finding) bool { return f.Severity == evctl.Off })
}

// HasError reports whether one of the findings is an error.
func HasError(findings []evctl.Finding) bool {
	return slices.ContainsFunc(findings, func(f evctl.Finding) bool { return f.Severity == evctl.Error })
}
