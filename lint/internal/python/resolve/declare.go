package resolve

import (
	"cmp"
	"path"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// A declarer builds the scopes and their variables. It collects the statements that need other files.
type declarer struct {
	*Program
	imports []importStatement
	calls   []Expression
	remote  []remoteAssignment
}

func (d *declarer) module(file *syntax.File) {
	d.open(&Scope{Name: strings.ReplaceAll(modulePath(file.Path), "/", "."), Node: file.Tree, File: file})
}

func (d *declarer) open(s *Scope) {
	s.variables = variables{}
	d.Scopes = append(d.Scopes, s)
	d.scopes[s.Node] = s
	if !s.Node.Is(syntax.Class) {
		d.signature(s)
	}
	for _, statement := range s.Node.Body {
		d.walk(s, statement)
	}
}

func (d *declarer) signature(s *Scope) {
	s.result.add(annotation(s.Parent, s.Node.Type))
	for i, parameter := range s.Node.Args {
		v := s.variables.declare(strings.TrimLeft(parameter.Text, "*"))
		switch {
		case strings.HasPrefix(parameter.Text, "*"):
			v.add(binding{fixed: Value{Kind: Library, Path: collectionPath}})
		case i > 0 || !s.hasReceiver():
			v.add(annotation(s.Parent, parameter.Type))
			v.add(binding{Expression: Expression{Scope: s.Parent, Node: parameter.Value}})
		case s.hasDecorator("classmethod") || parameter.Text == "cls":
			v.add(binding{fixed: Value{Kind: Class, Scope: s.Parent, mayBeSub: true}})
		default:
			v.add(binding{fixed: Value{Kind: Instance, Scope: s.Parent, mayBeSub: true}})
		}
	}
}

func (d *declarer) walk(s *Scope, statement *syntax.Node) {
	statement.Walk(func(n *syntax.Node) bool {
		value := binding{Expression: Expression{Scope: s, Node: n.Value}, afterLine: n.Line - 1}
		switch n.Kind {
		case syntax.Class, syntax.Function, syntax.Lambda:
			d.define(s, n)
			return false
		case syntax.Import, syntax.ImportFrom:
			d.imports = append(d.imports, declareImport(s, n))
		case syntax.Global:
			s.variables[n.Text] = d.scopes[s.File.Tree].variables.declare(n.Text)
		case syntax.Nonlocal:
			s.variables[n.Text] = s.lookup(n.Text)
		case syntax.Assign:
			value.afterLine = n.Last
			for _, target := range n.Args {
				if n.Type != nil {
					d.assign(target, annotation(s, n.Type))
				}
				d.assign(target, value)
			}
		case syntax.For:
			d.assign(n.Target, value.then(element))
		case syntax.With:
			d.assign(n.Target, value.then(d.enter))
		case syntax.Handler:
			d.assign(n.Target, annotation(s, n.Type))
		case syntax.Return:
			s.result.add(value)
		case syntax.Yield:
			if n.Text != "from" {
				value = value.then(collect)
			}
			s.result.add(value)
		case syntax.Call:
			d.calls = append(d.calls, Expression{Scope: s, Node: n})
		}
		return true
	})
}

func (d *declarer) define(parent *Scope, n *syntax.Node) {
	for _, header := range [...][]*syntax.Node{n.Decorators, n.Args, {n.Type}} {
		for _, part := range header {
			d.walk(parent, part)
		}
	}
	s := &Scope{Name: parent.Name + "." + cmp.Or(n.Text, "lambda"), Node: n, File: parent.File, Parent: parent}
	if !n.Is(syntax.Lambda) && !s.hasDecorator("setter") && !s.hasDecorator("overload") {
		kind := Function
		if n.Is(syntax.Class) {
			kind = Class
		} else if parent.Node.Is(syntax.Class) {
			d.methods.add(path.Dir(s.File.Path), n.Text, s)
		}
		parent.variables.declare(n.Text).add(binding{Expression: Expression{Scope: parent}, fixed: Value{Kind: kind, Scope: s}, afterLine: n.Last})
	}
	d.open(s)
}

func (d *declarer) assign(target *syntax.Node, b binding) {
	switch {
	case target.Is(syntax.Name):
		b.Scope.variables.declare(target.Text).add(b)
	case target.Is(syntax.List):
		for _, part := range target.Args {
			d.assign(part, b.then(element))
		}
	case target.Is(syntax.Subscript):
		d.remote = append(d.remote, remoteAssignment{target: target.Value, binding: b.then(collect)})
	case !target.Is(syntax.Attribute):
	case (target.Value.Text == "self" || target.Value.Text == "cls") && b.Scope.Class() != nil:
		b.Scope.Class().variables.declare(target.Text).add(b)
	case isAppState(target.Value):
		d.appState.declare(target.Text).add(b)
	default:
		d.remote = append(d.remote, remoteAssignment{target: target, binding: b})
	}
}
