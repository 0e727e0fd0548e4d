package cover

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// A router is the part of an object that routes are registered with.
type router struct {
	parent *object // of a group
	uses   []use
	routes []*route // with those of its groups
}

// A use is a middleware of a router.
type use struct {
	argument
	in      *region // it counts while the region is open; nil for always
	ordered bool    // it stands only before the routes and groups that are added later
}

// A route is one registration of a handler.
type route struct {
	pos        evctl.Position
	on         *object
	middleware []use
	handler    *object
}

func (v *object) root() *object {
	for v.parent != nil {
		v = v.parent
	}
	return v
}

// standing returns the middleware that a router has on every path to the present point.
func (v *object) standing() []use {
	return slices.DeleteFunc(slices.Clone(v.uses), func(u use) bool { return u.in != nil && u.in.closed })
}

// register adds middleware, a group or a route to a router.
func (m *machine) register(site *link.Site, recv []*object, args []argument) *object {
	on := &object{}
	if len(recv) > 0 && recv[0] != nil {
		on = recv[0]
	}
	if site.Site.Has(catalog.Group) {
		on = &object{born: m.region, router: router{parent: on, uses: on.standing()}}
	}
	r, last := &route{pos: site.Pos, on: on, middleware: on.standing()}, -1
	for i, a := range args {
		if site.Site.Has(catalog.Route) && (a.serves() || a.shape == wiring.Reader) {
			last, r.handler = i, a.value
		}
	}
	_, prefixed := site.Roles[catalog.Path]
	for i, a := range args {
		u := use{argument: a, ordered: site.Notes[note.Ordered] != ""}
		switch {
		case i == last:
		case a.shape == wiring.Callback && site.Site.Has(catalog.Group):
			m.apply(a.value, []argument{{value: on, shape: wiring.Router}}, wiring.Other)
		case a.shape != wiring.Handler && a.shape != wiring.Wrapper:
			m.escape(a.value)
		case site.Site.Has(catalog.Route):
			r.middleware = append(r.middleware, u)
		case prefixed || !slices.ContainsFunc(args, func(a argument) bool { return a.shape == wiring.Other }): // not Use("/prefix", middleware)
			if on.born != m.region && !m.pairs {
				u.in = m.region
			}
			on.uses = append(on.uses, u)
		}
	}
	if site.Site.Has(catalog.Route) && !m.Safe(site) {
		if on.root().routes == nil {
			m.routers = append(m.routers, on.root())
		}
		on.root().routes = append(on.root().routes, r)
	}
	return on
}

// maxNesting bounds the handlers with the same code that a request passes through.
const maxNesting = 3

// A trip is what became of a request in a handler.
type trip struct {
	passed    int  // how often a handler was given the request
	unguarded bool // a handler got it before the key was read
	unread    bool // such a handler is not known to read the key itself
	seen      map[visit]bool
}

// A visit is a handler with the state in which a request comes to it.
type visit struct {
	handler       *object
	read, adapted bool
}

// pass gives the request to a handler. Outside of a request, the handler escapes.
func (m *machine) pass(h *object) {
	if m.method == "" {
		m.escape(h)
	} else if m.probe != nil {
		m.serve(h)
	} else {
		m.perhaps(func() { m.serve(h) })
	}
}

// serve follows the request into a handler.
func (m *machine) serve(h *object) {
	if m.pairs {
		m.passed = append(m.passed, h)
		return
	}
	if m.reach() {
		m.dead = true
		return
	}
	m.trip.passed++
	m.read = m.read && m.decided()
	defer func(decided func() bool) { m.decided = decided }(m.decided)
	if m.steps++; h == nil || m.steps > maxSteps || m.running[h.code] > maxNesting {
		m.arrive(nil)
		return
	}
	visit := visit{h, m.read, slices.Contains(m.adapters, h)} // the method of a function type calls its receiver
	if m.trip.seen[visit] {
		return
	}
	m.trip.seen[visit] = true
	if method := m.methodOf(h, "ServeHTTP", wiring.Handler); method != nil && !visit.adapted {
		m.adapters = append(m.adapters, h)
		m.serve(method)
		m.adapters = m.adapters[:len(m.adapters)-1]
		return
	}
	m.read = m.read || h.guard
	m.begin(h, func() { m.invoke(h, nil) })
	if h.root().routes != nil {
		m.enter(h.root())
	}
	if h.code != nil {
		passed, acted := m.trip.passed, m.acted
		m.acted = false
		m.perhaps(func() { m.invoke(h, nil) })
		if m.trip.passed == passed || m.acted { // it is more than a middleware
			m.arrive(m.funcs[h.code.Name])
		}
		m.acted = acted
		return
	}
	if len(h.wraps)+len(h.either) == 0 {
		m.arrive(nil)
	}
	for _, part := range h.parts() {
		if part != nil && part.code != nil && part.shape != wiring.Handler && part.typ == "" {
			m.escape(part)
			m.arrive(nil)
		} else {
			m.pass(part)
		}
	}
}

// begin makes a handler the present one. It has nothing to decide if the key is already read.
// A lenient run takes the key for read if the handler may read it.
func (m *machine) begin(h *object, run func()) {
	if m.decided = m.decision(run); m.read {
		m.decided = func() bool { return true }
	} else if m.lenient && h.code != nil && m.MayRead(m.funcs[h.code.Name]) {
		m.read = m.decided()
	}
}

// arrive notes that the request has reached its last handler, which is nil if it is not known.
func (m *machine) arrive(handler *link.Func) {
	if !m.read && !m.pairs {
		m.trip.unguarded, m.trip.unread = true, m.trip.unread || handler == nil || !m.Reads(handler)
	}
}

// follow sends a request on a trip of its own.
func (m *machine) follow(read bool, run func()) trip {
	outer, decided := m.trip, m.decided
	defer func() { m.trip, m.decided = outer, decided }()
	m.trip = trip{seen: map[visit]bool{}}
	m.perhaps(func() {
		m.read, m.decided, m.dead = read, func() bool { return read }, false
		run()
	})
	return m.trip
}

// enter follows the request to each route of a router.
func (m *machine) enter(v *object) {
	read := m.read
	if before, ok := m.entered[v]; ok && (read || !before) {
		return
	}
	m.entered[v] = read
	for _, r := range v.routes {
		middleware := slices.Clone(r.middleware)
		for on := r.on; on != nil; on = on.parent {
			middleware = append(middleware, slices.DeleteFunc(on.standing(), func(u use) bool { return u.ordered })...)
		}
		t := m.follow(read || slices.ContainsFunc(middleware, m.guards), func() { m.serve(r.handler) })
		m.record(r.pos, t)
	}
}

// guards reports whether a middleware reads the key before it passes any request on, and refuses a request without the key.
func (m *machine) guards(u use) bool {
	if known, ok := m.guarding[u.value]; ok || u.value == nil {
		return known
	}
	read := false
	t := m.follow(false, func() {
		if u.shape == wiring.Wrapper {
			m.serve(m.apply(u.value, []argument{{value: &object{}, shape: wiring.Handler}}, wiring.Handler))
			read = true
		} else { // the router goes on when the middleware returns
			run := func() {
				m.apply(u.value, nil, wiring.Other)
				m.dead = m.reach() || m.dead
			}
			m.begin(u.value, run)
			run()
			read = u.value.guard || m.read && !m.dead && m.decided()
		}
	})
	m.guarding[u.value] = read && !t.unguarded
	return m.guarding[u.value]
}
