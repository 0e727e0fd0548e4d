package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// Limits of one query. What lies beyond them is Unknown.
const (
	maxSearch = 4      // callers in a row that may have put a key into a value
	maxPath   = 200    // bytes of nested field names
	maxSteps  = 50_000 // values
)

// A path selects a part of a value: field names, each followed by a separator. If anyKey ends the
// path, it selects the idempotency key anywhere in that part.
const (
	separator = "\x00"
	anyKey    = "\x01"
)

func searches(path string) bool { return strings.HasSuffix(path, anyKey) }

// A Tracer follows the keys of requests to their origins.
type Tracer struct {
	trace.Walk
	program *link.Program
}

// NewTracer returns the tracer of a program's keys.
func NewTracer(p *link.Program) *Tracer {
	return &Tracer{trace.Walk{Tracer: trace.Of(p), Reach: trace.AllCallers}, p}
}

type query struct {
	*Tracer
	isKey   func(name string) bool
	context bool // a context can carry the key
	flat    bool // the receiver ignores a key in a nested field
	noKey   bool // the values are no key, so the search for calls that store them, which can be long, is left out
	known   map[selection]origins
	route   []source // the calls that lead to the request
	stores  *query
}

func (t *Tracer) query() *query {
	return &query{Tracer: t, known: map[selection]origins{}}
}

// aside returns the query for the values that calls store, which are no parts of the key.
func (q *query) aside() *query {
	if q.stores == nil {
		q.stores = q.query()
		q.stores.stores = q.stores
	}
	return q.stores
}

type selection struct {
	source
	path string
}

// Key returns the origins of the key that reaches the call at the end of an effect, one for each
// kind of path. isKey reports whether the receiver takes a field or header for its key.
func (t *Tracer) Key(e *link.Effect, isKey func(name string) bool) []Origin {
	q := t.query()
	q.isKey = isKey
	q.context = e.Kind == catalog.RPC || e.Described().Notes[note.Context] != ""
	q.flat = e.Described().Notes[note.Keyed] != ""
	found := q.follow(q.Root(e.Site.In), e).seen()
	return found.each(func(o *Origin) {
		if o.Kind == made && q.findsAgain(*o) {
			o.Kind = Stable
		}
		switch o.marks = (marks{}); {
		case o.Kind == made && len(o.lookups) > 0:
			o.Kind, o.Text = Doubtful, o.Text+", but the lookup before it is not seen to select that row"
		case o.Kind == made:
			o.Kind, o.Text = Doubtful, o.Text+", but a repeat does not look it up and gets a new one"
		case o.Kind == setting || o.Kind == hidden:
			o.Kind = Unknown
		case o.Kind == Stable && q.sharedInLoop():
			o.Kind, o.Text = Doubtful, o.Text+", and is the same for the different payments of a loop"
		}
	})
}

func (q *query) follow(f *frame, e *link.Effect) (out origins) {
	call, ok := f.Calls[e.Site]
	if ok {
		q.route = append(q.route, source{Frame: f, Node: call})
	}
	if e.Next != nil {
		callee := e.Next.Site.In
		switch d := q.Declaration(callee.Key); {
		case len(d.Graph) == 0 && ok: // the method of a library or a generated client
		case d == f.Declaration && (e.Arg >= 0 || !ok):
			return q.follow(f, e.Next)
		case e.Arg >= 0 || !ok:
			return q.follow(q.Root(callee), e.Next)
		default:
			return q.settle(f, call, q.follow(q.Enter(source{Frame: f, Node: call}, callee.Key), e.Next))
		}
	}
	if !ok || slices.ContainsFunc(e.Site.Targets, func(t link.Target) bool { return t.Library && t.Arg >= 0 }) {
		return one(Unknown, "the arguments of "+e.Sink)
	}
	_, takesRequest := e.Described().Roles[catalog.Req]
	builds := !takesRequest && e.Kind != catalog.RPC && !q.flat // the receiver is the request
	for i, operand := range f.Graph[call].In {
		if i > 0 || builds {
			out = out.and(q.value(f, operand, anyKey).seen())
		}
	}
	return q.settle(f, call, out.and(one(Absent, "")))
}

// external is a part of a value that comes from outside the program's code.
func external(path, text string) origins {
	if searches(path) {
		return one(unseen, "")
	}
	return one(Stable, text)
}

// opaque is a part of a value that is not followed.
func opaque(path, text string) origins {
	if searches(path) {
		return one(unseen, "")
	}
	return one(Unknown, text)
}

