package transaction

// A cell is a field of a thing, or a variable of a scope.
type cell struct {
	of   *thing
	name string
}

// A memory holds the assignments of a run, with a log by which those of an arm are undone.
type memory struct {
	cells map[cell]value
	log   []change
	clock int // counts the things made
}

type change struct {
	cell
	old value
}

// A mark is a moment of a run.
type mark struct{ log, clock int }

// A way holds what one path has assigned since a mark.
type way struct {
	cells    map[cell]value
	from, to int // the clock: other things made since the mark do not exist on this path
}

func (m *memory) mark() mark { return mark{len(m.log), m.clock} }

func (m *memory) set(c cell, v value) {
	m.log = append(m.log, change{c, m.cells[c]})
	m.cells[c] = v
}

func (m *memory) since(start mark) way {
	w := way{map[cell]value{}, start.clock, m.clock}
	for _, c := range m.log[start.log:] {
		w.cells[c.cell] = m.cells[c.cell]
	}
	return w
}

func (m *memory) undo(start mark) {
	for ; len(m.log) > start.log; m.log = m.log[:len(m.log)-1] {
		if c := m.log[len(m.log)-1]; c.old == nil {
			delete(m.cells, c.cell)
		} else {
			m.cells[c.cell] = c.old
		}
	}
}

// merge gives each cell the values that it has at the ends of the ways.
func (r *run) merge(start mark, ways []way) {
	joined := map[cell]value{}
	for _, changed := range ways {
		r.steps += len(changed.cells)
		for c := range changed.cells {
			if joined[c] != nil {
				continue
			}
			for _, w := range ways {
				v, born := w.cells[c], c.of.born
				exists := born <= start.clock || w.from < born && born <= w.to
				if v == nil && exists && (c.of.kind != unknown || r.cells[c] != nil) {
					if v = r.cells[c]; v == nil && c.name == bound {
						v = nothing()
					} else if v == nil {
						v = r.field(c.of, c.name)
					}
				}
				joined[c] = union(joined[c], v)
			}
		}
	}
	for c, v := range joined {
		r.set(c, v)
	}
}

// either runs each arm from the same state and merges the states of those that return true.
// It reports whether any does.
func (r *run) either(arms ...func() bool) bool {
	if len(arms) == 1 {
		return arms[0]()
	}
	start := r.mark()
	var ways []way
	for _, arm := range arms {
		if from := r.mark(); arm() {
			ways = append(ways, r.since(from))
		}
		r.undo(start)
	}
	r.merge(start, ways)
	return len(ways) > 0
}
