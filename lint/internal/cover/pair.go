package cover

import (
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A pairing follows requests through each middleware that a route may have.
type pairing struct {
	*machine
	path  map[*object]bool // the handlers that the request has passed
	found *[]pair
	known map[any][]*link.Func // the publishers of each middleware
}

// A pair is a middleware around the handler of a route. The handler is nil if it is not known.
type pair struct {
	middleware, handler *link.Func
	route               evctl.Position
}

// Pair tells the program which handlers each middleware that publishes stands around.
// A middleware without a known route, or around an unknown handler, is undecided.
func Pair(p *link.Program) {
	funcs := slices.Concat(p.Funcs, p.Dependencies)
	if !slices.ContainsFunc(funcs, announces) {
		return
	}
	none := func(*link.Site) bool { return false }
	m := newMachine(funcs, Facts{Changes: none, Safe: none})
	m.pairs = true
	m.setUp(p.Funcs)
	x := pairing{m, map[*object]bool{}, new([]pair), map[any][]*link.Func{}}
	m.method = "any"
	for _, h := range slices.Concat(m.routers, m.exposed) {
		x.visit(h, nil, evctl.Position{})
	}
	settle(p, *x.found, m.steps <= maxSteps)
}

// settle gives the pairs to the program. If some handlers leave values for a middleware,
// the middleware may publish nothing for the others.
func settle(p *link.Program, pairs []pair, complete bool) {
	undecided := func(at evctl.Position, middleware *link.Func, reason string) {
		p.Answers = append(p.Answers, link.Answer{Question: link.PublishQuestion, Position: at, Subject: middleware.Subject(),
			Reason: fmt.Sprintf("the middleware %s may publish, and %s", middleware.Display(), reason),
			Remedy: "insert the event into an outbox in the handler's transaction, or register the middleware only where it publishes"})
	}
	placed, informed, informs := map[*link.Func]bool{}, map[*link.Func]bool{}, map[pair]bool{}
	for _, x := range pairs {
		informs[x] = x.handler != nil && leaves(x.handler, x.middleware.Request.Gets, map[*link.Func]bool{})
		placed[x.middleware], informed[x.middleware] = complete, informed[x.middleware] || informs[x]
	}
	for _, x := range pairs {
		switch {
		case x.handler == nil:
			undecided(x.route, x.middleware, "the handler of this route is not known")
		case informs[x] || !informed[x.middleware]:
			p.Wrap(x.middleware, x.handler, x.route, "")
		default:
			p.Wrap(x.middleware, x.handler, x.route, "the handler sets none of the values that the middleware reads")
		}
	}
	for _, f := range p.Funcs {
		if announces(f) && f.Request.Delegates && !placed[f] && !f.Wraps() {
			undecided(f.Announces()[0].Site.Pos, f, "its routes are not known")
		}
	}
}

// leaves reports whether a function, or one that it gives the request to, sets one of the values.
func leaves(f *link.Func, names []string, seen map[*link.Func]bool) bool {
	if seen[f] || !f.Request.Takes {
		return false
	}
	seen[f] = true
	return slices.ContainsFunc(f.Request.Sets, func(name string) bool { return slices.Contains(names, name) }) ||
		slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
			return slices.ContainsFunc(s.Targets, func(t link.Target) bool { return leaves(t.Func, names, seen) })
		})
}

// announces reports whether a function that takes a request may publish for a handler.
func announces(f *link.Func) bool {
	return f.Request.Takes && slices.ContainsFunc(f.Announces(), func(e *link.Effect) bool { return f.Request.Delegates || !e.Told })
}

// visit follows a request into a handler, behind the middleware that publishes.
func (x pairing) visit(h *object, around []*link.Func, route evctl.Position) {
	x.walk(h, around, func(h *object, f *link.Func, around []*link.Func) {
		if h != nil && h.root().routes != nil {
			x.routes(h.root(), around)
			return
		}
		for _, middleware := range around {
			if one := (pair{middleware, f, route}); (f != nil || route.File != "") && !slices.Contains(*x.found, one) {
				*x.found = append(*x.found, one)
			}
		}
	})
}

