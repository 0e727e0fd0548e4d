package judge

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// Phrases that the findings of all languages share.
const (
	NotStored   = "nothing stores the event, so a crash or a failed send loses it"
	OrException = "; if a review shows that the code is correct, file an exception"
)

// Report adds a finding. The effect primary gives the finding its subject and key, and the finding shows the
// call chain of each involved effect. If an involved effect has too little confidence, Report adds an undecided answer instead.
func (j *Judge) Report(f evctl.Finding, primary *link.Effect, involved ...*link.Effect) {
	confidence := link.High
	for _, e := range involved {
		confidence = min(confidence, e.Confidence)
	}
	f = primary.Site.In.About(f, involved...)
	f.Subject, f.Path, f.Key = j.Routine(primary.Site.In).Subject(), primary.Sink, j.CallName(primary.Site)
	f.Confidence = confidence.String()
	if confidence >= j.MinConfidence {
		j.Findings = append(j.Findings, f)
		return
	}
	reason := fmt.Sprintf("%s (%s, %s confidence)", f.Message, f.Rule, confidence)
	j.AnswerUndecided(link.Question(f.Rule), primary.Site, reason, f.Remedy, f.Related...)
}

// AnswerSafe records the reason why a call is safe.
func (j *Judge) AnswerSafe(q link.Question, s *link.Site, reason string) {
	a := link.Answer{Question: q, Position: s.Pos, Safe: true, Reason: reason}
	j.Answers = append(j.Answers, a.Showing(nil))
}

// AnswerUndecided records that a call is neither proved safe nor proved wrong.
func (j *Judge) AnswerUndecided(q link.Question, s *link.Site, reason, remedy string, chain ...evctl.Related) {
	a := link.Answer{Question: q, Position: s.Pos, Reason: reason, Remedy: remedy}
	j.Answers = append(j.Answers, a.Showing(chain))
}

// CallName returns a name for a call that survives a recompile, and an edit elsewhere in the file.
func (j *Judge) CallName(s *link.Site) string {
	c := j.Call(s)
	if c.Kind == Publish {
		return c.Label + " " + c.Topic
	}
	return c.Label
}

// NumberCalls appends a serial number to each key, so that equal calls in a method and its overloads have distinct IDs.
// It takes the lowest number that is free, also among the earlier findings.
func NumberCalls(found []evctl.Finding, earlier ...evctl.Finding) {
	taken := map[string]bool{}
	for _, f := range earlier {
		taken[f.ID()] = true
	}
	evctl.SortFindings(found)
	next := map[string]int{} // by the ID without a number
	for i, f := range found {
		for isFree := false; !isFree; next[f.ID()]++ {
			found[i].Key = fmt.Sprint(f.Key, " ", next[f.ID()])
			isFree = !taken[found[i].ID()]
		}
	}
}

// addUndecided adds a finding for each undecided call that has no other finding.
func (j *Judge) addUndecided() {
	reported := map[evctl.Position]bool{}
	for _, f := range j.Findings {
		reported[f.Position] = true
	}
	for _, a := range j.Settled() {
		isUndecidedCall := !a.Safe && a.Site != nil // the site is nil if no call stands at the position
		if !isUndecidedCall || reported[a.Position] {
			continue
		}
		f := rules.Undecided.At(a.Position, "undecided: %s", a.Reason)
		f.Subject, f.Path, f.Key = j.Routine(a.Site.In).Subject(), string(a.Question), j.CallName(a.Site)
		f.Remedy, f.Confidence, f.Related = a.Remedy, link.High.String(), a.Chains()
		j.Findings = append(j.Findings, f)
	}
}

// Safe returns the calls that are proved safe.
func (j *Judge) Safe() (answers []link.Answer) {
	for _, a := range j.Settled() {
		if a.Safe && a.Site != nil {
			a.Subject, a.Remedy = j.Routine(a.Site.In).Subject(), ""
			answers = append(answers, a.Answer)
		}
	}
	return answers
}

// undecidedRemedy returns the remedy for an answer that link has left undecided.
// If a call of an unknown client is the cause, the remedy is that call's entry of lint.sinks.
func (j *Judge) undecidedRemedy(a link.Answer) string {
	for _, c := range j.declarable {
		isShown := slices.ContainsFunc(a.Chains(), func(r evctl.Related) bool { return r.Position == c.Pos })
		if !isShown || !strings.Contains(a.Reason, c.Label) {
			continue
		}
		effect := catalog.Publish
		if c.Kind == MayWrite {
			effect = catalog.Write
		}
		return fmt.Sprintf("add {match: %s, effect: %s} to lint.sinks, or the effect run if the method has none", c.Match, effect) + OrException
	}
	return j.language.UndecidedRemedy(a)
}

// FileFinding returns a finding about a whole file.
func FileFinding(rule evctl.Rule, file, message, remedy string) evctl.Finding {
	f := rule.At(evctl.Position{File: file}, "%s", message)
	f.Subject, f.Remedy, f.Confidence = file, remedy, link.High.String()
	return f
}
