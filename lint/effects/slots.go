package effects

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// maxSources bounds the functions and slots that one value is traced to.
const maxSources = 64

// carries reports whether a type is a function, a channel or a container of them.
func carries(t types.Type) bool {
	for range 4 {
		if t == nil {
			return false
		}
		switch t.Underlying().(type) {
		case *types.Signature, *types.Chan:
			return true
		}
		t = elem(t)
	}
	return false
}

// sources returns the functions and slots that a value comes from, as flows
// without a destination. The result of a call includes the functions that the
// call was given, because middleware calls what it wraps.
func (w *walker) sources(v Value) []Flow {
	slot := func(name string) []Flow { return []Flow{{From: &Ref{Name: name}}} }
	switch v.Kind {
	case FuncRef:
		return []Flow{{Func: v.Text, From: v.Iface}}
	case Field, Global:
		return slot(v.Text)
	case Param:
		return slot(valueflow.Param(cmp.Or(v.Of, w.fn.Key), v.Index))
	case Result:
		return w.results[valueflow.Param(cmp.Or(v.Of, w.fn.Key), v.Index)]
	}
	if v.Kind == Local && strings.HasPrefix(v.Text, valueflow.Channel) {
		return slot(v.Text)
	}
	var out []Flow
	for _, part := range v.Parts {
		out = append(out, w.sources(part)...)
		if v.Text == valueflow.Lookup {
			break // the second part is the key
		}
	}
	return out[:min(len(out), maxSources)]
}

// flatten adds the elements of nested lists to out, each once. The limit on
// the depth of a value would drop the first functions of a list that grows.
func flatten(out, values []Value) []Value {
	for _, v := range values {
		if v.Kind == Local && v.Text != valueflow.Lookup && !strings.HasPrefix(v.Text, valueflow.Channel) {
			out = flatten(out, v.Parts)
		} else if v.Kind == Unknown || !slices.ContainsFunc(out, func(o Value) bool { return same(o, v) }) {
			out = append(out, v)
		}
	}
	return out
}

// fill records that a value of type t is put into a slot, under constant keys.
func (w *walker) fill(slot string, t types.Type, v Value, keys ...Value) {
	if !carries(t) {
		return
	}
	into := Ref{Name: slot}
	for _, key := range keys {
		if key.Kind == Const {
			into.Args = append(into.Args, key.Text)
		}
	}
	for _, f := range w.sources(v) {
		if f.Into = into; f.Func != "" || f.From.Name != slot {
			w.put(f)
		}
	}
}

// pass records the functions and channels that a call gives to its callee, and
// those that it may return.
func (w *walker) pass(site int, call *ast.CallExpr) {
	s := &w.fn.Sites[site]
	sig, ok := underlying(w.info().TypeOf(call.Fun)).(*types.Signature)
	if !ok || len(s.Args) != len(call.Args) {
		return
	}
	callee := cmp.Or(s.Method, s.Func)
	returns := sig.Results().Len() > 0 && carries(sig.Results().At(0).Type())
	var returned []Flow
	if returns && callee != "" {
		returned = []Flow{{From: &Ref{Name: valueflow.Result(callee)}}}
	}
	for i, arg := range call.Args {
		t := w.info().TypeOf(arg)
		if callee != "" {
			w.fill(valueflow.Param(callee, min(i, sig.Params().Len()-1)), t, s.Args[i], s.Args...)
		}
		if returns && carries(t) {
			returned = append(returned, w.sources(s.Args[i])...)
		}
	}
	if returns {
		w.results[valueflow.Param(w.fn.Key, site)] = returned[:min(len(returned), maxSources)]
	}
}

// storeResult records what the function returns. Its own parameters are left
// out: each caller gets back its own arguments, not those of all callers.
func (w *walker) storeResult(t types.Type, v Value) {
	if !carries(t) {
		return
	}
	slot := valueflow.Result(w.fn.Key)
	for _, f := range w.sources(v) {
		if f.Into = (Ref{Name: slot}); f.Func != "" || !strings.HasPrefix(f.From.Name, w.fn.Key+"#") {
			w.put(f)
		}
	}
}

// isTask reports whether a type is that of a function that takes no data: it can only
// work on what it captured.
func isTask(t types.Type) bool {
	sig, ok := underlying(t).(*types.Signature)
	return ok && (sig.Params().Len() == 0 || sig.Params().Len() == 1 && text(sig.Params().At(0).Type()) == "context.Context")
}

