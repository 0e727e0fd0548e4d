package cover

import (
	"sync"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A probe is a run of one middleware that ends each path where the path passes the request on.
// A condition that is not known takes both arms, so a probe misses no path.
type probe struct {
	key    *object
	shared bool // code that is not followed was given a struct, and may have replaced a key in a field
	passes bool // some path may pass the request on
	ends   bool // some path may not pass the request on
}

// noKey is the key of a request without the header.
const noKey constant = "="

// decision returns a test of whether a middleware may pass a request on, but none without a key.
// In a lenient run it is enough that the middleware may end a request.
func (m *machine) decision(middleware func()) func() bool {
	return sync.OnceValue(func() bool {
		p := m.send("", middleware)
		return p.passes && p.ends && (m.lenient || !m.send(noKey, middleware).passes)
	})
}

// send probes a middleware with a key, which may be unknown.
func (m *machine) send(key constant, middleware func()) *probe {
	p, running := &probe{key: &object{known: key}}, m.running
	m.probe, m.running = p, map[*wiring.Node]int{}
	m.follow(false, func() {
		middleware()
		p.ends = p.ends || !m.dead
	})
	m.probe, m.running = nil, running
	return p
}

// key returns the value of the key.
func (m *machine) key() *object {
	if m.probe == nil {
		return &object{}
	}
	return m.probe.key
}

// reach notes that the present path may pass the request on. It reports whether a probe runs.
func (m *machine) reach() bool {
	if m.probe != nil && !m.dead {
		m.probe.passes = true
	}
	return m.probe != nil
}
