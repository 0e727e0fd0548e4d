package transaction

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A call is a call whose receiver and arguments are evaluated.
type call struct {
	*wiring.Node
	site   *link.Site // may be nil
	callee *thing
	recv   value
	args   []value
}

// call runs each function that a call may reach.
func (r *run) call(n *wiring.Node) []value {
	callees, args := r.value(&n.Kids[0]), r.values(n.Kids[1:])
	s := r.site(r.top.fn, n.Pos)
	r.top.site = s
	for _, arg := range args {
		r.usePoint(arg)
	}
	return r.alternatives(len(callees), func(i int) []value {
		return r.invoke(call{n, s, callees[i], callees[i].from, args})
	})
}

// alternatives joins the results of calls of which one happens.
func (r *run) alternatives(n int, do func(int) []value) (joined []value) {
	arms := make([]func() bool, n)
	lost, f := false, r.top
	defer func(old bool) { f.guessed = old }(f.guessed)
	f.guessed = f.guessed || n > 1
	for i := range arms {
		arms[i] = func() bool {
			results := do(i)
			lost = lost || len(results) == 0
			for j, v := range results {
				if j == len(joined) {
					joined = append(joined, nil)
				}
				joined[j] = union(joined[j], v)
			}
			return true
		}
	}
	r.either(arms...)
	for j := 0; lost && j < len(joined); j++ {
		joined[j] = union(joined[j], anything())
	}
	return joined
}

// invoke calls one callee.
func (r *run) invoke(c call) []value {
	t := c.callee
	switch {
	case t.kind != function:
		c.recv = anything()
		return r.dispatch(c)
	case t.frame != nil && t.text == "":
		return r.enter(&frame{fn: r.top.fn, outer: t.frame, inline: true}, t.code, nil, c.args)
	case c.site != nil && (c.site.Configured || c.site.Site.Has(catalog.Outbox) && !c.site.Shape || !c.site.Shape && len(c.site.Site.Effects) == 0 && leaf(c.site) != nil && !leaf(c.site).MayWrite() && !callsLibrary(c.site)):
		return r.library(c) // a sink or a directive says what the call does
	case t.code.Op == wiring.Method:
		receivers := slices.DeleteFunc(slices.Clone(c.recv), func(t *thing) bool { return t.kind == null })
		if len(receivers) == 0 {
			receivers = anything()
		}
		return r.alternatives(len(receivers), func(i int) []value { return r.method(c, receivers[i]) })
	}
	if fn := r.function(t.text, c.site); fn != nil {
		return r.follow(c, fn)
	}
	if c.site != nil && slices.ContainsFunc(c.site.Targets, func(g link.Target) bool { return g.Arg < 0 && !g.Library && lastName(g.Name) == lastName(t.text) }) {
		return r.dispatch(c) // a method of a type parameter
	}
	return r.library(c)
}

// method calls a method of an interface.
func (r *run) method(c call, recv *thing) []value {
	c.recv = value{recv}
	if recv.kind == object && recv.text != "" {
		if fn := r.function(recv.text+"."+c.callee.text, c.site); fn != nil {
			return r.follow(c, fn)
		}
		c.recv = r.embedded(recv)
	}
	if k := c.recv[0].kind; k == tx || k == pool || k == derived || k == context {
		if c.site == nil || leaf(c.site) != nil || len(c.site.Effects) == 0 {
			return r.library(c)
		}
	}
	return r.dispatch(c)
}

// embedded returns the field that has a method which its struct lacks, if only one can.
func (r *run) embedded(t *thing) value {
	if inner := r.held(1, value{t}); len(inner) == 1 && len(t.fields) == 1 {
		for name := range t.fields {
			return r.field(t, name)
		}
	}
	return anything()
}

// dispatch runs the functions that linking found for a callee that the run does not know.
func (r *run) dispatch(c call) []value {
	var targets []*link.Func
	if c.site != nil {
		for _, t := range c.site.Targets {
			if t.Arg < 0 && !t.Library {
				targets = append(targets, t.Func)
			}
		}
	}
	n := len(targets)
	if n == 0 || callsLibrary(c.site) {
		n++
	}
	return r.alternatives(n, func(i int) []value {
		if i < len(targets) {
			return r.follow(c, targets[i])
		}
		return r.library(c)
	})
}

// follow runs a function of the repository. If it cannot, the function's writes have unknown handles.
func (r *run) follow(c call, fn *link.Func) []value {
	active := 0
	for f := r.top; f != nil; f = f.caller {
		if f.fn == fn && !f.inline {
			active++
		}
	}
	passes := slices.ContainsFunc(slices.Concat(c.args...), func(t *thing) bool { return t.kind == function })
	switch {
	case active > 1 || active > 0 && !passes:
		return nil // the calls in progress have the same writes
	case !acts(fn) && !passes && (r.top.idle >= maxIdle || c.Sort == wiring.Data && !slices.ContainsFunc(slices.Concat(append(c.args, c.recv)...), matters)):
		r.respond(c)
		return nil
	case r.body(fn) == nil || r.top.depth >= maxDepth || !r.complete():
		for _, e := range fn.Effects {
			if writes(e) {
				r.record(&use{effect: e, handle: anything()}, nil)
			}
		}
		return nil
	}
	if c.recv == nil {
		c.recv = anything()
	}
	return r.enter(&frame{fn: fn, outer: c.callee.frame}, r.body(fn), c.recv, c.args)
}

// matters reports whether a function that returns plain data may learn something from a thing.
func matters(t *thing) bool { return t.kind != unknown && t.kind != constant && t.kind != null }

// acts reports whether a function leads to a write or to a step of a transaction.
func acts(f *link.Func) bool {
	return slices.ContainsFunc(f.Effects, writes) || has(f.Effects, catalog.Write, catalog.Query, catalog.Begin, catalog.Commit, catalog.RunTx, link.Call)
}

func changesState(e *link.Effect) bool { return e.IsWrite() || e.MayWrite() }

func writes(e *link.Effect) bool { return changesState(e) || e.Kind == catalog.Outbox }

func callsLibrary(s *link.Site) bool {
	return slices.ContainsFunc(s.Targets, func(t link.Target) bool { return t.Library })
}

// leaf returns what a site itself does to a database, or nil.
func leaf(s *link.Site) *link.Effect {
	for _, e := range s.Effects {
		if e.Next == nil && (writes(e) || has([]*link.Effect{e}, catalog.Read, catalog.Begin, catalog.Commit, catalog.Rollback, catalog.RunTx, catalog.BindTx)) {
			return e
		}
	}
	return nil
}
