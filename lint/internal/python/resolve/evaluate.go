package resolve

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// evaluate returns the values of an expression, which may be nil. A collection is given by its nested elements.
func (p *Program) evaluate(s *Scope, n *syntax.Node) []Value {
	if n == nil {
		return nil
	}
	switch n.Kind {
	case syntax.Name:
		return p.name(s, n)
	case syntax.Attribute:
		var shared []Value
		if v := p.appState[n.Text]; v != nil && isAppState(n.Value) {
			shared = p.variableValues(v)
		}
		// A function or a mock may only patch the application's own method for tests.
		if slices.ContainsFunc(shared, func(v Value) bool { return v.Kind != Function && !strings.Contains(v.Path, "mock.") }) {
			return shared
		}
		return union(shared, flatMap(p.evaluate(s, n.Value), func(v Value) []Value { return p.Attribute(v, n.Text) }))
	case syntax.Call:
		return p.memo.get(n, func() []Value { return p.call(s, n) })
	case syntax.Subscript:
		return p.memo.get(n, func() []Value {
			return flatMap(p.evaluate(s, n.Value), func(v Value) []Value { return p.subscript(s, v, n.Args) })
		})
	case syntax.Lambda:
		if lambda := p.scopes[n]; lambda != nil {
			return []Value{{Kind: Function, Scope: lambda}}
		}
	case syntax.String, syntax.Format:
		if n.Type != nil {
			return p.evaluate(s, n.Type)
		}
		return library(stringPath)
	case syntax.List, syntax.Dict, syntax.Comprehension:
		return collectionOf(p.evaluateAll(s, slices.Concat(n.Args, n.Body)))
	case syntax.Conditional, syntax.For, syntax.If:
		return p.evaluateAll(s, slices.Concat(n.Body, n.Else))
	case syntax.Assign, syntax.Keyword, syntax.Pair:
		return p.evaluate(s, n.Value)
	case syntax.Operator:
		if n.Text == "or" || n.Text == "and" || n.Text == "|" || n.Text == "+" {
			return p.evaluateAll(s, n.Args)
		}
	}
	return nil
}

func (p *Program) evaluateAll(s *Scope, nodes []*syntax.Node) []Value {
	return flatMap(nodes, func(n *syntax.Node) []Value { return p.evaluate(s, n) })
}

func (p *Program) name(s *Scope, n *syntax.Node) []Value {
	if v := s.lookup(n.Text); v != nil {
		return flatMap(v.reaching(Expression{Scope: s, Node: n}), p.bindingValues)
	}
	// An undefined name is built in, or comes from a library's star import.
	return union(library("builtins."+n.Text), flatMap(p.scopes[s.File.Tree].starImports, func(v Value) []Value {
		if v.Kind != Library {
			return nil
		}
		return v.extend("." + n.Text)
	}))
}

func (p *Program) variableValues(v *variable) []Value {
	return p.memo.get(v, func() []Value { return flatMap(v.bindings, p.bindingValues) })
}

func (p *Program) bindingValues(b *binding) []Value {
	switch {
	case b.imported != "":
		return p.Attribute(b.fixed, b.imported)
	case b.fixed.Kind != 0:
		return []Value{b.fixed}
	}
	return p.memo.get(b, func() []Value {
		if b.convert == nil {
			return p.evaluate(b.Scope, b.Node)
		}
		return flatMap(p.evaluate(b.Scope, b.Node), b.convert)
	})
}

// Attribute returns the values of v.name.
func (p *Program) Attribute(v Value, name string) []Value {
	type memberKey struct {
		object Value
		name   string
	}
	switch {
	case v.nesting > 0 || v.Kind == Function:
		return nil
	case v.Kind == Library:
		return v.extend("." + name)
	case v.Kind == Module:
		return p.moduleAttribute(v, name)
	case name == "__class__":
		return []Value{{Kind: Class, Scope: v.Scope, mayBeSub: v.mayBeSub}}
	}
	return p.memo.get(memberKey{object: v, name: name}, func() []Value { return p.member(v, name) })
}

// variablesOf returns the variables that a name or an attribute may refer to.
func (p *Program) variablesOf(s *Scope, n *syntax.Node) []*variable {
	var found []*variable
	if n.Is(syntax.Name) {
		found = append(found, s.lookup(n.Text))
	} else if n.Is(syntax.Attribute) {
		for _, owner := range p.Values(s, n.Value) {
			switch owner.Kind {
			case Module:
				found = append(found, owner.Scope.global(n.Text, map[*Scope]bool{}))
			case Class, Instance:
				found = append(found, p.members(owner, n.Text)...)
			}
		}
	}
	return slices.DeleteFunc(found, func(v *variable) bool { return v == nil })
}
