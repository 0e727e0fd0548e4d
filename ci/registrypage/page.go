// Package registrypage gives the web pages of a registry server the code of evctl diff and
// evctl validate. Set the result of [New] as the Page of the server's options.
package registrypage

import (
	"cmp"
	"context"
	"io"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/changelog"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/server/inspect"
	"github.com/evctl/evctl/registry/server"
)

// New returns the page of a server that uses the decider.
func New(decider evctl.Decider) *server.Page {
	return inspect.NewPage(inspect.Tools{
		Compare: func(ctx context.Context, old, new *evctl.Schema, sem evctl.Semantics) (inspect.Comparison, error) {
			return compare(ctx, decider, old, new, sem)
		},
		Validate: validate,
	})
}

func compare(ctx context.Context, decider evctl.Decider, old, new *evctl.Schema, sem evctl.Semantics) (inspect.Comparison, error) {
	log, findings, err := changelog.Compare(ctx, decider, old, new, sem)
	if err != nil {
		return inspect.Comparison{}, err
	}
	out := inspect.Comparison{Backward: log.Backward, Forward: log.Forward}
	assigned := make([]bool, len(findings))
	for _, c := range log.Changes {
		change := inspect.Change{Summary: c.Summary, Path: c.Path, Breaks: c.Breaks, Verdict: evctl.Compatible}
		if len(c.Breaks) > 0 {
			change.Verdict = evctl.Incompatible
		} else if c.Undecided || c.Ignored || len(log.Elsewhere) > 0 { // an unexplained error may stem from any change
			change.Verdict = evctl.Undecided
		}
		for _, cause := range c.Causes {
			if i := slices.IndexFunc(findings, func(f evctl.Finding) bool { return sameBreak(cause, f) }); i >= 0 {
				change.Findings, assigned[i] = append(change.Findings, findings[i]), true
			}
		}
		out.Changes = append(out.Changes, change)
	}
	slices.SortStableFunc(out.Changes, func(a, b inspect.Change) int { return cmp.Compare(len(b.Breaks), len(a.Breaks)) })
	listed := map[[3]string]bool{} // a finding without a direction comes once for each question
	for i, f := range findings {
		if key := [3]string{f.ID(), f.Message, string(f.Direction)}; !assigned[i] && !listed[key] {
			out.Other, listed[key] = append(out.Other, f), true
		}
	}
	return out, nil
}

// sameBreak reports whether a finding about the whole schemas is the one that a single change
// causes. The cause's own witness is not shown, since the whole schemas may not allow it.
func sameBreak(cause, f evctl.Finding) bool {
	if cause.Direction != f.Direction || cause.Rule != f.Rule || cause.Key != f.Key {
		return false
	}
	return cause.ID() == f.ID() || cause.Witness != nil && f.Witness != nil && f.Witness.At != "" && cause.Witness.At == f.Witness.At
}

// source adds the look-up of wire headers that [envelope.NewChecker] asks for.
type source struct {
	evctl.Source
	byID func(context.Context, uint32) ([]*evctl.Schema, error)
}

func (s source) Called(ctx context.Context, name wire.Name) ([]*evctl.Schema, error) {
	if name.Format != wire.Confluent {
		return nil, nil
	}
	return s.byID(ctx, name.ID)
}

func validate(ctx context.Context, event inspect.Event) (out inspect.Validation, err error) {
	read := false
	stream := envelope.Stream{
		Name: "event", Workers: 1, Unordered: true,
		Framed: event.Framed, Plain: true, Subject: event.Schema,
		Seen: func(j envelope.Judged) { out.Schema = j.Ref },
		Records: func() (envelope.Record, error) {
			if read {
				return envelope.Record{}, io.EOF
			}
			read = true
			return envelope.Record{Text: event.Data, Line: 1}, nil
		},
	}
	checker := envelope.NewChecker(source{event.Source, event.ByID}, envelope.Options{Semantics: event.Semantics, Window: 1, Aggregates: 1})
	sum, err := checker.Read(ctx, stream, func(f evctl.Finding) { out.Findings = append(out.Findings, f) })
	out.Valid = sum.Valid == 1
	out.Unchecked = !out.Valid && !slices.ContainsFunc(out.Findings, func(f evctl.Finding) bool {
		return f.Severity == evctl.Error && f.Rule != rules.PayloadUnchecked.ID
	})
	return out, err
}
