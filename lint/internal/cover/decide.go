package cover

import (
	"slices"
	"sync"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A probe is a run of one middleware that ends each path where the path passes the request on.
type probe struct {
	forks   []fork
	ends    bool // some path may not pass the request on
	reached arms // that some path to the next handler takes
}

// Arms is a set of the arms of a probe's forks.
type arms uint64

// untested is the arm of a path on which no fork has had an effect.
const untested arms = 1

// maxForks is what fits into arms. Further branches do not count.
const maxForks = 31

// A fork is a branch whose condition depends on the key.
type fork struct {
	yes, no arms
	failed  arms // the arm that only says that a call with the key failed, as writing a log may
}

// decision returns a test of whether the key decides that a middleware passes a request on: each
// path to the next handler takes a fork, and some fork leads there by one arm only.
// In a lenient run it is enough that the middleware may end a request.
func (m *machine) decision(middleware func()) func() bool {
	return sync.OnceValue(func() bool {
		p, running := &probe{}, m.running
		m.probe, m.running, m.taken = p, map[*wiring.Node]int{}, untested
		m.follow(false, func() {
			middleware()
			p.ends = p.ends || !m.dead
		})
		m.probe, m.running = nil, running
		decides := p.reached&untested == 0 && slices.ContainsFunc(p.forks, func(f fork) bool {
			refusing := (f.yes | f.no) &^ p.reached
			return (refusing == f.yes || refusing == f.no) && refusing != f.failed
		})
		m.doubts = m.doubts || p.ends && !decides
		return decides || p.ends && m.lenient
	})
}

// reach notes that the present path may pass the request on. It reports whether a probe runs.
func (m *machine) reach() bool {
	if m.probe != nil && !m.dead {
		m.probe.reached |= m.taken
	}
	return m.probe != nil
}

// branch runs the arms that the method of the request allows.
func (m *machine) branch(f *frame, n *wiring.Node) (d dependence) {
	condition, before, outer := m.eval(f, &n.Kids[0]).depends(), m.taken, f.forked
	var own []arms
	if m.probe != nil && condition != independent && len(m.probe.forks) < maxForks {
		yes := arms(2) << (2 * len(m.probe.forks))
		own = []arms{yes, yes << 1}
		k := fork{yes: own[0], no: own[1]}
		if i := slices.IndexFunc(n.Kids[1:], func(arm wiring.Node) bool { return arm.Kind == wiring.Failure }); i >= 0 && condition == onAnswer {
			k.failed = own[i]
		}
		m.probe.forks, f.forked = append(m.probe.forks, k), k.failed == 0
	}
	m.oneOf(2, func(i int) {
		arm := &n.Kids[1+i]
		if m.dead = m.dead || slices.Contains(arm.Names, m.method); own != nil {
			m.taken = m.taken&^untested | own[i]
		}
		d = max(d, m.eval(f, arm).depends())
	})
	if f.forked = outer; own != nil {
		if opened := arms(2)<<(2*len(m.probe.forks)) - own[0]; opened&^m.taken == 0 { // every arm goes on
			m.taken |= before & untested
		}
	}
	return d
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
			case e.taken&arm == 0 || slices.ContainsFunc(p.forks, func(f fork) bool { return e.taken&f.failed != 0 }):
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
