package classfile

import (
	"fmt"
	"strconv"
)

// maxNesting bounds the arrays and annotations inside an annotation.
const maxNesting = 32

// An Annotation holds the elements that the source sets, without their defaults:
// @Transactional(readOnly = true) has the Values {"readOnly": ["1"]}. A value is a
// string, the name of a class or of an enum constant, or a small number; true is "1".
type Annotation struct {
	Type   string
	Values map[string][]string
}

// Value tries the named elements in order, and returns the first value that it finds, or "".
func (a Annotation) Value(elements ...string) string {
	for _, element := range elements {
		if values := a.Values[element]; len(values) > 0 {
			return values[0]
		}
	}
	return ""
}

func (p pool) annotations(r *reader) (all []Annotation) {
	for range r.count() {
		all = append(all, p.annotation(r, 0))
	}
	return all
}

func (p pool) annotation(r *reader, depth int) Annotation {
	var a Annotation
	a.Type, _ = cutType(p.text(r, r.u2()))
	for range r.count() {
		if a.Values == nil {
			a.Values = map[string][]string{}
		}
		name := p.text(r, r.u2())
		a.Values[name] = p.appendValues(nil, r, depth)
	}
	return a
}

// appendValues reads one element_value (JVM specification, 4.7.16.1), and appends it as text. Its tag is s for a string,
// e for an enum constant, c for a class, [ for an array, @ for a nested annotation, or the letter of a primitive type.
// An array is flattened, and a nested annotation is skipped.
func (p pool) appendValues(values []string, r *reader, depth int) []string {
	if depth > maxNesting { // a failed reader gives the tag 0, which ends the recursion
		r.fail(Limitf("an annotation is nested more than %d levels deep", maxNesting))
	}
	switch tag := r.u1(); tag {
	case 's':
		return append(values, p.text(r, r.u2()))
	case 'e':
		r.u2() // the type of the enum
		return append(values, p.text(r, r.u2()))
	case 'c':
		name, _ := cutType(p.text(r, r.u2()))
		return append(values, name)
	case 'B', 'C', 'D', 'F', 'I', 'J', 'S', 'Z':
		low16Bits := p.any(r, r.u2()).second // enough for a boolean or a small int; 0 for a long or a double
		return append(values, strconv.Itoa(int(low16Bits)))
	case '@':
		p.annotation(r, depth+1)
	case '[':
		for range r.count() {
			values = p.appendValues(values, r, depth+1)
		}
	default:
		r.fail(fmt.Errorf("an annotation has a value of the unknown kind %d", tag))
	}
	return values
}
