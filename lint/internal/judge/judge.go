// Package judge finds the dual writes of the languages beside Go. A front end describes its code as
// routines (routine.go), and implements [Language]. The routines become summaries for lint/link,
// which pairs writes with publishes as it does for Go.
//
// Call [New], JudgePairs, JudgeRest, JudgeSweeps, [NumberCalls] and Conclude, in that order.
// A front end may run rules of its own between the steps.
package judge

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// A Language supplies the facts and the remedies that differ between languages.
type Language interface {
	// IsInTransaction reports whether a publish always happens while the transaction of a write is open.
	IsInTransaction(write, publish *link.Effect) bool
	// Protects reports whether a row commits with a write, and makes up for the loss of a publish.
	Protects(row, write, publish *link.Effect) bool
	// Doubt returns a reason of the language's own why an unsafe pair may be harmless, or "".
	Doubt(write, publish *link.Effect) string
	// OutboxRemedy returns the remedy for a publish beside a write.
	OutboxRemedy(publish *link.Site) string
	// UndecidedRemedy returns the remedy for an answer that link has left undecided.
	UndecidedRemedy(link.Answer) string
}

// A Judge applies the rules to a linked program. A broken rule gives a finding.
// A call that is safe or undecided gets an answer, in Program.Answers.
type Judge struct {
	*link.Program
	Findings      []evctl.Finding
	Judged        map[evctl.Position]bool // the publishes that have their final verdict, which later rules skip
	MinConfidence link.Confidence         // a finding with less confidence becomes an undecided answer
	TooLong       []*Routine              // the routines that exceed a limit of link

	*summary
	language    Language
	linkAnswers []link.Answer           // an answer of link is kept only if no rule decides its call
	paired      map[evctl.Position]bool // those of Judged that have their verdict from a pair
	resent      map[string]bool         // see resentTables

	noTransactions bool // see Code
}

// New links the code. It does not call the language yet.
func New(code Code, language Language, minConfidence link.Confidence) *Judge {
	j := &Judge{
		summary: summarize(code), language: language, MinConfidence: minConfidence, noTransactions: code.NoTransactions,
		Judged: map[evctl.Position]bool{}, paired: map[evctl.Position]bool{},
	}
	j.Program = link.Join([]*effects.Package{&j.pkg})
	relayed, state := j.relayedTables(), []string(nil)
	if code.NoTransactions {
		state = j.stateTables(relayed)
	}
	if len(relayed)+len(state) > 0 { // link again, now that the outboxes are known
		j.hideReads(state)
		j.pkg.Outboxes = slices.Concat(code.Outboxes, slices.DeleteFunc(relayed, func(table string) bool { return slices.Contains(state, table) }))
		j.Program = link.Join([]*effects.Package{&j.pkg})
	}
	j.resent = resentTables(j.Program)
	j.linkAnswers, j.Answers = j.Answers, nil
	for _, key := range j.Skipped {
		j.TooLong = append(j.TooLong, j.routines[key])
	}
	return j
}

// Routine returns the routine from which a function was made.
func (j *Judge) Routine(f *link.Func) *Routine { return j.routines[f.Key] }

// Call returns the call from which a site was made.
func (j *Judge) Call(s *link.Site) *Call { return j.calls[j.Routine(s.In)][s.Index] }

// JudgeRest takes link's answers for the calls that no rule has judged, and reports all undecided calls.
func (j *Judge) JudgeRest() {
	for _, a := range j.linkAnswers {
		if !j.Judged[a.Position] {
			a.Remedy = j.undecidedRemedy(a) // the remedies of link are written for Go
			j.Answers = append(j.Answers, a)
		}
	}
	j.addUndecided()
}

// Conclude applies the ignore directives to numbered findings, and joins the findings that repeat each other.
func (j *Judge) Conclude(found []evctl.Finding) []evctl.Finding {
	for i := range found {
		j.ApplyIgnores(&found[i])
	}
	return j.joinRepeats(found)
}
