package pattern

import "slices"

// A layer is the visits of one length.
type layer struct{ from, to, length int }

// A pump leaves out lengths on the way to a least one. There each layer follows
// from the one before, so once a layer comes again those between repeat.
type pump struct {
	first, again layer
	rounds       int // left out
}

// skip returns by how much the strings of a layer may be taken for longer. It
// finds the cycle by Brent's method, and stays below the least length.
func (s *search) skip(now layer) int {
	p := &s.pump
	if p.rounds > 0 || now.length >= s.MinLen {
		return 0
	}
	same := func(a, b visit) bool { return a.trie == b.trie && slices.Equal(a.states, b.states) }
	period := now.length - p.first.length
	if period > 0 && slices.EqualFunc(s.visited[p.first.from:p.first.to], s.visited[now.from:now.to], same) {
		p.again, p.rounds = now, (s.MinLen-1-now.length)/period
		return p.rounds * period
	}
	if period >= p.first.length {
		p.first = now
	}
	return 0
}

// back returns the visit to go on with, on the way from the end of a string to
// its start: the one given, or its like for one more round.
func (p *pump) back(i int) int {
	if p.rounds == 0 || i >= p.first.to {
		return i
	}
	p.rounds--
	return i - p.first.from + p.again.from
}
