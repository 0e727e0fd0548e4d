package resolve

// A memo stores computed values, and ends recursion: a computation that needs its own result sees no values.
// The other results of such a cycle are incomplete, and are dropped when the cycle's first computation ends.
// Cycles are found as in Tarjan's algorithm for strongly connected components.
type memo struct {
	entries map[any]memoEntry
	pending []any // the keys whose results are not final
	lowLink int   // the lowest position in pending that the current computation has read
}

type memoEntry struct {
	values   []Value
	position int // in pending
	isFinal  bool
}

func (m *memo) get(key any, compute func() []Value) []Value {
	if entry, ok := m.entries[key]; ok {
		if !entry.isFinal {
			m.lowLink = min(m.lowLink, entry.position)
		}
		return entry.values
	}
	if m.entries == nil {
		m.entries = map[any]memoEntry{}
	}
	position, outerLink := len(m.pending), m.lowLink
	m.entries[key] = memoEntry{position: position}
	m.pending, m.lowLink = append(m.pending, key), position
	values := compute()
	isFinal := m.lowLink == position
	if isFinal {
		for _, incomplete := range m.pending[position+1:] {
			delete(m.entries, incomplete)
		}
		m.pending = m.pending[:position]
	}
	m.entries[key] = memoEntry{values: values, position: position, isFinal: isFinal}
	m.lowLink = min(m.lowLink, outerLink)
	return values
}
