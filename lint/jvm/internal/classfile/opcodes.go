package classfile

import (
	"fmt"
	"strconv"
	"strings"
)

// shapes has three digits for each opcode: the slots that it pops, those that it pushes, and
// the bytes of its operands. Dashes mark an opcode that decode reads by itself.
const shapes = "" +
	"000 010 010 --- --- 010 010 010 010 020 020 010 010 010 020 020 " + // 0x00 constants
	"011 012 --- --- 022 --- --- --- --- --- --- --- --- --- --- --- " + // 0x10 constants, loads
	"--- --- --- --- --- --- --- --- --- --- --- --- --- --- 210 220 " + // 0x20 loads
	"210 220 210 210 210 210 --- --- --- --- --- --- --- --- --- --- " + // 0x30 array loads, stores
	"--- --- --- --- --- --- --- --- --- --- --- --- --- --- --- 300 " + // 0x40 stores
	"400 300 400 300 300 300 300 100 200 --- --- --- --- --- --- --- " + // 0x50 array stores, stack
	"210 420 210 420 210 420 210 420 210 420 210 420 210 420 210 420 " + // 0x60 arithmetic
	"210 420 210 420 110 220 110 220 210 320 210 320 210 320 210 420 " + // 0x70 arithmetic, shifts
	"210 420 210 420 002 120 110 120 210 210 220 110 120 120 210 220 " + // 0x80 logic, conversions
	"210 110 110 110 410 210 210 410 410 --- --- --- --- --- --- --- " + // 0x90 comparisons, branches
	"--- --- --- --- --- --- --- --- --- --- --- --- --- --- --- --- " + // 0xa0 branches, returns
	"--- --- --- --- --- --- --- --- --- --- --- --- 111 112 110 --- " + // 0xb0 members, arrays
	"--- 112 100 100 " //                                                   0xc0 types, monitors

// shapeWidth is the length of one entry of shapes: three digits and a space.
const shapeWidth = 4

// The opcodes that decode reads by itself, and the ends of their ranges.
const (
	opZero, opOne                    = 0x03, 0x04
	opLdc, opLdcWide                 = 0x12, 0x13
	opLoad, opLoad0, opLastLoad      = 0x15, 0x1a, 0x2d
	opStore, opStore0, opLastStore   = 0x36, 0x3b, 0x4e
	opDup, opSwap                    = 0x59, 0x5f
	opIncrement                      = 0x84
	opIf, opIfCompare, opLastIf      = 0x99, 0x9f, 0xa6
	opGoto, opJsr, opRet             = 0xa7, 0xa8, 0xa9
	opTableSwitch, opLookupSwitch    = 0xaa, 0xab
	opReturn, opReturnVoid           = 0xac, 0xb1
	opGetStatic, opPutStatic         = 0xb2, 0xb3
	opGetField, opPutField           = 0xb4, 0xb5
	opVirtual, opSpecial, opStatic   = 0xb6, 0xb7, 0xb8
	opInterface, opDynamic           = 0xb9, 0xba
	opNew, opThrow, opCast           = 0xbb, 0xbf, 0xc0
	opWide, opMultiArray             = 0xc4, 0xc5
	opIfNull, opIfNonNull, opFarGoto = 0xc6, 0xc7, 0xc8
)

