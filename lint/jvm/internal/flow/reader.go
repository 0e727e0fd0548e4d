package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// The limits of one routine, with its lambdas.
const (
	maxCalls   = 2000
	maxNesting = 32
	maxWork    = 2_000_000 // instructions read, and values copied
)

// A reader builds the graph of one routine.
type reader struct {
	*Program
	routine  *Routine
	module   *project.Module
	current  int                 // the block that control has reached
	closures []*closure          // that the routine creates
	changed  map[string][]string // by table, the fields of entities that were assigned so far
	work     int
}

// A place is where a piece of code runs within its routine.
type place struct {
	scope    *scope
	line     int
	ownLines bool // the lines of the code are those of the routine's source
	inLoop   bool
	nesting  int
	handlers []*target // that catch its exceptions
}

// A target is an instruction that control may jump to.
type target struct {
	state          *state // nil until a jump to it is found
	jumps, catches []int  // the blocks that lead to it
	block          int    // 0 until the instruction is read
	loopEnd        int    // the last instruction that jumps back to it
}

// A frame reads the instructions of one method or lambda, once and in their order.
type frame struct {
	*reader
	*state // nil in code that is not reached
	method
	code    classfile.Code
	caller  place
	targets map[int]*target
	at      int
	loopEnd int
	end     target
	result  value
}

func newReader(p *Program, r *Routine) *reader {
	r.Blocks = []Block{{}}
	return &reader{Program: p, routine: r, module: r.Class.Module, changed: map[string][]string{}}
}

func (r *reader) readMethod() {
	m := method{r.routine.method, r.routine.Class}
	var args []value
	if !m.Flags.Has(classfile.Static) {
		args = append(args, value{typ: m.class.Name, self: true})
	}
	parameters, _ := classfile.Types(m.Descriptor)
	for i, typ := range parameters {
		args = append(args, value{typ: typ, param: i + 1})
	}
	if r.methodHas(m, frameworks.Lifecycle) {
		r.addLifecycleWrite(m, parameters)
	}
	returned, last := r.splice(m, args, place{ownLines: true})
	r.routine.returnsLoaded = returned.loaded
	r.markSwallowed()
	r.sendResult(m, returned, last)
	for i := 0; i < len(r.closures); i++ { // one that is returned or stored runs at another time
		if c := r.closures[i]; !c.used {
			r.current = 0
			r.run(c, nil, place{line: c.line, nesting: 1, scope: &scope{propagation: leaves}})
		}
	}
	for _, c := range r.routine.Calls {
		if c.Line == 0 {
			c.Line = r.routine.Line
		}
	}
	if len(r.routine.Calls) == 0 {
		r.routine.Blocks = nil
	}
}

// markSwallowed finds the calls with a handler that leads to the current block, which is the routine's end.
func (r *reader) markSwallowed() {
	blocks := r.routine.Blocks
	returns := make([]bool, len(blocks))
	for i, b := range slices.Backward(blocks) {
		returns[i] = i == r.current || slices.ContainsFunc(b.Next, func(next int) bool { return next <= i || returns[next] })
	}
	for _, c := range r.routine.Calls {
		c.Swallowed = slices.ContainsFunc(blocks[c.fails].Catch, func(handler int) bool { return returns[handler] })
	}
}

// follow appends a block to the current one.
func (r *reader) follow(call *Call, handlers []*target) {
	blocks := r.routine.Blocks
	blocks[r.current].Next = append(blocks[r.current].Next, len(blocks))
	r.current = len(blocks)
	r.routine.Blocks = append(blocks, Block{Call: call})
	for _, handler := range handlers {
		handler.catches = append(handler.catches, r.current)
	}
}

// add appends a call to the routine.
func (r *reader) add(call *Call, at place) *Call {
	call.In, call.Line, call.scope = r.routine, at.line, at.scope
	call.InLoop = call.InLoop || at.inLoop
	if len(r.routine.Calls) == maxCalls {
		r.routine.TooLong = true
		return call
	}
	r.routine.Calls = append(r.routine.Calls, call)
	r.follow(call, at.handlers)
	call.fails = r.current
	return call
}

