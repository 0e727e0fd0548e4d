package jvm

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/project"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// A judge turns the pairs of a linked program into findings and answers.
type judge struct {
	*link.Program
	*summary
	flow   *flow.Program
	least  link.Confidence
	funcs  map[*flow.Routine]*link.Func
	faults []evctl.Finding
	judged map[evctl.Position]bool // the publishes that have their last answer
}

func newJudge(p *flow.Program, sources []*project.Source, least link.Confidence) *judge {
	j := &judge{summary: summarize(p), flow: p, least: least, funcs: map[*flow.Routine]*link.Func{}, judged: map[evctl.Position]bool{}}
	j.Package.Directives = directives(sources)
	j.Program = link.Join([]*effects.Package{&j.Package})
	if tables := relayedTables(j.Program); len(tables) > 0 {
		j.Outboxes = append(j.Outboxes, tables...)
		j.Program = link.Join([]*effects.Package{&j.Package})
	}
	for _, f := range slices.Concat(j.Program.Funcs, j.Dependencies) {
		j.funcs[j.routine(f)] = f
	}
	for _, key := range j.Program.Skipped {
		j.routines[key].TooLong = true
	}
	return j
}

func (j *judge) routine(f *link.Func) *flow.Routine { return j.routines[f.Key] }

func (j *judge) call(s *link.Site) *flow.Call { return j.calls[j.routine(s.In)][s.Index] }

// findings judges the program. It must be called once, before safe.
func (j *judge) findings() []evctl.Finding {
	open := j.Answers
	j.Answers = nil
	j.judgeListeners()
	j.judgePairs(open)
	j.judgeOutboxes()
	for _, a := range open {
		if !j.judged[a.Position] {
			a.Remedy = declareCall
			j.Answers = append(j.Answers, a)
		}
	}
	j.addUndecided()
	numberCalls(j.faults)
	for i := range j.faults {
		j.ApplyIgnores(&j.faults[i])
	}
	return append(j.faults, j.directiveFaults()...)
}

// report adds a finding about effects of a function. It is at the first of them, and
// undecided if it is not sure enough.
func (j *judge) report(f evctl.Finding, at *link.Effect, about ...*link.Effect) {
	sure := link.High
	for _, e := range about {
		sure = min(sure, e.Confidence)
	}
	f = at.Site.In.About(f, about...)
	f.Subject, f.Path, f.Key = subject(j.routine(at.Site.In)), at.Sink, j.callName(at.Site)
	f.Confidence = sure.String()
	if sure >= j.least {
		j.faults = append(j.faults, f)
		return
	}
	j.answer(link.Question(f.Rule), at.Site, false, fmt.Sprintf("%s (%s, %s confidence)", f.Message, f.Rule, sure), f.Remedy, f.Related...)
}

func (j *judge) answer(q link.Question, s *link.Site, safe bool, reason, remedy string, chain ...evctl.Related) {
	a := link.Answer{Question: q, Position: s.Pos, Safe: safe, Reason: reason, Remedy: remedy}
	j.Answers = append(j.Answers, a.Showing(chain))
}

// callName names a call by what survives a recompile and an edit elsewhere.
func (j *judge) callName(s *link.Site) string {
	c := j.call(s)
	if c.Kind == flow.Publish {
		return c.Label + " " + c.Topic
	}
	return c.Label
}

// numberCalls tells apart the findings about calls of one name in a method and its overloads.
func numberCalls(found []evctl.Finding) {
	evctl.SortFindings(found)
	earlier := map[string]int{}
	for i, f := range found {
		found[i].Key = fmt.Sprint(f.Key, " ", earlier[f.ID()])
		earlier[f.ID()]++
	}
}

func (j *judge) addUndecided() {
	reported := map[evctl.Position]bool{}
	for _, f := range j.faults {
		reported[f.Position] = true
	}
	for _, a := range j.Settled() {
		if a.Safe || a.Site == nil || reported[a.Position] {
			continue
		}
		f := rules.Undecided.At(a.Position, "undecided: %s", a.Reason)
		f.Subject, f.Path, f.Key = subject(j.routine(a.Site.In)), string(a.Question), j.callName(a.Site)
		f.Remedy, f.Confidence, f.Related = a.Remedy, link.High.String(), a.Chains()
		j.faults = append(j.faults, f)
	}
}

// safe returns the calls that are proved safe.
func (j *judge) safe() (answers []link.Answer) {
	for _, a := range j.Settled() {
		if a.Safe && a.Site != nil {
			a.Subject, a.Remedy = subject(j.routine(a.Site.In)), ""
			answers = append(answers, a.Answer)
		}
	}
	return answers
}

// directives returns the directives of the analysed sources in Go's form. Formatters
// put a space after the slashes, so that is allowed, and so is a block comment.
func directives(sources []*project.Source) (all []effects.Directive) {
	directive := regexp.MustCompile(`(?s)^/[/*]+\s*(evctl:\w.*?)(\*/)?$`)
	for _, s := range sources {
		for _, c := range s.Comments {
			if m := directive.FindStringSubmatch(c.Text); m != nil && s.State == project.Fresh {
				at := evctl.Position{File: s.File, Line: c.Line, Column: c.Column}
				all = append(all, effects.Directive{Pos: at, Text: "//" + strings.TrimSpace(m[1]), Last: c.Last})
			}
		}
	}
	return all
}

// directiveFaults reports the directives that are wrong or unused. It must follow ApplyIgnores.
func (j *judge) directiveFaults() (found []evctl.Finding) {
	var ignores link.Program
	for _, d := range j.Program.Directives {
		verb, _ := d.Verb()
		if verb == "ignore" {
			ignores.Directives = append(ignores.Directives, d)
			continue
		}
		f := rules.BadDirective.At(d.Pos, "//evctl:%s has no effect in Java and Kotlin, which have only //evctl:ignore", verb)
		f.Key, f.Remedy, f.Confidence = verb, "declare what a method does in lint.sinks ("+guide+")", link.High.String()
		found = append(found, f)
	}
	checks := rules.Checks()
	for i, rule := range rules.All() {
		if rule.ID == rules.BadDirective.ID || rule.ID == rules.UnusedIgnore.ID {
			checks[i](&ignores, func(f evctl.Finding, sure link.Confidence) {
				f.Confidence = sure.String()
				found = append(found, f)
			})
		}
	}
	return found
}
