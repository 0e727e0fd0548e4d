package transaction

// A heap holds the values that an abstract interpretation (a run) has assigned to variables and fields. A log lets
// the run undo the assignments of one path before it explores the next path.
type heap struct {
	cells   map[cell]valueSet
	log     []overwrite
	clock   int       // counts the allocations; abstractValue.born holds the count at which a value was made
	steps   int       // counts the work of the run, joins included
	assumed []carrier // the context keys and fields through which, by assumption, no caller passes a transaction
}

// A cell is a field of a value, or a variable of a scope.
type cell struct {
	owner *abstractValue
	name  string
}

// An overwrite is an entry of the log: a cell, with its value before an assignment.
type overwrite struct {
	cell
	old valueSet
}

// A mark is a moment of a run, to which undo rolls the heap back.
type mark struct{ logSize, clock int }

// A pathState holds the assignments of one path since a mark.
type pathState struct {
	cells    map[cell]valueSet
	from, to int // the clock at both ends of the path
}

// An arm runs one alternative of a branch, and reports whether the path reaches the end of the arm.
type arm func() (continues bool)

// emptyArm is the alternative in which nothing happens, as when a loop has no iteration.
func emptyArm() bool { return true }

// allocate returns a new value that remembers when it was made, so that a join can tell on which path it exists.
func (h *heap) allocate(a abstractValue) valueSet {
	h.clock++
	a.born = h.clock
	return valueSet{&a}
}

func (h *heap) mark() mark { return mark{len(h.log), h.clock} }

func (h *heap) set(c cell, v valueSet) {
	h.log = append(h.log, overwrite{c, h.cells[c]})
	h.cells[c] = v
}

// stateSince returns the present values of the cells that were assigned since a mark.
func (h *heap) stateSince(start mark) pathState {
	state := pathState{cells: map[cell]valueSet{}, from: start.clock, to: h.clock}
	for _, entry := range h.log[start.logSize:] {
		state.cells[entry.cell] = h.cells[entry.cell]
	}
	return state
}

// undo takes back the assignments since a mark. The clock runs on, so values of different paths differ in age.
func (h *heap) undo(start mark) {
	for len(h.log) > start.logSize {
		last := h.log[len(h.log)-1]
		h.log = h.log[:len(h.log)-1]
		if last.old == nil {
			delete(h.cells, last.cell)
		} else {
			h.cells[last.cell] = last.old
		}
	}
}

// either runs each arm from the same state, and joins the states of the arms that continue.
// It reports whether any arm continues.
func (h *heap) either(arms ...arm) bool {
	if len(arms) == 1 {
		return arms[0]()
	}
	start := h.mark()
	var states []pathState
	for _, runArm := range arms {
		armStart := h.mark()
		if runArm() {
			states = append(states, h.stateSince(armStart))
		}
		h.undo(start)
	}
	h.joinStates(start, states)
	return len(states) > 0
}

// joinStates merges paths: each cell that any path assigns gets the union of its values at the ends of all paths.
func (h *heap) joinStates(start mark, states []pathState) {
	joined := map[cell]valueSet{}
	for _, assigning := range states {
		h.steps += len(assigning.cells)
		for c := range assigning.cells {
			if joined[c] != nil { // an earlier path assigns the cell too
				continue
			}
			for _, state := range states {
				joined[c] = join(joined[c], h.valueAtEnd(c, state, start))
			}
		}
	}
	for c, v := range joined {
		h.set(c, v)
	}
}

// valueAtEnd returns the value of a cell at the end of a path, or nil if the cell does not exist there.
// The heap must have been rolled back to start.
func (h *heap) valueAtEnd(c cell, state pathState, start mark) valueSet {
	if assigned := state.cells[c]; assigned != nil {
		return assigned
	}
	existedBefore := c.owner.born <= start.clock
	bornOnPath := state.from < c.owner.born && c.owner.born <= state.to
	switch {
	case !existedBefore && !bornOnPath: // another path has allocated the owner
		return nil
	case h.cells[c] != nil: // assigned before the paths split
		return h.cells[c]
	case c.owner.kind == kindUnknown: // a scope in which the path does not define the variable
		return nil
	case c.name == boundTxCell: // not bound to a transaction on this path
		return nilValue()
	}
	return h.field(c.owner, c.name) // the field still has its initial value
}
