package link

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
)

// A Question is a property that lint must decide for each call of a certain kind.
type Question string

// The questions.
const (
	PublishQuestion Question = codefacts.PublishQuestion // is the publish atomic with the writes beside it?
	OutboxQuestion  Question = codefacts.OutboxQuestion  // is the row inserted in the transaction of the write?
	HandlerQuestion Question = codefacts.HandlerQuestion // does a request's handler write in pavedroad's transaction?
	InboxQuestion   Question = codefacts.InboxQuestion   // the same, for the handler of an inbox
	PaymentQuestion Question = codefacts.PaymentQuestion // does a stable key reach the call?
	PayloadQuestion Question = "payload"                 // does the Go type of a payload agree with the event's schema?
)

// An Answer says that a call is safe, or that it could not be decided. The third
// answer, unsafe, is a finding.
type Answer struct {
	Question Question
	Position evctl.Position
	Subject  string // the function, as in findings
	Safe     bool
	Reason   string // the proof, or the obstacle to a proof
	Remedy   string // a change that would decide an undecided answer

	chains *[]evctl.Related // a pointer keeps answers comparable
}

// Showing adds to an undecided answer the call chains that its finding lists. It returns a safe answer unchanged.
func (a Answer) Showing(chains ...[]evctl.Related) Answer {
	if !a.Safe {
		a.chains = new(slices.Concat(chains...))
	}
	return a
}

// Chains returns the call chains that were passed to [Answer.Showing].
func (a Answer) Chains() []evctl.Related {
	if a.chains == nil {
		return nil
	}
	return *a.chains
}

// A Settled answer is the final answer to one question about one call.
type Settled struct {
	Answer
	Site *Site // nil if no call stands at the position
}

// Settled returns one answer for each position and question, sorted. A call is safe
// only if all its answers are. Generated code has no answers.
func (p *Program) Settled() []Settled {
	sites := p.sitesOfAnswers()
	var settled []Settled
	for _, a := range p.Answers {
		s := sites[a.Position]
		if s == nil || !s.In.Generated {
			settled = append(settled, Settled{a, s})
		}
	}
	slices.SortFunc(settled, compareSettled)
	sameQuestion := func(a, b Settled) bool { return a.Position == b.Position && a.Question == b.Question }
	return slices.CompactFunc(settled, sameQuestion)
}

// sitesOfAnswers returns the first site at the position of each answer, or nil if the position has none.
func (p *Program) sitesOfAnswers() map[evctl.Position]*Site {
	sites := map[evctl.Position]*Site{}
	for _, a := range p.Answers {
		sites[a.Position] = nil
	}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if first, answered := sites[s.Pos]; answered && first == nil {
				sites[s.Pos] = s
			}
		}
	}
	return sites
}

// compareSettled orders answers by position and question. Among the answers to one question, the undecided come first.
func compareSettled(a, b Settled) int {
	order := cmp.Or(a.Position.Compare(b.Position), cmp.Compare(a.Question, b.Question))
	switch {
	case order != 0:
		return order
	case a.Safe == b.Safe:
		return cmp.Compare(a.Reason, b.Reason)
	case a.Safe:
		return 1
	}
	return -1
}
