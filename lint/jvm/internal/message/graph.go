package message

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file turns the bytecode of a method into a graph of expressions.

// A node is the result of an instruction. A Load is a parameter, and a Cast is any one of its operands.
type node struct {
	*classfile.Instruction
	typ      string  // the declared class, or "" for null and numbers
	operands []*node // the receiver first; for a lambda, what it captures and then its parameters
	uses     []*node // the calls and assignments whose receiver is the node
}

func (n *node) isCall() bool {
	return n.Op == classfile.Invoke || n.Op == classfile.Special || n.Op == classfile.Function
}

// arguments returns the operands of a call without its receiver, and their declared types.
func (n *node) arguments() (arguments []*node, types []string) {
	types, _ = classfile.Types(n.Member.Descriptor)
	return n.operands[max(len(n.operands)-len(types), 0):], types
}

// spread returns the elements of an array that the method fills, as for a variable number of arguments, or else the node.
func (n *node) spread() []*node {
	if isArray := n.Op == classfile.Other; isArray { // step gives no other such node operands
		return n.operands
	}
	return []*node{n}
}

func oneOf(typ string, operands ...*node) *node {
	return &node{Instruction: &classfile.Instruction{Op: classfile.Cast}, typ: typ, operands: operands}
}

// A method is a method with code, and its class.
type method struct {
	*classfile.Method
	class *project.Class
}

// A graph holds the expressions of one method.
type graph struct {
	method
	parameters []*node // the receiver first
	actions    []*node // the calls, the lambdas and the assignments of fields
	results    []*node
	lastLine   int // of a return
}

// A state is the stack and the variables at an instruction.
type state struct {
	stack  []*node
	locals map[int]*node
}

// maxMerges bounds the variables that the jumps of one method copy.
const maxMerges = 200_000

// newGraph reads the instructions once and in their order, so a backward jump changes no value.
func newGraph(m method) *graph {
	g := &graph{method: m}
	code, _ := m.Code() // package flow reports damaged code
	current := g.entry()
	waiting := map[int]*state{} // by the index of the instruction that a jump leads to
	merges := 0
	for i := range code.Instructions {
		if waiting[i] != nil {
			current = waiting[i].join(current)
		}
		if current == nil || merges > maxMerges {
			continue
		}
		for _, h := range code.Handlers {
			if h.Start == i {
				merges += len(current.locals)
				waiting[h.Target] = waiting[h.Target].join(&state{stack: []*node{oneOf("")}, locals: current.locals})
			}
		}
		in := &code.Instructions[i]
		g.step(in, current)
		for _, target := range targetsOf(code, i) {
			merges += len(current.locals)
			waiting[target] = waiting[target].join(current)
		}
		if in.Op == classfile.Jump || in.Op == classfile.Return || in.Op == classfile.Throw {
			current = nil
		}
	}
	return g
}

// targetsOf returns where an instruction may jump. Of the states of a Kotlin coroutine, the first leads through all code.
func targetsOf(code classfile.Code, i int) []int {
	targets := code.Instructions[i].Targets
	if len(targets) > 1 && i > 0 && code.Instructions[i-1].Member.Name == "label" {
		return targets[1:2]
	}
	return targets
}

func (g *graph) entry() *state {
	types, _ := classfile.Types(g.Descriptor)
	if !g.Flags.Has(classfile.Static) {
		types = slices.Insert(types, 0, g.class.Name)
	}
	s, local := &state{locals: map[int]*node{}}, 0
	for i, typ := range types {
		parameter := &node{Instruction: &classfile.Instruction{Op: classfile.Load, Local: i}, typ: typ}
		g.parameters = append(g.parameters, parameter)
		s.locals[local] = parameter
		local += classfile.Slots(typ)
	}
	return s
}

// join adds another state to s. Either may be nil.
func (s *state) join(other *state) *state {
	if other == nil {
		return s
	}
	if s == nil {
		s = &state{stack: slices.Clone(other.stack), locals: map[int]*node{}}
	}
	for i := range min(len(s.stack), len(other.stack)) {
		s.stack[i] = merge(s.stack[i], other.stack[i])
	}
	for i, n := range other.locals {
		s.locals[i] = merge(s.locals[i], n)
	}
	return s
}

