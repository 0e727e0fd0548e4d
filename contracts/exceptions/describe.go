package exceptions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/match"
)

// A Description tells people what an exception waives. Only the rules and the match decide.
type Description struct {
	Service    string   `json:"service,omitempty"`
	Operations []string `json:"operations,omitempty"`
	Subject    string   `json:"subject,omitempty"` // an event type, a function, or another part of the service
	File       string   `json:"file,omitempty"`
	Finding    string   `json:"finding,omitempty"` // in words
	// Consumers are the services that the findings break.
	Consumers []string `json:"consumers,omitempty"`
}

// namedOperations is how many operations the line of a description names.
const namedOperations = 3

// String returns a line such as "shop sendRefund (openapi.yaml): the header is optional".
func (d Description) String() string {
	operations := strings.Join(d.Operations[:min(len(d.Operations), namedOperations)], ", ")
	if more := len(d.Operations) - namedOperations; more > 0 {
		operations += fmt.Sprintf(" and %d more", more)
	}
	parts := []string{d.Service, operations, d.Subject}
	if d.File != "" && d.File != d.Subject {
		parts = append(parts, "("+d.File+")")
	}
	place := strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " ")
	if place == "" || d.Finding == "" {
		return place + d.findingWithConsumers()
	}
	return place + ": " + d.findingWithConsumers()
}

// wordedFindings is how many different findings a description words.
const wordedFindings = 3

// Describe returns the place of the first finding, with the words, the operations and the consumers of all findings.
func Describe(findings []evctl.Finding) Description {
	if len(findings) == 0 {
		return Description{}
	}
	first := findings[0]
	d := Description{Subject: first.Subject, File: first.Position.File}
	var words []string
	for _, f := range findings {
		d.Operations = append(d.Operations, operationsOf(f)...)
		d = d.hitting(f.Consumers)
		if !slices.Contains(words, wording(f)) {
			words = append(words, wording(f))
		}
	}
	slices.Sort(d.Operations)
	d.Operations = slices.Compact(d.Operations)
	if more := len(words) - wordedFindings; more > 0 {
		words = append(words[:wordedFindings], fmt.Sprintf("and %d more", more))
	}
	d.Finding = strings.Join(words, "; ")
	if family := (evctl.Rule{ID: first.Rule}).Family(); family == "rfc" || family == "contract" {
		d.Service, d.Subject = first.Subject, ""
		if family == "rfc" && len(d.Operations) == 0 {
			d.Subject = first.Path
		}
	}
	return d
}

// wording leaves out the due date, which an exception replaces.
func wording(f evctl.Finding) string {
	return cmp.Or(f.Cause, strings.Replace(f.Message, "; becomes an error after "+f.Due, "", 1))
}

func operationsOf(f evctl.Finding) []string {
	if f.Cause != "" {
		return []string{f.Path}
	}
	return f.SharedBy
}

// within returns the description with the names that a match has, so that the two cannot disagree.
func (d Description) within(m Match) Description {
	d.Service = cmp.Or(m.Service, d.Service)
	d.Subject = cmp.Or(m.Subject, d.Subject)
	if len(m.Operations) > 0 {
		d.Operations = m.Operations
	}
	return d
}

// hitting returns the description with further consumers.
func (d Description) hitting(consumers []string) Description {
	all := slices.Concat(d.Consumers, consumers)
	slices.Sort(all)
	d.Consumers = slices.Compact(all)
	return d
}

// Described returns a copy of the file in which each exception is described by the findings
// that it matches. An exception without such a finding keeps its stored description.
// The stored consumers always stay, because a check may lack the list that named them.
func (f *File) Described(findings []evctl.Finding) *File {
	byTarget := map[match.Target][]int{}
	for i := range findings {
		service := "" // of code: the check has found it out if an exception names it
		if state := findings[i].Exception; state != nil && f.Find(state.ID) != nil {
			service = f.Find(state.ID).Match.Service
		}
		for _, t := range match.Targets(findings[i], service) {
			byTarget[t] = append(byTarget[t], i)
		}
	}
	described := *f
	described.Exceptions = slices.Clone(f.Exceptions)
	for i, e := range f.Exceptions {
		var named []int
		for _, t := range e.targets() {
			named = append(named, byTarget[t]...)
		}
		slices.Sort(named)
		var covered []evctl.Finding
		for _, j := range slices.Compact(named) {
			if e.Match.scope().Excess(findings[j]) == "" {
				covered = append(covered, findings[j])
			}
		}
		// The first rule is that of the finding for which the exception was filed.
		slices.SortStableFunc(covered, func(a, b evctl.Finding) int { return slices.Index(e.Rules, a.Rule) - slices.Index(e.Rules, b.Rule) })
		if len(covered) > 0 {
			described.Exceptions[i].Waives = Describe(covered).within(e.Match).hitting(e.Waives.Consumers)
		}
	}
	return &described
}