// storeTask records a task that is queued.
func (w *walker) storeTask(t types.Type, v Value) {
	if isTask(t) {
		w.fill(valueflow.Tasks, t, v)
	}
}

func underlying(t types.Type) types.Type {
	if t == nil {
		return nil
	}
	return t.Underlying()
}

// channel returns the note that names a channel at a send or receive. It returns
// nil for a channel whose elements are only signals, such as a wake-up.
func (w *walker) channel(note string, e ast.Expr, v Value) map[string]string {
	c, ok := underlying(w.info().TypeOf(e)).(*types.Chan)
	if !ok || w.isSignal(e) || isError(c.Elem()) {
		return nil
	}
	if t := text(c.Elem().Underlying()); t == "struct{}" || t == "bool" {
		return nil
	}
	var slots []string
	for _, f := range w.sources(v) {
		if f.Func == "" {
			slots = append(slots, f.From.Name)
		}
	}
	if len(slots) == 0 {
		return nil
	}
	return map[string]string{note: strings.Join(slots, "\n")}
}

// send walks a send statement.
func (w *walker) send(s *ast.SendStmt) {
	to, v := w.expr(s.Chan), w.expr(s.Value)
	t := elem(w.info().TypeOf(s.Chan))
	w.flowType(t, s.Value, v)
	w.storeTask(t, v)
	w.site(Site{Pos: w.position(s.Arrow), Effects: []catalog.Effect{catalog.HandOff},
		Roles: map[catalog.Role]Value{catalog.Value: v}, Notes: w.channel(note.Sends, s.Chan, to)})
}

// receive adds a site for a value that is taken from a channel and used.
func (w *walker) receive(from ast.Expr, v Value) {
	if notes := w.channel(note.Receives, from, v); notes != nil {
		w.site(Site{Pos: w.position(from.Pos()), Notes: notes})
	}
}

// discard marks a receive expression whose value is not used.
func (w *walker) discard(e ast.Expr) { w.discarded = ast.Unparen(e) }

// index walks x[i].
func (w *walker) index(e *ast.IndexExpr) Value {
	base, key := w.expr(e.X), w.expr(e.Index)
	if m, ok := underlying(w.info().TypeOf(e.X)).(*types.Map); ok && carries(m.Elem()) {
		return Value{Kind: Local, Text: valueflow.Lookup, Parts: []Value{base.plain(), key.plain()}}
	}
	v := Value{Kind: Local, Text: w.place(e), Parts: []Value{base.plain()}}
	if _, isMap := underlying(w.info().TypeOf(e.X)).(*types.Map); !isMap {
		v.Text = valueflow.Element + v.Text
	}
	return v
}

// libraryValue declares a catalogued function that sends something and is used as a value,
// such as nc.Publish or refund.New, so that a call of the value resolves.
func (w *walker) libraryValue(f *types.Func, holder types.Type, at *ast.Ident) {
	if w.Own(pkgPath(f)) {
		return
	}
	e, ok := w.sinks.lookup(w.summarizer, f, holder)
	if !ok || !slices.ContainsFunc([]catalog.Effect{catalog.Publish, catalog.Mutate, catalog.Send}, e.Has) {
		return
	}
	if key := w.libraryFunc(f, e); e.Notes[note.Payment] != "" {
		w.site(Site{Pos: w.position(at.Pos()), Notes: map[string]string{note.PaymentValue: key}})
	}
}

// uncatalogued adds a site for a library call that publishes, writes or pays by its name.
func (w *walker) uncatalogued(f *types.Func, call *ast.CallExpr) {
	name := f.Origin().FullName()
	owner := strings.TrimSuffix(name[strings.LastIndexByte(name, '/')+1:], f.Name())
	local := slices.ContainsFunc([]string{"go.opentelemetry.io/", "github.com/prometheus/"}, func(prefix string) bool {
		return strings.HasPrefix(pkgPath(f), prefix) // telemetry is no event
	})
	key := ""
	switch {
	case local || isStandard(pkgPath(f)):
		return
	case valueflow.Publishes(owner, f.Name()):
		key = note.Library
	case valueflow.Stores(strings.TrimSuffix(name, f.Name()), f.Name()):
		if _, described := w.Catalog.Module(pkgPath(f)); described {
			return // its writes are in the catalogue
		}
		key = note.MayStore
	case w.mayPay(f):
		key = note.MayPay
	default:
		return
	}
	w.site(Site{Pos: w.position(call.Pos()), Notes: map[string]string{key: name}})
}
