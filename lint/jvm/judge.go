package jvm

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/project"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// A judge applies the rules to a linked program. A broken rule gives a finding.
// A call that is safe or undecided gets an answer, in Program.Answers.
type judge struct {
	*link.Program
	*summary
	minConfidence link.Confidence              // a finding with less confidence becomes an undecided answer
	funcs         map[*flow.Routine]*link.Func // the linked function of each routine
	findings      []evctl.Finding
	judged        map[evctl.Position]bool // the publishes that have their final verdict, which later rules skip
	paired        map[evctl.Position]bool // those of judged that have their verdict from a pair
	resent        map[string]bool         // see resentTables
}

// newJudge links the summary of a program.
func newJudge(s *summary, sources []*project.Source, minConfidence link.Confidence) *judge {
	j := &judge{
		summary: s, minConfidence: minConfidence,
		funcs: map[*flow.Routine]*link.Func{}, judged: map[evctl.Position]bool{}, paired: map[evctl.Position]bool{},
	}
	j.Package.Directives = directives(sources)
	j.Program = link.Join([]*effects.Package{&j.Package})
	if tables := relayedTables(j.Program); len(tables) > 0 { // link again, with these tables as outboxes
		j.Outboxes = append(j.Outboxes, tables...)
		j.Program = link.Join([]*effects.Package{&j.Package})
	}
	j.resent = resentTables(j.Program)
	for _, f := range slices.Concat(j.Program.Funcs, j.Dependencies) {
		j.funcs[j.routine(f)] = f
	}
	for _, key := range j.Program.Skipped {
		j.routines[key].TooLong = true
	}
	return j
}

func (j *judge) routine(f *link.Func) *flow.Routine { return j.routines[f.Key] }

// call returns the call from which a site was made.
func (j *judge) call(s *link.Site) *flow.Call { return j.calls[j.routine(s.In)][s.Index] }

// run judges the program, and returns the findings. It must be called once, before safe.
// The set isExtended holds the IDs of the findings that need an extended fact or rule.
func (j *judge) run() (findings []evctl.Finding, isExtended map[string]bool) {
	j.judgeDualWrites()
	established, extended := j.splitExtended()
	j.findings = nil
	j.judgeExtendedRules()
	numberCalls(j.findings)
	extended = append(extended, j.findings...)
	isExtended = map[string]bool{}
	for _, f := range extended {
		isExtended[f.ID()] = true
	}
	findings = slices.Concat(established, extended)
	j.addMoves(findings)
	for i := range findings {
		j.ApplyIgnores(&findings[i])
	}
	return append(j.joinRepeats(findings), j.directiveFaults()...), isExtended
}

// judgeDualWrites runs the rules on writes that go with a publish or an outbox row.
func (j *judge) judgeDualWrites() {
	linkAnswers := j.Answers // an answer of link is kept only if no rule here decides its call
	j.Answers = nil
	j.judgeListeners()
	j.judgePairs(linkAnswers)
	j.judgeOutboxes()
	for _, a := range linkAnswers {
		if !j.judged[a.Position] {
			a.Remedy = j.declareRemedy(a) // the remedies of link are written for Go
			j.Answers = append(j.Answers, a)
		}
	}
	j.addUndecided()
}

// judgeExtendedRules runs the rules whose findings are all extended. Each appends to j.findings.
func (j *judge) judgeExtendedRules() {
	j.judgeSweeps()
	j.judgeLostMessages()
	j.judgePayments()
}

// report adds a finding. The effect primary gives the finding its subject and key, and the finding shows the
// call chain of each involved effect. If an involved effect has too little confidence, report adds an undecided answer instead.
func (j *judge) report(f evctl.Finding, primary *link.Effect, involved ...*link.Effect) {
	confidence := link.High
	for _, e := range involved {
		confidence = min(confidence, e.Confidence)
	}
	f = primary.Site.In.About(f, involved...)
	f.Subject, f.Path, f.Key = subject(j.routine(primary.Site.In)), primary.Sink, j.callName(primary.Site)
	f.Confidence = confidence.String()
	if confidence >= j.minConfidence {
		j.findings = append(j.findings, f)
		return
	}
	reason := fmt.Sprintf("%s (%s, %s confidence)", f.Message, f.Rule, confidence)
	j.answerUndecided(link.Question(f.Rule), primary.Site, reason, f.Remedy, f.Related...)
}

// answerSafe records the reason why a call is safe.
func (j *judge) answerSafe(q link.Question, s *link.Site, reason string) {
	a := link.Answer{Question: q, Position: s.Pos, Safe: true, Reason: reason}
	j.Answers = append(j.Answers, a.Showing(nil))
}

// answerUndecided records that a call is neither proved safe nor proved wrong.
func (j *judge) answerUndecided(q link.Question, s *link.Site, reason, remedy string, chain ...evctl.Related) {
	a := link.Answer{Question: q, Position: s.Pos, Reason: reason, Remedy: remedy}
	j.Answers = append(j.Answers, a.Showing(chain))
}

// callName returns a name for a call that survives a recompile, and an edit elsewhere in the file.
func (j *judge) callName(s *link.Site) string {
	c := j.call(s)
	if c.Kind == flow.Publish {
		return c.Label + " " + c.Topic
	}
	return c.Label
}

// numberCalls appends a serial number to each key, so that equal calls in a method and its overloads have distinct IDs.
// It takes the lowest number that is free, also among the earlier findings.
func numberCalls(found []evctl.Finding, earlier ...evctl.Finding) {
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
func (j *judge) addUndecided() {
	reported := map[evctl.Position]bool{}
	for _, f := range j.findings {
		reported[f.Position] = true
	}
	for _, a := range j.Settled() {
		isUndecidedCall := !a.Safe && a.Site != nil // the site is nil if no call stands at the position
		if !isUndecidedCall || reported[a.Position] {
			continue
		}
		f := rules.Undecided.At(a.Position, "undecided: %s", a.Reason)
		f.Subject, f.Path, f.Key = subject(j.routine(a.Site.In)), string(a.Question), j.callName(a.Site)
		f.Remedy, f.Confidence, f.Related = a.Remedy, link.High.String(), a.Chains()
		j.findings = append(j.findings, f)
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
