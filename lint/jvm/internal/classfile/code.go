package classfile

import (
	"errors"
	"fmt"
)

// An Op is a group of opcodes that the analysis treats alike.
type Op uint8

// The groups. An instruction takes Pop slots from the stack, and leaves Push.
const (
	Other     Op = iota // Text is "false" or "true" if it pushes the int 0 or 1
	String              // pushes the constant Text
	ClassName           // pushes the class literal Text
	Load                // pushes the variable Local
	Store               // pops a value into the variable Local
	Shuffle             // dup and swap: Text lists the popped slots that it pushes, 0 being the deepest
	GetField            // reads the field Member; a static field pops nothing
	PutField            // assigns the field Member
	New                 // creates an object of the class Text
	Cast                // casts to the class Text
	Invoke              // calls Member by virtual dispatch
	Special             // calls Member directly: a constructor, a private method or a method of the superclass
	Function            // calls the static method Member
	Lambda              // creates a function that calls Member
	Concat              // joins strings by the recipe Text, in which \x01 stands for an argument
	Branch              // goes to one of Targets, or to the next instruction
	Jump                // goes to one of Targets; those of a switch begin with its default
	Return
	Throw
)

// An Instruction is one instruction of a method.
type Instruction struct {
	Op        Op
	Pop, Push int       // the numbers of stack slots that the instruction removes and adds
	Line      int       // 0 if the class has no line numbers
	Local     int       // the index of the variable of a Load or a Store
	Text      string    // a string, a type name or a recipe; see the constants of Op
	Member    Member    // the field or the method that the instruction names
	Targets   []int     // the indexes of the instructions to which a Branch or a Jump may go
	Site      *CallSite // set for an invokedynamic instruction, such as Lambda and Concat
}

// A CallSite describes an invokedynamic instruction.
type CallSite struct {
	Descriptor string // the captured values, and the type of the result
	Name       string // the name of the method that a lambda implements
	Signature  string // the descriptor of that method, with the type arguments filled in
	Call       Op     // how the lambda calls its Member
}

// A Handler catches the exceptions of the instructions from Start to before End, and continues at Target.
// All three are indexes of instructions.
type Handler struct {
	Start, End, Target int
	Type               string // the class of the exceptions; "" for all, as in a finally block
}

// Code is the body of a method.
type Code struct {
	Instructions []Instruction
	Handlers     []Handler
}

// The JVM's limit on the bytes of a method, and ours on its exception table.
const (
	maxCode     = 1<<16 - 1
	maxHandlers = 2000
)

// Code decodes the body of a method that has one.
func (m *Method) Code() (Code, error) {
	r := &reader{data: m.code}
	r.bytes(4) // the sizes of the stack and of the variables
	body := &reader{data: r.bytes(r.u4())}
	if len(body.data) > maxCode {
		return Code{}, errors.New("a method is longer than the JVM allows")
	}
	instructions, indexes := m.Class.decodeAll(body)
	r.fail(body.err)
	for _, in := range instructions {
		for i, offset := range in.Targets {
			in.Targets[i] = indexes.at(r, offset)
		}
	}
	code := Code{Instructions: instructions, Handlers: m.Class.readHandlers(r, indexes)}
	m.Class.attributes(r, func(name string, table *reader) {
		if name == "LineNumberTable" {
			starts := indexes[:len(body.data)] // without the end of the body, which is no instruction
			m.Class.readLines(table, code.Instructions, starts)
		}
	})
	if r.err != nil {
		return Code{}, fmt.Errorf("method %s: %w", m.Name, r.err)
	}
	fillLines(code.Instructions)
	return code, nil
}

// fillLines gives an instruction without a line the line of the instruction before it.
// The class file names only the first instruction of each line.
func fillLines(instructions []Instruction) {
	for i := 1; i < len(instructions); i++ {
		if instructions[i].Line == 0 {
			instructions[i].Line = instructions[i-1].Line
		}
	}
}

// An offsetTable maps each byte offset of a body to the index of its instruction plus 1,
// or to 0 if no instruction begins there. The end of the body has an entry too.
type offsetTable []int

func (t offsetTable) set(offset, index int) { t[offset] = index + 1 }

// lookup returns the index of the instruction at an offset, if an instruction begins there.
func (t offsetTable) lookup(offset int) (index int, ok bool) {
	if offset < 0 || offset >= len(t) || t[offset] == 0 {
		return 0, false
	}
	return t[offset] - 1, true
}

// at returns the index of the instruction at an offset. It reports a wrong offset to the reader.
func (t offsetTable) at(r *reader, offset int) int {
	index, ok := t.lookup(offset)
	if !ok {
		r.fail(fmt.Errorf("no instruction begins at offset %d", offset))
	}
	return index
}

// decodeAll reads the instructions of a body. Their Targets are still offsets.
func (c *Class) decodeAll(body *reader) ([]Instruction, offsetTable) {
	instructions := make([]Instruction, 0, len(body.data)/2)
	indexes := make(offsetTable, len(body.data)+1)
	for body.at < len(body.data) && body.err == nil {
		indexes.set(body.at, len(instructions))
		instructions = append(instructions, c.decode(body))
	}
	indexes.set(len(body.data), len(instructions))
	return instructions, indexes
}

// readHandlers reads the exception table of a method.
func (c *Class) readHandlers(r *reader, indexes offsetTable) (handlers []Handler) {
	for i := range r.count() {
		if i == maxHandlers { // the error ends the loop
			r.fail(Limitf("it has more than %d exception handlers", maxHandlers))
		}
		start := indexes.at(r, r.u2())
		end := indexes.at(r, r.u2())
		target := indexes.at(r, r.u2())
		h := Handler{Start: start, End: end, Target: target}
		if class := r.u2(); class != 0 {
			h.Type = c.pool.class(r, class)
		}
		handlers = append(handlers, h)
	}
	return handlers
}

// readLines sets the Line of each instruction that begins a source line.
func (c *Class) readLines(r *reader, instructions []Instruction, indexes offsetTable) {
	for range r.count() {
		offset := r.u2()
		line := r.u2()
		if i, ok := indexes.lookup(offset); ok {
			instructions[i].Line = c.sourceLine(line)
		}
	}
}
