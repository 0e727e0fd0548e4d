package resolve

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// Ancestors returns the class, and then its Class and Library bases in the order in which Python searches them.
func (p *Program) Ancestors(class *Scope) []Value {
	return p.memo.get(class, func() []Value {
		order := []Value{{Kind: Class, Scope: class}}
		for _, n := range class.Node.Args {
			if n.Is(syntax.Subscript) {
				n = n.Value
			} else if n.Is(syntax.Keyword) {
				continue
			}
			for _, base := range p.evaluate(class.Parent, n) {
				var inherited []Value
				switch base.Kind {
				case Class:
					inherited = p.Ancestors(base.Scope)
				case Library:
					inherited = library(base.Path)
				}
				// A shared base follows all classes that extend it.
				order = slices.DeleteFunc(order, func(v Value) bool { return slices.Contains(inherited, v) })
				order = append(order, inherited...)
			}
		}
		return order
	})
}

// linkClasses records the subclasses of each class.
func (p *Program) linkClasses() {
	for _, class := range p.Scopes {
		if !class.Node.Is(syntax.Class) {
			continue
		}
		for _, base := range p.Ancestors(class) {
			if base.Kind == Class && base.Scope != class {
				base.Scope.subclasses = append(base.Scope.subclasses, class)
			}
		}
		if isProtocol(class) {
			class.subclasses = append(class.subclasses, p.implementations(class)...)
		}
	}
}

func isProtocol(class *Scope) bool {
	return slices.ContainsFunc(class.Node.Args, func(base *syntax.Node) bool {
		return base.Text == "Protocol" || base.Is(syntax.Subscript) && base.Value.Text == "Protocol"
	})
}

// implementations returns the classes that have all methods of the protocol.
func (p *Program) implementations(protocol *Scope) []*Scope {
	methods := slices.DeleteFunc(slices.Clone(protocol.Node.Body), func(n *syntax.Node) bool { return !n.Is(syntax.Function) })
	var found []*Scope
	for folder := range upwards(p.layout.sourceRoot(protocol.File.Path)) {
		for _, method := range methods {
			for _, namesake := range p.methods[folderKey{folder: folder, name: method.Text}] {
				class := namesake.Parent
				lacks := func(n *syntax.Node) bool { return p.members(Value{Kind: Class, Scope: class}, n.Text) == nil }
				if !isProtocol(class) && !slices.Contains(found, class) && !slices.ContainsFunc(methods, lacks) {
					found = append(found, class)
				}
			}
		}
		if found != nil {
			break
		}
	}
	return found
}

// searchOrders returns, for each class that the object may have, the classes that are searched for an attribute.
func (p *Program) searchOrders(object Value) [][]Value {
	classes := []*Scope{object.Scope}
	if object.mayBeSub {
		classes = append(classes, object.Scope.subclasses...)
	}
	orders := make([][]Value, len(classes))
	for i, class := range classes {
		orders[i] = p.Ancestors(class)
		if object.isSuper {
			orders[i] = orders[i][slices.Index(orders[i], Value{Kind: Class, Scope: object.Scope})+1:]
		}
	}
	return orders
}

// members returns the repository's definitions of an attribute of a class or instance.
func (p *Program) members(object Value, name string) []*variable {
	var found []*variable
	for _, order := range p.searchOrders(object) {
		if v := firstDefinition(order, name); v != nil && !slices.Contains(found, v) {
			found = append(found, v)
		}
	}
	return found
}

func firstDefinition(order []Value, name string) *variable {
	for _, class := range order {
		if class.Kind == Class && class.Scope.variables[name] != nil {
			return class.Scope.variables[name]
		}
	}
	return nil
}

// member returns the values of an attribute of a class or instance.
func (p *Program) member(object Value, name string) []Value {
	own := flatMap(flatMap(p.members(object, name), p.variableValues), func(v Value) []Value {
		if v.Kind == Function && v.receiver == nil {
			v.receiver = object.Scope
			if v.Scope.hasDecorator("property") {
				return p.result(v)
			}
		}
		return []Value{v}
	})
	// A mixin gets its library base from a subclass.
	for _, order := range p.searchOrders(object) {
		// An ORM binds a custom manager to the model, so Order.objects still loads orders.
		if firstDefinition(order, name) != nil && name != "objects" && name != "query" {
			break
		}
		if inherited := flatMap(order, func(base Value) []Value { return inherit(object, base, name) }); inherited != nil {
			return union(own, inherited)
		}
	}
	return own
}

// inherit returns the attribute that the object gets from a base, if the base is a library's class with behaviour.
func inherit(object, base Value, name string) []Value {
	switch {
	case base.Kind != Library || typingName(base) != "":
		return nil
	case object.Kind == Class:
		return []Value{{Kind: Library, Scope: object.Scope, Path: base.Path + "." + name}}
	}
	return []Value{{Kind: Library, Scope: object.Scope, Path: base.Path + "()." + name, receiver: object.Scope}}
}
