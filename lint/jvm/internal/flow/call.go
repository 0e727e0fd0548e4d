package flow

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file resolves a call instruction, and reads the calls of the project's own code.

// An invocation is a call instruction with its values.
type invocation struct {
	classfile.Member // the called method
	op               classfile.Op
	receiver         value   // for a static method, the first argument, which is the receiver of a Kotlin extension
	args             []value // the arguments that the descriptor declares
	all              []value // the receiver of an instance method, followed by args
	extended         bool    // see Call.Extended
}

func newInvocation(op classfile.Op, m classfile.Member, values []value) invocation {
	in := invocation{Member: m, op: op, args: values, all: values}
	if len(values) > 0 {
		in.receiver = values[0]
	}
	if !in.isStatic() && len(values) > 0 {
		in.args = values[1:]
	}
	return in
}

func (in invocation) signature() signature { return signature{in.Name, in.Descriptor} }

func (in invocation) isStatic() bool { return in.op == classfile.Function }

// isVirtual reports whether the class of the receiver selects the method at run time.
func (in invocation) isVirtual() bool { return in.op == classfile.Invoke }

func (in invocation) isConstructor() bool { return in.Name == "<init>" }

// text returns the first string among the receiver and the arguments.
func (in invocation) text() string {
	for _, v := range in.all {
		if v.text != "" {
			return v.text
		}
	}
	return ""
}

// call returns a Call of a kind with the invocation's label and topic. An invocation that is given
// a collection, as in saveAll(orders), counts as being in a loop.
func (in invocation) call(kind Kind) *Call {
	holdsMany := func(v value) bool {
		return slices.Contains([]string{"java/util/List", "java/util/Collection", "java/util/Set", "java/lang/Iterable", "java/util/ArrayList"}, v.typ)
	}
	return &Call{Kind: kind, Extended: in.extended, Label: label(in.Owner, in.Name), Topic: in.text(), self: in.receiver.self, InLoop: slices.ContainsFunc(in.args, holdsMany)}
}

// invoke reads a call, and returns its result. A call that begins or ends a transaction replaces
// the caller's transaction scope, to which current points.
func (r *reader) invoke(in invocation, at place, current **scope) value {
	_, typ := classfile.Types(in.Descriptor)
	owner := r.class(in.Owner, r.module)
	declared := r.resolve(owner, in.signature())
	isKotlinCheck := in.Owner == "kotlin/jvm/internal/Intrinsics" && typ == "V"
	var result value
	switch {
	case isKotlinCheck: // a check that the compiler inserts has no effect
	case in.isConstructor() && in.receiver.isClosure():
		r.capture(in.receiver.function, declared, in.all)
	case in.callsLambda():
		result = r.run(in.receiver.function, nil, at)
	case declared.isInlinedHelper():
		at.ownLines = hasOwnLines(declared.Method) && declared.class.Source == r.routine.Class.Source
		result, _ = r.inline(declared, in.all, at)
	default:
		result = r.dispatch(in, owner, declared, at, current)
	}
	if !isKotlinCheck {
		result.key = cmp.Or(r.followKey(in, at), result.key)
	}
	return result.as(typ)
}

// isInlinedHelper reports whether a method is a compiler's helper whose body becomes part of its caller.
// A bridge is not inlined, because a call of it still dispatches on the class of the receiver.
func (m method) isInlinedHelper() bool {
	return m.hasBody() && isHelper(m.Method) && !m.Flags.Has(classfile.Bridge)
}

// callsLambda reports whether the invocation calls the interface method of a known lambda, as task.run() does.
func (in invocation) callsLambda() bool {
	c := in.receiver.function
	return in.isVirtual() && c != nil && c.lambda != nil && c.typ == in.Owner
}

// mayBeExtension reports whether a call may be a Kotlin extension function of a library that the catalogue does not list.
func (r *reader) mayBeExtension(in invocation) bool {
	isTopLevel := in.isStatic() && strings.HasSuffix(in.Owner, "Kt")
	return isTopLevel && len(in.all) > 0 && r.catalog.Types[in.Owner] == nil && !isPlatform(in.Owner)
}

// dispatch reads a call that is not inlined. The first source that knows the method decides:
// the configuration, the project's code, the catalogue, and last an inference from names.
func (r *reader) dispatch(in invocation, owner *project.Class, declared method, at place, current **scope) value {
	isLibrary := owner == nil // the class was not read
	runsStatement := isLibrary && r.takesUnknownWrite(in)
	if isLibrary && !runsStatement && r.mayBeExtension(in) {
		// An extension is assumed to do what the receiver's method of that name does.
		in.Owner, in.Name = in.receiver.typ, methodName(in.Name)
		in.args = in.all[1:] // without the receiver
	}
	effect, describedBy := r.effect(in.Owner, in.Name, r.module)
	configured := r.catalog.IsDeclared(describedBy, in.Name)
	if configured {
		r.Called[describedBy+"."+in.Name] = true
	}
	var targets []*Routine
	if !configured && !r.isImplementedByFramework(declared) {
		targets = r.implementations(in, owner)
	}
	defer r.noteSettling(effect, targets) // in the block of the call, if it gets one
	if len(targets) > 0 {
		if effect == "" {
			r.enterClient(in, declared, at)
		}
		return r.callOwn(in, targets, at)
	}
	if effect == "" && runsStatement {
		effect = frameworks.Execute
	}
	if effect == "" {
		effect = r.inferEffect(&in, owner, declared)
		_, describedBy = r.effect(in.Owner, in.Name, r.module)
	}
	in.extended = r.catalog.IsExtended(describedBy, in.Name)
	if effect == "" {
		effect = r.clientEffect(in, declared)
		in.extended = effect != ""
	}
	return r.callLibrary(in, effect, declared, at, current)
}