// value returns the origins of a part of a node.
func (q *query) value(f *frame, node int, path string) origins {
	n, key := f.Graph[node], selection{source{Frame: f, Node: node}, path}
	if out, ok := q.known[key]; ok {
		return out
	}
	switch {
	case len(q.known) > maxSteps || len(path) > maxPath:
		return one(Unknown, "a value with too many sources")
	case searches(path) && (n.Holds == lineage.Context && !q.context || n.Holds == lineage.Scalar && n.Op == lineage.Field):
		return one(Absent, "")
	}
	q.known[key] = nil // ends recursion
	out := q.evaluate(f, node, path)
	if path == anyKey && n.Op != lineage.Part { // the type may show a key that the code does not
		switch n.Holds {
		case "", lineage.Scalar, lineage.Context:
		case lineage.Carrier:
			out = out.replace(unseen, func() origins { return one(hidden, "parameters or headers that are built elsewhere") })
		default:
			out = out.replace(unseen, func() origins { return q.value(f, node, n.Holds+separator) })
		}
	}
	q.known[key] = out
	return out
}

func (q *query) evaluate(f *frame, node int, path string) (out origins) {
	switch n := f.Graph[node]; n.Op {
	case lineage.Unknown:
		return opaque(path, n.Text)
	case lineage.Const:
		if path == "" {
			return one(Constant, n.Text)
		} else if path == anyKey && catalog.IsKeyName(n.Text) && strings.ContainsAny(n.Text, `="`) {
			return one(Unknown, "a key inside a text")
		}
	case lineage.Global:
		if searches(path) {
			return one(unseen, "")
		}
		return one(setting, n.Text)
	case lineage.Param:
		return q.param(f, n, path)
	case lineage.Box:
		return q.value(f, n.In[0], path)
	case lineage.Mix, lineage.Func: // an option is what it sets
		for _, in := range n.In {
			out = out.and(q.value(f, in, path))
		}
	case lineage.Either, lineage.Default, lineage.Return, lineage.Exit:
		for _, in := range n.In {
			out = out.or(q.value(f, in, path))
		}
		if n.Op == lineage.Default && !out.below(Empty) {
			out = out.without(func(o Origin) bool { return o.Kind < Empty })
		}
		if len(n.In) > 0 {
			return out.chosen()
		}
	case lineage.Field:
		if out = ofAttempt(n.Text); out != nil && !searches(path) {
			return out
		}
		out = q.value(f, n.In[0], n.Text+separator+path)
		if path == "" && changing(n.Text) != nil {
			out = out.replace(Stable, func() origins { return changing(n.Text) })
		}
		return out
	case lineage.Element:
		if n.Is(lineage.Yielded) || n.Is(lineage.YieldedSecond) {
			for _, yielded := range q.Yields(source{Frame: f, Node: node}) {
				out = out.or(q.value(yielded.Frame, yielded.Node, path))
			}
			if out != nil {
				return out
			}
		}
		return q.value(f, n.In[0], path).replace(Absent, func() origins {
			if searches(path) && n.Holds != "" && n.Holds != lineage.Scalar || !searches(path) {
				return opaque(path, "a collection that is filled elsewhere")
			}
			return one(Absent, "")
		})
	case lineage.Part:
		out, _ = q.part(f, n, path)
	case lineage.Update:
		part, replaces := f.Graph[n.In[1]], false
		if part.Op == lineage.Part {
			out, replaces = q.part(f, part, path)
		} else {
			out = q.value(f, n.In[1], path)
		}
		if !replaces {
			out = out.and(q.value(f, n.In[0], path).each(func(o *Origin) {
				if path == anyKey && o.under != "" && o.under == part.Text { // the field that held the key is overwritten
					*o = Origin{}
				}
			}))
		}
	case lineage.Result:
		return q.result(f, n.In[0], n.Index, path)
	case lineage.After:
		return q.after(f, n, path)
	}
	return out.and(one(Absent, ""))
}

