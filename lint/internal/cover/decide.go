package cover

import (
	"slices"
	"sync"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A probe is a run of one middleware that ends each path where the path passes the request on.
type probe struct {
	key     constant
	forks   []fork
	passes  bool // some path may pass the request on
	ends    bool // some path may not pass the request on
	reached arms // that some path to the next handler takes
}

// The keys that probes send.
const (
	noKey   constant = "="
	someKey constant = "=0191e2a4-7b3c-7d10-8a5e-3f6b9c2d4e71"
)

// Arms is a set of the arms of a probe's forks.
type arms uint64

// untested is the arm of a path on which no fork has had an effect.
const untested arms = 1

// maxForks is what fits into arms. Further branches do not count.
const maxForks = 31

// A fork is a branch whose condition depends on a look-up by the key.
type fork struct {
	yes, no arms
	moot    arms // the arm that needs a failed call or another condition, so that a refusal in it proves nothing
}

// decision returns a test of whether a middleware refuses each request without a key, or a look-up
// decides: each path to the next handler takes a fork, and some fork leads there by one arm only.
// In a lenient run it is enough that the middleware may end a request.
func (m *machine) decision(middleware func()) func() bool {
	return sync.OnceValue(func() bool {
		switch p := m.send("", middleware); {
		case m.lenient || !p.passes || !p.ends:
			return p.passes && p.ends
		case !m.send(noKey, middleware).passes:
			return true
		}
		p := m.send(someKey, middleware)
		return p.reached&untested == 0 && slices.ContainsFunc(p.forks, func(f fork) bool {
			refusing := (f.yes | f.no) &^ p.reached
			return (refusing == f.yes || refusing == f.no) && refusing != f.moot
		})
	})
}

// send probes a middleware with a key, which may be unknown.
func (m *machine) send(key constant, middleware func()) *probe {
	p, running := &probe{key: key}, m.running
	m.probe, m.running, m.taken = p, map[*wiring.Node]int{}, untested
	m.follow(false, func() {
		middleware()
		p.ends = p.ends || !m.dead
	})
	m.probe, m.running = nil, running
	return p
}

// reach notes that the present path may pass the request on. It reports whether a probe runs.
func (m *machine) reach() bool {
	if m.probe != nil && !m.dead {
		m.probe.passes, m.probe.reached = true, m.probe.reached|m.taken
	}
	return m.probe != nil
}

// branch runs the arms that the condition allows.
func (m *machine) branch(f *frame, n *wiring.Node) {
	condition := m.eval(f, &n.Kids[0])
	if i := slices.Index([]constant{isTrue, isFalse}, condition.constant()); i >= 0 {
		m.eval(f, &n.Kids[1+i])
		return
	}
	before, outer := m.taken, f.forked
	var own []arms
	if m.probe != nil && (condition.shows(0) || condition.shows(1)) && len(m.probe.forks) < maxForks {
		yes := arms(2) << (2 * len(m.probe.forks))
		own = []arms{yes, yes << 1}
		k := fork{yes: own[0], no: own[1]}
		for i, arm := range own {
			if !condition.shows(i) {
				k.moot = arm
			}
		}
		m.probe.forks, f.forked = append(m.probe.forks, k), k.moot == 0
	}
	m.oneOf(2, func(i int) {
		if own != nil {
			if m.taken |= own[i]; condition.shows(1 - i) {
				m.taken &^= untested
			}
		}
		m.eval(f, &n.Kids[1+i])
	})
	if f.forked = outer; own != nil {
		if opened := arms(2)<<(2*len(m.probe.forks)) - own[0]; opened&^m.taken == 0 { // every arm goes on
			m.taken |= before & untested
		}
	}
}

// An exit is a return statement with the arms that lead to it.
type exit struct {
	taken   arms
	results []wiring.Node
	values  []*object
}

// chosen reports whether the two arms of a fork give a function's result i different constants.
// Calls with the key are taken to succeed.
func (p *probe) chosen(exits []exit, i int) bool {
	constants := func(arm arms) (names []string) {
		for _, e := range exits {
			switch {
			case e.taken&arm == 0 || slices.ContainsFunc(p.forks, func(f fork) bool { return e.taken&f.moot != 0 }):
			case e.values[i].depends() == onAnswer:
				names = append(names, wiring.Node{Op: wiring.Nil}.Constant())
			default:
				names = append(names, e.results[i].Constant())
			}
		}
		return names
	}
	return slices.ContainsFunc(p.forks, func(f fork) bool {
		yes, no := constants(f.yes), constants(f.no)
		return yes != nil && no != nil && !slices.ContainsFunc(yes, func(name string) bool { return slices.Contains(no, name) })
	})
}