// isImplementedByFramework reports whether an annotation has a framework implement a method.
// A class that also implements such a method is taken for a test double, and is not followed.
func (r *reader) isImplementedByFramework(m method) bool {
	if m.Method == nil || m.HasCode() {
		return false
	}
	_, publishes := r.annotation(m.class.Annotations, frameworks.Publisher, r.module)
	_, stores := r.annotation(m.class.Annotations, frameworks.Repository, r.module)
	return publishes || stores
}

// implementations returns the routines that a call may run. The body of a catalogued class in a jar does not count,
// because the catalogue says what the method does.
func (r *reader) implementations(in invocation, owner *project.Class) (targets []*Routine) {
	if owner == nil {
		return nil
	}
	receivers := r.possibleReceivers(in, owner)
	r.work += len(receivers)
	seen := map[*classfile.Method]bool{}
	if in.receiver.isOwnField() { // a call on a field, as in a decorator, does not reach this method again
		seen[r.routine.method] = true
	}
	for _, class := range receivers {
		m := r.bridged(class, r.resolve(class, in.signature()))
		if !m.hasBody() || seen[m.Method] || !r.accepts(m, in.args) {
			continue
		}
		if inJar := m.class.Module == nil; inJar && r.catalog.Effect(m.class.Name, m.Name) != "" {
			continue
		}
		seen[m.Method] = true
		targets = append(targets, r.Program.routine(m))
	}
	return targets
}

// possibleReceivers returns the classes in which the method of a call is looked up.
func (r *reader) possibleReceivers(in invocation, owner *project.Class) []*project.Class {
	created := r.class(in.receiver.typ, r.module)
	switch {
	case !in.isVirtual():
		return []*project.Class{owner}
	case in.receiver.exact && created != nil:
		return []*project.Class{created}
	}
	return r.receivers(owner, r.module)
}

// accepts reports whether a method's parameters fit the arguments whose classes are known.
// This selects among the implementations of a generic interface, such as Handler<T>.
func (r *reader) accepts(m method, args []value) bool {
	types, _ := classfile.Types(m.Descriptor)
	for i, typ := range types[:min(len(types), len(args))] {
		known := args[i].exact && r.class(args[i].typ, r.module) != nil && r.class(typ, r.module) != nil
		if known && !r.isSubtype(args[i].typ, typ, r.module) {
			return false
		}
	}
	return true
}

// callOwn reads a call of the project's own routines: it applies their summaries, adds the call
// if a target has calls of its own, and reads the closures among the arguments.
func (r *reader) callOwn(in invocation, targets []*Routine, at place) (result value) {
	call := in.call(Invoke)
	call.Several = len(targets) > 1
	// how is the transaction in which the closures among the arguments run. The first propagation other than
	// joins decides; cmp.Or finds it, because joins is the zero value.
	how := joins
	var given value // what the targets pass to the closures
	for _, t := range targets {
		if !in.isConstructor() {
			r.change(in.receiver.as(in.Owner), t.changes, methodName(in.Name), at)
		}
		r.applyEdits(in, t, at)
		result.from = either(result, value{from: r.atCall(in, t.returns)})
		given.from = cmp.Or(given.from, t.passes)
		isPartOfLoaded := in.receiver.loaded && in.isVirtual()
		result.loaded = result.loaded || t.returnsLoaded || isPartOfLoaded
		how = cmp.Or(how, t.wraps)
		if !call.skipsProxy(t) {
			how = cmp.Or(how, t.boundary.propagation)
		}
		switch {
		case t.onlyRaisesParameter() && t.raises <= len(in.args):
			t.replaced = true
			event := in.args[t.raises-1] // raises counts from 1
			r.raise(in, event, at)
		case !t.complete || len(t.Calls) > 0: // a target that is still being read may yet get calls
			call.Targets = append(call.Targets, t)
		}
	}
	if key := targets[0].returnsKey; key != nil && !call.Several {
		result.key = new(*key) // each call returns options of its own
	}
	if call.Targets != nil {
		result.result = r.add(call, at)
	} else if in.receiver.isOwnField() && at.handlers != nil {
		r.appendBlock(nil, at.handlers) // a collaborator may throw
	}
	const onFailure = false
	r.runAll(in.args, given, r.scoped(in, at, how), onFailure)
	return result
}

// scoped returns the place at which a call runs its closure arguments, as in transactionTemplate.execute(s -> …).
// The parameter how says in which transaction they run. If the routine passes on a function
// parameter of its own, scoped also records how in the routine's summary, for the callers.
func (r *reader) scoped(in invocation, at place, how propagation) place {
	if how == joins {
		return at
	}
	passesParameter := slices.ContainsFunc(in.args, func(v value) bool { return v.isParameter() || v.isClosure() })
	if passesParameter && r.takesFunction() {
		r.routine.wraps = cmp.Or(r.routine.wraps, how)
	}
	at.scope = &scope{outer: at.scope, propagation: how}
	if how.ensuresTx() {
		r.appendBlock(nil, at.handlers) // an exception rolls back all that the closure has written
	}
	at.handlers = nil // an exception leaves the scope before a handler around the call can catch it
	return at
}

// takesFunction reports whether a parameter of the routine may be a closure.
func (r *reader) takesFunction() bool {
	types, _ := classfile.Types(r.routine.method.Descriptor)
	return slices.ContainsFunc(types, func(typ string) bool {
		class := r.class(typ, r.module)
		isFunctionType := hasAnyPrefix(typ, "java/util/function/", "kotlin/jvm/functions/", "java/lang/Runnable", "java/util/concurrent/Callable")
		isKnownInterface := class != nil && class.Flags.Has(classfile.Interface)
		return isFunctionType || isKnownInterface
	})
}
