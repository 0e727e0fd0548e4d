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
	Sink       string // the short name of the library's function, for messages
	Func       string // the full name of the library's function; of a possible write or publish: the reason
	Verb       sqltext.Verb
	Table      string
	Ignore     bool          // the insert tolerates an existing row, as with ON CONFLICT
	SQL        effects.Value // of a query whose text is a parameter: that parameter
	Tx         effects.Value // the database handle, as a value of the site's function
	Callee     effects.Value // of a Call: the parameter
	InTx       bool          // in a transaction of the function itself, or of a callee
	InLoop     bool
	Retried    bool
	How        effects.How
	Confidence Confidence
	Site       *Site
	Arg        int     // the index of the argument whose callback has the effect; -1 for the callee
	Next       *Effect // the same effect in the callee; nil at the sink
	Apart      bool    // the effect belongs to a goroutine that fetches messages, and not to its starter
	Told       bool    // the publish is already judged, here or in a callee

	described *effects.Site // the sink, with the catalogue's notes and roles
	dispatch  dispatch      // the implementation of an interface that the effect depends on
	handler   *handlerKey   // the key of a handler map that the effect depends on
	outcome   outcome       // how the call at Site ends whenever it has the effect
	loops     lifetime      // of the loops around the effect in the callees
	element   *Func         // the callback with the effect, if the argument is a list
	listed    bool          // of a Call: the parameter is a list of functions, and its elements are called

	// Facts about a write.
	row           effects.Value // the stored value, while the table is unknown
	tableInferred bool          // a caller's argument or type argument names the table; fingerprints omit it
	byName        bool          // only a name says that the write goes to an outbox or a cache
	unknownSQL    bool          // of a mayWrite: the text of the query is unknown

	// Facts about write-publish pairs.
	paired             bool // part of a reported pair; callers may still pair the publish with other writes
	pairedInDependency bool // the publish stands beside a write in a dependency
	pairedInGenerated  bool // the publish stands beside a write in generated code, and is reported at the caller
	relayLike          bool // the publish belongs to a function that seems to be a relay
	perUse             bool // another implementation uses an outbox; Confidence holds for callers that pass the broker
}

// sink returns the last effect of the call chain.
func (e *Effect) sink() *Effect {
	for e.Next != nil {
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