// part returns what a field, entry or header adds to a path, and whether the path selects it.
func (q *query) part(f *frame, n lineage.Node, path string) (origins, bool) {
	name := n.Text
	if len(n.In) > 1 { // an element, or a header whose name is computed
		if path != anyKey {
			return q.value(f, n.In[0], path), false
		}
		if names := q.value(f, n.In[1], ""); len(names) == 1 && names[0].Kind == Constant {
			name = names[0].Text
		} else if in := f.Graph[n.In[1]]; in.Op == lineage.Field || in.Op == lineage.Global {
			name = in.Text[strings.LastIndexByte(in.Text, ' ')+1:]
		}
	}
	rest, selected := strings.CutPrefix(path, name+separator)
	switch {
	case selected || path == "":
		return q.value(f, n.In[0], rest), selected
	case path != anyKey || strings.EqualFold(name, "metadata") || strings.EqualFold(name, "notes"): // a vendor only stores these
		return nil, false
	case q.isKey(name) || q.isKey(n.Holds):
		return q.value(f, n.In[0], "").each(func(o *Origin) { o.Kind = max(o.Kind, Empty) }), catalog.IsKeyField(name) || note.IsKeyHeader(name)
	case q.flat && name != "Headers":
		return nil, false
	}
	return q.value(f, n.In[0], path).seen().each(func(o *Origin) {
		if o.Kind > Absent {
			o.under = n.Text
		}
	}), false
}

func (q *query) result(f *frame, call, index int, path string) (out origins) {
	n, s := f.Graph[call], f.Sites[call]
	has := func(effects ...catalog.Effect) bool { return s != nil && slices.ContainsFunc(effects, s.Site.Has) }
	class := lineage.Class(n.Index)
	if class == lineage.Random || class == lineage.Clock || has(catalog.NewID, catalog.NewOrderedID) {
		if searches(path) {
			return one(Absent, "")
		}
		return origins{{Kind: Fresh, Text: n.Text, Position: f.Position(n.At), source: source{Frame: f, Node: call}}}
	}
	for _, callee := range q.callees(f, call) {
		returned := q.value(callee, callee.Find(lineage.Return, callee.Key, index), path)
		out = out.or(q.settle(callee, end, returned).each(func(o *Origin) {
			o.Calls = append(slices.Clip(o.Calls), f.Position(n.At))
		}))
	}
	switch {
	case len(q.callees(f, call)) > 0:
		return out
	case has(catalog.RunTx, catalog.Run) && s.Notes[note.Role] == note.RoleTx:
		return external(path, "the stored result of a step")
	case !searches(path) && ofAttempt(n.Text) != nil:
		return ofAttempt(n.Text)
	case has(catalog.ReadKey) && !searches(path):
		return fromRequest(s).and(q.value(f, n.In[0], "").without(func(o Origin) bool { return o.Kind != Doubtful })) // of a response
	case has(catalog.Query, catalog.Read) && slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Verb == sqltext.Select && e.Table == "" }):
		return opaque(path, "a query that reads no table")
	case has(catalog.Query, catalog.Read, catalog.Write, catalog.CacheRead) && !searches(path):
		return q.row(f, call, anyColumn)
	case !searches(path) && (has(catalog.Mutate) || has(catalog.Send, catalog.RPC) && !q.onlyReads(f, call)):
		return one(Doubtful, "the result of "+n.Text+", which a repeat may create again")
	case has(append(inputs(), catalog.ReadKey)...):
		return external(path, "the result of "+n.Text)
	case searches(path):
		if out = q.operands(f, call, path); class == lineage.Pure || s != nil && len(s.Site.Effects) > 0 {
			return out.seen()
		}
		return out.and(one(unseen, ""))
	case has(catalog.DeriveID) && class == lineage.Opaque: // from the operation in the context
		return q.operands(f, call, "").and(one(Stable, n.Text))
	case class == lineage.Opaque:
		return opaque(path, "the result of "+n.Text)
	}
	// Only a pure function is known to pass on a fresh or constant operand.
	return q.operands(f, call, path).each(func(o *Origin) {
		exact := class == lineage.Pure || has(catalog.DeriveID)
		switch {
		case o.Kind == Fresh && lineage.Class(o.source.Frame.Graph[o.source.Node].Index) == lineage.Clock && coarsens(f.Graph, n):
			*o = Origin{Kind: Periodic, Text: o.Text}
		case (o.Kind < Stable || o.Kind == Fresh) && !exact || o.Kind == Absent && path != "":
			*o = Origin{Kind: Unknown, Text: "the result of " + n.Text}
		}
	})
}

// operands returns the mixture of a call's receiver and arguments. A context counts only in a search.
func (q *query) operands(f *frame, call int, path string) origins {
	out := one(Absent, "")
	for _, in := range f.Graph[call].In {
		if searches(path) || f.Graph[in].Holds != lineage.Context {
			out = out.and(q.value(f, in, path))
		}
	}
	return out
}