func merge(a, b *node) *node {
	if a == nil || a == b {
		return b
	}
	return oneOf("", a, b)
}

// pop removes slots from the stack, and returns them, the deepest first. Damaged code gets unknown values.
func (s *state) pop(slots int) []*node {
	for len(s.stack) < slots {
		s.stack = append(s.stack, oneOf(object))
	}
	kept := len(s.stack) - slots
	popped := slices.Clone(s.stack[kept:])
	s.stack = s.stack[:kept]
	return popped
}

func (g *graph) step(in *classfile.Instruction, s *state) {
	n := &node{Instruction: in, typ: in.Text, operands: s.pop(in.Pop)}
	switch in.Op {
	case classfile.Load:
		if n = s.locals[in.Local]; n == nil {
			n = oneOf(object)
		}
	case classfile.Store:
		s.locals[in.Local] = n.operands[0]
	case classfile.Shuffle:
		for _, digit := range in.Text {
			s.stack = append(s.stack, n.operands[digit-'0'])
		}
	case classfile.Return:
		g.results, g.lastLine = append(g.results, n.operands...), in.Line
	case classfile.String, classfile.Concat:
		n.typ = text
	case classfile.ClassName:
		n.typ = ""
	case classfile.Lambda:
		g.addLambda(n)
	case classfile.Invoke, classfile.Special, classfile.Function:
		g.addCall(n)
	case classfile.PutField:
		if isDamaged := classfile.Slots(in.Text) == 0; isDamaged {
			break
		}
		g.actions = append(g.actions, n)
		if hasReceiver := in.Pop > classfile.Slots(in.Text); hasReceiver {
			n.operands[0].uses = append(n.operands[0].uses, n)
		}
	case classfile.Other:
		if storesElement := in.Pop == 3 && in.Push == 0; storesElement { // as for a variable number of arguments
			n.operands[0].operands = append(n.operands[0].operands, n.operands[2])
		}
		if in.Pop > 0 {
			n.typ, n.operands = object, nil
		}
	}
	for range in.Push {
		s.stack = append(s.stack, n)
	}
}

func (g *graph) addLambda(n *node) {
	g.actions = append(g.actions, n)
	n.operands = withoutSecondSlots(n.Site.Descriptor, n.operands)
	types, _ := classfile.Types(n.Site.Signature)
	for _, typ := range types {
		n.operands = append(n.operands, oneOf(typ))
	}
}

func (g *graph) addCall(n *node) {
	g.actions = append(g.actions, n)
	n.operands = withoutSecondSlots(n.Member.Descriptor, n.operands)
	_, n.typ = classfile.Types(n.Member.Descriptor)
	if n.Op == classfile.Function {
		return
	}
	receiver := n.operands[0]
	receiver.uses = append(receiver.uses, n)
	for _, argument := range n.operands[1:] {
		if isStage := argument.Op == classfile.Lambda && isPipeline(n.Member.Owner); isStage { // it receives what the receiver holds
			if parameters, _ := classfile.Types(argument.Site.Signature); len(parameters) == 1 {
				argument.operands[len(argument.operands)-1].operands = []*node{receiver}
			}
		}
	}
}

func isPipeline(class string) bool {
	return strings.HasPrefix(class, "reactor/core/") || strings.HasPrefix(class, "io/smallrye/mutiny/")
}

// withoutSecondSlots returns one node for the receiver, if there is one, and for each parameter of a descriptor.
func withoutSecondSlots(descriptor string, slots []*node) (operands []*node) {
	types, _ := classfile.Types(descriptor)
	for _, typ := range slices.Backward(types) {
		first := max(len(slots)-classfile.Slots(typ), 0)
		operands = slices.Insert(operands, 0, slots[first:min(first+1, len(slots))]...)
		slots = slots[:first]
	}
	return slices.Concat(slots, operands)
}
