package link

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// Confidence says how sure it is that an effect happens.
type Confidence int

// The confidences, in rising order.
const (
	Low    Confidence = iota // who implements an interface differs in it, or a name alone says so
	Medium                   // all who implement an interface have it
	High                     // nothing stands between that could be another
)

func (c Confidence) String() string { return [...]string{"low", "medium", "high"}[c] }

// Call is the effect of calling a function that a parameter holds.
const Call catalog.Effect = "call"

// Queue is the effect of writing a message into a table that stands for a
// broker.
const Queue catalog.Effect = "queue"

// An Effect is what a function does to the outside, by itself or through those
// it calls. A query is a read, a write or a write of an outbox if its text is
// known.
type Effect struct {
	Kind       catalog.Effect
	Sink       string // the library's function, as a person writes it
	Func       string // the library's function, whole
	Verb       sqltext.Verb
	Table      string
	Ignore     bool          // a row that is there already is no error: ON CONFLICT
	SQL        effects.Value // of a query whose text a parameter holds
	Tx         effects.Value // the handle it uses, in the words of the function
	Callee     effects.Value // of a call: the parameter
	InTx       bool          // in a transaction of the function itself, or of one it calls
	InLoop     bool
	Retried    bool
	How        effects.How
	Confidence Confidence
	Site       *Site   // where the function does it
	Arg        int     // it is done by this argument of the site, which the callee runs; -1: by the callee
	Next       *Effect // in the callee; nil: the site itself does it
	Apart      bool    // it happens in a goroutine that fetches messages, and not in what starts that
	Told       bool    // already reported: this publish is part of a Meet, here or in the callee

	described *effects.Site
	dispatch  dispatch
	failing   failure     // how the call of the site ends whenever it has the effect
	named     bool        // only a name makes this write one of an outbox or a cache
	unread    bool        // a possible write by a query whose text is not known
	met       bool        // part of a reported pair; such a publish stays open for the other writes of the callers
	mixed     bool        // a publish that meets a write inside a dependency
	carried   bool        // a publish that meets a write in generated code, whose callers answer for it
	relayLike bool        // a publish of a function that seems to be a relay, without a proof
	perUse    bool        // a publish beside an outbox: its confidence holds only for the uses that get the broker
	listed    bool        // a call of the elements of a parameter
	step      *Func       // the element of an argument that has the effect
	worker    lifetime    // of the loops around it in the callees
	handler   *handlerKey // set while the key of a handler map is a parameter

	row      effects.Value // of a write whose table is not known: what it stores
	inferred bool          // a caller's argument or type argument names the table; fingerprints leave it out
}

// Sink site and function of an effect: where it happens in the end.
func (e *Effect) last() *Effect {
	for e.Next != nil {
		e = e.Next
	}
	return e
}

// At returns the site where the effect happens in the end.
func (e *Effect) At() *Site { return e.last().Site }

// Described returns the site of At with the catalogue's notes and roles, also if it calls the
// library through an interface or a function value.
func (e *Effect) Described() *effects.Site { return cmp.Or(e.described, e.At().Site) }

// Chain returns how the function comes to the effect, one place for each call in the repository.
func (e *Effect) Chain() []evctl.Related {
	var out []evctl.Related
	for ; e != nil && len(out) < maxChain; e = e.Next {
		if e.Site.In.Dependency {
			continue
		}
		what := e.Sink
		if e.Next != nil {
			what = "calls " + display(e.Next.Site.In)
		}
		if e.Next == nil && e.Table != "" {
			what += fmt.Sprintf(" (%s %s)", e.Verb, e.Table)
		}
		out = append(out, evctl.Related{Position: e.Site.Pos, Message: what, Depth: len(out) + 1})
	}
	return out
}

// maxChain bounds how many calls a report shows of the way to one effect.
const maxChain = 64

// Path returns the names of those that lead to the effect: repo.Create →
// (*orderRepo).Create → Tx.Exec.
func (e *Effect) Path() string {
	var names []string
	for ; e != nil; e = e.Next {
		if e.Next != nil {
			names = append(names, display(e.Next.Site.In))
		} else {
			names = append(names, e.Sink)
		}
	}
	if len(names) > 5 {
		names = append(append(names[:2:2], "…"), names[len(names)-2:]...)
	}
	return strings.Join(names, " → ")
}

