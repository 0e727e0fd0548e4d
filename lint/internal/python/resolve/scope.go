package resolve

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// A Scope is a module, class, function or lambda.
type Scope struct {
	Name   string // such as src.shop.views.Checkout.place; a redefinition has the same name
	Node   *syntax.Node
	File   *syntax.File
	Parent *Scope // nil for a module

	variables   variables // of a class: also the attributes of its instances
	result      variable  // what a function returns
	starImports []Value
	subclasses  []*Scope // direct and indirect
}

// Class returns s or the nearest class around s, or nil.
func (s *Scope) Class() *Scope {
	for s != nil && !s.Node.Is(syntax.Class) {
		s = s.Parent
	}
	return s
}

// hasDecorator reports whether the name of a decorator ends with the suffix.
func (s *Scope) hasDecorator(suffix string) bool {
	return slices.ContainsFunc(s.Node.Decorators, func(n *syntax.Node) bool { return strings.HasSuffix(n.Text, suffix) })
}

// hasReceiver reports whether the function's first parameter is self or cls.
func (s *Scope) hasReceiver() bool {
	return s.Node.Is(syntax.Function) && s.Parent.Node.Is(syntax.Class) && len(s.Node.Args) > 0 && !s.hasDecorator("staticmethod")
}

// lookup returns the variable that a name in s refers to, or nil.
func (s *Scope) lookup(name string) *variable {
	for outer := s; ; outer = outer.Parent {
		if outer.Parent == nil {
			return outer.global(name, map[*Scope]bool{})
		}
		if v := outer.variables[name]; v != nil && (outer == s || !outer.Node.Is(syntax.Class)) {
			return v
		}
	}
}

// global returns a variable of a module, which may come from a star import, or nil.
func (s *Scope) global(name string, seen map[*Scope]bool) *variable {
	if s == nil || seen[s] {
		return nil
	}
	if v := s.variables[name]; v != nil {
		return v
	}
	seen[s] = true
	for _, imported := range slices.Backward(s.starImports) {
		if v := imported.Scope.global(name, seen); v != nil {
			return v
		}
	}
	return nil
}

// An Expression is a node with the scope in which the node is evaluated.
type Expression struct {
	Scope *Scope
	Node  *syntax.Node
}

// A binding is one source of a variable's values: an expression, or else a fixed value.
type binding struct {
	Expression
	fixed     Value
	imported  string              // the name that is imported from the module in fixed
	convert   func(Value) []Value // nil for a plain assignment
	afterLine int                 // in Scope, only later lines see the binding
}

// then returns the binding with one more conversion.
func (b binding) then(next func(Value) []Value) binding {
	first := b.convert
	b.convert = next
	if first != nil {
		b.convert = func(v Value) []Value { return flatMap(first(v), next) }
	}
	return b
}

type variable struct{ bindings []*binding }

// add ignores the binding of an omitted annotation or value.
func (v *variable) add(b binding) {
	if b.Node != nil || b.fixed.Kind != 0 {
		v.bindings = append(v.bindings, new(b))
	}
}

// reaching returns the bindings that precede the use. If none does, as in a loop, reaching returns all bindings.
func (v *variable) reaching(use Expression) []*binding {
	if len(v.bindings) == 1 || !use.Node.Is(syntax.Name) {
		return v.bindings
	}
	earlier := slices.DeleteFunc(slices.Clone(v.bindings), func(b *binding) bool {
		return b.Scope == use.Scope && b.afterLine >= use.Node.Line
	})
	if len(earlier) == 0 {
		return v.bindings
	}
	return earlier
}

type variables map[string]*variable

func (all variables) declare(name string) *variable {
	if all[name] == nil {
		all[name] = &variable{}
	}
	return all[name]
}

// Assigned returns the expressions that are assigned to a name or an attribute, in whichever module.
func (p *Program) Assigned(s *Scope, n *syntax.Node) []Expression {
	queue := p.variablesOf(s, n)
	var found []Expression
	for i := 0; i < len(queue); i++ {
		for _, b := range queue[i].reaching(Expression{Scope: s, Node: n}) {
			if b.Node != nil && b.convert == nil {
				found = append(found, b.Expression)
			} else if origin := b.fixed.Scope.global(b.imported, map[*Scope]bool{}); origin != nil && !slices.Contains(queue, origin) {
				queue = append(queue, origin)
			}
		}
	}
	return found
}
