package flow

import (
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file follows the control flow of one method body: its jumps, loops and exception handlers.

// A target is an instruction to which control may jump.
type target struct {
	state   *state // the join of the incoming states; nil until a jump is found
	jumps   []int  // the blocks that lead here by a normal edge
	catches []int  // the blocks that lead here by an exception
	block   int    // the block that begins at the instruction; 0 until the instruction is read
	loopEnd int    // the index of the last instruction that jumps back here; 0 if none does
}

// isPassed reports whether the frame has read the target's instruction, so that a jump to it leads backward.
func (t *target) isPassed() bool { return t.block != 0 }

// startsLoop reports whether a later instruction jumps back to the target.
func (t *target) startsLoop() bool { return t.loopEnd > 0 }

// A frame interprets the instructions of one method or lambda, once and in their order.
// It computes no fixed point: a backward jump adds an edge, and changes no value.
type frame struct {
	*reader
	*state // nil in unreachable code
	method
	code    classfile.Code
	caller  place           // the place at which the code is inlined
	targets map[int]*target // by the index of the instruction
	at      int             // the index of the current instruction
	loopEnd int             // the last instruction of the loops entered so far; not positive before the first loop
	end     target          // the exit, to which each return jumps
	result  value           // the join of the returned values
}

// inline inlines a method into the routine. It returns the result, and the line of the last return.
// The line is 0 if no return is reached, or if the class has no line numbers.
func (r *reader) inline(m method, args []value, at place) (result value, line int) {
	code, err := m.Code()
	if err != nil {
		r.Faults = append(r.Faults, project.NewFault(m.class.File, err))
		return value{}, 0
	}
	at.nesting++
	if at.nesting > maxNesting {
		r.routine.TooLong = true
		return value{}, 0
	}
	f := &frame{reader: r, state: &state{scope: at.scope}, method: m, code: code, caller: at, loopEnd: -1}
	f.findTargets()
	f.bind(args)
	for f.at = range code.Instructions {
		r.work += 1 + len(code.Handlers)/16 // an instruction may scan all handlers, which costs little for each
		if r.work > maxWork {
			r.routine.TooLong = true
			break
		}
		if !f.reach() {
			continue
		}
		in := &code.Instructions[f.at]
		if in.Op == classfile.Return {
			line = in.Line
		}
		f.step(in)
	}
	r.joinAt(&f.end)
	return f.result, line
}

// bind stores the receiver and the arguments in the variables.
func (f *frame) bind(args []value) {
	types, _ := classfile.Types(f.Descriptor)
	if !f.Flags.Has(classfile.Static) {
		types = slices.Insert(types, 0, f.class.Name)
	}
	local := 0
	for i, typ := range types {
		var v value
		if i < len(args) {
			v = args[i]
		}
		f.store(local, v.as(typ))
		local += classfile.Slots(typ)
	}
}

// findTargets indexes the jump targets, the starts of try blocks, and the exception handlers.
func (f *frame) findTargets() {
	f.targets = map[int]*target{}
	mark := func(index int) *target {
		if f.targets[index] == nil {
			f.targets[index] = &target{}
		}
		return f.targets[index]
	}
	for i, in := range f.code.Instructions {
		for _, index := range in.Targets {
			if t := mark(index); index <= i {
				t.loopEnd = i
			}
		}
	}
	for _, h := range f.code.Handlers {
		mark(h.Start)
		mark(h.Target)
	}
}

// reach joins the paths that lead to the current instruction, and reports whether the instruction is reachable.
func (f *frame) reach() bool {
	t := f.targets[f.at]
	if t == nil {
		return f.state != nil
	}
	if f.state != nil {
		f.jump(t)
	}
	onlyBackwardJumps := t.state == nil && t.startsLoop()
	if onlyBackwardJumps && f.at > 0 {
		f.enterRotatedLoop(t)
	}
	f.state = t.state
	if f.state == nil {
		return false
	}
	f.loopEnd = max(f.loopEnd, t.loopEnd)
	f.joinAt(t)
	f.enterTryBlocks()
	return true
}

// enterRotatedLoop gives a loop's body the state of the loop's test, if only a backward jump reaches
// the body. Eclipse's compiler writes loops in this form:
//
//	      goto test
//	body: …
//	test: if … goto body
func (f *frame) enterRotatedLoop(body *target) {
	entry := f.code.Instructions[f.at-1]
	if entry.Op != classfile.Jump || len(entry.Targets) != 1 {
		return
	}
	if test := f.targets[entry.Targets[0]]; test.state != nil {
		body.state = body.state.join(test.state)
		body.jumps = []int{f.current}
	}
}

// isAhead reports whether the code of a handler comes after the current instruction. Only such a handler
// counts, because the frame reads each instruction once and cannot pass a state to code that it has read.
func (f *frame) isAhead(h classfile.Handler) bool { return h.Target > f.at }

// enterTryBlocks passes the variables to the handlers of the try blocks that begin at the current instruction.
func (f *frame) enterTryBlocks() {
	for _, h := range f.code.Handlers {
		if h.Start != f.at || !f.isAhead(h) {
			continue
		}
		f.work += len(f.locals)
		var exception value
		handler := f.targets[h.Target]
		handler.state = handler.state.join(&state{stack: []value{exception}, locals: f.locals, scope: f.scope})
		handler.catches = append(handler.catches, f.current)
	}
}

// jump adds an edge from the current block to a target. Only a forward jump passes its state on.
func (f *frame) jump(t *target) {
	if t.isPassed() {
		f.routine.Blocks[f.current].Next = append(f.routine.Blocks[f.current].Next, t.block)
		return
	}
	f.work += len(f.locals) + len(f.stack)
	t.state = t.state.join(f.state)
	t.jumps = append(t.jumps, f.current)
}

// currentPlace returns where the current instruction runs.
func (f *frame) currentPlace() place {
	at := f.caller
	at.scope = f.scope
	inOwnLoop := f.loopEnd > 0 && f.at <= f.loopEnd
	at.inLoop = at.inLoop || inOwnLoop
	if line := f.code.Instructions[f.at].Line; at.ownLines && line != 0 {
		at.line = line
	}
	at.clauses = f.clausesAt(at)
	for _, h := range f.code.Handlers {
		isInTryBlock := h.Start <= f.at && f.at < h.End
		if isInTryBlock && f.isAhead(h) {
			f.work += len(at.handlers)
			at.handlers = append(slices.Clip(at.handlers), f.targets[h.Target])
		}
	}
	return at
}
