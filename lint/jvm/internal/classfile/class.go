// Package classfile reads the class files of the Java virtual machine: declarations,
// annotations and instructions. A damaged file gives an error, and never a panic.
package classfile

import (
	"bytes"
	"errors"
	"slices"
	"strings"
)

// MaxSize is the size in bytes of the largest class file that is read.
const MaxSize = 16 << 20

// Flags are the access flags of a class, a field or a method.
type Flags uint16

// The flags that the analysis uses.
const (
	Public    Flags = 0x0001
	Private   Flags = 0x0002
	Protected Flags = 0x0004
	Static    Flags = 0x0008
	Bridge    Flags = 0x0040
	Transient Flags = 0x0080
	Interface Flags = 0x0200
	Abstract  Flags = 0x0400
	Synthetic Flags = 0x1000
	Enum      Flags = 0x4000
)

// Has reports whether any of the given flags is set.
func (f Flags) Has(flags Flags) bool { return f&flags != 0 }

// A Class is one class file. Names are in the JVM's form: com/example/Outer$Inner.
type Class struct {
	Name        string
	Flags       Flags
	Supertypes  []string // the superclass, then the interfaces
	Signature   string   // the supertypes with their type arguments
	Source      string   // the name of the source file, without folders
	Local       bool     // declared in a method, or anonymous
	Annotations []Annotation
	Fields      []*Field
	Methods     []*Method

	pool       pool
	bootstraps [][]int     // the pool indexes of each bootstrap method and its arguments
	inlined    []lineRange // the line numbers that Kotlin gives to inlined code, in ascending order
}

// A Field is a field of a class.
type Field struct {
	Name        string
	Descriptor  string
	Signature   string // the descriptor with its type arguments, if it has any
	Flags       Flags
	Annotations []Annotation
}

// A Method is a method or a constructor.
type Method struct {
	Class       *Class
	Name        string
	Descriptor  string
	Signature   string // the descriptor with its type arguments, if it has any
	Flags       Flags
	Annotations []Annotation // with those of its parameters that are visible at run time

	Parameters     [][]Annotation // the annotations of each parameter; nil if none has any
	ParameterNames []string       // nil unless the compiler kept them for reflection
	LocalNames     []string       // the names of the parameters for debuggers; set only for a constructor with Parameters

	code []byte // the Code attribute
}

// HasCode reports whether the method has a body.
func (m *Method) HasCode() bool { return m.code != nil }

// DropCode frees the bodies of the methods and their constants. The declarations stay.
func (c *Class) DropCode() {
	c.pool, c.bootstraps = nil, nil
	for _, m := range c.Methods {
		m.code = nil
	}
}

// Mentions reports whether a name, a descriptor or a string of the class contains a text. It is false after DropCode.
func (c *Class) Mentions(text string) bool {
	return slices.ContainsFunc(c.pool, func(entry constant) bool { return strings.Contains(entry.text, text) })
}

// Parse reads a class file.
func Parse(data []byte) (*Class, error) {
	if len(data) > MaxSize {
		return nil, Limitf("it is larger than %d MiB", MaxSize>>20)
	}
	r := &reader{data: data}
	if r.u4() != 0xCAFEBABE {
		return nil, errors.New("it is not a class file")
	}
	r.bytes(4) // the version: an unknown constant or instruction is an error of its own
	c := &Class{pool: readPool(r)}
	c.Flags = Flags(r.u2())
	c.Name = c.pool.class(r, r.u2())
	if super := r.u2(); super != 0 { // java/lang/Object has no superclass
		c.Supertypes = append(c.Supertypes, c.pool.class(r, super))
	}
	for range r.count() {
		c.Supertypes = append(c.Supertypes, c.pool.class(r, r.u2()))
	}
	for range r.count() {
		c.Fields = append(c.Fields, c.readField(r))
	}
	for range r.count() {
		c.Methods = append(c.Methods, c.readMethod(r))
	}
	c.attributes(r, c.readAttribute)
	if r.err != nil {
		return nil, r.err
	}
	return c, nil
}

// attributes calls read with the name and the content of each attribute.
func (c *Class) attributes(r *reader, read func(name string, content *reader)) {
	for range r.count() {
		name := c.pool.text(r, r.u2())
		content := &reader{data: r.bytes(r.u4())}
		read(name, content)
		r.fail(content.err)
	}
}

