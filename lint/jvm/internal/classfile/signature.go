package classfile

import "strings"

// The names of the types that are neither classes nor primitive.
const (
	ArrayType    = "[" // its element is the only argument
	VariableType = "T" // see Type.Variable
	ObjectType   = "java/lang/Object"
)

// A Type is a type with its arguments. A wildcard stands for its upper bound.
type Type struct {
	Name      string // a class, the letter of a primitive type, ArrayType or VariableType
	Variable  string // the name of a type variable
	Arguments []Type
}

// ParseType reads the signature or the descriptor of a field, or the result in that of a method.
// A damaged signature gives Object.
func ParseType(signature string) Type {
	s := signatureReader{rest: signature[strings.LastIndexByte(signature, ')')+1:]}
	t := s.readType(0)
	if s.failed {
		return Type{Name: ObjectType}
	}
	return t
}

// Generics returns the names of the type parameters of a class, and its supertypes with their arguments.
func (c *Class) Generics() (parameters []string, supertypes []Type) {
	s := signatureReader{rest: c.Signature}
	if s.skip("<") {
		for !s.failed && !s.skip(">") {
			parameters = append(parameters, s.until(":"))
			for s.skip("::") || s.skip(":") { // an interface as the first bound has two colons
				s.readType(0)
			}
		}
	}
	for !s.failed && s.rest != "" {
		supertypes = append(supertypes, s.readType(0))
	}
	if s.failed || supertypes == nil {
		parameters, supertypes = nil, nil
		for _, name := range c.Supertypes {
			supertypes = append(supertypes, Type{Name: name})
		}
	}
	return parameters, supertypes
}

// A signatureReader reads a signature (JVM specification, 4.7.9.1).
type signatureReader struct {
	rest   string
	failed bool
}

func (s *signatureReader) skip(prefix string) (found bool) {
	s.rest, found = strings.CutPrefix(s.rest, prefix)
	return found
}

// until reads a name that ends before one of some characters.
func (s *signatureReader) until(ends string) (name string) {
	end := strings.IndexAny(s.rest, ends)
	if end <= 0 {
		s.failed = true
		return ""
	}
	name, s.rest = s.rest[:end], s.rest[end:]
	return name
}

func (s *signatureReader) readType(depth int) (t Type) {
	switch {
	case s.rest == "" || depth > maxNesting:
		s.failed = true
	case s.skip("*"):
		t.Name = ObjectType
	case s.skip("+"):
		t = s.readType(depth + 1)
	case s.skip("-"):
		s.readType(depth + 1)
		t.Name = ObjectType
	case s.skip("["):
		t = Type{Name: ArrayType, Arguments: []Type{s.readType(depth + 1)}}
	case s.skip("T"):
		t = Type{Name: VariableType, Variable: s.until(";")}
		s.skip(";")
	case s.skip("L"):
		t = s.readClass(depth)
	default:
		t.Name, s.rest = s.rest[:1], s.rest[1:]
	}
	return t
}

// readClass reads a class, as in "a/Outer<TK;>.Inner<TV;>;". It keeps the arguments of the innermost class only.
func (s *signatureReader) readClass(depth int) Type {
	t := Type{Name: s.until("<.;")}
	for !s.failed && !s.skip(";") {
		switch {
		case s.skip("."):
			t = Type{Name: t.Name + "$" + s.until("<.;")}
		case s.skip("<"):
			for !s.failed && !s.skip(">") {
				t.Arguments = append(t.Arguments, s.readType(depth+1))
			}
		default:
			s.failed = true
		}
	}
	return t
}
