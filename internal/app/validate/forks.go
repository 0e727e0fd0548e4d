package validate

import (
	"context"
	"errors"
	"fmt"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/envelope"
)

// Forks compares two dumps of one stream and reports the aggregate versions that
// differ. The dumps may be in any input format.
func Forks(ctx context.Context, cfg *config.Config, first, second Input, messages MessageType) (out report.Report, err error) {
	if err := resolveRules(cfg); err != nil {
		return report.Report{}, err
	}
	opener, err := newOpener(ctx, messages, cfg.Envelope.MaxBytes)
	if err != nil {
		return report.Report{}, err
	}
	var dumps [2]envelope.Dump
	for i, input := range []Input{first, second} {
		s := envelope.Stream{Name: input.Name}
		opened, failed := opener.open(&s, input, "read")
		if failed != nil {
			return report.Report{}, failed
		}
		defer func() { err = errors.Join(err, opened.close()) }()
		dumps[i] = envelope.Dump{Name: s.Name, Read: s.Reader, Records: s.Records, JSON: s.JSON}
	}
	checker := envelope.NewChecker(nil, envelope.Options{MaxBytes: cfg.Envelope.MaxBytes, Rules: cfg.Rules})
	var found collector
	sum, err := checker.Forks(ctx, dumps[0], dumps[1], found.add)
	if err != nil {
		return report.Report{}, fmt.Errorf("compare %s with %s: %w", second.Name, first.Name, err)
	}
	return forkReport(cfg, sum, &found), nil
}

func forkReport(cfg *config.Config, sum envelope.ForkSummary, found *collector) report.Report {
	family := report.Family{Name: "envelope", State: report.LookedAt, Counts: map[string]int{"events": sum.Events, "aggregate-versions": sum.Both, "forks": sum.Forks}}
	out := report.New("", report.Against{Kind: "none", Policy: string(cfg.Semantics.Policy)}, []report.Family{family}, found.findings)
	out.Notes = forkNotes(sum, found.omitted)
	return out
}

// forkNotes describe what was not compared.
func forkNotes(s envelope.ForkSummary, omitted int) []string {
	var notes []string
	for _, part := range []struct {
		n    int
		what string
	}{
		{s.Unordered, "events lack a valid id, aggregate or version and were not compared: run evctl validate on each dump"},
		{s.Untracked, "events exceed the memory limit and were not compared"},
		{omitted + s.Unreported, "findings were omitted from this report"},
	} {
		if part.n > 0 {
			notes = append(notes, fmt.Sprintf("%d %s", part.n, part.what))
		}
	}
	return notes
}
