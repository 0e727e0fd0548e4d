package resolve

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// instanceGetters are the library functions that give an instance of the class that they query or receive first.
var instanceGetters = strings.Fields(`get aget first afirst last latest earliest create acreate one one_or_none
	scalar scalar_one scalar_one_or_none get_one merge get_or_404 first_or_404 one_or_404 get_object_or_404 find_one
	ForeignKey OneToOneField relationship as_manager model_validate parse_obj resolve instance`)

// call returns the results of a call.
func (p *Program) call(s *Scope, n *syntax.Node) []Value {
	results := flatMap(p.evaluate(s, n.Value), func(callee Value) []Value {
		if callee.Kind == Library && callee.nesting == 0 {
			return p.libraryResult(s, callee, n.Args)
		}
		return p.result(callee)
	})
	if !n.Value.Is(syntax.Attribute) {
		return results
	}
	isSession := slices.Contains([]string{"session", "_session", "db_session", "db"}, n.Value.Value.Text)
	if results == nil && isSession && len(n.Args) > 0 && p.classOf(s, n.Args[0]) != nil { // an untyped session.query(Order)
		return p.libraryResult(s, Value{Kind: Library, Path: "sqlalchemy.orm.Session()." + n.Value.Text}, n.Args)
	}
	return union(results, flatMap(p.evaluate(s, n.Value.Value), func(receiver Value) []Value {
		switch method := n.Value.Text; {
		case method == "__new__" && s.Class() != nil:
			return []Value{{Kind: Instance, Scope: s.Class()}}
		case receiver.nesting == 0:
		case method == "get" || method == "pop" || method == "setdefault":
			return element(receiver)
		case method == "values" || method == "copy":
			return []Value{receiver}
		case method == "items":
			return collect(receiver)
		}
		return nil
	}))
}

// callable returns what runs when v is called.
func (p *Program) callable(v Value) []Value {
	switch v.Kind {
	case Class:
		return union(p.Attribute(v, "__init__"), p.Attribute(v, "__post_init__"))
	case Instance:
		return p.Attribute(v, "__call__")
	}
	return []Value{v}
}

// result returns what a call of v gives, whatever the arguments are.
func (p *Program) result(v Value) []Value {
	switch {
	case v.nesting > 0:
		return nil
	case v.Kind == Class:
		return []Value{{Kind: Instance, Scope: v.Scope, mayBeSub: v.mayBeSub}}
	case v.Kind == Library:
		return v.extend("()")
	}
	return flatMap(p.callable(v), p.returned)
}

// returned returns the results of f, if f is a function of the repository.
func (p *Program) returned(f Value) []Value {
	if f.Kind != Function {
		return nil
	}
	return flatMap(p.variableValues(&f.Scope.result), func(v Value) []Value {
		// An inherited method that returns self or cls() gives the receiver's class.
		if f.receiver != nil && v.Scope == f.Scope.Parent && slices.Contains(p.Ancestors(f.receiver), Value{Kind: Class, Scope: v.Scope}) {
			v.Scope = f.receiver
		}
		return []Value{v}
	})
}

// libraryResult returns what a library's function gives for the arguments.
func (p *Program) libraryResult(s *Scope, f Value, arguments []*syntax.Node) []Value {
	var first, last *syntax.Node
	if len(arguments) > 0 {
		first, last = arguments[0], arguments[len(arguments)-1]
	}
	name := lastName(f.Path)
	switch firstName(f.Path) + " " + name {
	case "builtins super":
		if class := s.Class(); class != nil {
			return []Value{{Kind: Instance, Scope: class, mayBeSub: true, isSuper: true}}
		}
	case "builtins list", "builtins set", "builtins tuple", "builtins sorted", "builtins reversed", "builtins iter":
		return collectionOf(flatMap(p.evaluate(s, first), element))
	case "builtins enumerate", "builtins zip":
		return collectionOf(p.evaluateAll(s, arguments))
	case "builtins next", "builtins anext":
		return flatMap(p.evaluate(s, first), element)
	case "builtins dict", "builtins open", "builtins str":
		return f.extend("()")
	case "typing cast":
		return union(flatMap(p.evaluate(s, first), instantiate), p.evaluate(s, last))
	case "typing TypeVar":
		return p.evaluateAll(s, arguments[min(1, len(arguments)):])
	case "functools partial", "contextlib closing", "copy copy", "copy deepcopy", "asgiref sync_to_async", "asgiref async_to_sync",
		"dependency_injector Factory", "dependency_injector Singleton":
		return p.evaluate(s, first)
	case "contextlib enter_context", "contextlib enter_async_context":
		return flatMap(p.evaluate(s, first), p.enter)
	case "fastapi Depends", "werkzeug LocalProxy", "django SimpleLazyObject":
		return flatMap(flatMap(p.evaluate(s, first), p.result), yielded)
	}
	if f.isBuiltin() { // such as getattr() or an element of a dict
		return nil
	}
	if !f.isQuery() {
		f = Value{Kind: Library, Scope: p.classOf(s, first), Path: f.Path}
	}
	if f.isQuery() && slices.Contains(instanceGetters, name) {
		return []Value{{Kind: Instance, Scope: f.Scope, mayBeSub: true}}
	}
	return f.extend("()")
}

// classOf returns the class that an expression names or queries, or nil.
func (p *Program) classOf(s *Scope, n *syntax.Node) *Scope {
	if n.Is(syntax.Keyword) && n.Text != "to" { // an option, as in SQLAlchemy(model_class=Base)
		return nil
	}
	for _, v := range p.Values(s, n) {
		if v.Kind == Class || v.Kind == Library && v.isQuery() {
			return v.Scope
		}
	}
	return nil
}

// enter returns the target of "with v as target". A library's context manager is assumed to give itself.
func (p *Program) enter(v Value) []Value {
	if v.Kind == Instance {
		if targets := flatMap(union(p.Attribute(v, "__enter__"), p.Attribute(v, "__aenter__")), p.returned); targets != nil {
			return targets
		}
	}
	return yielded(v)
}

// yielded returns what v yields if v is a generator, and else v.
func yielded(v Value) []Value {
	v.nesting = max(v.nesting-1, 0)
	return []Value{v}
}
