// Package cover proves that the idempotency key is read for every request that reaches a route.
//
// It runs the wiring of a program on symbolic values: first the setup, from each function that
// no other calls, then one request for each HTTP method. A middleware counts if the same router
// object has it on every path, or if it wraps the handler. What is not followed proves nothing.
// The same run pairs each middleware that publishes with the handlers that it may stand around.
package cover

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// Beyond maxSteps or maxDepth nothing is proved.
const (
	maxSteps = 2_000_000
	maxDepth = 200
)

// A Proof says who reads the key for a route, in ascending strength.
type Proof int

// The proofs.
const (
	None         Proof = iota
	Doubtful           // a middleware may read the key and may end a request, without proof
	ByHandler          // each handler that a request reaches with its key unread has a read of its own
	ByMiddleware       // the key is read before any handler runs
)

// Proofs holds the proofs of a program by route and method.
type Proofs map[request]Proof

type request struct {
	route  evctl.Position
	method string
}

// Of returns the weakest proof for the methods of a route. No methods stand for all.
func (p Proofs) Of(route *link.Site, methods []string) Proof {
	all := wiring.Methods()
	proof, named := ByMiddleware, slices.ContainsFunc(methods, func(m string) bool { return slices.Contains(all, m) })
	for _, method := range all {
		if !named || slices.Contains(methods, method) {
			proof = min(proof, p[request{route.Pos, method}])
		}
	}
	return proof
}

// A machine runs the wiring of one program.
type machine struct {
	Facts
	funcs   map[string]*link.Func   // by key
	code    map[string]*wiring.Node // by key
	initial map[string]*wiring.Node // the initial values of package variables
	entries []*wiring.Node
	sites   map[evctl.Position][]*link.Site
	proofs  Proofs

	steps, depth int
	running      map[*wiring.Node]int
	region       *region
	read         bool        // the key was read on every path to here
	decided      func() bool // the present handler passes no request on without a key
	dead         bool        // no path leads here

	pairs  bool      // a middleware counts if some path has it, and handlers are collected, not run
	passed []*object // the collected handlers

	lenient bool      // a doubtful middleware counts
	probe   *probe    // nil unless one runs
	results []*object // of the last call, if it was followed

	globals *object
	fields  map[string][]*cell // by name
	escaped map[*object]bool
	exposed []*object // may be sent requests by code that is not followed
	routers []*object

	method   string // of the request; empty during the setup
	trip     trip
	acted    bool             // the present handler changed state before the key was read
	adapters []*object        // whose ServeHTTP method has the request
	entered  map[*object]bool // by router: whether every request so far came with its key read
	guarding map[*object]bool // by middleware
}

// Facts are what the run asks about a program.
type Facts struct {
	Reads   func(*link.Func) bool // a handler reads the key
	MayRead func(*link.Func) bool // a middleware may read it on some path
	Changes func(*link.Site) bool // a site changes state
	Safe    func(*link.Site) bool // a route takes only methods that need no key
}

func newMachine(funcs []*link.Func, facts Facts) *machine {
	m := &machine{Facts: facts, funcs: map[string]*link.Func{}, sites: map[evctl.Position][]*link.Site{},
		code: map[string]*wiring.Node{}, initial: map[string]*wiring.Node{}, running: map[*wiring.Node]int{}, escaped: map[*object]bool{}}
	for _, f := range funcs {
		m.funcs[f.Key] = f
		if f.Wiring != nil && strings.Contains(f.Key, ".var ") {
			m.initial[f.Key] = wiring.Decode(f.Wiring)
		} else if f.Routes {
			m.code[f.Key] = wiring.Decode(f.Wiring)
		}
		for _, s := range f.Sites {
			if s.How != effects.Later && (s.Func != "" || s.Iface != nil || s.Called.Kind != effects.Unknown) {
				m.sites[s.Pos] = append(m.sites[s.Pos], s)
			}
		}
	}
	return m
}

// setUp runs each of the functions that no other calls.
func (m *machine) setUp(funcs []*link.Func) {
	mentioned := map[string]bool{}
	for _, code := range m.code {
		mention(code, mentioned)
	}
	m.open()
	for _, f := range funcs {
		if code := m.code[f.Key]; code != nil && (len(f.Callers) == 0 && !mentioned[f.Key] || slices.ContainsFunc(f.Callers, m.unseen)) {
			m.start(code)
		}
	}
	for i := 0; i < len(m.entries); i++ {
		m.globals, m.fields = &object{}, map[string][]*cell{}
		m.perhaps(func() { m.escape(m.invoke(&object{code: m.entries[i]}, nil)) })
	}
}

// Prove runs a program. The result is nil if the run reaches a limit.
func Prove(p *link.Program, facts Facts) Proofs {
	m := newMachine(p.Funcs, facts)
	m.setUp(p.Funcs)
	proofs := m.requests()
	if m.lenient = slices.Contains(slices.Collect(maps.Values(proofs)), None); m.lenient {
		for r, proof := range m.requests() {
			proofs[r] = max(proofs[r], min(proof, Doubtful))
		}
	}
	return proofs
}

// requests sends a request with each method. The result is nil if the run reaches a limit.
func (m *machine) requests() Proofs {
	m.proofs = Proofs{}
	for _, m.method = range wiring.Methods() {
		m.request()
	}
	if m.steps > maxSteps {
		return nil
	}
	return m.proofs
}

// start adds a function to those that run with unknown arguments.
func (m *machine) start(code *wiring.Node) {
	if !slices.Contains(m.entries, code) {
		m.entries = append(m.entries, code)
	}
}

// mention adds the functions that a node names.
func mention(n *wiring.Node, names map[string]bool) {
	if n.Op == wiring.Func {
		names[n.Name] = true
	}
	for i := range n.Kids {
		mention(&n.Kids[i], names)
	}
}

// unseen reports whether a call is in a declaration without wiring.
func (m *machine) unseen(s *link.Site) bool {
	declaration, _, _ := strings.Cut(s.In.Key, "$")
	return m.code[declaration] == nil
}

// request sends a request to each exposed handler. A router gets one directly if it has an
// unknown origin, or if neither a handler nor another router leads to it.
func (m *machine) request() {
	m.entered, m.guarding = map[*object]bool{}, map[*object]bool{}
	inner := map[*object]bool{}
	for _, v := range m.routers {
		clear(m.entered)
		m.follow(true, func() { m.enter(v) })
		for other := range m.entered {
			inner[other] = inner[other] || other != v
		}
	}
	clear(m.entered)
	served := 0
	expose := func() {
		for ; served < len(m.exposed); served++ {
			m.follow(false, func() { m.serve(m.exposed[served]) })
		}
	}
	for _, outermost := range []bool{true, false} {
		expose()
		for _, v := range m.routers {
			if _, ok := m.entered[v]; !v.made || !ok && (!inner[v] || !outermost) {
				m.follow(false, func() { m.enter(v) })
			}
		}
	}
	expose()
}

// record weakens the proof of a route by one trip.
func (m *machine) record(route evctl.Position, t trip) {
	proof, r := ByMiddleware, request{route, m.method}
	if t.unread {
		proof = None
	} else if t.unguarded {
		proof = ByHandler
	}
	if before, ok := m.proofs[r]; !ok || proof < before {
		m.proofs[r] = proof
	}
}
