package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A declaration is the graph of a function and its literals, with the sites of its calls.
type declaration struct {
	lineage.Graph
	file  string
	funcs []*link.Func
	sites map[int]*link.Site // by node
	calls map[*link.Site]int
}

// declaration returns the declaration that is or contains a function.
func (t *Tracer) declaration(f *link.Func) *declaration {
	key, _, _ := strings.Cut(f.Key, "$")
	if d := t.declarations[key]; d != nil {
		return d
	}
	d := &declaration{file: f.Pos.File, funcs: t.funcs[key], sites: map[int]*link.Site{}, calls: map[*link.Site]int{}}
	t.declarations[key] = d
	if i := slices.IndexFunc(d.funcs, func(f *link.Func) bool { return f.Key == key }); i >= 0 {
		d.Graph = lineage.Decode(d.funcs[i].Lineage)
	}
	nodes := map[evctl.Position]int{}
	for i, n := range d.Graph {
		if n.Op == lineage.Call {
			nodes[d.position(i)] = i
		}
	}
	for _, f := range d.funcs {
		for _, s := range f.Sites {
			if i, ok := nodes[s.Pos]; ok && s.Notes[note.Store] == "" {
				if d.calls[s] = i; d.sites[i] == nil || len(d.sites[i].Targets)+len(d.sites[i].Site.Effects) == 0 {
					d.sites[i] = s
				}
			}
		}
	}
	return d
}

func (d *declaration) position(node int) evctl.Position {
	return evctl.Position{File: d.file, Line: d.Graph[node].Line, Column: d.Graph[node].Column}
}

// find returns the Return or Exit node of a function, or 0.
func (d *declaration) find(op lineage.Op, key string, index int) int {
	return max(0, slices.IndexFunc(d.Graph, func(n lineage.Node) bool { return n.Op == op && n.Index == index && n.Text == key }))
}

// A frame is a declaration during one call. Without a caller, it stands for all calls.
type frame struct {
	*declaration
	key    string // of the called function
	caller *frame
	call   int // the node in the caller
	below  int // the number of frames above
	above  int // the number of callers that were followed to get here
}

func (q *query) frame(f frame) *frame {
	if q.frames[f] == nil {
		q.frames[f] = &f
	}
	return q.frames[f]
}

func (q *query) enter(caller *frame, call int, f *link.Func) *frame {
	return q.frame(frame{q.declaration(f), f.Key, caller, call, caller.below + 1, caller.above})
}

// callees returns a frame for each function of the repository that a call may run.
func (q *query) callees(f *frame, call int) (out []*frame) {
	if s := f.sites[call]; s != nil && f.below < maxCalls {
		for _, t := range s.Targets {
			if t.Arg < 0 && len(q.declaration(t.Func).Graph) > 0 {
				out = append(out, q.enter(f, call, t.Func))
			}
		}
	}
	return out
}

// param follows a parameter to the call that the frame stands for, or to all calls.
func (q *query) param(f *frame, n lineage.Node, path string) (out origins) {
	for g := f; g != nil && g.declaration == f.declaration; g = g.caller {
		if g.key == n.Text && g.caller != nil {
			return q.operand(g.caller, g.call, n.Index, path)
		}
	}
	name := "the receiver"
	for _, callee := range f.funcs {
		if callee.Key != n.Text {
			continue
		}
		if 0 < n.Index && n.Index <= len(callee.Params) {
			name = "parameter " + callee.Params[n.Index-1].Name
		}
		name += " of " + callee.Name
		for _, s := range callee.Callers {
			d := q.declaration(s.In)
			call, ok := d.calls[s]
			if !ok || !slices.ContainsFunc(s.Targets, func(t link.Target) bool { return t.Func == callee && t.Arg < 0 }) {
				continue
			}
			if f.above >= maxCalls || searches(path) && f.above >= maxSearch {
				return opaque(path, "a long chain of callers")
			}
			caller := q.frame(frame{declaration: d, above: f.above + 1})
			passed := q.settle(caller, call, q.operand(caller, call, n.Index, path))
			out = out.or(passed.each(func(o *Origin) { o.Passed = true }))
		}
	}
	if len(out) == 0 {
		return external(path, name)
	}
	return out
}

func (q *query) operand(f *frame, call, index int, path string) origins {
	if in := f.Graph[call].In; index < len(in) {
		return q.value(f, in[index], path)
	}
	return opaque(path, "an argument of "+f.Graph[call].Text)
}

// settle says what has become of fresh values when a frame reaches a call: an earlier call
// has stored them, or they outlast the retries of the call.
func (q *query) settle(f *frame, call int, values origins) origins {
	if values.below(Fresh) {
		return values
	}
	stored, s := q.stored(f, call), f.sites[call]
	retried := s != nil && (s.Notes[note.RetryLoop] != "" || s.Notes["retry"] != "" || s.In.Retried)
	return values.each(func(o *Origin) {
		if o.Kind != Fresh {
			return
		}
		if i := slices.IndexFunc(stored, func(s Origin) bool { return s.source == o.source }); i >= 0 {
			*o = Origin{Kind: stored[i].Kind, Text: o.Text + stored[i].Text}
			return
		}
		made := o.source
		for made.frame != f && made.frame.caller != nil {
			made = source{made.frame.caller, made.frame.call}
		}
		o.Spans = o.Spans || retried && (made.frame != f || f.Graph[made.node].Depth < f.Graph[call].Depth)
	})
}

// stored returns the fresh values that a frame writes before a node, as Stable, and those that it
// gives to an interface without a known implementation, as Unknown.
func (q *query) stored(f *frame, before int) (out origins) {
	for call := range before {
		s := f.sites[call]
		if s == nil || s.InTx && f.sites[before] != nil && f.sites[before].InTx { // a rollback would lose the value
			continue
		}
		kind, text := Stable, ", stored before the call"
		if s.Iface != nil && len(s.Targets)+len(s.Effects) == 0 {
			kind, text = Unknown, ", which "+f.Graph[call].Text+" may store"
		} else if !slices.ContainsFunc(s.Effects, stores) {
			continue
		}
		callees := q.callees(f, call)
		for _, callee := range callees {
			out = out.or(q.stored(callee, len(callee.Graph)))
		}
		if len(callees) == 0 {
			written := q.operands(f, call, "").without(func(o Origin) bool { return o.Kind != Fresh })
			out = out.or(written.each(func(o *Origin) { o.Kind, o.Text = kind, text }))
		}
	}
	return out
}

func stores(e *link.Effect) bool {
	return e.IsWrite() || e.Kind == catalog.Outbox || e.Kind == link.Queue || e.Kind == catalog.CacheWrite || e.Kind == catalog.CacheGuard
}

// Stores reports whether the function of a site writes the random value that the site generates.
func (t *Tracer) Stores(made *link.Site) bool {
	q := &query{Tracer: t, frames: map[frame]*frame{}, known: map[selection]origins{}}
	f := q.frame(frame{declaration: t.declaration(made.In)})
	return len(f.Graph) > 0 && slices.ContainsFunc(q.stored(f, len(f.Graph)-1), func(o Origin) bool { return o.Kind == Stable && o.MadeAt(made.Pos) })
}
