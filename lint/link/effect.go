package link

import (
	"cmp"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// Confidence says how sure it is that an effect happens.
type Confidence int

// The confidences, in rising order.
const (
	Low    Confidence = iota // the implementations of an interface differ, or only a name suggests the effect
	Medium                   // the effect is behind an interface or a function value
	High                     // only static calls lead to the effect
)

func (c Confidence) String() string { return [...]string{"low", "medium", "high"}[c] }

// Call is the effect of calling a function that a parameter holds.
const Call catalog.Effect = "call"

// Queue is the effect of writing a message into a table that stands for a broker.
const Queue catalog.Effect = "queue"

// The effects of calls that could not be analysed. Effect.Func holds the reason.
// Beside a write or a publish, such an effect makes a pair undecided.
const (
	mayPublish catalog.Effect = "may-publish"
	mayWrite   catalog.Effect = "may-write"
)

// An Effect is a side effect of a call site, such as a write or a publish. The effect of a
// callee is copied to each caller, and Next links the copies into a call chain that ends at
// the sink: the call of a library. A query with known SQL has the kind of its statement.
type Effect struct {
	Kind       catalog.Effect
	Sink       string // the short name of the library's function, for messages: kgo.Client.Produce
	Func       string // the full name of that function; a possible write or publish stores the reason for the guess here
	Verb       sqltext.Verb
	Table      string
	Ignore     bool          // the insert tolerates an existing row, as with ON CONFLICT
	SQL        effects.Value // the parameter that holds the text of a query, if the callers supply the text
	Tx         effects.Value // the database handle, as a value of the site's function
	Callee     effects.Value // the parameter that is called, if Kind is Call
	InTx       bool          // the effect runs in a transaction of the function itself, or of a callee
	InLoop     bool          // a call on the chain stands in a loop
	Retried    bool          // a call on the chain runs again after a failure
	How        effects.How   // when the effect runs: at once, deferred, in a goroutine or as a queued task
	Confidence Confidence
	Site       *Site   // the first call of the chain
	Arg        int     // the index of the argument whose callback has the effect; -1 for the callee
	Next       *Effect // the same effect in the callee; nil at the sink
	Apart      bool    // the effect belongs to a goroutine that fetches messages, and not to its starter
	Told       bool    // this function or a callee has reported the publish, or explained it by a relay or an outbox row

	described *effects.Site // the sink, with the catalogue's notes and roles
	dispatch  dispatch      // the implementation of an interface that the effect depends on
	handler   *handlerKey   // the key of a handler map that the effect depends on
	returned  returnedFunc  // the result of a callback that the effect depends on
	outcome   outcome       // how the call at Site ends whenever it has the effect
	loops     lifetime      // how long the callees' loops around the effect run
	element   *Func         // the callback with the effect, if the argument is a list
	listed    bool          // the parameter in Callee is a list of functions, and its elements are called

	// closureCall is the call on the chain of an unsettled publish that stands in another function's closure,
	// or in a function that is called as a value, or nil.
	// It keeps the publishes of a helper's users apart; see closure_meet.go.
	closureCall *Site

	// Facts about a write.
	row           effects.Value // the stored value, while the table is unknown
	tableInferred bool          // a caller's argument or type argument names the table; fingerprints omit it
	byName        bool          // only a name says that the write goes to an outbox or a cache
	unknownSQL    bool          // the write is only possible, because the text of a query is unknown

	// Facts about write-publish pairs.
	paired             bool // the effect is part of a reported pair; callers may still pair the publish with other writes
	pairedInDependency bool // the publish stands beside a write in a dependency
	pairedInGenerated  bool // the publish stands beside a write in generated code, and is reported at the caller
	relayLike          bool // the publish belongs to a function that seems to be a relay
	perUse             bool // the interface may also hold an outbox, so Confidence holds only for callers that pass the broker
}

// isSink reports whether the effect ends its call chain: its site has the effect itself, and not through a callee.
func (e *Effect) isSink() bool { return e.Next == nil }

// callee returns the next function on the call chain. The effect must not be the sink.
func (e *Effect) callee() *Func { return e.Next.Site.In }

// isSettled reports whether a publish is already reported, or is explained by a relay or an outbox row.
func (e *Effect) isSettled() bool { return e.Told }

// inStartedConsumer reports whether the effect runs in a goroutine that fetches messages,
// and that the effect's function only starts.
func (e *Effect) inStartedConsumer() bool { return e.Apart }

// sink returns the last effect of the call chain.
func (e *Effect) sink() *Effect {
	for !e.isSink() {
		e = e.Next
	}
	return e
}

// At returns the site at the end of the call chain.
func (e *Effect) At() *Site { return e.sink().Site }

// Described returns the site of At with the catalogue's notes and roles, also if the site calls the
// library through an interface or a function value.
func (e *Effect) Described() *effects.Site { return cmp.Or(e.described, e.At().Site) }

// IsWrite reports whether the effect changes durable state other than an outbox. A query with
// unknown SQL counts as a write if the library's function is meant for writing.
func (e *Effect) IsWrite() bool { return e.Kind == catalog.Write || e.Kind == catalog.Query }

// MayWrite reports whether the effect is a call that was not followed, and may write.
func (e *Effect) MayWrite() bool { return e.Kind == mayWrite }

// MayPublish reports whether the effect is a call that was not followed, and may publish.
func (e *Effect) MayPublish() bool { return e.Kind == mayPublish }

func (e *Effect) isPublish() bool { return e.Kind == catalog.Publish }

// isAnyPublish reports whether the effect is a known or a possible publish.
func (e *Effect) isAnyPublish() bool { return e.isPublish() || e.MayPublish() }

// writesDatabase reports whether the effect is a write of state or of an outbox.
func (e *Effect) writesDatabase() bool { return e.IsWrite() || e.Kind == catalog.Outbox }

// mayChangeStore reports whether the effect is a known or a possible write to a store of any kind.
func (e *Effect) mayChangeStore() bool {
	return e.writesDatabase() || e.Kind == catalog.CacheWrite || e.Kind == Queue || e.MayWrite()
}

// inCallback reports whether the effect belongs to a callback that the site passes, and not to the callee.
func (e *Effect) inCallback() bool { return e.Arg >= 0 }

// setMayPublish turns the effect into a possible publish, for a reason.
func (e *Effect) setMayPublish(reason string) { e.Kind, e.Func = mayPublish, reason }

// setKindByName gives a write the kind that a name suggests.
func (e *Effect) setKindByName(kind catalog.Effect) { e.Kind, e.byName = kind, true }