// arrive makes a block where the paths to a target meet, and continues there.
func (r *reader) arrive(t *target) {
	blocks := r.routine.Blocks
	t.block = len(blocks)
	for _, from := range t.jumps {
		blocks[from].Next = append(blocks[from].Next, t.block)
	}
	for _, from := range t.catches {
		blocks[from].Catch = append(blocks[from].Catch, t.block)
	}
	r.current = t.block
	r.routine.Blocks = append(blocks, Block{})
}

// splice reads a method into the routine. It returns the result, and the line of the last return.
func (r *reader) splice(m method, args []value, at place) (result value, line int) {
	code, err := m.Code()
	if err != nil {
		r.Faults = append(r.Faults, project.Fault{File: m.class.File, Cause: err.Error()})
		return value{}, 0
	}
	if at.nesting++; at.nesting > maxNesting {
		r.routine.TooLong = true
		return value{}, 0
	}
	f := &frame{reader: r, state: &state{scope: at.scope}, method: m, code: code, caller: at, loopEnd: -1}
	f.findTargets()
	f.bind(args)
	for f.at = range code.Instructions {
		if r.work += 1 + len(code.Handlers)/16; r.work > maxWork {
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
	r.arrive(&f.end)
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

// as returns the value with a type that it is known to have, unless its own is more specific.
func (v value) as(typ string) value {
	if !v.exact && (typ != object || v.typ == "") && (!isPlatform(typ) || isPlatform(v.typ)) {
		v.typ = typ
	}
	return v
}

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

// reach joins the paths that lead to the current instruction, and reports whether there is one.
func (f *frame) reach() bool {
	t := f.targets[f.at]
	if t == nil {
		return f.state != nil
	}
	if f.state != nil {
		f.jump(t)
	}
	if t.state == nil && t.loopEnd > 0 && f.at > 0 { // Eclipse's compiler enters a loop at its end
		if entry := f.code.Instructions[f.at-1]; entry.Op == classfile.Jump && len(entry.Targets) == 1 && f.targets[entry.Targets[0]].state != nil {
			t.state, t.jumps = t.state.join(f.targets[entry.Targets[0]].state), []int{f.current}
		}
	}
	if f.state = t.state; f.state == nil {
		return false
	}
	f.loopEnd = max(f.loopEnd, t.loopEnd)
	f.arrive(t)
	for _, h := range f.code.Handlers {
		if handler := f.targets[h.Target]; h.Start == f.at && h.Target > f.at {
			f.work += len(f.locals)
			handler.state = handler.state.join(&state{stack: []value{{}}, locals: f.locals, scope: f.scope})
			handler.catches = append(handler.catches, f.current)
		}
	}
	return true
}

// jump adds an edge from the current block.
func (f *frame) jump(t *target) {
	if t.block != 0 {
		f.routine.Blocks[f.current].Next = append(f.routine.Blocks[f.current].Next, t.block)
		return
	}
	f.work += len(f.locals) + len(f.stack)
	t.state = t.state.join(f.state)
	t.jumps = append(t.jumps, f.current)
}

// place returns where the current instruction runs.
func (f *frame) place() place {
	at := f.caller
	at.scope = f.scope
	at.inLoop = at.inLoop || f.at <= f.loopEnd && f.loopEnd > 0
	if line := f.code.Instructions[f.at].Line; at.ownLines && line != 0 {
		at.line = line
	}
	for _, h := range f.code.Handlers {
		if h.Start <= f.at && f.at < h.End && h.Target > f.at {
			f.work += len(at.handlers)
			at.handlers = append(slices.Clip(at.handlers), f.targets[h.Target])
		}
	}
	return at
}

// step reads one instruction.
func (f *frame) step(in *classfile.Instruction) {
	if f.routine.Line == 0 && f.caller.ownLines {
		f.routine.Line = in.Line
	}
	popped := f.pop(in.Pop)
	var v value
	switch in.Op {
	case classfile.String:
		v = value{typ: "java/lang/String", text: in.Text}
	case classfile.ClassName:
		v = value{typ: "java/lang/Class", literal: in.Text}
	case classfile.Load:
		v = f.load(in.Local)
	case classfile.Store:
		f.store(in.Local, popped[0])
	case classfile.Shuffle:
		for _, digit := range in.Text {
			f.push(popped[digit-'0'], 1)
		}
	case classfile.Cast:
		v = popped[0].as(in.Text)
	case classfile.New:
		v = value{typ: in.Text, exact: true}
		if !f.class.Local || in.Text != f.class.Name { // a closure that copies itself is read once
			v = f.instance(in.Text, f.place())
		}
	case classfile.GetField:
		v = f.getField(in, popped)
	case classfile.PutField:
		if in.Pop > classfile.Slots(in.Member.Descriptor) {
			f.change(popped[0].as(in.Member.Owner), []string{in.Member.Name}, in.Member.Name, f.place())
		}
	case classfile.Concat:
		v = concatenate(in.Text, arguments(in.Site.Descriptor, popped))
	case classfile.Lambda:
		v = f.lambda(in, arguments(in.Site.Descriptor, popped), f.place().line)
	case classfile.Invoke, classfile.Special, classfile.Function:
		v = f.invoke(newInvocation(in.Op, in.Member, arguments(in.Member.Descriptor, popped)), f.place(), &f.scope)
	case classfile.Branch, classfile.Jump, classfile.Return, classfile.Throw:
		f.leave(in, popped)
		return
	}
	f.push(v, in.Push)
}

// leave reads an instruction that transfers control.
func (f *frame) leave(in *classfile.Instruction, popped []value) {
	targets := in.Targets
	switch {
	case in.Op == classfile.Return:
		f.end.jumps = append(f.end.jumps, f.current)
		if len(popped) > 0 {
			f.result = f.result.merge(popped[0])
		}
	case in.Op == classfile.Throw:
		f.follow(nil, f.place().handlers)
	case len(targets) > 1 && f.resumesCoroutine():
		targets = targets[1:2] // the first state has all statements, in the order of the source
	}
	for _, index := range targets {
		f.jump(f.targets[index])
	}
	if in.Op != classfile.Branch {
		f.state = nil
	}
}

// resumesCoroutine reports whether the current switch is that of a suspending function.
func (f *frame) resumesCoroutine() bool {
	if f.at == 0 {
		return false
	}
	field := f.code.Instructions[f.at-1].Member
	return field.Name == "label" && field.Descriptor == "I" && strings.Contains(field.Owner, "$")
}

func (f *frame) getField(in *classfile.Instruction, popped []value) value {
	switch name := in.Member.Name; {
	case len(popped) == 0 && name == "INSTANCE" && in.Text == in.Member.Owner: // a Kotlin lambda that captures nothing
		return f.instance(in.Text, f.place())
	case len(popped) == 0:
		return value{typ: in.Text}
	case strings.HasPrefix(name, "this$"):
		return value{typ: in.Text, self: true}
	case popped[0].body != nil:
		return value{typ: in.Text, text: popped[0].body.texts[name]}
	case popped[0].self:
		return value{typ: in.Text, field: name}
	}
	return value{typ: in.Text, loaded: popped[0].loaded}
}

// arguments returns one value for each parameter of a descriptor, after the receiver if the slots hold one.
func arguments(descriptor string, slots []value) []value {
	types, _ := classfile.Types(descriptor)
	args := make([]value, len(types))
	for i, typ := range slices.Backward(types) {
		slots = slots[:len(slots)-classfile.Slots(typ)]
		args[i] = value{typ: typ}
		if classfile.Slots(typ) == 1 {
			args[i] = slots[:len(slots)+1][len(slots)]
		}
		if args[i].typ == "" && typ != object {
			args[i].typ = typ
		}
	}
	return slices.Concat(slots, args)
}

// maxText bounds the bytes of a string that is put together.
const maxText = 1 << 14

// concatenate fills the recipe of a string concatenation. A part that is not known becomes a placeholder.
func concatenate(recipe string, parts []value) value {
	for _, part := range parts {
		if part.text == "" || len(recipe)+len(part.text) > maxText {
			part.text = "?"
		}
		recipe = strings.Replace(recipe, "\x01", part.text, 1)
	}
	return value{typ: "java/lang/String", text: recipe}
}
