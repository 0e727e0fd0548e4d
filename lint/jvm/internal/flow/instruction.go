package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
)

// This file holds the transfer functions: the effect of one instruction on the abstract state.

// step reads one instruction.
func (f *frame) step(in *classfile.Instruction) {
	if f.routine.Line == 0 && f.caller.ownLines { // a routine is located at its first instruction that has a line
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
	case classfile.Shuffle: // such as dup or swap: each digit of Text is the index of a popped slot to push
		for _, digit := range in.Text {
			f.push(popped[digit-'0'], 1)
		}
	case classfile.Cast:
		v = popped[0].as(in.Text)
	case classfile.New:
		v = value{typ: in.Text, exact: true}
		// A closure that creates a copy of itself, as a Kotlin coroutine does, must not be read a second time.
		copiesItself := f.class.Local && in.Text == f.class.Name
		if !copiesItself {
			v = f.instance(in.Text, f.currentPlace())
		}
		v.key = f.newOptions(in.Text)
	case classfile.GetField:
		v = f.getField(in, popped)
		if len(popped) > 0 {
			v.from = f.partOf(popped[0].as(in.Member.Owner), in.Member.Name)
		}
	case classfile.PutField:
		popped[len(popped)-1].shareOptions()
		if hasReceiver := in.Pop > classfile.Slots(in.Member.Descriptor); hasReceiver {
			f.change(popped[0].as(in.Member.Owner), []string{in.Member.Name}, in.Member.Name, f.currentPlace())
			f.editObject(popped[0].as(in.Member.Owner), in.Member.Name, label(in.Member.Owner, in.Member.Name), f.currentPlace())
		}
	case classfile.Concat:
		v = concatenate(in.Text, arguments(in.Site.Descriptor, popped))
	case classfile.Lambda:
		v = f.lambda(in, arguments(in.Site.Descriptor, popped), f.currentPlace().line)
	case classfile.Invoke, classfile.Special, classfile.Function:
		v = f.invoke(newInvocation(in.Op, in.Member, arguments(in.Member.Descriptor, popped)), f.currentPlace(), &f.scope)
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
		f.appendBlock(nil, f.currentPlace().handlers)
		f.noteThrow(popped[0], f.currentPlace())
	case len(targets) > 1 && f.resumesCoroutine():
		// Target 0 is the default of the switch. Target 1 is the coroutine's first state,
		// which leads through all statements in the order of the source.
		targets = targets[1:2]
	}
	for _, index := range targets {
		f.jump(f.targets[index])
	}
	if in.Op != classfile.Branch {
		f.state = nil
	}
}

// resumesCoroutine reports whether the current switch selects the point at which a Kotlin suspending
// function resumes. The compiler writes it as a switch on the int field label of the continuation.
func (f *frame) resumesCoroutine() bool {
	if f.at == 0 {
		return false
	}
	field := f.code.Instructions[f.at-1].Member
	return field.Name == "label" && field.Descriptor == "I" && strings.Contains(field.Owner, "$")
}

// getField returns the value of a field. The popped slots hold the receiver, unless the field is static.
func (f *frame) getField(in *classfile.Instruction, popped []value) value {
	name, typ := in.Member.Name, in.Text
	isStatic := len(popped) == 0
	switch {
	case isStatic && name == "INSTANCE" && typ == in.Member.Owner: // a Kotlin lambda that captures nothing
		return f.instance(typ, f.currentPlace())
	case isStatic:
		return value{typ: typ}
	case strings.HasPrefix(name, "this$"): // the outer object of an inner class
		return value{typ: typ, self: true}
	case popped[0].body != nil: // a closure reads a value that it has captured
		return value{typ: typ, text: popped[0].body.texts[name]}
	case popped[0].self:
		return value{typ: typ, field: name}
	}
	return value{typ: typ, loaded: popped[0].loaded}
}

// arguments turns the slots that a call pops into values: first the receiver, if there is one, and then
// one value for each parameter of the descriptor. A long or a double fills two slots, and keeps only its type.
func arguments(descriptor string, slots []value) []value {
	types, _ := classfile.Types(descriptor)
	args := make([]value, len(types))
	for i, typ := range slices.Backward(types) {
		first := len(slots) - classfile.Slots(typ)
		args[i] = value{typ: typ}
		if classfile.Slots(typ) == 1 {
			args[i] = slots[first]
		}
		slots = slots[:first]
		if args[i].typ == "" && typ != object {
			args[i].typ = typ
		}
	}
	return slices.Concat(slots, args)
}

// maxText bounds the bytes of a string that is put together.
const maxText = 1 << 14

// recipeHole marks the place of one part in the recipe of a string concatenation, as the JVM defines it.
const recipeHole = "\x01"

// concatenate fills the recipe of a string concatenation. A part that is not known becomes a placeholder.
func concatenate(recipe string, parts []value) value {
	for _, part := range parts {
		if part.text == "" || len(recipe)+len(part.text) > maxText {
			part.text = "?"
		}
		recipe = strings.Replace(recipe, recipeHole, part.text, 1)
	}
	return value{typ: "java/lang/String", text: recipe}
}
