package link

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
)

// A Question is a kind of code that must have an answer.
type Question string

// The questions.
const (
	PublishQuestion Question = codefacts.PublishQuestion // is the publish atomic with the writes beside it?
	OutboxQuestion  Question = codefacts.OutboxQuestion  // is the row inserted in the transaction of the write?
	HandlerQuestion Question = codefacts.HandlerQuestion // does a request's handler write in the transaction that pavedroad gives it?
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
	Reason   string // the proof, or what could not be followed
	Remedy   string // what would decide an undecided answer

	chains *[]evctl.Related // a pointer keeps answers comparable
}

// Showing returns an undecided answer with the call chains that its finding lists.
func (a Answer) Showing(chains ...[]evctl.Related) Answer {
	if !a.Safe {
		a.chains = new(slices.Concat(chains...))
	}
	return a
}

// Chains returns what [Answer.Showing] was given.
func (a Answer) Chains() []evctl.Related {
	if a.chains == nil {
		return nil
	}
	return *a.chains
}

// A Settled answer is the one that counts for a call.
type Settled struct {
	Answer
	Site *Site // nil if no call stands at the position
}

// Settled returns one answer for each position and question, sorted. A call is safe
// only if all its answers are. Generated code has no answers.
func (p *Program) Settled() (out []Settled) {
	sites := map[evctl.Position]*Site{}
	for _, a := range p.Answers {
		sites[a.Position] = nil
	}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if first, asked := sites[s.Pos]; asked && first == nil {
				sites[s.Pos] = s
			}
		}
	}
	for _, a := range p.Answers {
		if s := sites[a.Position]; s == nil || !s.In.Generated {
			out = append(out, Settled{a, s})
		}
	}
	slices.SortFunc(out, func(a, b Settled) int {
		order := cmp.Or(a.Position.Compare(b.Position), cmp.Compare(a.Question, b.Question))
		switch {
		case order != 0 || a.Safe == b.Safe:
			return cmp.Or(order, cmp.Compare(a.Reason, b.Reason))
		case a.Safe:
			return 1
		}
		return -1
	})
	return slices.CompactFunc(out, func(a, b Settled) bool { return a.Position == b.Position && a.Question == b.Question })
}
