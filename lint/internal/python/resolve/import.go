package resolve

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// An Import names code of the repository that was not read.
type Import struct {
	File   *syntax.File
	Node   *syntax.Node
	Module string
}

// uncommitted matches the modules and names that a build, a deployment or Python adds. They neither store nor publish.
var uncommitted = regexp.MustCompile(`_pb2|(\b_?version|\blocal_settings|settings\.local|__)$`)

type importStatement struct {
	Expression
	variable *variable
}

func declareImport(s *Scope, n *syntax.Node) importStatement {
	name := firstName(cmp.Or(n.Target, n).Text)
	return importStatement{Expression: Expression{Scope: s, Node: n}, variable: s.variables.declare(name)}
}

// member returns the name that is imported from the module, or "" for the whole module.
func (i importStatement) member() string {
	if i.Node.Value == nil || i.Node.Value.Text == "*" {
		return ""
	}
	return i.Node.Value.Text
}

func (p *Program) linkImport(i importStatement) {
	name := i.Node.Text
	m, installed := p.layout.find(i.Scope.File.Path, name, i.member()), p.layout.findInstalled(i.Scope.File.Path, name)
	isRenamed := installed != nil && installed != m && (m == nil || p.layout.provides(installed, i.member()))
	if isRenamed {
		m = installed
	}
	if m == nil {
		m = p.layout.guessRenamed(i.Scope.File.Path, name, i.member())
	}
	p.checkImport(i, m)
	if i.Node.Is(syntax.Import) && i.Node.Target == nil { // "import a.b" binds a
		for depth := strings.Count(name, "."); m != nil && depth > 0; depth-- {
			m = p.layout.parent(m)
		}
		if name = firstName(name); isRenamed {
			m = p.layout.findInstalled(i.Scope.File.Path, name)
		}
	}
	if i.Node.Is(syntax.ImportFrom) && i.member() == "" {
		i.Scope.starImports = append(i.Scope.starImports, moduleValue(m, name))
	}
	i.variable.add(binding{fixed: moduleValue(m, name), imported: i.member()})
}

// checkImport records an import of the repository's code that leads to no parsed file. m is the module found, or nil.
func (p *Program) checkImport(i importStatement, m *module) {
	name, member := i.Node.Text, i.member()
	if m != nil && member != "" && !p.layout.provides(m, member) {
		m, name = nil, strings.TrimSuffix(name, ".")+"."+member
	}
	if m == nil && p.isOwn(i.Scope.File.Path, name) && !uncommitted.MatchString(name) {
		p.Unresolved = append(p.Unresolved, Import{File: i.Scope.File, Node: i.Node, Module: name})
	}
}

// isOwn reports whether an imported name starts in the repository. A folder that is merely named like a library does not count.
func (p *Program) isOwn(file, name string) bool {
	if top := p.layout.findInstalled(file, firstName(name)); strings.HasPrefix(name, ".") || top != nil && top.scope != nil {
		return true
	}
	top := p.layout.find(file, firstName(name), "")
	if top == nil {
		return false
	}
	root := p.layout.parent(top)
	isInRoot := root.path == "." || strings.HasPrefix(file, root.path+"/")
	return p.layout.isRoot(root) && (top.isTopLevel || isInRoot && top.scope != nil)
}

func moduleValue(m *module, name string) Value {
	if m == nil {
		return Value{Kind: Library, Path: name}
	}
	return Value{Kind: Module, Scope: m.scope, Path: name, module: m}
}

func (p *Program) moduleAttribute(v Value, name string) []Value {
	global, child := v.Scope.global(name, map[*Scope]bool{}), p.layout.child(v.module, name)
	if global != nil {
		if values := p.variableValues(global); values != nil || child == nil {
			return values
		}
	}
	// Without a submodule, the import meant a library that has the module's name.
	return []Value{moduleValue(child, v.Path+"."+name)}
}

func firstName(dotted string) string {
	first, _, _ := strings.Cut(dotted, ".")
	return first
}

func lastName(dotted string) string { return dotted[strings.LastIndex(dotted, ".")+1:] }