func (c *Class) readAttribute(name string, r *reader) {
	switch name {
	case "SourceFile":
		c.Source = c.pool.text(r, r.u2())
	case "Signature":
		c.Signature = c.pool.text(r, r.u2())
	case "EnclosingMethod":
		c.Local = true
	case "SourceDebugExtension":
		c.inlined = readInlinedLines(string(r.data))
	case "RuntimeVisibleAnnotations", "RuntimeInvisibleAnnotations":
		c.Annotations = append(c.Annotations, c.pool.annotations(r)...)
	case "BootstrapMethods":
		for range r.count() {
			indexes := []int{r.u2()}
			for range r.count() {
				indexes = append(indexes, r.u2())
			}
			c.bootstraps = append(c.bootstraps, indexes)
		}
	}
}

func (c *Class) readField(r *reader) *Field {
	f := &Field{Flags: Flags(r.u2())}
	f.Name = c.pool.text(r, r.u2())
	f.Descriptor = c.pool.text(r, r.u2())
	c.attributes(r, func(name string, r *reader) {
		switch name {
		case "Signature":
			f.Signature = c.pool.text(r, r.u2())
		case "RuntimeVisibleAnnotations", "RuntimeInvisibleAnnotations":
			f.Annotations = append(f.Annotations, c.pool.annotations(r)...)
		}
	})
	return f
}

func (c *Class) readMethod(r *reader) *Method {
	m := &Method{Class: c, Flags: Flags(r.u2())}
	m.Name = c.pool.text(r, r.u2())
	m.Descriptor = c.pool.text(r, r.u2())
	c.attributes(r, func(name string, r *reader) {
		switch name {
		case "Code":
			m.code = bytes.Clone(r.data)
		case "Signature":
			m.Signature = c.pool.text(r, r.u2())
		case "RuntimeVisibleAnnotations", "RuntimeInvisibleAnnotations":
			m.Annotations = append(m.Annotations, c.pool.annotations(r)...)
		case "RuntimeVisibleParameterAnnotations":
			m.Annotations = append(m.Annotations, m.readParameters(r)...)
		case "RuntimeInvisibleParameterAnnotations":
			m.readParameters(r)
		case "MethodParameters":
			for range r.times(r.u1()) {
				m.ParameterNames = append(m.ParameterNames, c.pool.optionalText(r, r.u2()))
				r.u2() // the flags
			}
		}
	})
	if m.Name == "<init>" && m.Parameters != nil && m.HasCode() {
		m.LocalNames = m.readLocalNames()
	}
	return m
}

// readParameters adds to the annotations of each parameter, and returns all that it has read.
func (m *Method) readParameters(r *reader) (all []Annotation) {
	for i := range r.times(r.u1()) {
		if i == len(m.Parameters) {
			m.Parameters = append(m.Parameters, nil)
		}
		annotations := m.Class.pool.annotations(r)
		m.Parameters[i] = append(m.Parameters[i], annotations...)
		all = append(all, annotations...)
	}
	return all
}

// maxParameters is the JVM's own limit.
const maxParameters = 255

// Types returns the types of the parameters and of the result in a method's descriptor. A class
// has its name, a primitive type its letter, and an array is "[".
func Types(descriptor string) (parameters []string, result string) {
	list, rest, _ := strings.Cut(strings.TrimPrefix(descriptor, "("), ")")
	for list != "" && len(parameters) < maxParameters {
		var parameter string
		parameter, list = cutType(list)
		parameters = append(parameters, parameter)
	}
	result, _ = cutType(rest)
	return parameters, result
}

// cutType splits the first type off a descriptor: "Ljava/lang/String;I" gives "java/lang/String" and "I".
func cutType(descriptor string) (name, rest string) {
	element := strings.TrimLeft(descriptor, "[")
	switch {
	case element == "": // the descriptor is empty or damaged
	case element[0] == 'L':
		name, rest, _ = strings.Cut(element[1:], ";")
	default:
		name, rest = element[:1], element[1:]
	}
	if isArray := len(element) < len(descriptor); isArray {
		name = "["
	}
	return name, rest
}

// Slots returns how many places a value of a type takes on the stack and among the local variables:
// none for void (V), two for long (J) and double (D), and one for any other type.
func Slots(typ string) int {
	switch typ {
	case "V":
		return 0
	case "J", "D":
		return 2
	}
	return 1
}
