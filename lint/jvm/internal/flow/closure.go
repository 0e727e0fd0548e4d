package flow

import (
	"slices"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// A closure is code that is passed as a value: a lambda, a method reference, or an object with callbacks.
type closure struct {
	typ      string                 // the interface of a lambda, or the class of an object
	lambda   *classfile.Instruction // the instruction that creates a lambda or method reference; nil for an object
	captured []value                // the values that a lambda has captured
	class    *project.Class         // the class of an object; nil for a lambda
	texts    map[string]string      // the strings that an object has captured, by field
	line     int                    // the source line that creates the closure
	used     bool                   // the code has been inlined, or is a routine of its own; see runUnusedClosures
}

// lambda returns the closure that an invokedynamic instruction creates.
func (r *reader) lambda(in *classfile.Instruction, captured []value, line int) value {
	_, typ := classfile.Types(in.Site.Descriptor)
	return r.track(&closure{typ: typ, lambda: in, captured: captured, line: line})
}

// instance returns a new object, which is a closure if its class has callbacks.
func (r *reader) instance(name string, at place) value {
	class := r.class(name, r.module)
	if class != nil {
		r.create(name, at)
	}
	if class == nil || len(r.callbacks(class)) == 0 {
		return value{typ: name, exact: true, from: &origin{}} // see collect
	}
	hasOwnRoutines := !class.Local // Read does not make routines of the methods of a local class
	return r.track(&closure{typ: name, class: class, line: at.line, used: hasOwnRoutines})
}

// track records a new closure, and returns its value.
func (r *reader) track(c *closure) value {
	r.closures = append(r.closures, c)
	return value{typ: c.typ, exact: c.class != nil, function: c}
}

// capture notes the strings that the constructor of a closure's object stores in its fields.
func (r *reader) capture(c *closure, constructor method, args []value) {
	if !constructor.hasBody() {
		return
	}
	variables := &frame{state: &state{}, method: constructor}
	variables.bind(args)
	code, _ := constructor.Code() // a damaged constructor captures nothing
	r.work += len(code.Instructions)
	c.texts = map[string]string{}
	for i, in := range code.Instructions {
		if i == 0 || in.Op != classfile.PutField {
			continue
		}
		if source := code.Instructions[i-1]; source.Op == classfile.Load { // this.topic = topic
			c.texts[in.Member.Name] = variables.load(source.Local).text
		}
	}
}

// callbacks returns the methods that a library may call on an object that it is given. Only a local class,
// a task and a hook of a transaction have such methods. The callback of a task is its method run or call.
func (r *reader) callbacks(class *project.Class) (methods []*classfile.Method) {
	if r.isSubtype(class.Name, "kotlin/coroutines/jvm/internal/ContinuationImpl", r.module) {
		return nil // it only resumes the function that creates it
	}
	isTask := r.isSubtype(class.Name, "java/lang/Runnable", r.module) || r.isSubtype(class.Name, "java/util/concurrent/Callable", r.module)
	hookEffect, _ := r.effect(class.Name, "afterCompletion", r.module)
	isTxHook := hookEffect != "" // the catalogue knows this method of a type such as TransactionSynchronization
	hasCallbacks := class.Local || isTask || isTxHook
	if !hasCallbacks {
		return nil
	}
	for _, m := range class.Methods {
		if !mayBeCallback(m) {
			continue
		}
		startsTask := m.Name == "run" || m.Name == "call"
		switch {
		case m.Name == "invokeSuspend": // the body of a suspending lambda
			return []*classfile.Method{m}
		case startsTask || !isTask:
			methods = append(methods, m)
		}
	}
	return methods
}

// mayBeCallback reports whether a method has a body from the source, and can be called on an object from outside.
func mayBeCallback(m *classfile.Method) bool {
	if !m.HasCode() || isHelper(m) {
		return false
	}
	return !m.Flags.Has(classfile.Static|classfile.Private) && m.Name != "<init>"
}

// runAll reads the closures among the arguments of a call as alternative branches, each of which may be skipped.
// The closures receive the value given. If onFailure is set, they run only if the preceding call has failed.
func (r *reader) runAll(args []value, given value, at place, onFailure bool) (result value) {
	start, end := r.current, target{jumps: []int{r.current}}
	for _, arg := range args {
		if !arg.isClosure() {
			continue
		}
		r.current = start
		if onFailure {
			r.beginHandler()
		}
		result = result.merge(r.run(arg.function, &given, at))
		end.jumps = append(end.jumps, r.current)
	}
	if ranClosure := len(end.jumps) > 1; ranClosure { // the first jump is the path that skips all closures
		r.joinAt(&end)
	}
	return result
}

// beginHandler continues in a block that only a failure of the current block's call leads to.
func (r *reader) beginHandler() { r.joinAt(&target{catches: []int{r.current}}) }

// run inlines a closure into the routine. If given is a loaded entity, so are the closure's parameters.
// given is nil if nothing is known about the value that the closure receives.
func (r *reader) run(c *closure, given *value, at place) value {
	c.used = true
	at.nesting++
	if at.nesting > maxNesting || r.work > maxWork {
		r.routine.TooLong = true
		return value{}
	}
	var parameter value
	if given != nil {
		parameter = value{loaded: given.loaded, from: given.from}
	}
	if c.lambda != nil {
		return r.runLambda(c, parameter, at)
	}
	return r.runCallbacks(c, parameter, at)
}

// runLambda reads the call for which a lambda or a method reference stands.
func (r *reader) runLambda(c *closure, parameter value, at place) value {
	args := slices.Clone(c.captured)
	types, _ := classfile.Types(c.lambda.Site.Signature)
	for _, typ := range types {
		parameter.typ = typ
		args = append(args, parameter)
	}
	at.line = c.line
	at = r.enterCallback(c.typ, c.lambda.Site.Name, at)
	return r.invoke(newInvocation(c.lambda.Site.Call, c.lambda.Member, args), at, &at.scope)
}

// runCallbacks reads the callbacks of an object as alternatives. Only a local class is inlined.
func (r *reader) runCallbacks(c *closure, parameter value, at place) (result value) {
	start, end := r.current, target{jumps: []int{r.current}}
	for _, m := range r.callbacks(c.class) {
		r.current = start
		callback := method{m, c.class}
		inner := r.enterCallback(c.typ, m.Name, at)
		if c.class.Local {
			inner.ownLines = c.class.Source == r.routine.Class.Source
			this := value{typ: c.typ, body: c}
			result, _ = r.inline(callback, []value{this, parameter}, inner)
		} else {
			r.add(&Call{Label: label(c.typ, m.Name), Targets: []*Routine{r.Program.routine(callback)}}, inner)
		}
		end.jumps = append(end.jumps, r.current)
	}
	r.joinAt(&end)
	return result
}

// enterCallback returns the place of a callback that the catalogue may know by its name.
func (r *reader) enterCallback(typ, name string, at place) place {
	switch effect, _ := r.effect(typ, name, r.module); effect {
	case frameworks.AfterCommit:
		at.scope = &scope{outer: at.scope, propagation: afterCommit}
	case frameworks.OnFailure:
		r.beginHandler()
	}
	return at
}