// decode reads one instruction. Its Targets are byte offsets.
// The order of the cases matters: each comparison with < or <= relies on the earlier cases to exclude lower opcodes.
func (c *Class) decode(r *reader) Instruction {
	start := r.at
	op := r.u1()
	if hasShape := op < len(shapes)/shapeWidth && shapes[op*shapeWidth] != '-'; hasShape {
		shape := shapes[op*shapeWidth:]
		pop, push, operandBytes := int(shape[0]-'0'), int(shape[1]-'0'), int(shape[2]-'0')
		r.bytes(operandBytes)
		return Instruction{Pop: pop, Push: push}
	}
	switch {
	case op == opZero, op == opOne:
		return Instruction{Push: 1, Text: strconv.FormatBool(op == opOne)}
	case op == opLdc:
		return c.loadConstant(r, r.u1())
	case op == opLdcWide:
		return c.loadConstant(r, r.u2())
	case op <= opLastStore:
		return variable(r, op, 1)
	case op <= opSwap:
		return shuffle(op)
	case op < opIfCompare, op == opIfNull, op == opIfNonNull:
		return Instruction{Op: Branch, Pop: 1, Targets: []int{start + r.s2()}}
	case op <= opLastIf:
		return Instruction{Op: Branch, Pop: 2, Targets: []int{start + r.s2()}}
	case op == opGoto:
		return Instruction{Op: Jump, Targets: []int{start + r.s2()}}
	case op == opFarGoto:
		return Instruction{Op: Jump, Targets: []int{start + r.s4()}}
	case op == opJsr: // a finally block of Java 5 or older
		return Instruction{Op: Branch, Targets: []int{start + r.s2()}}
	case op == opRet:
		r.u1()
		return Instruction{Op: Jump}
	case op <= opLookupSwitch:
		return Instruction{Op: Jump, Pop: 1, Targets: switchTargets(r, op, start)}
	case op <= opReturnVoid: // of int, long, float, double, reference, void
		return Instruction{Op: Return, Pop: [...]int{1, 2, 1, 2, 1, 0}[op-opReturn]}
	case op <= opPutField:
		return field(op, c.pool.member(r, r.u2()))
	case op <= opInterface:
		return c.invoke(r, op)
	case op == opDynamic:
		return c.invokeDynamic(r)
	case op == opNew:
		return Instruction{Op: New, Push: 1, Text: c.pool.class(r, r.u2())}
	case op == opThrow:
		return Instruction{Op: Throw, Pop: 1}
	case op == opCast:
		return Instruction{Op: Cast, Pop: 1, Push: 1, Text: c.pool.class(r, r.u2())}
	case op == opWide:
		return wide(r)
	case op == opMultiArray:
		r.u2()
		return Instruction{Pop: r.u1(), Push: 1}
	}
	r.fail(fmt.Errorf("unknown opcode %#x", op))
	return Instruction{}
}

// shuffle returns the instruction for an opcode from opDup to opSwap.
func shuffle(op int) Instruction {
	effect := [...]struct {
		pop    int
		pushes string // the popped slots that are pushed, 0 being the deepest
	}{
		{1, "00"},     // dup
		{2, "101"},    // dup_x1
		{3, "2012"},   // dup_x2
		{2, "0101"},   // dup2
		{3, "12012"},  // dup2_x1
		{4, "230123"}, // dup2_x2
		{2, "10"},     // swap
	}[op-opDup]
	return Instruction{Op: Shuffle, Text: effect.pushes, Pop: effect.pop}
}

func (c *Class) loadConstant(r *reader, index int) Instruction {
	switch value := c.pool.any(r, index); value.tag {
	case tagString:
		return Instruction{Op: String, Push: 1, Text: c.pool.text(r, int(value.first))}
	case tagClass:
		return Instruction{Op: ClassName, Push: 1, Text: c.pool.text(r, int(value.first))}
	}
	return Instruction{Push: 1}
}

// variable reads a load or a store. The operand, if there is one, has the given size.
func variable(r *reader, op, size int) Instruction {
	first := opLoad
	if op >= opStore {
		first = opStore
	}
	// Loads and stores each have five long forms, one for each kind: int, long, float, double and reference.
	// Four short forms for each kind follow. A short form, such as iload_2, has the variable in its opcode.
	const longForms, shortFormsPerKind = opLoad0 - opLoad, 4
	var kind, local int
	if form := op - first; form < longForms {
		kind, local = form, r.unsigned(size)
	} else {
		short := form - longForms
		kind, local = short/shortFormsPerKind, short%shortFormsPerKind
	}
	slots := 1 + kind%2 // long and double take two
	if first == opStore {
		return Instruction{Op: Store, Pop: slots, Local: local}
	}
	return Instruction{Op: Load, Push: slots, Local: local}
}

// wide reads the instruction after the prefix wide, whose operands have two bytes.
func wide(r *reader) Instruction {
	switch op := r.u1(); {
	case op >= opLoad && op < opLoad0, op >= opStore && op < opStore0:
		return variable(r, op, 2)
	case op == opIncrement:
		r.bytes(4)
	case op == opRet:
		r.bytes(2)
		return Instruction{Op: Jump}
	default:
		r.fail(fmt.Errorf("opcode %#x cannot be wide", op))
	}
	return Instruction{}
}