func (x pairing) routes(v *object, outer []*link.Func) {
	for _, r := range v.routes {
		uses, around := slices.Clone(r.middleware), slices.Clone(outer)
		for on := r.on; on != nil; on = on.parent {
			uses = append(uses, slices.DeleteFunc(slices.Clone(on.uses), func(u use) bool { return u.ordered })...)
		}
		for _, u := range uses {
			around = append(around, x.publishers(u)...)
		}
		x.visit(r.handler, around, r.pos)
	}
}

// publishers returns the functions of a middleware that publish.
func (x pairing) publishers(u use) (found []*link.Func) {
	h, key := u.value, any(u.value)
	if h != nil && h.code != nil && len(h.recv)+len(h.vars) == 0 {
		key = h.code // each mention of a function is another value
	}
	if found, ok := x.known[key]; ok {
		return found
	}
	if u.shape == wiring.Wrapper {
		x.run(func() {
			h = x.apply(h, []argument{{value: &object{shape: wiring.Handler, text: "next"}, shape: wiring.Handler}}, wiring.Handler)
		})
	}
	x.walk(h, nil, func(_ *object, f *link.Func, around []*link.Func) {
		if found = append(found, around...); f != nil && announces(f) {
			found = append(found, f)
		}
	})
	x.known[key] = found
	return found
}

// walk calls end for each handler that is more than a middleware: a router, a
// function, or an unknown one.
func (x pairing) walk(h *object, around []*link.Func, end func(*object, *link.Func, []*link.Func)) {
	if x.steps++; x.path[h] || x.steps > maxSteps || len(x.path) > maxDepth {
		return
	}
	if h == nil {
		end(nil, nil, around)
		return
	}
	x.path[h] = true
	defer delete(x.path, h)
	var f *link.Func
	next := slices.Concat(h.either, h.wraps)
	if method := x.methodOf(h, "ServeHTTP", wiring.Handler); method != nil && h.code == nil {
		next = []*object{method}
	} else if h.code != nil {
		if f = x.funcs[h.code.Name]; x.holdsHandler(h, maxNesting) {
			next = x.run(func() { x.invoke(h, nil) })
		}
	}
	if len(next) == 0 || f != nil && !f.Request.Delegates {
		end(h, f, around)
	}
	if f != nil && announces(f) {
		around = append(slices.Clone(around), f)
	}
	for _, inner := range next {
		x.walk(inner, around, end)
	}
}

// holdsHandler reports whether a value captures or contains a handler. Other handlers
// are not run, which saves most steps.
func (x pairing) holdsHandler(v *object, depth int) bool {
	held := slices.Concat(v.recv, v.parts())
	for _, c := range v.vars {
		held = append(held, c.value)
	}
	return slices.ContainsFunc(held, func(h *object) bool {
		return h != nil && (h.shape == wiring.Handler || h.shape == wiring.Reader || h.root().routes != nil || len(h.wraps) > 0 ||
			x.methodOf(h, "ServeHTTP", wiring.Handler) != nil || depth > 0 && x.holdsHandler(h, depth-1))
	})
}

// run returns the handlers that some code passes the request to.
func (x pairing) run(code func()) []*object {
	x.passed = nil
	x.perhaps(func() { x.dead = false; code() })
	return x.passed
}

// alternatives returns the elements that a list may have on any path.
func alternatives(list *object) (items []*object) {
	if list == nil {
		return nil
	}
	if len(list.items)+len(list.either) == 0 && !list.list {
		return []*object{{}}
	}
	items = slices.Clone(list.items)
	for _, one := range list.either {
		items = append(items, slices.DeleteFunc(alternatives(one), func(v *object) bool { return slices.Contains(items, v) })...)
	}
	return items
}

// global returns the value of a package variable. While pairing, one that the run has
// not assigned has its initial value.
func (m *machine) global(name string) *cell {
	_, assigned := m.globals.fields[name]
	c := m.field(m.globals, name)
	if code := m.initial[wiring.Initial(name)]; m.pairs && !assigned && code != nil {
		c.value = m.invoke(&object{code: code}, nil)
	}
	return c
}
