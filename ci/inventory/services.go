package inventory

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/app/sources"
	textfmt "github.com/evctl/evctl/internal/text"
)

// services judges every contract, and reads the numbers that its metrics tell.
func (s *source) services(ctx context.Context) error {
	result, err := ci.Services(ctx, s.options())
	if err != nil {
		return fmt.Errorf("check the contracts: %w", err)
	}
	if n := len(result.Invalid); n > 0 {
		s.notes = append(s.notes, textfmt.Count(n, "error", "errors")+" in contracts or the files that they share")
	}
	s.unreadable(result)
	adopted, _ := time.Parse(time.DateOnly, s.config.Org.Adopted)
	for _, of := range result.Services {
		text, err := fs.ReadFile(s.files, of.File)
		if err != nil {
			return err
		}
		contract, err := service.Parse(of.File, text)
		if err != nil {
			return err
		}
		for i, v := range of.Verdicts {
			if s.lacksUpstream && v.Clause == "REG-001" && v.Outcome == verdict.Fail && v.Repeats == "" {
				of.Verdicts[i].Outcome, of.Verdicts[i].Message = verdict.Inconclusive, "without the upstream submodules, which the fleet does not fetch, "+v.Message
			}
		}
		card := s.card(of)
		if s.fleet != nil {
			adviseToPublish(&card, of.Verdicts)
			card.Findings = append(s.fleet.evidence[s.name].uncounted(of), card.Findings...)
		}
		out := dashboard.Service{Repository: s.name, Name: of.Name, Owner: s.serviceOwner(of.Owner, of.File), Verdicts: clauses(of.Verdicts)}
		out.Money, out.Mutating = coverage(card.Operations, adopted)
		out.Card = card
		out.Publishes, out.Consumes = topics(contract)
		s.out.Services = append(s.out.Services, out)
		s.out.Measures = append(s.out.Measures, s.measures(contract)...)
		s.adopt(contract)
	}
	return nil
}

// topics returns the sorted topics of a contract.
func topics(contract *service.Contract) (published, consumed []string) {
	for _, p := range contract.Spec.Publishes {
		published = append(published, p.Topic)
	}
	for _, c := range contract.Spec.Consumes {
		consumed = append(consumed, c.Topic)
	}
	return distinct(published), distinct(consumed)
}

// adopt gives subjects without an owner that of the service that publishes them.
func (s *source) adopt(contract *service.Contract) {
	var names []string
	for _, subject := range s.out.Subjects {
		names = append(names, subject.Name)
	}
	types := sources.TypeSettings(s.config).Index(names)
	for _, p := range contract.Spec.Publishes {
		published := types.Subjects(p.Events)
		for i := range s.out.Subjects {
			subject := &s.out.Subjects[i]
			if subject.Owner == "" && slices.Contains(published, subject.Name) {
				subject.Owner = contract.Metadata.Owner
			}
		}
	}
}

// clauses returns one verdict a clause: of all that it speaks of, the worst.
func clauses(verdicts []verdict.Verdict) []dashboard.Verdict {
	var out []dashboard.Verdict
	at := map[string]int{}
	for _, v := range verdicts {
		one := dashboard.Verdict{Clause: v.Clause, Outcome: dashboard.Outcome(v.Outcome), Why: why(v), Until: dashboard.Day(v.Until)}
		if v.Outcome == verdict.Waived && v.Waiver != nil {
			one.WaivedBy = v.Waiver.ID
		}
		i, seen := at[v.Clause]
		switch {
		case !seen:
			at[v.Clause] = len(out)
			out = append(out, one)
		case out[i].Outcome != one.Outcome && dashboard.Worst(out[i].Outcome, one.Outcome) == one.Outcome:
			out[i] = one
		case out[i].Outcome == one.Outcome:
			out[i].Until = earlier(out[i].Until, one.Until)
			out[i].WaivedBy = strings.Join(distinct(strings.Fields(out[i].WaivedBy+" "+one.WaivedBy)), " ")
		}
	}
	return out
}

// why is what a verdict rests on, and where.
func why(v verdict.Verdict) string {
	if at := v.Position.String(); at != "" {
		return describe(v) + ", " + at
	}
	return describe(v)
}

// describe is a verdict's message with its item and its exception.
func describe(v verdict.Verdict) string {
	text := v.Message
	if v.Item != "" {
		text = v.Item + ": " + text
	}
	if v.Waiver != nil && v.Waiver.Waives {
		text += " (" + v.Waiver.ID + ")"
	}
	return text
}