// switchTargets reads a tableswitch or a lookupswitch, and returns its offsets, the default first.
func switchTargets(r *reader, op, start int) []int {
	r.bytes(-r.at & 3) // the operands are aligned to four bytes
	targets := []int{start + r.s4()}
	var cases int
	if op == opTableSwitch {
		low := r.s4()
		high := r.s4()
		cases = high - low + 1
	} else {
		cases = r.s4()
	}
	for range r.times(cases) {
		if op == opLookupSwitch {
			r.s4() // the case's value
		}
		targets = append(targets, start+r.s4())
	}
	return targets
}

func field(op int, m Member) Instruction {
	typ, _ := cutType(m.Descriptor)
	in := Instruction{Op: GetField, Member: m, Text: typ, Push: Slots(typ)}
	if op == opPutStatic || op == opPutField {
		in.Op, in.Pop, in.Push = PutField, in.Push, 0
	}
	if hasReceiver := op >= opGetField; hasReceiver {
		in.Pop++
	}
	return in
}

// call returns an instruction that takes the parameters of a descriptor, and leaves its result.
func call(op Op, descriptor string) Instruction {
	parameters, result := Types(descriptor)
	in := Instruction{Op: op, Push: Slots(result)}
	for _, parameter := range parameters {
		in.Pop += Slots(parameter)
	}
	return in
}

func (c *Class) invoke(r *reader, op int) Instruction {
	m := c.pool.member(r, r.u2())
	group := Invoke // for opVirtual and opInterface
	switch op {
	case opSpecial:
		group = Special
	case opStatic:
		group = Function
	}
	in := call(group, m.Descriptor)
	in.Member = m
	if op != opStatic {
		in.Pop++ // the receiver
	}
	if op == opInterface {
		r.bytes(2) // the number of argument slots, and a zero
	}
	return in
}

// The kinds of method handles that do not dispatch.
const (
	handleStatic      = 6
	handleSpecial     = 7
	handleConstructor = 8
)

// The positions in an entry of Class.bootstraps. The arguments follow the bootstrap method.
const (
	bootstrapMethod      = 0
	concatRecipe         = 1
	lambdaImplementation = 2
	lambdaSignature      = 3
)

// invokeDynamic reads an invokedynamic instruction. Its bootstrap method tells a string concatenation from a lambda.
// The arguments of a lambda's bootstrap method are the erased signature, the implementation, and the full signature.
func (c *Class) invokeDynamic(r *reader) Instruction {
	site := c.pool.at(r, r.u2(), tagInvokeDynamic, tagInvokeDynamic)
	r.bytes(2) // two zeros
	bootstrapIndex, nameIndex := int(site.first), int(site.second)
	named := c.pool.nameAndType(r, nameIndex)
	if bootstrapIndex >= len(c.bootstraps) {
		r.fail(fmt.Errorf("bootstrap method %d is missing", bootstrapIndex))
		return Instruction{}
	}
	indexes := c.bootstraps[bootstrapIndex]
	// A method handle has its kind in first, and the index of its method in second.
	handle := func(i int) constant { return c.pool.at(r, indexes[i], tagMethodHandle, tagMethodHandle) }
	bootstrap := c.pool.member(r, int(handle(bootstrapMethod).second))
	in := call(Other, named.Descriptor)
	in.Site = &CallSite{Descriptor: named.Descriptor, Name: named.Name, Call: Invoke}
	switch {
	case bootstrap.Name == "makeConcatWithConstants" && len(indexes) > concatRecipe:
		in.Op = Concat
		in.Text = c.loadConstant(r, indexes[concatRecipe]).Text
	case strings.HasSuffix(bootstrap.Owner, "/LambdaMetafactory") && len(indexes) > lambdaSignature:
		in.Op = Lambda
		in.Member = c.pool.member(r, int(handle(lambdaImplementation).second))
		in.Site.Signature = c.pool.text(r, int(c.pool.any(r, indexes[lambdaSignature]).first))
		switch handle(lambdaImplementation).first {
		case handleStatic, handleConstructor:
			in.Site.Call = Function
		case handleSpecial:
			in.Site.Call = Special
		}
	}
	return in
}
