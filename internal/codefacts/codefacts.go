// Package codefacts holds what lint observes in Go code for the RFC rules. Both
// sides import it, so it is plain data.
package codefacts

import (
	"cmp"
	"slices"
	"time"

	"github.com/evctl/evctl"
)

// Facts are the observations of one or more modules, sorted by position.
type Facts struct {
	Prunes  []Prune
	Retries []Retry

	Interactions []Interaction
	Library      []Use
	Routes       []Route
	Payloads     []Payload // in no order, and several for one position
	// Former has, for each payload of Java and Kotlin code, its shapes before the change, as far as
	// the former sources tell them.
	Former []Payload
	// KafkaTopics are the topics that Go code passes to a Kafka client, several for one position.
	// They serve to propose a contract, and no rule reads them.
	KafkaTopics []Interaction

	// JVMOutboxes are the files of Java and Kotlin code that write an outbox in the
	// transaction of their state. There are none unless all such code was analysed.
	JVMOutboxes []string
	// Unenforced are the dual writes in Python code whose lint is not enabled. They fail nothing, and only prevent a pass.
	Unenforced []evctl.Position
}

// ConsumerKey begins the key of a lint finding about a consumer, where the same rule
// also reports request handlers.
const ConsumerKey = "consumer|"

// RequestKey begins the key of a lint finding about a request handler, where the same
// rule also reports consumers.
const RequestKey = "request|"

// The questions that lint can leave undecided. The finding has the question as its path.
const (
	PublishQuestion = "publish"
	OutboxQuestion  = "outbox"
	HandlerQuestion = "handler"
	InboxQuestion   = "inbox"
	PaymentQuestion = "payment"
)

// A Prune is a statement that deletes rows by age.
type Prune struct {
	Position evctl.Position
	Function string // as in the subject of a finding
	Table    string // lower case; empty if it is not a constant
	// Interval is the age of the youngest rows deleted. It is valid only if Constant is set.
	Interval time.Duration
	Constant bool
}

// A Retry is a loop, library call or client that repeats a failed call.
type Retry struct {
	Position evctl.Position
	Function string // as in the subject of a finding
	Attempts int    // including the first; 0 if unlimited or not a constant
	Calls    []Call // empty if the repeated code has no known effect
}

// A Call is a library call that a retry repeats.
type Call struct {
	Effect string // the catalogue's name: request, send, mutate, rpc, publish, write …
	Sink   string // such as http.Client.Do
	Method string // HTTP method, if constant
	Target string // URL, procedure, topic or table, with * for each part that is not a constant
}

// Add merges other facts into f. A position counts once.
func (f *Facts) Add(other Facts) {
	f.Prunes = merge(f.Prunes, other.Prunes, func(p Prune) evctl.Position { return p.Position })
	f.Interactions = merge(f.Interactions, other.Interactions, func(i Interaction) evctl.Position { return i.Position })
	f.Library = merge(f.Library, other.Library, func(u Use) evctl.Position { return u.Position })
	f.Routes = merge(f.Routes, other.Routes, func(r Route) evctl.Position { return r.Position })
	f.Payloads = slices.Concat(f.Payloads, other.Payloads)
	f.KafkaTopics = slices.Concat(f.KafkaTopics, other.KafkaTopics)
	f.Retries = merge(f.Retries, other.Retries, func(r Retry) evctl.Position { return r.Position })
}

func merge[T any](a, b []T, position func(T) evctl.Position) []T {
	all := slices.Concat(a, b)
	slices.SortStableFunc(all, func(x, y T) int {
		p, q := position(x), position(y)
		return cmp.Or(cmp.Compare(p.File, q.File), cmp.Compare(p.Line, q.Line), cmp.Compare(p.Column, q.Column))
	})
	return slices.CompactFunc(all, func(x, y T) bool { return position(x) == position(y) })
}
