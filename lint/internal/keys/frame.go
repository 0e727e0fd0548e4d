package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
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
	name, own := "the receiver", ""
	for _, callee := range f.funcs {
		if callee.Key != n.Text {
			continue
		}
		if 0 < n.Index && n.Index <= len(callee.Params) {
			own = callee.Params[n.Index-1].Name
			name = "parameter " + own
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
			if !searches(path) {
				q.route = append(q.route, source{caller, call})
			}
			passed := q.settle(caller, call, q.operand(caller, call, n.Index, path))
			out = out.or(passed.each(func(o *Origin) { o.Passed = true }))
		}
	}
	switch {
	case len(out) > 0:
		return out
	case searches(path):
	case n.Index == 0 && path != "": // a field of a service, as likely as one of an order
		return one(setting, "a field of "+name)
	case ofAttempt(own) != nil:
		return ofAttempt(own)
	case path == "" && changing(own) != nil:
		return changing(own)
	}
	return external(path, name)
}

func (q *query) operand(f *frame, call, index int, path string) origins {
	if in := f.Graph[call].In; index < len(in) {
		return q.value(f, in[index], path)
	}
	return opaque(path, "an argument of "+f.Graph[call].Text)
}
