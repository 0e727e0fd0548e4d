package changelog

import (
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat/rules"
)

// Compare returns the changelog from one version to another with the answers of
// the decider. If a schema is invalid, so are the verdicts, and the findings say
// why; the changelog lists nothing then.
func Compare(ctx context.Context, decider evctl.Decider, old, new *evctl.Schema, sem evctl.Semantics) (*report.Changelog, []evctl.Finding, error) {
	log := &report.Changelog{Version: 1, Changes: []report.Change{}, Elsewhere: []report.Identified{}}
	j := judge{decider: decider, sem: sem, seen: map[symptom]bool{}}
	var findings []evctl.Finding
	for _, question := range []struct {
		dir     evctl.Direction
		verdict *evctl.Verdict
	}{{evctl.Backward, &log.Backward}, {evctl.Forward, &log.Forward}} {
		answer, err := j.decide(ctx, old, new, question.dir)
		if err != nil {
			return nil, nil, err
		}
		if *question.verdict = answer.Verdict; answer.Verdict != evctl.Compatible {
			j.open = append(j.open, question.dir)
		}
		findings = appendNew(findings, answer.Findings)
	}
	if log.Backward == evctl.Invalid || log.Forward == evctl.Invalid {
		return log, findings, nil
	}
	changes, elsewhere, err := list(ctx, j, old, new, findings)
	if err != nil {
		return nil, nil, err
	}
	log.Changes = append(log.Changes, changes...)
	for _, f := range findings {
		switch {
		case f.Rule != rules.IgnoredChange.ID:
		case new.Format == evctl.Protobuf: // descriptors may lack the options
			for i, c := range log.Changes {
				hasRules := f.Key == "validation" && c.Path == f.Path
				log.Changes[i].Ignored = c.Ignored || hasRules && len(c.Breaks) == 0
			}
			log.Changes = append(log.Changes, report.Change{Kind: report.Changed, Path: f.Path, Summary: f.Message, Breaks: []evctl.Direction{}, Ignored: true})
		case f.Key == rules.OtherEvent:
			for i, c := range log.Changes { // components is listed as one value
				inside := strings.HasPrefix(c.Path+"/", f.Path+"/") || c.Path != "" && strings.HasPrefix(f.Path, c.Path+"/")
				log.Changes[i].Ignored = c.Ignored || inside && len(c.Breaks) == 0
			}
		}
	}
	for _, f := range elsewhere {
		log.Elsewhere = append(log.Elsewhere, report.Identify(f))
	}
	return log, findings, nil
}

// appendNew adds the findings of another direction, but for what both say alike.
func appendNew(known, more []evctl.Finding) []evctl.Finding {
	at := map[[2]string]int{}
	for i, f := range known {
		at[[2]string{f.ID(), f.Message}] = i
	}
	for _, f := range more {
		if i, twice := at[[2]string{f.ID(), f.Message}]; !twice || f.Witness != nil {
			known = append(known, f)
		} else if f.Direction != "" {
			known[i].Direction = evctl.Both
		}
	}
	return known
}

// list returns the changes, and the errors that none of them explains.
func list(ctx context.Context, j judge, old, new *evctl.Schema, findings []evctl.Finding) ([]report.Change, []evctl.Finding, error) {
	findings = slices.DeleteFunc(slices.Clone(findings), func(f evctl.Finding) bool { return f.Severity != evctl.Error })
	switch {
	case old.Format != new.Format:
		was, is := string(old.Format), string(new.Format)
		return []report.Change{{Kind: report.Changed, Summary: "format changed from " + was + " to " + is, Old: was, New: is, Breaks: j.open}}, nil, nil
	case new.Format != evctl.JSON:
		return between(ctx, old, new, findings)
	}
	changes, err := betweenJSON(ctx, j, old, new)
	return changes, slices.DeleteFunc(findings, j.explains), err
}