// Through returns the functions that stand between a function and the effect,
// outermost first.
func (e *Effect) Through() []*Func {
	var out []*Func
	for ; e.Next != nil; e = e.Next {
		out = append(out, e.Next.Site.In)
	}
	return out
}

// display names a function for people, with its package: orders.Repo.Create.
func display(f *Func) string {
	pkg, _, _ := strings.Cut(sinkName(outermost(f.Key)), ".")
	name := pkg + "." + f.Name
	if f.Outer != "" {
		name += " (closure)"
	}
	return name
}

// Display names the function for people, with its package.
func (f *Func) Display() string { return display(f) }

// An effectKey tells the effects of one function apart.
type effectKey struct {
	worker                            lifetime
	failing                           failure
	low, told, met, inTx, retried     bool
	kind                              catalog.Effect
	verb                              sqltext.Verb
	txKind                            effects.Kind
	callee, sql, row, site, arg, tx   int
	fn, table, calleeOf, txOf, txText string
	names                             string
}

func (e *Effect) key() effectKey {
	names := "" // of headers and fields: a helper that sets several has an effect for each
	if e.Kind == catalog.SetKey || e.Kind == catalog.ReadKey {
		names = e.At().Roles[catalog.Key].Text
	}
	if e.carried {
		names = "carried"
	}
	if e.followsPanic() {
		names += "panic"
	}
	if e.handler != nil {
		names += fmt.Sprint(e.handler.keys)
	}
	if e.dispatch.call != nil {
		names += e.dispatch.method.Key + e.dispatch.field + strconv.Itoa(e.dispatch.param)
	}
	row := -1
	if e.row.Kind == effects.Param {
		row = e.row.Index
	}
	return effectKey{e.worker, e.failing, e.Confidence == Low, e.Told, e.met, e.InTx, e.Retried, e.Kind, e.Verb, e.Tx.Kind,
		e.Callee.Index, e.SQL.Index, row, e.Site.Index, e.Arg, e.Tx.Index, e.Func, e.Table, e.Callee.Of, e.Tx.Of, e.Tx.Text, names}
}

// A class holds effects that can stand for each other in a rule. Limits apply to
// each class, so that harmless effects do not displace one that a rule needs.
type class struct {
	kind                               catalog.Effect
	verb                               sqltext.Verb
	how                                effects.How
	confidence                         Confidence
	told, apart, inTx, retried, ignore bool
	guard, key, onTx                   bool // what its table, its header or field, and its handle are
	arg, callee, sql                   int  // indexes of arguments and parameters
	calleeOf, handler                  string
	method                             *Func // of its dispatch
	worker                             lifetime
	failing                            failure
	named, met, unread                 bool
}

func (e *Effect) class() class {
	c := class{
		kind: e.Kind, verb: e.Verb, how: e.How, confidence: e.Confidence,
		told: e.Told, apart: e.Apart, inTx: e.InTx, retried: e.Retried, ignore: e.Ignore,
		guard: isGuard(e.Table), onTx: e.Tx.Tx, arg: e.Arg, callee: e.Callee.Index, sql: e.SQL.Index, calleeOf: e.Callee.Of,
		method: e.dispatch.method, worker: e.worker, failing: e.failing, named: e.named, met: e.met, unread: e.unread,
	}
	if e.handler != nil {
		c.handler = strings.Join(e.handler.keys, " ")
	}
	if e.Kind == catalog.SetKey || e.Kind == catalog.ReadKey {
		name := e.At().Roles[catalog.Key].Text
		c.key = catalog.IsKeyName(name) || catalog.IsEventID(name)
	}
	return c
}

// IsWrite reports whether the effect changes state for good, and is none of an
// outbox. Text that is not known counts as a write where the library's function
// is meant for writing.
func (e *Effect) IsWrite() bool { return e.Kind == catalog.Write || e.Kind == catalog.Query }
