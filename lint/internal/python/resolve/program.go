// Package resolve says what a Python expression may stand for: a module, class, instance or function of the repository,
// or a path into a library, such as kafka.KafkaProducer().send. A variable has the values of all its assignments.
// Decorators are assumed to keep what they decorate.
package resolve

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// A Program answers questions about the names of a repository. A Program is not safe for concurrent use.
type Program struct {
	Scopes     []*Scope // in source order
	Unresolved []Import

	layout   layout
	scopes   map[*syntax.Node]*Scope
	methods  folderIndex[*Scope]
	appState variables // the attributes of a web application's state, such as app.state.producer
	memo     memo
}

// New resolves the files.
func New(files []*syntax.File, renames ...Rename) *Program {
	p := &Program{scopes: map[*syntax.Node]*Scope{}, methods: folderIndex[*Scope]{}, appState: variables{}}
	d := declarer{Program: p}
	for _, file := range files {
		d.module(file)
	}
	p.layout = newLayout(p.Scopes, d.imports)
	for _, r := range renames {
		p.layout.install(r)
	}
	for _, statement := range d.imports {
		p.linkImport(statement)
	}
	// Each step adds facts, which outdate the values that the step computed.
	p.linkClasses()
	p.memo = memo{}
	for _, injected := range slices.Concat(p.remoteAssignments(d.remote), p.arguments(d.calls)) {
		injected.variable.add(injected.binding)
	}
	p.memo = memo{}
	return p
}

// ScopeOf returns the scope that a class, function or lambda opens.
func (p *Program) ScopeOf(definition *syntax.Node) *Scope { return p.scopes[definition] }

// Values returns what the expression, which may be nil, may stand for. An unknown expression has no values.
func (p *Program) Values(s *Scope, n *syntax.Node) []Value {
	return flatMap(p.evaluate(s, n), func(v Value) []Value {
		if v.nesting > 0 {
			return library(collectionPath)
		}
		return []Value{v}
	})
}

// Callees returns the repository's functions that a call of the expression may run.
func (p *Program) Callees(s *Scope, n *syntax.Node) []*Scope {
	var callees []*Scope
	for _, v := range flatMap(p.Values(s, n), p.callable) {
		if v.Kind == Function && !slices.Contains(callees, v.Scope) {
			callees = append(callees, v.Scope)
		}
	}
	return callees
}

// MethodsNamed returns the methods of the name in the source root of s, or else in the nearest folder that has any.
func (p *Program) MethodsNamed(s *Scope, name string) []*Scope {
	return p.methods.nearest(p.layout.sourceRoot(s.File.Path), name)
}
