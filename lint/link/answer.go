package link

import "github.com/evctl/evctl"

// A Question is a kind of code that must have an answer.
type Question string

// The questions.
const (
	PublishQuestion Question = "publish" // is the publish atomic with the writes beside it?
	OutboxQuestion  Question = "outbox"  // is the row inserted in the transaction of the write?
	HandlerQuestion Question = "handler" // does a handler of pavedroad write in the transaction that it is given?
	PaymentQuestion Question = "payment" // does a stable key reach the call?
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
}
