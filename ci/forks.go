package ci

import (
	"context"
	"errors"
	"fmt"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/envelope"
)

// Forks compares two dumps of one stream and reports the versions of aggregates
// that differ. Each may be of any format that Validate reads.
func Forks(ctx context.Context, cfg *config.Config, first, second Events, messages MessageType) (out report.Report, err error) {
	if err := cfg.ResolveRules(Rules()); err != nil {
		return report.Report{}, &UsageError{Err: err}
	}
	opener, err := newOpener(ctx, messages, cfg.Envelope.MaxBytes)
	if err != nil {
		return report.Report{}, err
	}
	var dumps [2]envelope.Dump
	for i, input := range []Events{first, second} {
		s := envelope.Stream{Name: input.Name}
		opened, failed := opener.open(&s, input, "read")
		if failed != nil {
			return report.Report{}, failed
		}
		defer func() { err = errors.Join(err, opened.close()) }()
		dumps[i] = envelope.Dump{Name: s.Name, Read: s.Reader, Records: s.Records, JSON: s.JSON}
	}
	checker := envelope.NewChecker(nil, envelope.Options{MaxBytes: cfg.Envelope.MaxBytes, Rules: cfg.Rules})
	var found collection
	sum, err := checker.Forks(ctx, dumps[0], dumps[1], found.add)
	if err != nil {
		return report.Report{}, fmt.Errorf("compare %s with %s: %w", second.Name, first.Name, err)
	}
	family := report.Family{Name: "envelope", State: report.LookedAt, Counts: map[string]int{"events": sum.Events, "aggregate-versions": sum.Both, "forks": sum.Forks}}
	out = report.New("", report.Against{Kind: "none", Policy: string(cfg.Semantics.Policy)}, []report.Family{family}, found.findings)
	out.Notes = forkRemarks(sum, found.left)
	return out, nil
}

// forkRemarks say what was not compared.
func forkRemarks(s envelope.ForkSummary, left int) []string {
	var notes []string
	for _, part := range []struct {
		n    int
		what string
	}{
		{s.Unordered, "events lack what they are compared by: run evctl validate on each dump"},
		{s.Untracked, "events are beyond the limit of what is remembered, and were not compared"},
		{left + s.Unreported, "forks were left out of this report"},
	} {
		if part.n > 0 {
			notes = append(notes, fmt.Sprintf("%d %s", part.n, part.what))
		}
	}
	return notes
}
