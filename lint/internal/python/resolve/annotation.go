package resolve

import (
	"regexp"
	"slices"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// annotation returns the binding of a declared type. A type is evaluated like any expression, which covers aliases.
func annotation(s *Scope, n *syntax.Node) binding {
	return binding{Expression: Expression{Scope: s, Node: n}, convert: instantiate}
}

var dataTypes = []string{"bool", "bytes", "dict", "float", "int", "list", "set", "str", "tuple"}

// instantiate returns an object of the type.
func instantiate(v Value) []Value {
	switch {
	case v.isClassType:
		v.isClassType, v.mayBeSub = false, true
	case v.Kind == Class:
		v.Kind, v.mayBeSub = Instance, true
	case v.Kind != Library || v.Path == collectionPath:
	case typingName(v) != "" && !slices.Contains(dataTypes, typingName(v)): // Any, object or a type parameter
		return nil
	default:
		v.Path += "()"
	}
	return []Value{v}
}

// typingName returns the last name of a path into the standard library's modules of types, or "".
func typingName(v Value) string {
	if slices.Contains([]string{"typing", "typing_extensions", "builtins", "collections", "abc"}, firstName(v.Path)) {
		return lastName(v.Path)
	}
	return ""
}

// subscript returns the values of v[arguments], which is a generic type or an element.
func (p *Program) subscript(s *Scope, v Value, arguments []*syntax.Node) []Value {
	if len(arguments) == 0 || arguments[0].Is(syntax.Other) { // a slice
		return []Value{v}
	}
	if v.nesting > 0 {
		return element(v)
	}
	first, last := arguments[0], arguments[len(arguments)-1]
	switch lastName(v.Path) {
	case "Optional", "Union", "ClassVar", "Final", "Mapped", "Awaitable", "FromDishka",
		"ContextManager", "AsyncContextManager", "AbstractContextManager", "AbstractAsyncContextManager":
		return p.evaluateAll(s, arguments)
	case "Annotated":
		if declared := p.evaluate(s, first); len(flatMap(declared, instantiate)) > 0 {
			return declared
		}
		return flatMap(p.evaluate(s, last), classType) // Annotated[Any, Depends(provider)]
	case "type", "Type", "Callable", "sessionmaker", "async_sessionmaker": // a call gives the last argument
		return flatMap(p.evaluate(s, last), classType)
	case "dict", "Dict", "defaultdict", "Mapping", "MutableMapping":
		return collectionOf(p.evaluate(s, last))
	case "list", "List", "set", "Set", "tuple", "Tuple", "Sequence":
		return collectionOf(p.evaluateAll(s, arguments))
	case "Iterable", "Iterator", "Generator", "AsyncIterable", "AsyncIterator", "AsyncGenerator":
		return flatMap(p.evaluate(s, first), collect)
	}
	if v.Kind == Class {
		return []Value{v}
	}
	if genericClassName.MatchString(lastName(v.Path)) {
		return []Value{{Kind: Library, Scope: p.classOf(s, first), Path: v.Path}}
	}
	return element(v)
}

// genericClassName tells QuerySet[Order] from an element, such as settings.TOPICS[name] or client()[name].
var genericClassName = regexp.MustCompile(`^[A-Z]\w*[a-z]$`)

func classType(v Value) []Value {
	v.isClassType = true
	return []Value{v}
}
