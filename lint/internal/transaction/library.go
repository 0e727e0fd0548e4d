package transaction

import (
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// Cells of the run's world, and of a transaction.
const (
	lentCell  = "lent transaction" // that pavedroad's middleware gives next
	wroteCell = "first write"      // in that transaction
	openCell  = "open"
	doneCell  = "committed"
)

// library returns the results of a call whose body is not followed, and records its effect.
func (r *run) library(c call) []value {
	if point := r.readPoint(c); point != nil {
		return point
	}
	r.respond(c)
	result := r.result(c)
	if c.site != nil {
		result = r.effect(c, result)
	}
	r.callbacks(c, nil)
	switch given := slices.ContainsFunc(c.recv, func(t *thing) bool { return t.given }); {
	case c.callee.text == "Value" && len(c.args) == 1 && c.Kids[0].Kids[0].Sort == wiring.Context:
		return []value{r.lookup(c.recv, keyOf(c.args[0]))}
	case c.callee.kind != function || given && c.callee.code.Op == wiring.Func && c.callee.code.Sort != wiring.Driver: // r.WithContext
		r.handOn(c.Pos, c.args...)
	}
	if result[0].wrote != nil {
		return []value{result, result}
	}
	return []value{result, anything()}
}

// isDriver reports whether the callee is of a database library, or generated for one.
func (c call) isDriver() bool {
	return c.callee.kind == function && (c.callee.code.Sort == wiring.Driver || c.site != nil && c.site.Iface == nil && c.site.Func != "" && c.site.Notes[note.Library] == "" && len(c.site.Site.Effects) == 0 && c.site.Notes[note.Role] == "")
}

// context returns the first argument that is a context, or nil.
func (c call) context() value {
	for i, arg := range c.Kids[1:] {
		if arg.Sort == wiring.Context {
			return c.args[i]
		}
	}
	return nil
}

// result returns what a call gives: a library keeps the values of a context, and the handle that it is called on or with.
func (r *run) result(c call) value {
	switch name := c.callee.text; {
	case name == "context.Background" || name == "context.TODO":
		return r.make(thing{kind: context})
	case name == "context.WithValue" && len(c.args) == 3:
		return r.make(thing{kind: context, from: c.args[0], fields: map[string]value{keyOf(c.args[1]): c.args[2]}})
	case c.callee.kind != function:
	case c.recv == nil && c.site != nil && c.site.Site.Has(catalog.OpenTable) && c.role() != nil:
		return r.make(thing{kind: derived, from: c.role()})
	case len(c.recv) == 1 && c.recv[0].wrote != nil && c.recv[0].kind == derived:
		return c.recv
	case c.Sort == wiring.Data:
	case c.Sort == wiring.Context && c.context() != nil && r.held(0, c.args...) == nil:
		return c.context()
	case c.Sort == wiring.Context && c.recv.all(outside):
		return r.make(thing{kind: context, from: c.recv})
	case c.Sort == wiring.Context:
	case c.recv != nil && (c.isDriver() || r.held(0, c.recv) != nil):
		return r.make(thing{kind: derived, from: c.recv})
	case r.wrapped(c.args) != nil:
		return r.make(thing{kind: derived, from: r.wrapped(c.args)})
	case c.recv == nil && c.callee.code.Sort == wiring.Driver && strings.HasPrefix(lastName(name), "Open"):
		return value{{kind: pool}}
	case c.recv.all(outside) && c.recv[0].given && len(c.args) == 0: // c.Request()
		return r.outside(true)
	}
	return anything()
}

// role returns the argument that the catalogue names as the transaction, or else the receiver.
func (c call) role() value {
	if v, ok := c.site.Roles[catalog.Tx]; ok && (c.recv == nil || !reflect.DeepEqual(v, c.site.Recv)) {
		if i := slices.IndexFunc(c.site.Args, func(arg effects.Value) bool { return reflect.DeepEqual(arg, v) }); i >= 0 && i < len(c.args) {
			return c.args[i]
		}
	}
	return c.recv
}

// effect applies what the catalogue says of a call, and returns its first result.
func (r *run) effect(c call, result value) value {
	e := leaf(c.site)
	if e != nil && r.ending == nil && c.ends(e) && slices.ContainsFunc(r.handle(c.role()), func(t *thing) bool { return t.lent }) {
		r.ending = &use{effect: e}
		r.see(r.ending, r.top)
	}
	asksForTx := e != nil && e.Kind == catalog.Begin
	switch {
	case paved.Note(c.site, note.Role) == note.RoleTx && !asksForTx:
		r.recoveryPoint(c)
	case e == nil:
	case e.MayWrite() && !(c.site.Site.Has(catalog.Query) && r.handle(c.role()).all(tx)):
		r.record(&use{effect: e, handle: anything()}, r.top)
	case paved.Note(c.site, note.Role) == note.RoleTx:
		return r.lend()
	case e.Kind == catalog.Begin:
		t := r.begin(c, e)
		if _, onReceiver := c.site.Roles[catalog.Tx]; onReceiver && c.Sort == wiring.Data && len(c.recv) == 1 {
			r.set(cell{c.recv[0], bound}, t)
			return result
		}
		return t
	case e.Kind == catalog.RunTx:
		t := r.begin(c, e)
		r.callbacks(c, t)
		if t[0].begin != nil && t[0].begin.leaf == e {
			r.commit(t)
		}
	case (e.Kind == catalog.Commit || e.Kind == catalog.Rollback) && inSavepoint(c.recv):
	case e.Kind == catalog.Commit:
		r.commit(r.handle(c.recv))
	case e.Kind == catalog.Rollback:
		r.end(r.handle(c.recv))
	case e.Kind == catalog.BindTx && c.Sort == wiring.Context:
		return r.make(thing{kind: context, from: c.context(), fields: map[string]value{bound: c.role()}})
	case e.Kind == catalog.BindTx:
		r.callbacks(c, c.role())
		return r.make(thing{kind: derived, from: c.role()})
	case writes(e) || e.SQL.Kind == effects.Param:
		return r.write(c, e, result)
	}
	return result
}

// ends reports whether a call commits or rolls back the transaction of its handle, by a method or by SQL.
func (c call) ends(e *link.Effect) bool {
	if e.Kind == catalog.Commit || e.Kind == catalog.Rollback {
		return paved.Note(c.site, note.Role) == "" && !inSavepoint(c.recv)
	}
	words := strings.Fields(strings.ToLower(strings.ReplaceAll(c.site.Roles[catalog.SQL].Text, ";", " ")))
	return len(words) > 0 && slices.Contains([]string{"commit", "end", "rollback", "abort"}, words[0]) && !slices.Contains(words, "to")
}

// write records a statement, and runs the hooks of its model in its transaction.
func (r *run) write(c call, e *link.Effect, result value) value {
	h := r.handle(c.role())
	_, named := c.site.Roles[catalog.Tx]
	switch statement := c.site.Site.Has(catalog.Write) || c.site.Site.Has(catalog.Query) || callsLibrary(c.site); {
	case h.all(tx):
	case c.site.Configured || !named && !statement:
		if h = r.held(3, append(c.args, c.recv)...); h == nil {
			h = anything()
		}
	case strings.Contains(e.Func, "Conn)") && c.site.Iface == nil: // a connection may be in a transaction
		h = anything()
	case c.site.Shape && c.site.Iface != nil && !callsLibrary(c.site) && !h.every(func(t *thing) bool { return t.kind == pool || t.began }): // may take one from the context
		h = anything()
	}
	hooks := slices.DeleteFunc(slices.Clone(c.site.Targets), func(t link.Target) bool { return !t.Tx || c.site.Notes["hooks"] == "" })
	if len(hooks) > 0 && !h.all(tx) && !h.has(&thing{}) {
		h = r.begin(c, e)
		defer r.commit(h)
	}
	before := r.written()
	r.record(&use{effect: e, handle: h}, r.top)
	for _, hook := range hooks {
		r.follow(call{c.Node, c.site, &thing{}, nil, []value{h}}, hook.Func)
	}
	return r.make(thing{kind: derived, from: result, wrote: before})
}

// lend returns the transaction of pavedroad. On no path has a checkpoint committed it yet.
func (r *run) lend() value {
	v := r.field(r.world, lentCell)
	for _, t := range v {
		r.set(cell{t, openCell}, text("true"))
		r.set(cell{t, doneCell}, text("false"))
		r.begun = append(r.begun, t)
	}
	return v
}

// begin returns a new transaction, or the one in which the call sets a savepoint.
func (r *run) begin(c call, e *link.Effect) value {
	if outer := r.held(0, append(c.args, c.recv)...); outer != nil {
		return r.make(thing{kind: derived, from: outer, savepoint: true})
	}
	for _, t := range r.handle(c.starter(e)) {
		if t.kind == unknown {
			t.kind, t.given, t.fields = outside, true, map[string]value{}
		}
		t.began = t.kind == outside
	}
	u := &use{effect: e}
	r.record(u, r.top)
	t := r.make(thing{kind: tx, begin: u})
	r.set(cell{t[0], openCell}, text("true"))
	r.begun = append(r.begun, t[0])
	return t
}

// starter returns the handle on which a call begins a transaction. That of a function follows the context.
func (c call) starter(e *link.Effect) value {
	if c.recv == nil && e.Kind == catalog.RunTx && len(c.args) > 2 {
		return c.args[1]
	}
	return c.recv
}

func inSavepoint(v value) bool {
	return slices.ContainsFunc(v, func(t *thing) bool { return t.savepoint || t.kind == derived && inSavepoint(t.from) })
}

// commit ends the transaction of a handle, and notes that its writes last.
func (r *run) commit(handle value) {
	r.end(handle)
	for _, t := range handle {
		if t.kind == tx {
			r.set(cell{t, doneCell}, text("true"))
		}
	}
}

// end ends the transaction of a handle: perhaps any, if it is unknown.
func (r *run) end(handle value) {
	for _, t := range r.begun {
		if c := (cell{t, openCell}); handle.equal(value{t}) {
			r.set(c, text("false"))
		} else if handle.has(t) || !handle.all(tx) && !t.lent {
			r.set(c, anything())
		}
	}
}

// callbacks runs the functions among the arguments that linking knows to be called: in a transaction if one is given.
func (r *run) callbacks(c call, in value) {
	for _, t := range slices.Concat(c.args...) {
		if t.kind != function {
			continue
		}
		for _, s := range r.top.fn.Sites {
			here := s == c.site && (s.Site.Has(catalog.RunTx) || s.Site.Has(catalog.BindTx) || s.Site.Has(catalog.Run) || s.Site.Has(catalog.Retry))
			fn := r.function(t.text, s)
			if fn == nil || !here && (s.Func != fn.Key || s.Pos.Line > c.Pos.Line || s.Args != nil) || (in != nil) != (here && leaf(s) != nil) {
				continue
			}
			args := make([]value, len(fn.Params))
			for i, p := range fn.Params {
				switch {
				case here && strings.HasSuffix(p.Type, "Context") && c.context() != nil:
					args[i] = r.make(thing{kind: context, from: c.context(), fields: map[string]value{}})
					if in != nil {
						args[i][0].fields[bound] = in
					}
				case in != nil:
					args[i] = in
				default:
					args[i] = anything()
				}
			}
			r.top.site = s
			join := func() {}
			if s.How == effects.Go {
				join = r.fork()
			}
			r.follow(call{c.Node, s, t, t.from, args}, fn)
			join()
			r.top.site = c.site
			break
		}
	}
}
